package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.OperatorCommand;
import io.quorate.sql.parse.ast.OperatorCommand.Target;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.cursor.Tokens;
import java.util.ArrayList;
import java.util.List;

/// Parses the statements on operators and casts. Each method begins after the word for the kind.
final class OperatorStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    OperatorStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    Statement createOperator(int position) {
        if (atClassOrFamily()) {
            return grammar.statements.unsupported(
                    "create operator " + tokens.next().text(), position);
        }
        return new ObjectStatement.OnOperators(
                new OperatorCommand.CreateOperator(
                        grammar.names.qualifiedOperator(tokens.position()),
                        grammar.routines.definition()),
                position);
    }

    Statement createCast(int position) {
        Target cast = cast();
        boolean isInOut = tokens.accept("with", "inout");
        RoutineCommand.Signature function = null;
        if (!isInOut && !tokens.accept("without", "function")) {
            tokens.expect("with", "function");
            function = grammar.routines.signature();
        }
        String context =
                tokens.accept("as") ? tokens.expectAny("implicit", "assignment") : "explicit";
        return new ObjectStatement.OnOperators(
                new OperatorCommand.CreateCast(cast, function, isInOut, context), position);
    }

    Statement alter(int position) {
        if (atClassOrFamily()) {
            return grammar.statements.unsupported(
                    "alter operator " + tokens.next().text(), position);
        }
        Target operator = operator();
        AlterAction.Common action = tokens.at("rename") ? null : new AlterActions(grammar).common();
        if (action != null) {
            return new ObjectStatement.OnOperators(
                    new OperatorCommand.Move(operator, action), position);
        }
        tokens.expect("set");
        return new ObjectStatement.OnOperators(
                new OperatorCommand.Alter(operator, grammar.routines.definition()), position);
    }

    Statement drop(ObjectKind kind, int position) {
        boolean ifExists = tokens.accept("if", "exists");
        List<Target> targets =
                kind == ObjectKind.CAST ? List.of(cast()) : grammar.names.commaList(this::operator);
        return new ObjectStatement.OnOperators(
                new OperatorCommand.Drop(kind, ifExists, targets, grammar.objects.cascade()),
                position);
    }

    Statement comment(ObjectKind kind, int position) {
        Target target = kind == ObjectKind.CAST ? cast() : operator();
        tokens.expect("is");
        return new ObjectStatement.OnOperators(
                new OperatorCommand.Comment(target, tokens.accept("null") ? null : tokens.string()),
                position);
    }

    private boolean atClassOrFamily() {
        return tokens.atAny("class", "family") && !tokens.peek(1).is(".");
    }

    /// Reads `name (left, right)`, where `left` may be NONE.
    Target operator() {
        OperatorName name = grammar.names.qualifiedOperator(tokens.position());
        List<TypeName> types = new ArrayList<>();
        tokens.expect("(");
        if (!tokens.accept("none")) {
            types.add(grammar.types.type());
        }
        tokens.expect(",");
        types.add(grammar.types.type());
        tokens.expect(")");
        return new Target(name, types);
    }

    private Target cast() {
        tokens.expect("(");
        TypeName source = grammar.types.type();
        tokens.expect("as");
        TypeName target = grammar.types.type();
        tokens.expect(")");
        return new Target(null, List.of(source, target));
    }
}
