package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;

/// A statement that waits is cancelled at some moment, or its time runs out: it ends at once, has done nothing,
/// and leaves nothing in the way of others.
final class WaitingRun {
    /// A call that is on its way gets a moment, and a commit in one phase is asked about.
    private static final Duration ENDING_MAX = Duration.ofMillis(25);

    private static final Duration OPENING_MAX = Duration.ofSeconds(30);

    /// Less than a lock lives that nobody gave back.
    private static final Duration CLEARING_MAX = Duration.ofSeconds(1);

    private static final String LOCK = "BEGIN; UPDATE t SET v = 1 WHERE id = 15";
    private static final String ALTER = "BEGIN; ALTER TABLE t ADD w int";
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM t";
    private static final String UPDATE = "UPDATE t SET v = 2 WHERE id = 15";
    private static final String UPDATE_ALL = "UPDATE t SET v = 2";
    private static final String INDEX = "CREATE INDEX i ON t (v)";
    private static final String NO_MAJORITY = "";

    /// What a statement may wait for.
    enum Wait {
        ROW_LOCK(LOCK, "BEGIN", UPDATE),
        ONE_OF_SEVERAL_ROW_LOCKS(LOCK, "BEGIN", UPDATE_ALL),
        ROW_LOCK_IN_ONE_PHASE(LOCK, "", UPDATE),
        ROW_LOCK_IN_TWO_PHASES(LOCK, "", UPDATE_ALL),
        ROW_LOCK_AT_COMMIT(
                LOCK, "SET transaction_mode = optimistic; BEGIN; " + UPDATE_ALL, "COMMIT"),
        TABLE_THAT_IS_ALTERED(ALTER, "", UPDATE),
        TURN_TO_CHANGE_THE_SCHEMA(ALTER, "", INDEX),
        WRITER_WITH_THE_OLD_SCHEMA(LOCK, "", INDEX),
        TIME("BEGIN", "", "SELECT pg_sleep(60)"),
        TIMESTAMP(NO_MAJORITY, "", "SELECT * FROM t"),
        ROW(NO_MAJORITY, SNAPSHOT, "SELECT * FROM t WHERE id = 15"),
        PROGRAM(NO_MAJORITY, SNAPSHOT, "SELECT sum(v) FROM t"),
        STAGES(
                NO_MAJORITY,
                "SET distributed_queries = on; " + SNAPSHOT,
                "SELECT count(*) FROM t a JOIN t b USING (v)"),
        LOCKING(NO_MAJORITY, SNAPSHOT, UPDATE),
        PREWRITE(NO_MAJORITY, "BEGIN; " + UPDATE_ALL, "COMMIT"),
        LEASE_OF_TABLE_LOCKS(NO_MAJORITY, "BEGIN; " + UPDATE_ALL, "COMMIT"),
        SEQUENCE(NO_MAJORITY, SNAPSHOT, "SELECT nextval('s')"),
        SCHEMA_CHANGE(NO_MAJORITY, ALTER, INDEX),
        STATISTICS(NO_MAJORITY, "", "ANALYZE t"),
        SPLIT(NO_MAJORITY, "", "ALTER TABLE t SPLIT AT (7)");

        private final String other;
        private final String before;
        private final String statement;

        /// @param other what another session did, or [#NO_MAJORITY]
        /// @param before what the waiting one did
        Wait(String other, String before, String statement) {
            this.other = other;
            this.before = before;
            this.statement = statement;
        }
    }

    private final SimWorld world;
    private final SimRandom random;
    private final Engines engines = new Engines();
    private final Cluster cluster;

    /// A session.
    private final class Client {
        private final Cluster.Node node;
        private final SqlConversation sql;

        Client() {
            this(cluster.node(Cluster.NODES.get(random.nextInt(Cluster.NODES.size()))));
        }

        Client(Cluster.Node node) {
            this.node = node;
            sql = world.call(node.env(), () -> engines.converse(node));
        }

        void run(String script) {
            world.run(node.env(), () -> List.of(script.split("; ")).forEach(sql::execute));
        }

        /// Gives the rows, or the SQLSTATE.
        Promise<String> start(String statement) {
            Promise<String> end = new Promise<>();
            node.env()
                    .tasks()
                    .start(
                            "statement",
                            () -> {
                                try {
                                    end.complete(StagesTables.ask(sql, statement).toString());
                                } catch (QuorateException error) {
                                    end.complete(error.code().sqlState());
                                }
                            });
            return end;
        }
    }

    private WaitingRun(SimWorld world, Wait wait) {
        this.world = world;
        random = world.random(wait.name());
        cluster = new Cluster(world, Cluster.Switches.NONE, engines::start);
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
    }

    static void run(long seed, Wait wait) {
        try (SimWorld world = new SimWorld(seed)) {
            new WaitingRun(world, wait).run(wait, seed % 2 == 1);
        }
    }

    /// A transaction goes on from a savepoint, with the table that it gave up waiting for.
    static void goOnWithoutTheIndex(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            new WaitingRun(world, Wait.WRITER_WITH_THE_OLD_SCHEMA).goOnWithoutTheIndex();
        }
    }

    private void goOnWithoutTheIndex() {
        Client other = new Client();
        other.run(
                "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (15, 0); "
                        + LOCK);
        Client waiter = new Client();
        waiter.run("SET statement_timeout = 500; BEGIN; CREATE TABLE u (); SAVEPOINT s");
        expect(waiter.start(INDEX), CLEARING_MAX, "57014");
        other.run("COMMIT");
        waiter.run("ROLLBACK TO s; " + UPDATE + "; COMMIT");
        expect(other.start("DELETE FROM t RETURNING v"), CLEARING_MAX, "[[2]]");
    }

    /// A schema change is cancelled a little later each time, until it gets through.
    static void cancelAtEveryStep(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            new WaitingRun(world, Wait.SCHEMA_CHANGE).cancelAtEveryStep();
        }
    }

    private void cancelAtEveryStep() {
        Client client = new Client();
        client.run("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (15, 0)");
        Promise<String> end;
        long nanos = 0;
        do {
            nanos += random.between(100_000, 600_000);
            client.run("BEGIN; SAVEPOINT s");
            end = client.start(INDEX);
            world.runFor(Duration.ofNanos(nanos));
            client.sql.cancel();
            assertThat(world.runUntil(end::isDone, CLEARING_MAX)).isTrue();
            client.run("ROLLBACK TO s");
            expect(client.start(UPDATE), CLEARING_MAX, "[]");
            client.run("COMMIT");
        } while ("57014".equals(end.peek()));
        assertThat(end.peek()).isEqualTo("[]");
    }

    private void run(Wait wait, boolean byTimeout) {
        Client other = new Client();
        other.run("CREATE TABLE t (id int PRIMARY KEY, v int); CREATE SEQUENCE s");
        other.run("INSERT INTO t VALUES (5, 0), (15, 0), (25, 0)");
        other.run("ALTER TABLE t SPLIT AT (10), (20); ALTER TABLE t SCATTER");
        other.run(wait.other);
        Client waiter = new Client();
        Client bystander = new Client(waiter.node);
        waiter.run(wait.before);

        Duration patience = Duration.ofMillis(random.between(1, 3_000));
        waiter.run(byTimeout ? "SET statement_timeout = " + patience.toMillis() : "");
        boolean isCutOff = wait.other.equals(NO_MAJORITY);
        if (isCutOff) {
            cutOff(waiter.node.id(), wait);
        }
        Promise<String> end = waiter.start(wait.statement);
        // It shares requests to the oracle with the other, and must not share its fate.
        Promise<String> read = bystander.start("SELECT v FROM t WHERE id = 5");
        world.runFor(patience.minusNanos(500_000));
        assertThat(end.peek()).as("%s is waited for", wait).isNull();
        if (!byTimeout) {
            waiter.sql.cancel();
        }
        expect(end, ENDING_MAX, "57014");
        expect(waiter.start("ROLLBACK"), ENDING_MAX, "[]");
        waiter.run("RESET statement_timeout");

        world.network().heal();
        world.runFor(isCutOff ? OPENING_MAX : Duration.ofMillis(10));
        expect(read, CLEARING_MAX, "[[0]]");
        other.run("ROLLBACK");
        expect(other.start("UPDATE t SET v = v + 1 RETURNING v"), CLEARING_MAX, "[[1], [1], [1]]");
        expect(waiter.start(INDEX), CLEARING_MAX, "[]");
    }

    /// For so long that it leads nothing. Before a prewrite, the lease of its table locks is still trusted.
    private void cutOff(NodeId node, Wait wait) {
        List<NodeId> others = Cluster.NODES.stream().filter(each -> !each.equals(node)).toList();
        world.network().partition(List.of(node), others);
        world.runFor(Duration.ofMillis(wait == Wait.PREWRITE ? 1_400 : 2_000));
    }

    private void expect(Promise<String> end, Duration most, String outcome) {
        world.runUntil(end::isDone, most);
        assertThat(end.peek()).as("the outcome after %s", most).isEqualTo(outcome);
    }
}
