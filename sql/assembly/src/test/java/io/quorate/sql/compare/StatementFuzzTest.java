package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.script.SessionScript;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Mutates the statements of the session scripts and runs each mutant in the schema that the script has
/// built so far. A mutant may succeed or be refused, but never with an internal error.
///
/// `-Dquorate.seed=N` chooses other mutants, `-Dquorate.seeds=N` runs that many seeds.
@Scaled
@DefaultTier
class StatementFuzzTest {
    private static final int MUTANTS_PER_STATEMENT = Tier.size(3, 8);
    private static final List<String> SCRIPTS =
            List.of(
                    "expression-forms",
                    "array-parts",
                    "arrays",
                    "calls",
                    "changes-in-with",
                    "composite-types",
                    "generated-columns",
                    "grouping-sets",
                    "json",
                    "merge",
                    "outer-aggregates",
                    "ranges",
                    "subqueries",
                    "string-forms",
                    "row-assignments",
                    "views",
                    "partitions",
                    "alter");
    private static final Pattern TOKEN =
            Pattern.compile("'(?:[^']|'')*'|\\d+\\.\\d+|\\w+|::|[-+*/<>=~!@#%^&|?]+|\\S");
    private static final List<String> VALUES =
            List.of(
                    "NULL",
                    "''",
                    "'{}'",
                    "0",
                    "-1",
                    "1.5",
                    "true",
                    "DEFAULT",
                    "*",
                    "$1",
                    "$0",
                    "ROW()",
                    "(1, 'a')",
                    "ARRAY[]",
                    "ARRAY[[1]]",
                    "ARRAY[]::int",
                    "'1'::json",
                    "(SELECT)",
                    "(SELECT 1, 2)",
                    "(SELECT NULL)",
                    "ANY (SELECT 1)",
                    "ALL ('{}')",
                    "count(*)",
                    "grouping(1)",
                    "rank() OVER ()",
                    "generate_series(1, 2)");
    private static final List<String> FRAGMENTS =
            List.of(
                    "'",
                    "\"",
                    "$$",
                    "/*",
                    "E'\\u",
                    "U&'\\",
                    "N'",
                    "1e",
                    "(",
                    ")",
                    "[1]",
                    "[:]",
                    ".*",
                    ",",
                    "::record",
                    "::text[]",
                    "::unknown",
                    "IS NULL",
                    "OVER ()",
                    "DISTINCT",
                    "VARIADIC",
                    "LATERAL",
                    "ORDER BY 1",
                    "GROUP BY ()",
                    "FOR UPDATE",
                    "UNION SELECT");

    private final Map<String, String> internalErrors = new TreeMap<>();
    private int succeeded;
    private int refusedByBinder;

    @Test
    void mutantsNeverCauseInternalErrors() throws IOException {
        for (long seed : Seeds.from(1, 1, 10)) {
            for (String script : SCRIPTS) {
                fuzz(script, seed);
            }
        }
        assertThat(String.join("\n", internalErrors.values())).isEmpty();
        assertThat(succeeded).isGreaterThan(100);
        assertThat(refusedByBinder).isGreaterThan(100);
    }

    private void fuzz(String script, long seed) throws IOException {
        String text = Files.readString(SessionScript.fileOf(script));
        try (Answer.Source database = QuorateSource.overNothing()) {
            for (String block : text.strip().split("\n\n+")) { // A mutated recursion may never end.
                if (block.startsWith("#") || block.toLowerCase(Locale.ROOT).contains("recursive")) {
                    continue;
                }
                String statement = block.split("\n----", 2)[0];
                Random random = new Random(seed * 1_000_003 + statement.hashCode());
                for (int i = 0; i < MUTANTS_PER_STATEMENT; i++) {
                    String mutant = mutated(statement, random);
                    check(
                            database.ask("BEGIN; " + mutant),
                            "seed " + seed + ", " + script + ": " + mutant);
                    database.ask("ROLLBACK");
                }
                database.ask(statement);
            }
        }
    }

    private void check(Answer answer, String origin) {
        if (!(answer instanceof Answer.Failure failure)) {
            succeeded++;
        } else if (failure.errorClass().equals("XX")) {
            internalErrors.putIfAbsent(failure.message(), origin + "\n  " + failure);
        } else if (failure.errorClass().equals("42") && !failure.sqlState().equals("42601")) {
            refusedByBinder++;
        }
    }

    private static String mutated(String statement, Random random) {
        List<String> tokens =
                new ArrayList<>(
                        TOKEN.matcher(statement).results().map(MatchResult::group).toList());
        int at = random.nextInt(tokens.size());
        switch (random.nextInt(10)) {
            case 0 -> tokens.subList(at, at + 1 + random.nextInt(tokens.size() - at)).clear();
            case 1 -> Collections.swap(tokens, at, random.nextInt(tokens.size()));
            case 2 -> tokens.set(at, pick(tokens, random));
            case 3, 4 -> tokens.add(at + 1, pick(FRAGMENTS, random));
            default -> {
                // Replacing an operand mostly keeps the syntax, and so reaches the binder.
                while (at < tokens.size() - 1 && !tokens.get(at).matches("(?s)['\\d].*|[a-z]")) {
                    at++;
                }
                tokens.set(at, pick(VALUES, random));
            }
        }
        return String.join(" ", tokens);
    }

    private static String pick(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
