package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Index builds and rewrites as tasks on the leaders of a table with six regions.
class DistributedBuildTest {
    private static final String SCANNED = "quorate_sql_build_scanned_rows_total";
    private static final String PAGES = "quorate_sql_build_pages_total";
    private static final String FILES = "quorate_sql_temporary_files";
    private static final String CHECK = "ADMIN CHECK TABLE t; SELECT count(*) FROM t";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);

    @AfterEach
    void close() {
        cluster.close();
    }

    /// @param isTiny whether the table is small, and built in many small rounds and tasks
    private void fill(boolean isTiny) {
        if (isTiny) {
            cluster.world.decline(Shortcut.LOCAL_BUILD);
        }
        a.run("CREATE TABLE t (id int PRIMARY KEY, v int, terms int[], pad text)");
        a.run(
                "INSERT INTO t SELECT i, i * 7 %% 300, ARRAY[i %% 3, i], repeat('x', %d) FROM generate_series(0, 299) i"
                        .formatted(isTiny ? 30 : 4000));
        a.run("ALTER TABLE t SPLIT AT (0), (50), (100), (150), (200), (250)");
        a.run("ALTER TABLE t SCATTER");
    }

    @Test
    void allLeadersShareTheWork() {
        fill(false);
        a.run(
                "CREATE TYPE mood AS ENUM ('ok'); ALTER TABLE t ADD m mood DEFAULT 'ok', ADD CHECK (v >= 0)");
        for (String statement :
                List.of(
                        "CREATE INDEX i ON t (m, v DESC) INCLUDE (terms)",
                        "CREATE UNIQUE INDEX CONCURRENTLY ON t ((v + 1)) WHERE id > 5",
                        "CREATE INDEX ON t USING gin (terms)",
                        "CREATE INDEX ON t USING gin (to_tsvector('english', v::text))",
                        "REINDEX INDEX i",
                        "ALTER TABLE t ADD UNIQUE (v)",
                        "BEGIN; ALTER TABLE t ADD w int DEFAULT 4; CREATE INDEX ON t (w); COMMIT",
                        "ALTER TABLE t ALTER v TYPE numeric")) {
            List<Long> before = each(SCANNED);
            a.run(statement);
            List<Long> shares =
                    IntStream.range(0, 3)
                            .mapToObj(i -> each(SCANNED).get(i) - before.get(i))
                            .toList();
            assertThat(shares).as(statement).containsOnly(100L);
        }
        assertThat(b.query(CHECK)).isEqualTo("300");
        await(() -> sum(FILES) == 0);
    }

    @Test
    void theGatewayDoesWhatNeedsItsSessionOrIsSmall() {
        fill(false);
        a.run(
                "CREATE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN RETURN -n;END$$");
        a.run("BEGIN; INSERT INTO t VALUES (300, 300); CREATE INDEX ON t (v); COMMIT");
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; CREATE INDEX ON t (v); COMMIT");
        a.run("CREATE INDEX CONCURRENTLY i ON t (f(v))");
        assertThat(b.query(CHECK)).isEqualTo("301");
        a.run("DROP INDEX i; ALTER TABLE t ADD n serial");
        a.run("CREATE TABLE small AS SELECT id FROM t");
        a.run("CREATE INDEX ON small (id)");
        assertThat(sum(SCANNED)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "false, 299", "true, 299"})
    void duplicatesAreFoundWithinTasksAndAcrossTasksAndRounds(boolean isTiny, int id) {
        fill(isTiny);
        a.run("UPDATE t SET v = 7 WHERE id = " + id);
        assertDuplicate("CREATE UNIQUE INDEX ON t (v)", "(v)=(7)");
        assertDuplicate("CREATE UNIQUE INDEX CONCURRENTLY ON t (abs(v))", "(abs(v))=(7)");
        assertDuplicate("ALTER TABLE t ALTER id TYPE bigint USING v", "(id)=(7)");
        a.run("ALTER TABLE t ADD w int; CREATE UNIQUE INDEX ON t (abs(w))");
        assertDuplicate("ALTER TABLE t ALTER w TYPE numeric(5, 1) USING v", "(abs(w))=(7.0)");
        assertThat(a.query("CREATE INDEX ON t ((1 / (id - 170)))")).isEqualTo("ERROR 22012");
        assertThat(b.query(CHECK)).isEqualTo("300");
    }

    /// A task writes the first copy of the row to its ascending run, and the second to its sorted run.
    @ParameterizedTest
    @ValueSource(
            strings = {"INDEX ON t (v)", "INDEX ON t USING gin (terms)", "UNIQUE INDEX ON t (v)"})
    void aDuplicateRowViolatesTheNewPrimaryKeyAndNoOtherIndex(String index) {
        cluster.world.decline(Shortcut.LOCAL_BUILD);
        a.run("CREATE TABLE t (id int, v int, terms int[] DEFAULT '{1}'); CREATE " + index);
        a.run("INSERT INTO t VALUES (2), (1), (2)");
        assertDuplicate("ALTER TABLE t ADD PRIMARY KEY (id)", "(id)=(2)");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 250})
    void theGatewayTakesOverFromTheRoundInWhichAFunctionReadsTheCatalog(int firstId) {
        fill(true);
        a.run("CREATE TEXT SEARCH CONFIGURATION mine (COPY = english)");
        a.run("ALTER TABLE t ADD config regconfig DEFAULT 'english'");
        a.run("UPDATE t SET config = 'mine' WHERE id >= " + firstId);
        a.run("ALTER TABLE t ADD w int; UPDATE t SET w = id % 299");
        assertDuplicate(
                "CREATE UNIQUE INDEX ON t (w) WHERE length(to_tsvector(config, pad)) > 0",
                "(w)=(0)");
        a.run("CREATE INDEX ON t USING gin (to_tsvector(config, pad))");
        a.run("CREATE INDEX CONCURRENTLY ON t USING gin (to_tsvector(config, pad))");
        assertThat(b.query(CHECK)).isEqualTo("300");
        a.run("ALTER TABLE t DROP CONSTRAINT t_pkey");
        assertThat(b.query(CHECK)).isEqualTo("300");
        assertThat(sum("quorate_sql_job_failures_total")).isOne();
        await(() -> sum(FILES) == 0);
    }

    private void assertDuplicate(String statement, String key) {
        assertThat(a.query(statement)).as(statement).isEqualTo("ERROR 23505");
        assertThat(a.lastError().message()).startsWith("could not create unique index");
        assertThat(a.lastError().detail()).isEqualTo("Key " + key + " is duplicated.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE UNIQUE INDEX ON t (v)", "ALTER TABLE t DROP CONSTRAINT t_pkey"})
    void aLostNodeCostsOnlyItsOwnScans(String statement) {
        fill(false);
        Promise<String> build = a.start(statement);
        await(() -> sum(SCANNED) == 300);
        cluster.machine(3).kill();
        assertThat(cluster.within(LIMIT, build)).isEmpty();
        assertThat(cluster.metric(1, SCANNED) + cluster.metric(2, SCANNED)).isEqualTo(300);
        assertThat(b.query(CHECK)).isEqualTo("300");
    }

    /// A load task is stopped between two of its pages.
    @ParameterizedTest
    @ValueSource(strings = {"CREATE UNIQUE INDEX ON t (v)", "ALTER TABLE t DROP CONSTRAINT t_pkey"})
    void aFrozenTaskIsNoDuplicateAndResurrectsNothing(String statement) {
        fill(true);
        a.run("ALTER TABLE t TRANSFER LEADER TO 3");
        Promise<String> build = a.start(statement);
        await(() -> cluster.metric(3, PAGES) > 0);
        cluster.machine(3).pause();
        assertThat(cluster.within(LIMIT, build)).isEmpty();
        assertThat(b.query(CHECK)).isEqualTo("300");
        b.run("DELETE FROM t WHERE id > 0");
        cluster.machine(3).resume();
        await(() -> sum(FILES) == 0);
        assertThat(b.query(CHECK)).isEqualTo("1");
    }

    @Test
    void aConcurrentBuildOutlivesWritersSplitsAndItsGateway() {
        fill(true);
        cluster.connect(3).start("CREATE UNIQUE INDEX CONCURRENTLY i ON t (v)");
        await(() -> sum(SCANNED) > 0);
        Promise<String> writer = a.start("UPDATE t SET v = -v WHERE id < 50 AND id % 3 = 0");
        Promise<String> split = b.start("ALTER TABLE t SPLIT AT (25), (75)");
        await(() -> sum(SCANNED) > 150);
        cluster.machine(3).kill();
        long before = cluster.metric(1, SCANNED) + cluster.metric(2, SCANNED);
        cluster.world.runFor(Duration.ofSeconds(15));
        assertThat(writer.peek()).isEmpty();
        assertThat(split.peek()).isEmpty();
        assertThat(a.query("SELECT bool_and(indisvalid), count(*) FROM pg_index"))
                .isEqualTo("true|2");
        assertThat(cluster.metric(1, SCANNED) + cluster.metric(2, SCANNED) - before)
                .isBetween(1L, 200L);
        assertThat(b.query(CHECK)).isEqualTo("300");
    }

    @Test
    void aConcurrentBuildIsGivenUpIfItsNodesKeepDying() {
        fill(false);
        a.run(
                "CREATE FUNCTION slow(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS"
                        + " $$BEGIN PERFORM pg_sleep(1);RETURN n;END$$");
        a.start("CREATE INDEX CONCURRENTLY i ON t (slow(v))");
        for (int deaths = 0; deaths < 4; deaths++) {
            cluster.world.runFor(Duration.ofSeconds(40));
            int node =
                    Integer.parseInt(
                            cluster.connect(2)
                                    .query(
                                            "SELECT coordinator FROM quorate_internal.jobs WHERE status = 'running'"));
            cluster.cluster().losePowerAndRestart(new NodeId(node));
        }
        cluster.world.runFor(Duration.ofSeconds(40));
        assertThat(cluster.connect(2).query("SELECT to_regclass('i') IS NULL")).isEqualTo("true");
    }

    @Test
    void aBuildEndsWithItsStatementOrTransaction() {
        fill(true);
        a.run("BEGIN; SAVEPOINT s; ALTER TABLE t ALTER v TYPE bigint USING 1");
        assertThat(a.query("SELECT count(*) FROM t WHERE v = 1")).isEqualTo("300");
        assertThat(a.query("ROLLBACK TO s; COMMIT; SELECT count(*) FROM t WHERE v = 1"))
                .isEqualTo("1");
        String pid = a.query("SELECT pg_backend_pid()");
        Promise<String> build = a.start("CREATE INDEX ON t (v)");
        await(() -> sum(SCANNED) > 300);
        b.run("SELECT pg_cancel_backend(" + pid + ")");
        assertThat(cluster.promptly(build)).isEqualTo("ERROR 57014");
        await(() -> sum(FILES) == 0);
        a.start("CREATE INDEX ON t (v)");
        await(() -> cluster.metric(2, FILES) > 0);
        cluster.machine(1).kill();
        await(() -> cluster.metric(2, FILES) + cluster.metric(3, FILES) == 0);
        assertThat(b.query("DELETE FROM t WHERE id = 1; SELECT count(*) FROM pg_index"))
                .isEqualTo("1");
    }

    @Test
    void theFileLimitFailsOnlyABuildThatNeedsFiles() {
        fill(false);
        a.run("SET temp_file_limit = 0; CREATE INDEX ON t (v); ALTER TABLE t ALTER v TYPE numeric");
        assertThat(a.query("SET work_mem = '64kB'; CREATE INDEX ON t (v) INCLUDE (pad)"))
                .isEqualTo("ERROR 53400");
        assertThat(sum("quorate_sql_temporary_written_bytes")).isZero();
        assertThat(b.query(CHECK)).isEqualTo("300");
    }

    @Test
    void theGatewayTakesOverFromTheRoundThatExceedsTheFileLimit() {
        fill(true);
        a.run("UPDATE t SET pad = repeat('x', 200000) WHERE id = 280");
        a.run("SET temp_file_limit = '100kB'; ALTER TABLE t ALTER v TYPE numeric");
        assertThat(b.query(CHECK)).isEqualTo("300");
    }

    private void await(BooleanSupplier condition) {
        assertThat(cluster.world.runUntil(condition, LIMIT)).isTrue();
    }

    private List<Long> each(String metric) {
        return IntStream.rangeClosed(1, 3).mapToObj(node -> cluster.metric(node, metric)).toList();
    }

    private long sum(String metric) {
        return each(metric).stream().mapToLong(Long::longValue).sum();
    }
}
