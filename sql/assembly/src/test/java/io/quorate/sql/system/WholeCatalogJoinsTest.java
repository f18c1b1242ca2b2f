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
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A join over the whole catalog has the answer, and about the cost, of a plan that searches no view by key.
final class WholeCatalogJoinsTest {
    private static final List<String> JOINS =
            List.of(
                    "information_schema.tables JOIN information_schema.columns USING (table_schema, table_name)",
                    "pg_attribute LEFT JOIN pg_depend ON refobjid = attrelid AND refobjsubid = attnum",
                    "pg_index LEFT JOIN pg_constraint ON conindid = indexrelid",
                    "pg_class c WHERE EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND conname > relname)",
                    "pg_class c WHERE NOT EXISTS (SELECT FROM pg_attrdef WHERE adrelid = c.oid)");

    private final LoneNode node = new LoneNode();
    private final Session searching = open(new Planner());

    @BeforeEach
    void createTables() {
        addSchemas(0, 20);
    }

    private void addSchemas(int from, int to) {
        for (int schema = from; schema < to; schema++) {
            StringBuilder script = new StringBuilder("CREATE SCHEMA s" + schema);
            for (int table = 0; table < 12; table++) {
                script.append(
                        "; CREATE TABLE s%1$d.t%2$d (id int PRIMARY KEY, a text DEFAULT 'x', b int REFERENCES s%1$d.t0)"
                                .formatted(schema, table));
            }
            run(searching, script.toString());
        }
    }

    @AfterEach
    void close() {
        searching.close();
    }

    /// A join may search for a fixed number of keys first, so the work for additional tables is compared.
    @Test
    void workGrowsLikeThatOfWholeScans() {
        List<Work> few = workOfJoins();
        addSchemas(20, 40);
        List<Work> many = workOfJoins();
        SoftAssertions softly = new SoftAssertions();
        for (int i = 0; i < JOINS.size(); i++) {
            softly.assertThat(many.get(i).searching() - few.get(i).searching())
                    .as("%s: %s, then %s", JOINS.get(i), few.get(i), many.get(i))
                    .isLessThan(2 * (many.get(i).scanning() - few.get(i).scanning()));
        }
        softly.assertAll();
    }

    private record Work(long searching, long scanning) {}

    private List<Work> workOfJoins() {
        List<Work> work = new ArrayList<>();
        try (Session scanning = openScanning()) {
            for (String join : JOINS) {
                String query = "SELECT count(*) FROM " + join;
                assertThat(answer(searching, query)).hasSize(2).isEqualTo(answer(scanning, query));
                work.add(
                        new Work(
                                bytesAllocatedBy(searching, query),
                                bytesAllocatedBy(scanning, query)));
            }
        }
        return work;
    }

    /// The first batches have few distinct keys, so the join changes its method after it has returned rows.
    @Test
    void aChangeOfMethodKeepsRowsAndOrder() {
        String query =
                """
                SELECT n, conname FROM (
                    SELECT n, CASE WHEN n % 7 > 0 THEN format('s%s.t%s', n / 12 % 20 * (n > 300)::int, n % 12)::regclass END AS id
                    FROM generate_series(1, 1000) n ORDER BY n LIMIT 999) wanted
                LEFT JOIN pg_constraint ON conrelid = id AND contype = 'p' ORDER BY n
                """;
        try (Session scanning = openScanning()) {
            List<String> expected = answer(scanning, query);
            for (String memory : List.of("4MB", "64kB")) {
                run(searching, "SET work_mem = '" + memory + "'");
                assertThat(answer(searching, query)).hasSize(1_000).isEqualTo(expected);
                assertThat(answer(searching, "EXPLAIN ANALYZE " + query).toString())
                        .contains("Search Key");
            }
        }
    }

    private Session openScanning() {
        return open(
                new Planner()
                        .with(
                                PlanSettings.of(
                                        Set.of(PlannerRule.INDEX_ACCESS, PlannerRule.LOOKUP_JOIN),
                                        PlanSettings.NO_COLLAPSE_LIMIT)));
    }

    private Session open(Planner planner) {
        return node.engine(planner).open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    /// The least of several runs, which leaves out planning and the filling of caches.
    private static long bytesAllocatedBy(Session session, String query) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int trial = 0; trial < 3; trial++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            run(session, query);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }
}
