package io.quorate.sql.script;

import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.sun.management.ThreadMXBean;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A schema change costs what it changes, on its own node and on those that load it. Costs are allocated bytes.
@Scaled
final class SchemaChangeCostTest {
    private static final int FEW = 50;
    private static final int MANY = Tier.size(250, 5_000);

    /// The cheapest round counts; the first also loads classes and fills caches.
    private static final int ROUNDS = 2;

    private static final String TABLE =
            "CREATE TABLE %s (id serial PRIMARY KEY, name text UNIQUE, n int CHECK (n > 0), up int REFERENCES %s)";

    private static final List<String> CHANGES =
            List.of(
                    TABLE.formatted("x", "t7"),
                    "CREATE INDEX ON x (n)",
                    "ALTER TABLE x ADD extra int DEFAULT 1",
                    "ALTER TABLE x ADD FOREIGN KEY (extra) REFERENCES t8",
                    "COMMENT ON COLUMN x.extra IS 'extra'",
                    "GRANT SELECT ON x TO PUBLIC",
                    "CREATE VIEW vx AS SELECT id FROM x",
                    "ALTER TABLE x RENAME extra TO other",
                    "ALTER TABLE x ALTER other TYPE bigint",
                    "ALTER TABLE x DROP other",
                    "DROP INDEX x_n_idx",
                    "TRUNCATE x RESTART IDENTITY",
                    "DROP VIEW vx",
                    "DROP TABLE x",
                    "CREATE TYPE mood AS ENUM ('ok')",
                    "DROP TYPE mood");

    /// Has no search keys, so it needs the rows of all tables. `TableQueryCostTest` covers queries with keys.
    private static final String CATALOG_QUERY =
            """
            SELECT 1 FROM pg_attribute LIMIT 1;
            SELECT 1 FROM pg_class LIMIT 1;
            SELECT 1 FROM pg_index LIMIT 1;
            SELECT 1 FROM pg_constraint LIMIT 1;
            SELECT 1 FROM pg_attrdef LIMIT 1;
            SELECT 1 FROM pg_type LIMIT 1\
            """;

    private final LoneNode node = new LoneNode();
    private final CatalogFollower follower = node.follower();

    @Test
    void costsDoNotGrowWithTheCatalog() {
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            run(session, "CREATE ROLE app; GRANT CREATE ON SCHEMA public TO app; SET ROLE app");
            create(session, 0, FEW);
            Map<String, Long> withFew = costs(session);
            create(session, FEW, MANY);
            Map<String, Long> withMany = costs(session);

            run(session, CATALOG_QUERY);
            run(
                    session,
                    "RESET ROLE; ALTER SCHEMA public RENAME TO other; SET search_path = other");
            long rebuilt = cost(() -> run(session, CATALOG_QUERY));
            run(session, "ALTER TABLE t7 ADD extra int");
            long updated = cost(() -> run(session, CATALOG_QUERY));

            assertSoftly(softly -> {
                withFew.forEach((what, bytes) ->
                        softly.assertThat(withMany.get(what)).as(what).isLessThan(bytes * 5 / 4));
                softly.assertThat(updated).as("pg_catalog after a change").isLessThan(rebuilt / 3);
            });
        }
    }

    /// Each table has a comment and a view, since changes look for those too.
    private static void create(Session session, int from, int until) {
        run(session, "BEGIN");
        for (int i = from; i < until; i++) {
            run(session, TABLE.formatted("t" + i, "t" + Math.max(from, i - 1)));
            run(session, "COMMENT ON INDEX t%d_pkey IS 'key'".formatted(i));
            run(session, "CREATE VIEW v%d AS SELECT id FROM t%d".formatted(i, i));
        }
        run(session, "COMMIT");
    }

    private Map<String, Long> costs(Session session) {
        Map<String, Long> costs = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (String change : CHANGES) {
                costs.merge(change, cost(() -> run(session, change)), Math::min);
                costs.merge(
                        "loading " + change, cost(() -> follower.follow().schemas()), Math::min);
            }
        }
        return costs;
    }

    private long cost(Runnable work) {
        long before = allocatedBytes();
        work.run();
        return allocatedBytes() - before;
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }
}
