package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.RegionStore;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The counters of the `pg_stat` views cover all nodes, count each statement once, and survive crashes.
@Scaled
class UsageCountersTest {
    private static final String TABLE =
            "SELECT seq_scan, idx_scan, n_tup_ins, n_tup_upd, n_tup_del FROM pg_stat_user_tables";
    private static final String INDEX =
            "SELECT idx_scan FROM pg_stat_user_indexes WHERE indexrelname = 't_k'";
    private static final String OF_DATABASE =
            " FROM pg_stat_database WHERE datname = current_database()";

    private final SimulatedDatabase database = new SimulatedDatabase(Seeds.single(1));
    private final List<NodeId> remote = database.others(database.host());
    private final Session a = database.connect(database.host());
    private final Session b = database.connect(remote.getFirst());
    private final Session c = database.connect(remote.getLast());

    @BeforeEach
    void fill() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, k int, n int); CREATE INDEX t_k ON t (k)");
        a.run("INSERT INTO t SELECT g, g, 0 FROM generate_series(1, 9) g; SELECT pg_stat_reset()");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void statementsCountOnceWhereverTheyRun() {
        for (Session session : List.of(a, b, c)) {
            session.run(
                    "SELECT n FROM t WHERE id = 1; SELECT n FROM t WHERE k = 1; SELECT sum(n) FROM t");
            session.run("INSERT INTO t VALUES (10); BEGIN; UPDATE t SET n = 1 WHERE k = 2; COMMIT");
            session.run("COPY t FROM STDIN < 11,0,0 12,0,0; DELETE FROM t WHERE id > 9");
            assertThat(session.ask("UPDATE t SET n = 1 / n WHERE k = 3")).isEqualTo("ERROR 22012");
        }
        assertThat(database.metric(remote.getFirst(), "quorate_sql_forwarded_total")).isPositive();
        assertThat(b.ask("SELECT xact_commit, xact_rollback" + OF_DATABASE)).isEqualTo("22|3");
        assertThat(c.ask(TABLE)).isEqualTo("3|15|9|3|9");
        assertThat(a.ask(INDEX)).isEqualTo("9");

        b.run("ALTER TABLE t SPLIT AT (5); SELECT pg_stat_reset(); SET distributed_queries = on");
        assertThat(b.ask("EXPLAIN ANALYZE SELECT count(*) FROM t x JOIN t y USING (n)"))
                .containsIgnoringCase("tasks");
        c.run("BEGIN; TRUNCATE t; COPY t FROM STDIN < 1,0,0 2,0,0; COMMIT");
        assertThat(a.ask(TABLE)).isEqualTo("2|0|2|0|0");
    }

    @Test
    void analysesCountOnEveryNodeAndSurviveRestarts() {
        String analyses =
                "SELECT analyze_count, autoanalyze_count, last_analyze IS NULL, last_autoanalyze IS NULL, n_mod_since_analyze FROM pg_stat_user_tables";
        String last = "SELECT last_analyze FROM pg_stat_user_tables";
        b.run("ANALYZE t");
        String first = a.ask(last);
        database.world.runFor(Duration.ofSeconds(1));
        c.run("ANALYZE t; UPDATE t SET n = 1 WHERE id < 3");
        b.run("DELETE FROM t WHERE id = 9");
        String second = a.ask(last);
        assertThat(second).isGreaterThan(first);
        for (Session session : List.of(a, b, c)) {
            assertThat(session.ask(analyses)).isEqualTo("2|0|f|t|3");
            assertThat(session.ask(last)).isEqualTo(second);
        }

        b.run("INSERT INTO t SELECT generate_series(10, 609)");
        database.world.runFor(Duration.ofMinutes(2));
        assertThat(c.ask(analyses)).isEqualTo("2|1|f|f|0");

        Cluster.NODES.forEach(database.cluster::losePowerAndRestart);
        database.awaitOpen();
        Session later = database.connect(remote.getFirst());
        assertThat(later.ask(last)).isEqualTo(second);
        assertThat(later.ask(analyses)).isEqualTo("2|1|f|f|0");
    }

    @Test
    void anotherNodeSeesARunningAnalysis() {
        String progress = "SELECT DISTINCT datname, relid::regclass FROM pg_stat_progress_analyze";
        b.send(String.join("; ", Collections.nCopies(20, "ANALYZE t")));
        assertThat(Stream.generate(() -> c.ask(progress)).limit(200).filter(row -> !row.isEmpty()).findFirst())
                .contains("quorate|t");
        assertThat(b.answer()).isEmpty();
        assertThat(c.ask(progress)).isEmpty();
    }

    @Test
    void retriesAfterConflictsDoNotCount() {
        String updates =
                String.join(
                        "; ", Collections.nCopies(10, "UPDATE t SET n = n + 1 WHERE k IN (1, 2)"));
        List.of(a, b, c).forEach(session -> session.send(updates));
        List.of(a, b, c).forEach(session -> assertThat(session.answer()).isEmpty());
        assertThat(b.ask(TABLE)).isEqualTo("0|60|0|60|0");
        assertThat(b.ask("SELECT xact_rollback" + OF_DATABASE)).isEqualTo("0");
    }

    @Test
    void deadlocksOnRowsAndAdvisoryLocksCount() {
        for (String lock :
                List.of("UPDATE t SET n = 1 WHERE id = %d", "SELECT pg_advisory_xact_lock(%d)")) {
            b.run("BEGIN; " + lock.formatted(1));
            c.run("BEGIN; " + lock.formatted(2));
            b.send(lock.formatted(2));
            c.send(lock.formatted(1));
            assertThat(List.of(b.answer(), c.answer())).containsOnlyOnce("ERROR 40P01");
            b.run("ROLLBACK");
            c.run("ROLLBACK");
        }
        assertThat(a.ask("SELECT deadlocks" + OF_DATABASE)).isEqualTo("2");
    }

    @Test
    void anIndexStaysUsedAfterACrash() {
        b.run("SELECT n FROM t WHERE k = 1; SELECT pg_stat_reset(); SELECT n FROM t WHERE k = 1");
        database.world.runFor(Duration.ofMillis(1_500));
        database.machine(remote.getFirst()).kill();
        c.run("SELECT n FROM t WHERE k = 1");
        assertThat(a.ask(INDEX)).isEqualTo("2");
        assertThat(a.notices()).singleElement().asString().endsWith("are missing");

        database.machine(remote.getFirst()).restart();
        database.awaitOpen();
        Cluster.NODES.forEach(database.cluster::losePowerAndRestart);
        database.awaitOpen();
        assertThat(database.connect(remote.getFirst()).ask("SELECT n FROM t WHERE k = 1; " + INDEX))
                .isEqualTo("3");
    }

    @Test
    void aSaveWhoseAnswerIsLostCountsOnce() {
        NodeId node = remote.getFirst();
        a.run("ALTER TABLE t TRANSFER LEADER TO " + remote.getLast().value());
        database.world.runFor(Duration.ofSeconds(2));
        b.run("SELECT n FROM t WHERE k = 1");
        // The next write is the save of the index's first use.
        long before = committedOn(remote.getLast());
        await(() -> committedOn(remote.getLast()) > before);
        database.isolate(node);
        await(() ->
                database.cluster
                                .node(node)
                                .env()
                                .metrics()
                                .counter("quorate_txn_unknown_total")
                                .sum()
                        > 0);
        assertThat(a.ask(INDEX)).isEqualTo("1");

        database.world.network().heal();
        database.world.runFor(Duration.ofSeconds(5));
        assertThat(b.ask("SELECT n FROM t WHERE k = 1; " + INDEX)).isEqualTo("2");
    }

    private long committedOn(NodeId node) {
        return database.cluster
                .node(node)
                .raft()
                .group(RegionStore.FIRST_REGION.group())
                .status()
                .commitIndex();
    }

    private void await(BooleanSupplier condition) {
        assertThat(database.world.runUntil(condition, Duration.ofMinutes(2))).isTrue();
    }
}
