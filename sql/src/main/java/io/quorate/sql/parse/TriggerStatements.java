package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.ArrayList;
import java.util.List;

/// CREATE and ALTER TRIGGER, and the actions of ALTER TABLE on triggers.
final class TriggerStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    TriggerStatements(Grammar grammar) {
        this.grammar = grammar;
        tokens = grammar.tokens;
    }

    /// From TRIGGER on.
    Statement create(boolean orReplace, int position) {
        tokens.expect("trigger");
        Name name = tokens.name();
        if (tokens.at("instead")) {
            return grammar.statements.unsupported("create trigger instead of", position);
        }
        boolean isBefore = tokens.expectAny("before", "after").equals("before");
        List<String> events = new ArrayList<>();
        List<Name> columns = new ArrayList<>();
        do {
            Token word = tokens.peek();
            String event = tokens.expectAny("insert", "delete", "update", "truncate");
            if (events.contains(event)) {
                throw tokens.error("duplicate trigger events specified", word);
            }
            events.add(event);
            if (event.equals("update") && tokens.accept("of")) {
                do {
                    columns.add(tokens.name());
                } while (tokens.accept(","));
            }
        } while (tokens.accept("or"));
        tokens.expect("on");
        QualifiedName table = grammar.names.qualified();
        if (tokens.at("referencing")) {
            return grammar.statements.unsupported("create trigger referencing", position);
        }
        boolean isForEachRow = false;
        if (tokens.accept("for")) {
            tokens.accept("each");
            isForEachRow = tokens.expectAny("row", "statement").equals("row");
        }
        Expression when = null;
        if (tokens.accept("when")) {
            tokens.expect("(");
            when = grammar.expressions.expression();
            tokens.expect(")");
        }
        tokens.expect("execute");
        tokens.expectAny("function", "procedure");
        return new ObjectStatement.CreateTrigger(
                orReplace,
                name,
                isBefore,
                events,
                columns,
                table,
                isForEachRow,
                when,
                grammar.names.qualified(),
                arguments(),
                position);
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        tokens.expect("(");
        while (!tokens.accept(")")) {
            if (!arguments.isEmpty()) {
                tokens.expect(",");
            }
            boolean isLiteral =
                    tokens.at(TokenKind.STRING)
                            || tokens.at(TokenKind.INTEGER)
                            || tokens.at(TokenKind.DECIMAL);
            arguments.add(isLiteral ? tokens.next().text() : tokens.label().text());
        }
        return arguments;
    }

    /// From TRIGGER on.
    Statement alter(int position) {
        tokens.expect("trigger");
        Name name = tokens.name();
        tokens.expect("on");
        QualifiedName table = grammar.names.qualified();
        if (!tokens.accept("rename", "to")) {
            return grammar.statements.unsupported("alter trigger", position);
        }
        return new ObjectStatement.RenameTrigger(name, table, tokens.name(), position);
    }

    boolean atAction() {
        return tokens.atAny("enable", "disable")
                && (tokens.peek(1).is("trigger")
                        || (tokens.at("enable") && tokens.peek(2).is("trigger")));
    }

    AlterAction action(int position) {
        String state = tokens.next().text() + "d";
        if (!tokens.at("trigger")) {
            state = tokens.expectAny("always", "replica");
            tokens.expect("trigger");
            return new AlterAction.SetTriggers(state, tokens.name(), false, position);
        }
        tokens.expect("trigger");
        boolean isAll = tokens.accept("all");
        return new AlterAction.SetTriggers(
                state, isAll || tokens.accept("user") ? null : tokens.name(), isAll, position);
    }
}
