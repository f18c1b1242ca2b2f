package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.cursor.Tokens;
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

    /// From CONSTRAINT or TRIGGER on.
    Statement create(boolean orReplace, int position) {
        boolean isConstraint = tokens.accept("constraint");
        tokens.expect("trigger");
        Name name = tokens.name();
        String timing =
                isConstraint
                        ? tokens.expectAny("after")
                        : tokens.expectAny("before", "after", "instead");
        if (timing.equals("instead")) {
            tokens.expect("of");
            timing = "instead_of";
        }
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
        ObjectStatement.TriggerConstraint constraint = isConstraint ? constraint() : null;
        List<ObjectStatement.Transition> transitions =
                !isConstraint && tokens.accept("referencing") ? transitions() : List.of();
        boolean isForEachRow = isConstraint;
        if (isConstraint) {
            tokens.expect("for", "each");
            tokens.expect("row");
        } else if (tokens.accept("for")) {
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
                timing,
                events,
                columns,
                table,
                constraint,
                transitions,
                isForEachRow,
                when,
                grammar.names.qualified(),
                arguments(),
                position);
    }

    private ObjectStatement.TriggerConstraint constraint() {
        int position = tokens.position();
        QualifiedName from = tokens.accept("from") ? grammar.names.qualified() : null;
        return new ObjectStatement.TriggerConstraint(
                from, grammar.constraints.triggerDeferral(), position);
    }

    private List<ObjectStatement.Transition> transitions() {
        List<ObjectStatement.Transition> transitions = new ArrayList<>();
        do {
            int position = tokens.position();
            boolean isNew = tokens.expectAny("old", "new").equals("new");
            boolean isTable = tokens.expectAny("table", "row").equals("table");
            tokens.accept("as");
            transitions.add(
                    new ObjectStatement.Transition(isNew, isTable, tokens.name(), position));
        } while (tokens.atAny("old", "new"));
        return transitions;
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
