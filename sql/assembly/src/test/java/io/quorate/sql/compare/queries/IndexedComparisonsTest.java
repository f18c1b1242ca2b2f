package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.compare.queries.KeyFamilies.Family;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Combines the type of a column, the type of a value and the form of their comparison. Each
/// combination gives PostgreSQL's rows, and reads few keys if PostgreSQL can use its index.
@Scaled
@DefaultTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IndexedComparisonsTest {
    private static final int PERCENT = Integer.getInteger("quorate.percent", Tier.size(6, 100));
    private static final int FILLER_ROWS = 400;

    /// A result of more rows may be left to a full scan.
    private static final int FEW_ROWS = 20;

    private static final int KEYS_MAX = FILLER_ROWS / 4;

    /// Each has its condition in braces. The table is `t`, with indexes on `k` and on `j`.
    private static final List<String> FORMS =
            List.of(
                    "SELECT pad FROM t WHERE {k = $1}",
                    "SELECT pad FROM t WHERE {$2 = k}",
                    "SELECT id FROM t WHERE {k < $1}",
                    "SELECT id FROM t WHERE {k <= $2}",
                    "SELECT id FROM t WHERE {k > $2}",
                    "SELECT id FROM t WHERE {$3 <= k}",
                    "SELECT id FROM t WHERE {k BETWEEN $1 AND $3}",
                    "SELECT pad FROM t WHERE {k IN ($2)}",
                    "SELECT pad FROM t WHERE {k IN ($1, $2, $3)}",
                    "SELECT pad FROM t WHERE {k IN ($1, $2, $3, $1, $2, $3, $1, $2, $3)}",
                    "SELECT pad FROM t WHERE {k NOT IN ($1, $2, $3, $1, $2, $3, $1, $2, $3)}",
                    "SELECT pad FROM t WHERE {$2 IN (k, j)}",
                    "SELECT pad FROM t WHERE {k = ANY (ARRAY[$1, $2, $3])}",
                    "SELECT pad FROM t WHERE {k <> ALL (ARRAY[$1, $2, $3, $1, $2, $3, $1, $2, $3])}",
                    "SELECT id FROM t WHERE {k < ANY (ARRAY[$2, $3, $1])}",
                    "SELECT id FROM t WHERE {k >= ANY (ARRAY[$2, $3, $1])}",
                    "SELECT pad FROM t WHERE {k = $1 OR k = $2 OR k = $3}",
                    "SELECT pad FROM t WHERE {k = $1 OR j = $2}",
                    "SELECT pad FROM t WHERE {k IN (VALUES ($1), ($2), ($3))}",
                    "SELECT pad FROM t WHERE {k = (SELECT $2)}",
                    "SELECT id FROM t WHERE {(k, id) > ($2, 5)}",
                    "SELECT id FROM t WHERE {(k, id) <= ($2, 5)}",
                    "SELECT pad FROM t WHERE {(k, id % 2) IN (($1, 0), ($2, 1), ($3, 0))}",
                    "SELECT pad FROM t WHERE {(k, id % 2) IN (VALUES ($1, 0), ($2, 1), ($3, 1))}",
                    "SELECT pad FROM (VALUES ($1), ($2), ($3)) o (v) JOIN t ON {k = v}",
                    "SELECT pad FROM (VALUES ($1), ($2), ($3)) o (v) LEFT JOIN t ON {v = k}",
                    "SELECT pad FROM (VALUES ($1, $2), ($2, $3)) o (v, w) JOIN t ON {k IN (v, w)}",
                    "SELECT pad FROM (VALUES ($1, $2), ($2, $3)) o (v, w) LEFT JOIN t ON {k = v OR j = w}",
                    "SELECT id FROM (VALUES ($1, $2), ($2, $3)) o (v, w) JOIN t ON {k BETWEEN v AND w}",
                    "SELECT EXISTS (SELECT FROM t WHERE {k = v}) FROM (VALUES ($1), ($2), ($3)) o (v)",
                    "SELECT count(*) FROM t a JOIN (SELECT unnest(ARRAY[$1, $2, $3]) v) o ON {a.u = v}");

    private static final Pattern SEARCHED = Pattern.compile("Index Cond: \\(*(ROW\\()?k\\b");
    private static final String KEYS_READ = "Keys Read: ";

    private enum Layout {
        INDEXED("", "CREATE INDEX ON t (k, id)"),
        UNIQUE("", "CREATE UNIQUE INDEX ON t (k DESC) INCLUDE (id)"),
        PARTITIONED(
                "PARTITION BY RANGE (k)",
                """
                CREATE TABLE t_0 PARTITION OF t FOR VALUES FROM (MINVALUE) TO ('$middle');
                CREATE TABLE t_1 PARTITION OF t DEFAULT;
                CREATE INDEX ON t (k, id)
                """);

        private final String clause;
        private final String parts;

        Layout(String clause, String parts) {
            this.clause = clause;
            this.parts = parts;
        }
    }

    private final Set<String> schemas = new HashSet<>();
    private final Map<List<Object>, List<String>> edges = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private PostgresServer server;
    private Answer.Source postgres;
    private Answer.Source quorate;
    private int counted;

    @BeforeAll
    void start() throws IOException, InterruptedException {
        server = PostgresServer.start();
        postgres = server.connect();
        quorate = QuorateSource.overNothing();
        rows(postgres, "SET enable_seqscan = off; SET enable_hashjoin = off");
        rows(postgres, "SET enable_mergejoin = off; SET jit = off");
    }

    @AfterAll
    void stop() throws Exception {
        quorate.close();
        postgres.close();
        server.close();
    }

    @Test
    void combinationsGiveTheRowsOfPostgresFromFewKeys() {
        Chance chance = new Chance(Seeds.single(1), 0);
        for (Family family : KeyFamilies.ALL) {
            // Times have the hardest conversions.
            int rounds = family.equals(KeyFamilies.TIMES) ? 6 : 1;
            for (String column : family.types()) {
                for (String value : family.types()) {
                    for (int i = 0; i < rounds * FORMS.size(); i++) {
                        if (chance.in100(PERCENT)) {
                            String form = FORMS.get(i % FORMS.size());
                            useTable(family, column, chance.oneOf(List.of(Layout.values())));
                            check(family, value, form, chance);
                        }
                    }
                }
            }
        }
        assertThat(String.join("\n", faults)).isEmpty();
        assertThat(counted).isGreaterThan(10 * PERCENT);
    }

    /// Puts the table's schema on the search path, and creates both at their first use.
    private void useTable(Family family, String type, Layout layout) {
        String schema = "%s_%d_%s".formatted(type, KeyFamilies.ALL.indexOf(family), layout);
        onBoth("SET search_path = " + schema);
        if (!schemas.add(schema)) {
            return;
        }
        List<String> stored = edgesOf(family, type);
        onBoth(
                """
                SET TimeZone = 'UTC';
                CREATE SCHEMA %1$s;
                CREATE TABLE t (id int, k %2$s, j %2$s, u %2$s, pad int) %3$s;
                %4$s;
                CREATE INDEX ON t (j);
                INSERT INTO t SELECT g, v, v, v, g FROM (
                    SELECT DISTINCT ON (v) g, v FROM (
                        SELECT g::int, e::%2$s FROM unnest(ARRAY['%5$s', NULL]) WITH ORDINALITY e (e, g)
                        UNION ALL SELECT 100 + g, (%6$s)::text::%2$s FROM generate_series(1, %7$d) g
                    ) a (g, v) ORDER BY v, g) d;
                ANALYZE t
                """
                        .formatted(
                                schema,
                                type,
                                layout.clause,
                                layout.parts.replace("$middle", stored.get(stored.size() / 2)),
                                String.join("', '", stored),
                                family.filler(),
                                FILLER_ROWS));
    }

    private List<String> edgesOf(Family family, String type) {
        return edges.computeIfAbsent(
                List.of(family, type),
                _ ->
                        family.edges().stream()
                                .filter(edge ->
                                        postgres.ask("SELECT '%s'::%s".formatted(edge, type))
                                                instanceof Answer.Rows)
                                .toList());
    }

    /// Runs a form with constants, and then its generic plan with other values in another zone.
    private void check(Family family, String type, String form, Chance chance) {
        String prepared = "PREPARE q (%1$s, %1$s, %1$s) AS %2$s".formatted(type, plain(form));
        quorate.ask("DEALLOCATE ALL; SET plan_cache_mode = auto");
        quorate.ask(prepared);
        for (int run = 0; run < 3; run++) {
            String zone = chance.oneOf(KeyFamilies.ZONES);
            onBoth("SET TimeZone = '%s'".formatted(zone));
            List<String> values = neighbours(edgesOf(family, type), type, chance);
            String written = form;
            for (int i = 0; i < values.size(); i++) {
                written = written.replace("$" + (i + 1), values.get(i));
            }
            compare(
                    written,
                    run == 0
                            ? plain(written)
                            : "EXECUTE q (%s)".formatted(String.join(", ", values)),
                    "%s in %s, run %d".formatted(rows(postgres, "SHOW search_path"), zone, run));
            rows(quorate, "SET plan_cache_mode = force_generic_plan");
        }
    }

    private static List<String> neighbours(List<String> edges, String type, Chance chance) {
        int first = chance.below(edges.size() - 2);
        return edges.subList(first, first + 3).stream()
                .map(edge -> (chance.in100(5) ? "NULL" : "'" + edge + "'") + "::" + type)
                .toList();
    }

    private void compare(String written, String ours, String context) {
        // PostgreSQL's indexes and semi-joins assume that local times and instants have one order,
        // and go wrong where they do not. Under IS TRUE it evaluates the operators for each row.
        Answer expected = postgres.ask(written.replace("{", "(").replace("}", ") IS TRUE"));
        if (!(expected instanceof Answer.Rows right)) {
            // A cast that fails for some row need not be reached in another plan.
            if (expected instanceof Answer.Failure failure && failure.errorClass().equals("42")) {
                note(quorate.ask(ours) instanceof Answer.Failure, context, written, "no error");
            }
            return;
        }
        Answer actual = quorate.ask(ours);
        boolean isSame =
                actual instanceof Answer.Rows given && given.sorted().equals(right.sorted());
        note(isSame, context, written, "expected " + expected + " but got " + actual);
        if (isSame && right.rows().size() <= FEW_ROWS && isSearchedByPostgres(plain(written))) {
            counted++;
            long keys = keysRead(ours);
            note(keys <= KEYS_MAX, context, written, keys + " keys");
        }
    }

    private boolean isSearchedByPostgres(String sql) {
        return rows(postgres, "EXPLAIN " + sql).stream().anyMatch(SEARCHED.asPredicate());
    }

    private long keysRead(String sql) {
        return rows(quorate, "EXPLAIN (ANALYZE, TIMING OFF) " + sql).stream()
                .filter(line -> line.startsWith(KEYS_READ))
                .mapToLong(line -> Long.parseLong(line.substring(KEYS_READ.length())))
                .findFirst()
                .orElseThrow();
    }

    private void note(boolean holds, String context, String sql, String fault) {
        if (!holds) {
            faults.add("%s: %s: %s".formatted(context, sql, fault.replace("\n ", "")));
        }
    }

    private static String plain(String form) {
        return form.replace("{", "").replace("}", "");
    }

    private void onBoth(String sql) {
        rows(postgres, sql);
        rows(quorate, sql);
    }

    private static List<String> rows(Answer.Source database, String sql) {
        Answer answer = database.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}
