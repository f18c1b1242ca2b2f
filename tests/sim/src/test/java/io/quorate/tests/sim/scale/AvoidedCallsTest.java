package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Each way of saving a call saves it, and changes no answer. The gateway, the leader and the oracle are on three nodes.
class AvoidedCallsTest {
    private static final String LOCK = "UPDATE t SET n = n + 1 WHERE id = 1";

    private final Sites sites = new Sites(3);
    private final NodeId oracle = sites.node(0);
    private final NodeId leader = sites.node(1);
    private final NodeId gateway = sites.node(2);
    private final Map<NodeId, SqlConversation> sessions = new TreeMap<>();

    AvoidedCallsTest() {
        sites.execute(
                """
                CREATE TABLE t (id int PRIMARY KEY, n int)
                CREATE TABLE log (n int)
                CREATE TABLE near (key int PRIMARY KEY, n int)
                INSERT INTO t VALUES (1, 0), (2, 0)
                INSERT INTO near VALUES (1, 0)
                ALTER TABLE near SPLIT AT (0)
                ALTER TABLE t TRANSFER LEADER TO %d
                ALTER TABLE near TRANSFER LEADER TO %d
                """
                        .formatted(leader.value(), oracle.value()));
        sites.settle("t", "log", "near");
        sites.nodes().forEach(node -> sessions.put(node, sites.converse(node)));
        fetchSpares();
    }

    @AfterEach
    void close() {
        sites.close();
    }

    @Test
    void aSpareStartIsNeitherASnapshotNorAnId() {
        long earlierId =
                (Long) ask(oracle, "UPDATE t SET n = 7 WHERE id = 2 RETURNING txid_current()");

        assertThat(roundTripsOf("BEGIN", LOCK)).isEqualTo(1);

        assertThat(ask(gateway, "SELECT sum(n) FROM t")).isEqualTo(8L);
        assertThat((Long) ask(gateway, "SELECT txid_current()")).isGreaterThan(earlierId);
        assertThat(ask(gateway, "SELECT xmin = pg_current_xact_id()::xid FROM t WHERE id = 1"))
                .isEqualTo(true);
    }

    @Test
    void anInsertExportsNoSnapshotAtASpareStart() {
        ask(oracle, "UPDATE t SET n = 7 WHERE id = 2");
        assertThat(roundTripsOf("BEGIN", LOCK)).isEqualTo(1);
        Object name = ask(gateway, "INSERT INTO log VALUES (0) RETURNING pg_export_snapshot()");

        ask(
                oracle,
                "BEGIN ISOLATION LEVEL REPEATABLE READ",
                "SET TRANSACTION SNAPSHOT '" + name + "'");
        assertThat(ask(oracle, "SELECT sum(n) FROM t")).isEqualTo(7L);
    }

    @Test
    void agesDoNotCountFromASpareStart() {
        ask(oracle, "UPDATE t SET n = 7 WHERE id = 2");
        assertThat(roundTripsOf("BEGIN", "DELETE FROM t WHERE id = 99")).isEqualTo(1);

        assertThat(ask(gateway, "SELECT age(xmin) > 0 FROM t WHERE id = 2")).isEqualTo(true);
    }

    /// Forwarding the statement would take one round trip each time.
    @Test
    void startsAmongOtherRequestsSeldomMissASpare() {
        long waited = 0;
        for (int i = 0; i < 30; i++) {
            waited += roundTripsOf("BEGIN", "UPDATE near SET n = 1 WHERE key = 1");
            ask(
                    gateway,
                    "COMMIT",
                    "SELECT txid_current()",
                    "SELECT txid_current()",
                    "SELECT txid_current()");
        }
        assertThat(waited).isBetween(30L, 33L);
    }

    @Test
    void theLocksOfADeadGatewayAreNotAwaitedOneByOne() {
        ask(leader, "INSERT INTO t SELECT generate_series(3, 50), 0");
        ask(gateway, "BEGIN", "UPDATE t SET n = 1");
        sites.world.machine(gateway).kill();
        sites.world.runFor(Duration.ofSeconds(5));

        long beganNanos = sites.world.nowNanos();
        ask(leader, "BEGIN");
        for (int id = 1; id <= 50; id++) {
            ask(leader, "UPDATE t SET n = 2 WHERE id = " + id);
        }
        assertThat(Duration.ofNanos(sites.world.nowNanos() - beganNanos))
                .isLessThan(Duration.ofMillis(300));
    }

    @Test
    void aSpareStartFollowsTheForwardedWritesOfItsNode() {
        LongAdder forwarded = sites.env(gateway).metrics().counter("quorate_sql_forwarded_total");
        long before = forwarded.sum();
        ask(gateway, "INSERT INTO log VALUES (1)");
        ask(gateway, "BEGIN", LOCK, "INSERT INTO log VALUES (2)", "COMMIT");
        fetchSpares();
        ask(gateway, "BEGIN", "INSERT INTO log SELECT count(*) + 1 FROM log", "COMMIT");
        ask(gateway, "BEGIN", LOCK, "INSERT INTO log VALUES (4)", "COMMIT");

        assertThat(forwarded.sum() - before).isEqualTo(2);
        assertThat(ask(gateway, "SELECT string_agg(n::text, '') = '1234' FROM log"))
                .isEqualTo(true);
    }

    @Test
    void aSpareStartFollowsASnapshotOfIds() {
        Object xmin =
                ask(oracle, "SELECT pg_snapshot_xmin(pg_current_snapshot())::xid::text::bigint");
        ask(gateway, "BEGIN", LOCK, "COMMIT");

        assertThat((Long) ask(gateway, "SELECT xmin::text::bigint FROM t WHERE id = 1"))
                .isGreaterThan((Long) xmin);
    }

    @Test
    void aSecondaryOnTheOraclesNodeDrawsTheCommitTimestamp() {
        ask(gateway, "BEGIN", LOCK, "UPDATE near SET n = 1 WHERE key = 1");
        ask(oracle, "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT txid_current()");

        assertThat(roundTripsOf("COMMIT")).isEqualTo(2);

        assertThat(ask(oracle, "SELECT sum(t.n + near.n) FROM t, near")).isEqualTo(0L);
    }

    @Test
    void theFirstRequestForARowWaitsAtItsLeader() {
        ask(leader, "BEGIN", LOCK);
        Tasks tasks = sites.env(leader).tasks();
        tasks.start(
                "holder",
                () -> {
                    tasks.sleepNanos(5_000_000);
                    sessions.get(leader).execute("COMMIT");
                });

        assertThat(roundTripsOf("BEGIN", LOCK)).isEqualTo(1);

        assertThat(ask(gateway, "SELECT sum(n) FROM t")).isEqualTo(2L);
    }

    /// Shows a demand, and then has the gateway call the oracle.
    private void fetchSpares() {
        for (int i = 0; i < 6; i++) {
            ask(gateway, "BEGIN", LOCK, "ROLLBACK");
        }
        ask(gateway, "SELECT txid_current()");
        assertThat(roundTripsOf("BEGIN", LOCK)).as("with a spare").isEqualTo(1);
        ask(gateway, "ROLLBACK");
    }

    private long roundTripsOf(String... statements) {
        SqlConversation sql = sessions.get(gateway);
        long before = sites.world.call(sites.env(gateway), sql::roundTrips);
        ask(gateway, statements);
        return sites.world.call(sites.env(gateway), sql::roundTrips) - before;
    }

    /// The first value that the statements return; an empty text if there is none.
    private Object ask(NodeId node, String... statements) {
        List<Object[]> rows = new ArrayList<>();
        for (String statement : statements) {
            sites.run(node, () -> rows.addAll(sessions.get(node).execute(statement)));
        }
        return rows.isEmpty() ? "" : rows.getFirst()[0];
    }
}
