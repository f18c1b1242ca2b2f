package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Drops, renames and reassigns each kind of object under each kind of dependent, here and on PostgreSQL. Compares the
/// SQLSTATE, the surviving objects with their owners, and the result of using the dependent afterwards.
@Scaled
@DefaultTier
final class DependencyMatrixTest {
    private static final int SAMPLED_PAIRS = 4;

    /// The pairs that run besides the sample.
    private static final Set<String> ALWAYS =
            Set.of(
                    "enum / attribute",
                    "function / partition key",
                    "sequence / domain default",
                    "hstore / none",
                    "table / body query");

    private static final Pattern VARIABLE = Pattern.compile("\\$[a-z]+");
    private static final String DEFAULT_USE = "INSERT INTO b.t (n) VALUES (2); TABLE b.t";
    private static final String CLEAN_UP =
            "RESET ROLE; DROP PUBLICATION IF EXISTS p; DROP SCHEMA b CASCADE; DROP SCHEMA a CASCADE";

    private static final String SURVIVORS =
            """
            WITH s AS (SELECT oid, nspname, nspowner FROM pg_namespace WHERE nspname IN ('a', 'b', 'c', 'z')),
            o (kind, namespace, name, owner) AS (
              SELECT 'schema', oid, nspname::text, nspowner FROM s
              UNION ALL SELECT 'relation', relnamespace, relname, relowner FROM pg_class WHERE relkind <> 'c'
              UNION ALL SELECT 'column', relnamespace, concat_ws(' ', relname, attname, atthasdef), 10
                FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
                WHERE c.oid >= 16384 AND attnum > 0 AND NOT attisdropped AND relkind IN ('r', 'p', 'c', 'v', 'm')
              UNION ALL SELECT 'type', typnamespace, typname, typowner FROM pg_type WHERE typtype IN ('e', 'd', 'r')
              UNION ALL SELECT 'operator', oprnamespace, oprname, oprowner FROM pg_operator WHERE oprname = '+'
              UNION ALL SELECT 'routine', pronamespace, proname, proowner FROM pg_proc WHERE length(proname) = 1 AND prosrc !~ 'constructor'
              UNION ALL SELECT 'constraint', connamespace, conname, 10 FROM pg_constraint
                WHERE contype <> 'f' OR conparentid = 0
              UNION ALL SELECT 'collation', collnamespace, collname, collowner FROM pg_collation
              UNION ALL SELECT 'configuration', cfgnamespace, cfgname, cfgowner FROM pg_ts_config
              UNION ALL SELECT 'extension', extnamespace, extname, extowner FROM pg_extension)
            SELECT concat_ws(' ', kind, nspname, name, pg_get_userbyid(owner)) FROM o JOIN s ON s.oid = namespace
            UNION ALL SELECT 'trigger ' || tgname FROM pg_trigger WHERE NOT tgisinternal
            UNION ALL SELECT 'policy ' || polname FROM pg_policy
            UNION ALL SELECT 'publication ' || pg_get_userbyid(pubowner) FROM pg_publication
            """;

    private record Pair(String name, String setup, List<String> statements, String use) {}

    @Test
    void statementsTreatDependentsAsInPostgresql() throws IOException, InterruptedException {
        List<String> differences = new ArrayList<>();
        try (PostgresServer server = PostgresServer.start();
                PostgresConnection postgres = server.connect();
                QuorateSource quorate = QuorateSource.overNothing()) {
            List<Answer.Source> both = List.of(postgres, quorate);
            require(
                    "CREATE ROLE ann SUPERUSER; CREATE ROLE bob SUPERUSER; CREATE SCHEMA c",
                    both,
                    differences);
            for (Pair pair : selected(pairs())) {
                require(pair.setup(), both, differences);
                for (String statement : pair.statements()) {
                    List<String> expected = outcome(statement, pair, postgres);
                    List<String> actual = outcome(statement, pair, quorate);
                    if (!actual.equals(expected)) {
                        differences.add(
                                "%s: %s: %s, not %s"
                                        .formatted(
                                                pair.name(),
                                                statement,
                                                without(actual, expected),
                                                without(expected, actual)));
                    }
                }
                require(CLEAN_UP, both, differences);
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static List<Pair> selected(List<Pair> all) {
        assertThat(all).extracting(Pair::name).containsAll(ALWAYS);
        if (Tier.isLong()) {
            return all;
        }
        List<Pair> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, new Random(Seeds.single(1)));
        List<Pair> sample = shuffled.subList(0, SAMPLED_PAIRS);
        return all.stream()
                .filter(pair -> ALWAYS.contains(pair.name()) || sample.contains(pair))
                .toList();
    }

    private static List<Pair> pairs() throws IOException {
        List<Pair> pairs = new ArrayList<>();
        List<Map<String, String>> dependents = blocks("dependent");
        for (Map<String, String> object : blocks("object")) {
            object.computeIfAbsent("$value", _ -> object.get("$pure"));
            for (Map<String, String> dependent : dependents) {
                Matcher variables = VARIABLE.matcher(dependent.get("create"));
                if (variables.results().allMatch(each -> object.containsKey(each.group()))) {
                    pairs.add(
                            new Pair(
                                    object.get("object") + " / " + dependent.get("dependent"),
                                    "SET ROLE ann; CREATE SCHEMA a; %s; SET ROLE bob; CREATE SCHEMA b; %s; RESET ROLE"
                                            .formatted(
                                                    object.get("create"),
                                                    variables.replaceAll(
                                                            each -> object.get(each.group()))),
                                    statements(object),
                                    dependent.getOrDefault("use", DEFAULT_USE)));
                }
            }
        }
        return pairs;
    }

    private static List<String> statements(Map<String, String> object) {
        List<String> drops =
                new ArrayList<>(
                        List.of(
                                "DROP SCHEMA a",
                                "DROP OWNED BY ann",
                                "REASSIGN OWNED BY ann TO bob; DROP OWNED BY bob"));
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "DROP OWNED BY ann, bob",
                                "REASSIGN OWNED BY ann TO bob; DROP ROLE ann",
                                "ALTER SCHEMA a RENAME TO z"));
        String name = object.get("name");
        if (name != null) {
            drops.add("DROP " + name);
            all.add("ALTER " + name + " RENAME TO y");
            all.add("ALTER " + name + " SET SCHEMA c");
        }
        if (object.containsKey("part")) {
            drops.add(object.get("part"));
        }
        drops.forEach(drop -> all.addAll(List.of(drop, drop + " CASCADE")));
        return all;
    }

    /// Reads the paragraphs of the matrix that begin with a key.
    private static List<Map<String, String>> blocks(String key) throws IOException {
        try (InputStream in =
                DependencyMatrixTest.class.getResourceAsStream("dependency-matrix.txt")) {
            return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n"))
                    .filter(block -> block.startsWith(key))
                    .map(block ->
                            block.lines()
                                    .map(line -> line.split(": ", 2))
                                    .collect(Collectors.toMap(line -> line[0], line -> line[1])))
                    .toList();
        }
    }

    private static List<String> outcome(String statement, Pair pair, Answer.Source database) {
        List<String> lines = new ArrayList<>();
        if (run("BEGIN; " + statement, database) instanceof Answer.Failure failure) {
            lines.add(failure.sqlState());
        } else {
            assertThat(database.ask(SURVIVORS))
                    .as("%s: %s", pair.name(), statement)
                    .isInstanceOfSatisfying(
                            Answer.Rows.class, rows -> lines.addAll(rows.sorted().rows()));
            lines.add(
                    switch (run(pair.use(), database)) {
                        case Answer.Rows rows -> "use gives " + rows.sorted().rows();
                        // The code for a name in a dropped schema is not the subject here.
                        case Answer.Failure failure ->
                                "use fails with "
                                        + failure.sqlState()
                                                .replaceAll(
                                                        "3F000|42P01|42883|42704",
                                                        "an unknown name");
                    });
        }
        database.ask("ROLLBACK");
        return lines;
    }

    private static void require(
            String script, List<Answer.Source> databases, List<String> differences) {
        for (Answer.Source database : databases) {
            if (run(script, database) instanceof Answer.Failure failure) {
                differences.add(
                        "%s on %s: %s"
                                .formatted(script, database.getClass().getSimpleName(), failure));
            }
        }
    }

    /// Returns the first failure, or else the last answer.
    private static Answer run(String script, Answer.Source database) {
        String[] parts = script.split("; ", 2);
        Answer answer = database.ask(parts[0]);
        return parts.length == 1 || answer instanceof Answer.Failure
                ? answer
                : run(parts[1], database);
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).toList();
    }
}
