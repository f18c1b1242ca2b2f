package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.sim.LinkQuality;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that address one row by its key, and do without a snapshot.
class PointQueryTest {
    private static final String TIMESTAMPS = "quorate_tso_timestamps_total";
    private static final String READ = "SELECT v FROM t WHERE id = 1";

    private final Scenario cluster = new Scenario();
    private int oracle;
    private Scenario.Connection writer;
    private Scenario.Connection reader;

    @BeforeEach
    void createTable() {
        cluster.connect(1)
                .run(
                        "CREATE TABLE t (id int PRIMARY KEY, v int); CREATE INDEX ON t (v); INSERT INTO t VALUES (1, 0), (9, 0)");
        oracle =
                IntStream.rangeClosed(1, 3)
                        .filter(node -> cluster.metric(node, TIMESTAMPS) > 0)
                        .findFirst()
                        .orElseThrow();
        cluster.moveLeaderTo(node(1));
        writer = cluster.connect(oracle);
        reader = cluster.connect(node(2));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /// The node so many after the oracle's leader.
    private int node(int distance) {
        return (oracle - 1 + distance) % 3 + 1;
    }

    private long oracleMillis() {
        return new Timestamp(Long.parseLong(writer.query("SELECT txid_current()"))).millis();
    }

    private long timestampsOf(int times, String script) {
        long before = cluster.metric(oracle, TIMESTAMPS);
        for (int i = 0; i < times; i++) {
            reader.run(script);
        }
        return cluster.metric(oracle, TIMESTAMPS) - before;
    }

    @Test
    void onlyReadCommittedDoesWithoutTheOracle() {
        assertThat(timestampsOf(100, READ)).isLessThan(30);
        assertThat(timestampsOf(100, "BEGIN; " + READ + "; " + READ + "; COMMIT")).isLessThan(60);
        // The oracle would count unused spares too.
        cluster.world.decline(Shortcut.SPARE_START);
        // One timestamp to start and one to commit, however many rows and index entries change.
        String update = "UPDATE t SET v = v + 1 WHERE id = ";
        assertThat(timestampsOf(50, "BEGIN; " + update + "1; " + update + "9; COMMIT"))
                .isBetween(100L, 130L);
        assertThat(writer.query("SELECT id FROM t WHERE v = 50 ORDER BY id")).isEqualTo("1 9");

        reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ);
        writer.run("UPDATE t SET v = -1");
        assertThat(reader.query(READ)).isEqualTo("50");
    }

    @Test
    void itSeesEveryAcknowledgedCommitAndItsOwnWrites() {
        writer.run("ALTER TABLE t SPLIT AT (5)");
        reader.run("BEGIN");
        for (int v = 1; v <= 30; v++) {
            // Two regions: the locks outlast the acknowledgement.
            writer.run("UPDATE t SET v = " + v);
            assertThat(reader.query(READ)).isEqualTo(String.valueOf(v));
        }
        writer.run("BEGIN; UPDATE t SET v = -1 WHERE id = 1");
        assertThat(reader.query(READ)).isEqualTo("30");
        writer.run("ROLLBACK; DELETE FROM t WHERE id = 1");
        assertThat(reader.query(READ)).isEmpty();
        assertThat(reader.query("INSERT INTO t VALUES (1, 7); " + READ)).isEqualTo("7");
        assertThat(reader.query("DELETE FROM t WHERE id = 1; " + READ)).isEmpty();
        assertThat(reader.query("COMMIT; SELECT * FROM t")).isEqualTo("9|30");
    }

    @Test
    void anIndexThatWasBuiltMeanwhileCausesNoConflict() {
        writer.run("CREATE TABLE u (id int PRIMARY KEY, v int); INSERT INTO u VALUES (1, 0)");
        reader.run("BEGIN; UPDATE t SET v = 1 WHERE id = 1");
        writer.run("CREATE INDEX ON u (v)");
        reader.run("UPDATE u SET v = 1 WHERE id = 1; COMMIT");
        writer.run("ADMIN CHECK TABLE u");
        assertThat(writer.query("SELECT id FROM u WHERE v = 1")).isEqualTo("1");
    }

    /// The commit is on the wire when its node freezes, and arrives around the time when its lock passes on.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id FROM late WHERE id = %d",
                "DELETE FROM late WHERE id = %d RETURNING id"
            })
    void aDelayedCommitChangesNothingUnderTheNextLock(String look) {
        writer.run("CREATE TABLE late (id int PRIMARY KEY); ALTER TABLE late SPLIT AT (0)");
        NodeId frozen = new NodeId(node(2));
        for (int id = 1; id <= 12; id++) {
            reader.run("INSERT INTO late VALUES (" + (100 + id) + ")");
            long lateNanos = Duration.ofMillis(2_520 + 10L * id).toNanos();
            long drawn = cluster.metric(oracle, TIMESTAMPS);
            Promise<String> insert = reader.start("INSERT INTO late VALUES (" + id + ")");
            cluster.world.runUntil(
                    () -> cluster.metric(oracle, TIMESTAMPS) > drawn, Duration.ofSeconds(1));
            for (int other : List.of(oracle, node(1))) {
                cluster.world
                        .network()
                        .quality(
                                frozen,
                                new NodeId(other),
                                new LinkQuality(lateNanos, lateNanos, 0, 0, 0, 0));
            }
            cluster.world.runFor(Duration.ofMillis(20));
            cluster.machine(node(2)).pause();
            cluster.world.network().heal();

            writer.run("BEGIN; TABLE t; LOCK late IN EXCLUSIVE MODE");
            String first = writer.query(look.formatted(id));
            cluster.world.runFor(Duration.ofSeconds(2));
            assertThat(writer.query(look.formatted(id))).as("try %d", id).isIn(first, "");
            writer.run("COMMIT");
            cluster.machine(node(2)).resume();
            cluster.within(Duration.ofSeconds(30), insert);
            cluster.world.runFor(Duration.ofMillis(130L * id));
        }
    }

    /// The reader's node still reaches the row, and by its own clock its schema lease is still valid.
    @ParameterizedTest
    @ValueSource(
            strings = {
                READ,
                "BEGIN; " + READ + " FOR UPDATE",
                "SELECT sum(v) FROM t",
                "BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ,
                "UPDATE t SET v = 0 WHERE id = 1"
            })
    void aLeaseThatEndsByAJumpOfTheOraclesTimeIsNotReliedOn(String script) {
        writer.run("CREATE ROLE guest; GRANT ALL ON t TO guest");
        assertThat(reader.query("SET ROLE guest; " + READ)).isEqualTo("0");
        long jumped = oracleMillis() + 9_000;
        cluster.machine(oracle).clock().jumpMillis(9_000);
        cluster.machine(node(1)).clock().jumpMillis(9_000);
        // The oracle follows when it next reads the other clocks. The reader renews its lease in
        // the same moment, and must do so first.
        long delayNanos = Duration.ofMillis(30).toNanos();
        cluster.world
                .network()
                .quality(
                        new NodeId(node(1)),
                        new NodeId(oracle),
                        new LinkQuality(delayNanos, delayNanos, 0, 0, 0, 0));
        while (oracleMillis() < jumped) {
            cluster.world.runFor(Duration.ofMillis(5));
        }
        cluster.world.network().heal();
        cluster.world.network().cut(new NodeId(oracle), new NodeId(node(2)));
        cluster.world.network().cut(new NodeId(node(2)), new NodeId(oracle));
        // It waits for the grace of a second, and not for the lease.
        assertThat(
                        cluster.within(
                                Duration.ofMillis(1_700),
                                writer.start("REVOKE ALL ON t FROM guest")))
                .isEmpty();

        Promise<String> answer = reader.start(script);
        cluster.world.runFor(Duration.ofSeconds(1));
        cluster.world.network().heal();
        assertThat(cluster.promptly(answer)).isEqualTo("ERROR 42501");
    }
}
