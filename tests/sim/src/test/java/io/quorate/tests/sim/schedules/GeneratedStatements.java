package io.quorate.tests.sim.schedules;

import io.quorate.sim.SimRandom;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A generated schema and statements on it, for workloads that order their transactions themselves.
/// The answer of each statement follows from the transactions that have committed before it.
public final class GeneratedStatements {
    /// Statements that need more than plain text, or that notice transactions which do not commit.
    private static final Predicate<String> IS_PLAIN =
            Pattern.compile(
                            "FROM STDIN|\\\\|tickets|NOWAIT|SKIP LOCKED|txid_|xact_id|lo_open\\(1, 393216\\), 0")
                    .asPredicate()
                    .negate();

    private final SimRandom random;
    private final Grammar grammar;

    public GeneratedStatements(SimRandom random) {
        this.random = random;
        grammar = Features.draw(random.nextInt(Integer.MAX_VALUE));
    }

    public List<String> definitions() {
        return grammar.schema.definitions();
    }

    /// The statements that only Quorate runs.
    public List<String> placement() {
        return grammar.schema.placement().stream()
                .filter(sql -> !sql.equals(Schema.TRACING))
                .toList();
    }

    /// Restores the first rows, inside a transaction block.
    public List<String> reset() {
        List<String> block = List.of(grammar.schema.resetSql().split("; ", -1));
        return block.subList(1, block.size() - 1);
    }

    /// Draws statements that belong together, for a transaction block.
    public List<String> draw() {
        while (true) {
            String text =
                    Grammar.expand(
                            random.chance(0.25) ? "{query}" : "{block}",
                            symbol -> {
                                List<String> choices = grammar.alternatives(symbol);
                                return choices.get(random.nextInt(choices.size()));
                            });
            if (IS_PLAIN.test(text)) {
                return Stream.of(text.split("; ", -1))
                        .map(sql -> sql.startsWith("?") ? sql.substring(1) : sql)
                        .toList();
            }
        }
    }

    public List<String> tables() {
        return grammar.schema.tables();
    }

    /// The queries that show the final state.
    public List<String> finalQueries() {
        return Stream.concat(
                        tables().stream().map(Schema::rowsSql),
                        grammar.schema.probes().stream().filter(IS_PLAIN))
                .toList();
    }
}
