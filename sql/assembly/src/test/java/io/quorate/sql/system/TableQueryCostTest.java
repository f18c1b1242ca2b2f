package io.quorate.sql.system;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// The queries by which clients describe one table take the same work in a large catalog as in a small one. Work is counted in
/// allocated bytes, which cover planning, rows and functions alike.
@Scaled
final class TableQueryCostTest {
    private static final Path QUERIES =
            Path.of("src/test/resources/io/quorate/sql/system/table-queries.sql");

    private static final String SCHEMA =
            """
            CREATE TYPE state AS ENUM ('new', 'paid');
            CREATE TABLE app_users (id int PRIMARY KEY);
            CREATE TABLE app_orders (id serial PRIMARY KEY, number int GENERATED ALWAYS AS IDENTITY, buyer int REFERENCES app_users,
                code text COLLATE "C" UNIQUE, state state DEFAULT 'new', total numeric CHECK (total > 0));
            CREATE INDEX ON app_orders (lower(code), total DESC);
            CREATE TABLE app_lines (parent int REFERENCES app_orders);
            CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE TRIGGER keep BEFORE UPDATE ON app_orders FOR EACH ROW EXECUTE FUNCTION keep();
            CREATE POLICY own ON app_orders USING (buyer = 1);
            COMMENT ON COLUMN app_orders.code IS 'printed'
            """;

    private static final int TABLES_PER_COMMIT = 100;

    private final LoneNode node = new LoneNode();
    private int changes;

    @Test
    void workDoesNotGrowWithTheCatalog() throws IOException {
        try (Session session = open(new Planner())) {
            run(session, SCHEMA);
            List<String> queries = queries(session);
            addTables(session, 0, 100);
            // The first two runs of a text make its plans.
            queries.forEach(query -> run(session, query));
            queries.forEach(query -> run(session, query));
            List<Long> few = queries.stream().map(query -> workAfterDdl(session, query)).toList();
            addTables(session, 100, Tier.size(1_000, 10_000));
            SoftAssertions softly = new SoftAssertions();
            for (int i = 0; i < queries.size(); i++) {
                softly.assertThat(workAfterDdl(session, queries.get(i)))
                        .as(titleOf(queries.get(i)))
                        .isLessThan(few.get(i) * 5 / 4);
            }
            softly.assertAll();
        }
    }

    @Test
    void answersAreThoseOfWholeScans() throws IOException {
        try (Session searching = open(new Planner())) {
            run(searching, SCHEMA);
            addTables(searching, 0, 3);
            try (Session scanning =
                    open(
                            new Planner()
                                    .with(
                                            PlanSettings.of(
                                                    Set.of(
                                                            PlannerRule.INDEX_ACCESS,
                                                            PlannerRule.LOOKUP_JOIN),
                                                    PlanSettings.NO_COLLAPSE_LIMIT)))) {
                for (String query : queries(searching)) {
                    assertThat(answer(searching, query))
                            .as(titleOf(query))
                            .noneMatch(line -> line.startsWith("ERROR"))
                            .containsExactlyInAnyOrderElementsOf(answer(scanning, query));
                }
            }
        }
    }

    private Session open(Planner planner) {
        return node.engine(planner).open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static List<String> queries(Session session) throws IOException {
        String oid = answer(session, "SELECT 'app_orders'::regclass::oid").get(1);
        return List.of(Files.readString(QUERIES).replaceAll("(?<!:):oid", oid).split("\n\n"));
    }

    private static String titleOf(String query) {
        return query.substring(0, query.indexOf('\n'));
    }

    /// They share the prefix of their name, and a referenced table, with the table that is described.
    private static void addTables(Session session, int from, int to) {
        run(session, "BEGIN");
        for (int i = from; i < to; i++) {
            if (i % TABLES_PER_COMMIT == 0) {
                run(session, "COMMIT AND CHAIN");
            }
            run(
                    session,
                    "CREATE TABLE app_%d (id %s); COMMENT ON TABLE app_%d IS 'other'"
                            .formatted(
                                    i,
                                    i % 4 == 0
                                            ? "serial PRIMARY KEY REFERENCES app_users"
                                            : "int CHECK (id > 0)",
                                    i));
        }
        run(session, "COMMIT");
    }

    /// The work of two runs after a schema change. The least of several trials leaves out occasional work: a sweep of the plan
    /// cache, or a class that the JVM generates for a method handle.
    private long workAfterDdl(Session session, String query) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int trial = 0; trial < 4; trial++) {
            run(session, "ALTER TABLE app_orders ALTER total SET DEFAULT " + ++changes);
            long before = threads.getCurrentThreadAllocatedBytes();
            run(session, query);
            run(session, query);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }
}
