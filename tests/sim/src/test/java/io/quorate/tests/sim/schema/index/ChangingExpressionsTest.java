package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Mixes writes with everything that changes the result of an index expression: settings, replaced
/// functions, renamed labels and changed types. For a condition on a plain column, the index must
/// return exactly the rows that a table scan does.
@Scaled
final class ChangingExpressionsTest {
    private static final int STEPS = 24;
    private static final int TABLES = 4;

    @Test
    void indexesAgreeWithTheirTable() {
        new SeedRunner(1, 200)
                .run(seed -> {
                    try (Scenario scenario = new Scenario()) {
                        Run run =
                                new Run(
                                        scenario,
                                        new Random(new SplittableRandom(seed).nextLong()));
                        for (int table = 0; table < TABLES; table++) {
                            run.useOneTable();
                        }
                        assertThat(run.writes).as("writes without an error").isGreaterThan(STEPS);
                    }
                });
    }

    private static final class Run {
        private final Random random;
        private final List<Connection> clients;
        private final Connection byIndex;
        private final List<String> history = new ArrayList<>();
        private String predicate;
        private int names;
        private int label;
        private int writes;

        Run(Scenario scenario, Random random) {
            this.random = random;
            clients = List.of(scenario.connect(1), scenario.connect(2), scenario.connect(3));
            byIndex = scenario.connect(2);
            byIndex.run("SET enable_seqscan = off; CREATE EXTENSION btree_gin");
            clients.forEach(client -> client.run("SET enable_seqscan = off"));
        }

        void useOneTable() {
            history.clear();
            create();
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(3) == 0) {
                    run(change(), "23505", "22012", "0A000");
                } else {
                    write();
                    compare();
                }
            }
            run("DELETE FROM t");
            compare();
            run("ADMIN CHECK TABLE t; DROP SCHEMA s CASCADE; DROP TABLE t, parent");
        }

        private void create() {
            label = 0;
            boolean isPartitioned = random.nextInt(4) == 0;
            run(
                    "CREATE SCHEMA s; CREATE TYPE s.stage AS ENUM ('l0', 'last'); CREATE TYPE s.pair AS (a int); "
                            + function("n::text")
                            + "; CREATE TABLE parent AS SELECT generate_series(0, 4) id; ALTER TABLE parent ADD PRIMARY KEY (id)");
            run(
                    "CREATE TABLE t (id int "
                            + oneOf("PRIMARY KEY", "PRIMARY KEY WITH (hash_buckets = 2)", "UNIQUE")
                            + ", owner int REFERENCES parent ON DELETE CASCADE, n int, at timestamptz DEFAULT '2025-03-01 23:30+00', b bytea DEFAULT 'abc',"
                            + " e s.stage DEFAULT 'l0', p s.pair DEFAULT '(1)', note int)"
                            + (isPartitioned
                                    ? " PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (8); CREATE TABLE high PARTITION OF t DEFAULT"
                                    : ""));
            if (random.nextInt(3) == 0) {
                run(
                        "CREATE FUNCTION s.stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.note = NEW.id;RETURN NEW;END';"
                                + " CREATE TRIGGER stamp BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION s.stamp()");
            }
            String call = "s.f(n, at, e, p)";
            String expression = oneOf(call, call, "md5(n::text || b::text)", "to_hex(-n)");
            predicate = oneOf("true", "true", "n < 15", "ascii(md5(" + expression + ")) % 4 > 0");
            String key =
                    oneOf(
                            "(owner, %s)",
                            "(owner, %s) INCLUDE (note)",
                            "USING gin (owner, (ARRAY[%s, 'x']))",
                            predicate.equals("true") ? "(owner, %s DESC)" : "(owner, n)");
            boolean isUnique = !isPartitioned && key.startsWith("(") && random.nextBoolean();
            List<String> steps =
                    new ArrayList<>(
                            List.of(
                                    "CREATE "
                                            + (isUnique ? "UNIQUE " : "")
                                            + "INDEX "
                                            + (isPartitioned ? "" : oneOf("", "CONCURRENTLY "))
                                            + "tested ON t "
                                            + key.replace("%s", expression)
                                            + (predicate.equals("true")
                                                    ? ""
                                                    : " WHERE " + predicate),
                                    "INSERT INTO t (id, owner, n) SELECT g, g % 5, g FROM generate_series(0, 14) g"));
            Collections.shuffle(steps, random);
            steps.forEach(this::run);
            assertThat(byIndex.query("EXPLAIN " + search("id")))
                    .as("%s", history)
                    .containsPattern("tested|low_owner");
        }

        private static String function(String result) {
            return "CREATE OR REPLACE FUNCTION s.f(n bigint, at timestamptz, e s.stage, p s.pair) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN "
                    + result
                    + ";END'";
        }

        private String change() {
            return switch (random.nextInt(9)) {
                case 0, 1 ->
                        "SET timezone = "
                                + oneOf("UTC", "'Asia/Tokyo'")
                                + "; SET bytea_output = "
                                + oneOf("hex", "escape");
                case 2, 3, 4 ->
                        function(
                                oneOf(
                                        "n",
                                        "n + 5",
                                        "concat(n, at::date)",
                                        "concat(n, e, p)",
                                        "nullif(n % 7, 0)",
                                        "600 / (n - 5)"));
                case 5 -> "ALTER TYPE s.stage RENAME VALUE 'l" + label + "' TO 'l" + ++label + "'";
                case 6 -> "ALTER TYPE s.pair ADD ATTRIBUTE a" + names++ + " int";
                case 7 -> "ALTER TABLE t ALTER n TYPE " + oneOf("bigint", "bigint", "int");
                default ->
                        oneOf(
                                "REINDEX INDEX tested",
                                "REINDEX INDEX CONCURRENTLY tested",
                                "ALTER TABLE t SPLIT AT RANDOM 1");
            };
        }

        /// A deletion never fails, whatever has become of the function.
        private void write() {
            int id = random.nextInt(20);
            int owner = random.nextInt(5);
            String where = oneOf("id = " + id, "owner = " + owner, "id % 6 = " + owner);
            String set =
                    oneOf(
                            "owner = " + random.nextInt(5),
                            "n = (t.n + 5) % 20",
                            "id = 19 - t.id",
                            "note = " + id,
                            "e = 'last'",
                            "n = t.n + 0");
            String source =
                    "SELECT g, g %% 5, g FROM generate_series(%d, %d) g"
                            .formatted(Math.max(0, id - 3), id);
            String statement =
                    oneOf(
                            "DELETE FROM t WHERE " + where,
                            "DELETE FROM parent WHERE id = %1$d; INSERT INTO parent VALUES (%1$d)"
                                    .formatted(owner),
                            "UPDATE t SET " + set + " WHERE " + where,
                            "UPDATE t SET " + set + " WHERE " + where + "; UPDATE t SET " + set,
                            "INSERT INTO t (id, owner, n) " + source + " ON CONFLICT DO NOTHING",
                            "INSERT INTO t (id, owner, n) "
                                    + source
                                    + " ON CONFLICT (id) DO UPDATE SET "
                                    + set,
                            "MERGE INTO t USING ("
                                    + source
                                    + ") x (k, o, m) ON id = k WHEN MATCHED AND o = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET "
                                    + set
                                    + " WHEN NOT MATCHED THEN INSERT (id, owner, n) VALUES (k, o, m)");
            String script =
                    random.nextBoolean()
                            ? statement
                            : "BEGIN ISOLATION LEVEL "
                                    + oneOf("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")
                                    + "; "
                                    + statement
                                    + "; COMMIT";
            boolean succeeded =
                    statement.startsWith("DELETE")
                            ? run(script)
                            : run(script, "23505", "22012", "21000", "0A000");
            writes += succeeded ? 1 : 0;
        }

        /// A partial index holds the rows that passed its predicate when they were written. If that
        /// calls a function, any subset of the rows is right.
        private void compare() {
            boolean isExact = !predicate.startsWith("ascii");
            for (String columns : List.of("id, owner", "id, owner, at")) {
                List<String> stored =
                        rows(
                                "SELECT "
                                        + columns
                                        + " FROM (SELECT * FROM t OFFSET 0) t WHERE "
                                        + (isExact ? predicate : "true"));
                List<String> found = rows(search(columns));
                if (isExact) {
                    assertThat(found).as("%s", history).containsExactlyInAnyOrderElementsOf(stored);
                } else if (!found.equals(List.of("ERROR", "22012"))) {
                    assertThat(found).as("%s", history).doesNotHaveDuplicates().isSubsetOf(stored);
                }
            }
        }

        private String search(String columns) {
            return "SELECT " + columns + " FROM t WHERE owner BETWEEN 0 AND 4 AND " + predicate;
        }

        private List<String> rows(String query) {
            String answer = byIndex.query(query);
            assertThat(answer).as("%s after %s", query, history).doesNotMatch("ERROR (?!22012).*");
            return answer.isEmpty() ? List.of() : List.of(answer.split(" ", -1));
        }

        /// Runs statements on any client, and returns whether they succeeded.
        private boolean run(String script, String... allowedStates) {
            int number = random.nextInt(clients.size());
            Connection client = clients.get(number);
            history.add("\n" + number + ": " + script);
            String answer = client.query(script);
            if (!answer.startsWith("ERROR")) {
                return true;
            }
            history.add(client.lastError().message());
            assertThat(allowedStates)
                    .as("%s", history)
                    .contains(answer.substring("ERROR ".length()));
            client.run("ROLLBACK");
            return false;
        }

        private String oneOf(String... choices) {
            return choices[random.nextInt(choices.length)];
        }
    }
}
