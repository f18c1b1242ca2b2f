package io.quorate.sql.parse;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.cursor.Tokens;
import java.util.List;

/// CREATE and ALTER POLICY, and the actions of ALTER TABLE on row-level security.
final class PolicyStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    PolicyStatements(Grammar grammar) {
        this.grammar = grammar;
        tokens = grammar.tokens;
    }

    /// From POLICY on.
    Statement create(int position) {
        tokens.expect("policy");
        Name name = tokens.name();
        tokens.expect("on");
        QualifiedName table = grammar.names.qualified();
        boolean isPermissive = !tokens.accept("as") || isPermissive(tokens.name());
        String command =
                tokens.accept("for")
                        ? tokens.expectAny("all", "select", "insert", "update", "delete")
                        : "all";
        return new ObjectStatement.CreatePolicy(
                name, table, isPermissive, command, clauses(), position);
    }

    private static boolean isPermissive(Name option) {
        if (!option.text().equals("permissive") && !option.text().equals("restrictive")) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "unrecognized row security option \"" + option.text() + "\"")
                    .withHint("Only PERMISSIVE or RESTRICTIVE policies are supported currently.")
                    .withPosition(option.position());
        }
        return option.text().equals("permissive");
    }

    /// From POLICY on.
    Statement alter(int position) {
        tokens.expect("policy");
        Name name = tokens.name();
        tokens.expect("on");
        QualifiedName table = grammar.names.qualified();
        return tokens.accept("rename", "to")
                ? new ObjectStatement.RenamePolicy(name, table, tokens.name(), position)
                : new ObjectStatement.AlterPolicy(name, table, clauses(), position);
    }

    private ObjectStatement.PolicyClauses clauses() {
        int position = tokens.position();
        return new ObjectStatement.PolicyClauses(
                tokens.accept("to") ? grammar.names.commaList(grammar.names::role) : List.of(),
                tokens.accept("using") ? condition() : null,
                tokens.accept("with", "check") ? condition() : null,
                position);
    }

    private Expression condition() {
        tokens.expect("(");
        Expression condition = grammar.expressions.expression();
        tokens.expect(")");
        return condition;
    }

    boolean atAction() {
        return (tokens.atAny("enable", "disable", "force") && tokens.peek(1).is("row"))
                || tokens.at("no", "force");
    }

    AlterAction action(int position) {
        boolean isNegated = tokens.accept("no");
        String word = tokens.expectAny("enable", "disable", "force");
        tokens.expect("row", "level");
        tokens.expect("security");
        return new AlterAction.SetRowSecurity(
                word.equals("force"), !isNegated && !word.equals("disable"), position);
    }
}
