package io.quorate.sql.parse;

import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.Tuning;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.cursor.Tokens;
import java.util.List;

/// The statements that become a [Tuning].
final class TuningStatements {
    private final Grammar grammar;
    private final Tokens tokens;

    TuningStatements(Grammar grammar) {
        this.grammar = grammar;
        this.tokens = grammar.tokens;
    }

    /// What follows CREATE STATISTICS.
    Statement createStatistics(int position) {
        if (tokens.accept("if", "not", "exists") || !tokens.atAny("on", "(")) {
            grammar.names.qualified();
        }
        for (Name kind : grammar.names.optionalBracketedNames()) {
            if (!List.of("ndistinct", "dependencies", "mcv").contains(kind.text())) {
                throw Tokens.refusal(
                        "unrecognized statistics kind \"" + kind.text() + "\"", kind.position());
            }
        }
        tokens.expect("on");
        List<Expression> keys = grammar.expressions.list();
        tokens.expect("from");
        return new Tuning("CREATE STATISTICS", grammar.names.qualified(), keys, null, position);
    }

    /// What follows ALTER, from STATISTICS on.
    Statement alterStatistics(int position) {
        tokens.next();
        tokens.accept("if", "exists");
        grammar.names.qualified();
        AlterActions actions = new AlterActions(grammar);
        if (actions.common() == null) {
            tokens.expect("set", "statistics");
            actions.statisticsTarget();
        }
        return new Tuning("ALTER STATISTICS", position);
    }

    /// From ALL IN TABLESPACE or SET TABLESPACE on.
    Statement setTablespace(String command, int position) {
        if (tokens.accept("all", "in", "tablespace")) {
            tokens.name();
            if (tokens.accept("owned", "by")) {
                grammar.names.commaList(grammar.names::role);
            }
        }
        tokens.expect("set", "tablespace");
        tokens.name();
        tokens.accept("nowait");
        return new Tuning(command, position);
    }

    Statement cluster() {
        int position = tokens.next().position();
        if (tokens.at("(")) {
            grammar.options.list();
        } else {
            tokens.accept("verbose");
        }
        Name index = null;
        if (tokens.peek().isColumnName() && tokens.peek(1).is("on")) {
            index = tokens.name();
            tokens.next();
        }
        QualifiedName table =
                index != null || tokens.peek().isColumnName() ? grammar.names.qualified() : null;
        if (table != null && index == null && tokens.accept("using")) {
            index = tokens.name();
        }
        return new Tuning("CLUSTER", table, List.of(), index, position);
    }
}
