package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadConsistencyTest {
    private static final String FOLLOWER_READS = "quorate_region_follower_reads_total";
    private static final String LAG = "SELECT quorate_read_lag() BETWEEN '1 ms' AND '%s'";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection writer;
    private final Scenario.Connection reader;

    ReadConsistencyTest() {
        // The simulation's own collector keeps less history than a stale snapshot is old.
        cluster.followHistoryRetention();
        writer = cluster.connect(1);
        reader = cluster.connect(3);
    }

    @BeforeEach
    void createTable() {
        writer.run(
                "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (9, 0)");
        cluster.moveLeaderTo(1);
        writer.run("ALTER TABLE t SPLIT AT (5)");
        cluster.world.runFor(Duration.ofSeconds(4));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aFollowerShowsEveryAcknowledgedWrite() {
        reader.run("SET read_consistency = follower");
        for (int v = 1; v <= 20; v++) {
            writer.run("UPDATE t SET v = " + v + " WHERE id = 1");
            long before = cluster.metric(3, FOLLOWER_READS);
            assertThat(reader.query("SELECT v FROM t WHERE id = 1")).isEqualTo(String.valueOf(v));
            assertThat(cluster.metric(3, FOLLOWER_READS)).isGreaterThan(before);

            writer.run("UPDATE t SET v = " + -v);
            assertThat(reader.query("SELECT * FROM t ORDER BY id DESC"))
                    .isEqualTo("9|%d 1|%1$d".formatted(-v));
        }
    }

    @Test
    void aNodeThatIsCutOffServesStaleReadsUntilTheBound() {
        cluster.world
                .network()
                .partition(List.of(new NodeId(3)), List.of(new NodeId(1), new NodeId(2)));
        writer.run("UPDATE t SET v = 1");
        cluster.world.runFor(Duration.ofSeconds(8));

        Scenario.Connection late = cluster.connect(3);
        late.run(
                "SET read_consistency = stale; SET max_staleness = '30s'; SET distributed_queries = on");
        assertThat(cluster.promptly(late.start("SELECT * FROM t"))).isEqualTo("1|0 9|0");
        assertThat(cluster.promptly(late.start("SELECT sum(b.v) FROM t a JOIN t b USING (v)")))
                .isEqualTo("0");
        assertThat(cluster.promptly(late.start("SELECT quorate_read_lag() > '8 s'")))
                .isEqualTo("true");
        assertThat(
                        cluster.promptly(
                                late.start(
                                        "BEGIN READ ONLY; SELECT 1; SELECT v FROM t WHERE id = 9")))
                .isEqualTo("0");
        late.run("COMMIT");

        cluster.world.runFor(Duration.ofSeconds(25));
        assertThat(late.query("SELECT * FROM t")).isEqualTo("ERROR 57P03");
        cluster.world.network().heal();
        cluster.world.runFor(Duration.ofSeconds(10));
        assertThat(late.query("SELECT * FROM t")).isEqualTo("1|1 9|1");
    }

    @Test
    void onlyTransactionsThatCannotWriteAreStale() {
        reader.run("SET read_consistency = stale; UPDATE t SET v = v + 1; UPDATE t SET v = v + 1");

        assertThat(reader.query("SELECT sum(v)::int FROM t")).isEqualTo("0");
        assertThat(reader.query(LAG.formatted("3 s"))).isEqualTo("true");
        assertThat(reader.query("SELECT v FROM t WHERE id = 1 FOR UPDATE")).isEqualTo("2");
        assertThat(reader.query("BEGIN; SELECT sum(v)::int, quorate_read_lag() = '0' FROM t"))
                .isEqualTo("4|true");
        assertThat(reader.query("COMMIT; SET max_staleness = 100; SELECT sum(v)::int FROM t"))
                .isEqualTo("4");
    }

    @Test
    void aStaleTransactionStopsReadingOnceFresherDataIsAskedFor() {
        reader.run("SET read_consistency = stale");
        writer.run("UPDATE t SET v = 1");
        for (String change :
                List.of(
                        "SET LOCAL read_consistency = leader",
                        "SELECT set_config('max_staleness', '1ms', true)",
                        "RESET ALL")) {
            assertThat(reader.query("BEGIN READ ONLY; SELECT v FROM t WHERE id = 1"))
                    .isEqualTo("0");
            reader.run(change);
            assertThat(reader.query("SELECT v FROM t WHERE id = 1"))
                    .as(change)
                    .isEqualTo("ERROR 25001");
            reader.run("ROLLBACK");
        }
    }

    @Test
    void aSnapshotFromBeforeASchemaChangeIsNotUsed() {
        reader.run("SET read_consistency = stale");
        writer.run("ALTER TABLE t ALTER v TYPE text; CREATE TABLE u AS SELECT 7 AS n");
        assertThat(reader.query("SELECT * FROM t, u")).isEqualTo("1|0|7 9|0|7");

        cluster.world.runFor(Duration.ofSeconds(4));
        assertThat(reader.query("BEGIN READ ONLY; " + LAG.formatted("3 s"))).isEqualTo("true");
        writer.run("TRUNCATE t");
        assertThat(reader.query("SELECT * FROM t")).isEqualTo("1|0 9|0");
    }

    @Test
    void aSessionSeesItsTemporaryTables() {
        reader.run("SET read_consistency = stale; CREATE TEMP TABLE mine (n int)");
        cluster.world.runFor(Duration.ofSeconds(4));

        assertThat(reader.query("INSERT INTO mine VALUES (1); SELECT * FROM mine")).isEqualTo("1");
    }
}
