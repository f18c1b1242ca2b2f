package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.region.api.VersionPage;
import io.quorate.sim.LinkQuality;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.store.CatalogEdits;
import io.quorate.sql.catalog.store.CatalogImage;
import io.quorate.sql.lock.rpc.LockNews;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A schema change takes its node's catalog for the newest unless the lock service knows better. It
/// must neither overwrite a version that it has not read, nor fail because of one.
final class UnreadVersionsTest {
    /// Less than the pause between two of a node's reads of the catalog, or renewals of its locks.
    private static final Duration NO_POLL = Duration.ofMillis(200);

    private static final String LOCK_REQUESTS = "quorate_sql_lock_requests_total";

    private static final String COLUMNS =
            "SELECT attname FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        assertThat(scenario.world.halts()).isEmpty();
        scenario.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
    void aChangeFollowsAVersionWhoseAnnouncementWasLost(String level) {
        Scenario.Connection first = start(2);
        Scenario.Connection second = scenario.connect(3);
        second.run("BEGIN ISOLATION LEVEL " + level + "; ALTER TABLE t ADD a int");
        awaitPoll();
        scenario.world.network().cut(new NodeId(2), new NodeId(3));
        Promise<String> created = first.start("CREATE TABLE u ()");
        scenario.world.runFor(Duration.ofMillis(50));

        assertThat(second.query("COMMIT")).isEmpty();
        assertThat(scenario.promptly(created)).isEmpty();
        assertThat(scenario.connect(1).query("TABLE u; " + COLUMNS)).isEqualTo("id a");
    }

    @Test
    void aChangeFollowsAVersionWhoseNodeAndHostAreGone() {
        Scenario.Connection first = start(2);
        Scenario.Connection second = scenario.connect(3);
        second.run("BEGIN; ALTER TABLE t ADD a int");
        awaitPoll();
        scenario.world.network().cut(new NodeId(2), new NodeId(3));
        first.start("CREATE TABLE u ()");
        scenario.world.runFor(Duration.ofMillis(50));
        scenario.machine(2).kill();
        moveOracleTo(3);

        assertThat(scenario.within(Duration.ofSeconds(20), second.start("COMMIT"))).isEmpty();
        assertThat(scenario.connect(1).query("TABLE u; " + COLUMNS)).isEqualTo("id a");
    }

    @Test
    void aReservationOutlastsAChangeOfTheHost() {
        Scenario.Connection first = start(2);
        Scenario.Connection second = scenario.connect(3);
        first.run("BEGIN; ALTER TABLE t ADD a int");
        moveOracleTo(3);
        second.run("CREATE TABLE u ()");
        first.run("COMMIT");
        assertThat(second.query("TABLE u; " + COLUMNS)).isEqualTo("id a");
    }

    @Test
    void aChangeFollowsTheVersionWithWhichARestoreBegins() {
        Scenario.Connection session = connectAwayFromLeaders(2);
        awaitPoll();
        Promise<String> restore = new Promise<>();
        scenario.cluster()
                .node(new NodeId(1))
                .env()
                .tasks()
                .start("restore", () -> restore.complete(beginRestore()));
        scenario.world.runFor(Duration.ofMillis(50));

        assertThat(session.query("CREATE TABLE u ()")).isEmpty();
        session.disconnect();
        assertThat(scenario.promptly(restore)).contains("the cluster is not empty");
    }

    /// The node is paused between its request for the version lock and its commit.
    @ParameterizedTest
    @CsvSource({"ALTER TABLE t ADD a int, 2", "ANALYZE t, 1"})
    void aChangeFollowsAVersionWhoseNodeHadLostItsLocks(String statement, int lockRequests) {
        Scenario.Connection late = start(2);
        Scenario.Connection other = scenario.connect(3);
        other.run("INSERT INTO t VALUES (1); CREATE TABLE idle ()");
        awaitPoll();
        long requests = scenario.metric(2, LOCK_REQUESTS) + lockRequests;
        Promise<String> overdue = late.start(statement);
        assertThat(
                        scenario.world.runUntil(
                                () -> scenario.metric(2, LOCK_REQUESTS) == requests, NO_POLL))
                .isTrue();
        scenario.machine(2).pause();
        other.run("BEGIN; LOCK idle; COMMIT");
        scenario.world.runFor(Duration.ofSeconds(1));
        awaitPoll();
        scenario.world.network().cut(new NodeId(2), new NodeId(3));
        scenario.machine(2).resume();
        scenario.world.runFor(Duration.ofMillis(50));

        assertThat(scenario.within(Duration.ofSeconds(10), other.start("CREATE TABLE u ()")))
                .isEmpty();
        scenario.world.network().heal();
        String outcome = scenario.promptly(overdue);
        if (statement.startsWith("ALTER")) {
            assertThat(outcome).as("it has lost its table too").isEqualTo("ERROR 40001");
        } else {
            assertThat(outcome).isEmpty();
            assertThat(other.query("SELECT attname FROM pg_stats WHERE tablename = 't'"))
                    .isEqualTo("id");
        }
    }

    @ParameterizedTest
    @CsvSource({"lock_timeout = 50, 0", "statement_timeout = 1000, 60"})
    void theOpenChangeOfADeadNodeCausesNoTimeout(String setting, int idleMillis) {
        Scenario.Connection open = start(2);
        Scenario.Connection other = scenario.connect(3);
        other.run("SET " + setting);
        awaitPoll();
        open.run("BEGIN; CREATE TABLE lost ()");
        scenario.world.runFor(Duration.ofMillis(idleMillis));
        scenario.machine(2).kill();

        assertThat(scenario.within(Duration.ofSeconds(10), other.start("CREATE TABLE u ()")))
                .isEmpty();
        assertThat(scenario.connect(1).query("TABLE u")).isEmpty();
    }

    /// The node dies with a reservation of the version lock, or after it has given that up.
    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void aDeadNodeDelaysChangesOnlyByItsSchemaLease(int idleMillis) {
        Scenario.Connection open = start(2);
        Scenario.Connection other = scenario.connect(3);
        awaitPoll();
        open.run("BEGIN; CREATE TABLE lost ()");
        scenario.world.runFor(Duration.ofMillis(idleMillis));
        scenario.machine(2).kill();

        assertThat(scenario.within(Duration.ofSeconds(7), other.start("CREATE TABLE u ()")))
                .isEmpty();
    }

    @Test
    void theOracleRefusesLeasesOnAReplacedVersion() {
        Scenario.Connection session = start(2);
        awaitPoll();
        session.run("ALTER TABLE t ADD a int");
        Cluster.Node node = scenario.cluster().node(new NodeId(1));
        ClusterMeta meta = node.tso().meta();
        long version = scenario.world.call(node.env(), () -> newestVersion(node));
        awaitPoll();

        assertThat(scenario.world.call(node.env(), () -> meta.renewSchemaLease(version - 1)))
                .isEqualTo(new ClusterMeta.SchemaLease.Refused(version));
        assertThat(scenario.world.call(node.env(), () -> meta.raiseMinimumSchemaVersion(version)))
                .isEmpty();
    }

    @Test
    void aChangeWaitsForALeaseHolderThatMissesItsAnnouncement() {
        Scenario.Connection session = start(2);
        Scenario.Connection reader = scenario.connect(3);
        awaitPoll();
        session.run("ALTER TABLE t ADD a int");
        scenario.world.network().cut(new NodeId(2), new NodeId(3));

        Promise<String> change = session.start("ALTER TABLE t ADD b int");

        assertThat(scenario.within(Duration.ofSeconds(10), change)).isEmpty();
        assertThat(reader.query(COLUMNS)).isEqualTo("id a b");
    }

    @Test
    void aNodeThatAnsweredAndRestartedFollowsTheNextChange() {
        Scenario.Connection session = start(2);
        awaitPoll();
        session.run("ALTER TABLE t ADD a int");
        scenario.cluster().losePowerAndRestart(new NodeId(3));

        Promise<String> change = session.start("ALTER TABLE t ALTER a SET NOT NULL");

        assertThat(scenario.within(Duration.ofSeconds(10), change)).isEmpty();
        assertThat(scenario.connect(3).query("INSERT INTO t VALUES (1, NULL)"))
                .isEqualTo("ERROR 23502");
    }

    /// No part of the product writes a version in this way.
    @Test
    void aVersionThatBypassedTheLockIsNotOverwritten() {
        Scenario.Connection session = start(2);
        awaitPoll();
        Cluster.Node node = scenario.cluster().node(new NodeId(1));
        scenario.world.run(node.env(), () -> commitSettingWithoutLock(node));

        assertThat(session.query("CREATE TABLE u ()")).isEqualTo("ERROR 40001");
        session.run("CREATE TABLE u ()");
        assertThat(session.query("TABLE u; SHOW history_retention")).isEqualTo("2h");
    }

    @Test
    void anOpenChangeDelaysNoOtherCommit() {
        Scenario.Connection open = start(2);
        open.run("BEGIN; SAVEPOINT s");
        for (int node = 1; node <= 3; node++) {
            Scenario.Connection other = scenario.connect(node);
            open.run("ROLLBACK TO s; ALTER TABLE t ADD c%d int".formatted(node));
            assertThat(scenario.within(NO_POLL, other.start("CREATE TABLE u%d ()".formatted(node))))
                    .isEmpty();
        }
        open.run("COMMIT");
        assertThat(open.query("TABLE u1; TABLE u2; TABLE u3; " + COLUMNS)).isEqualTo("id c3");
    }

    @Test
    void aLostRecallIsNoDeadlock() {
        Scenario.Connection first = start(2);
        Scenario.Connection second = scenario.connect(3);
        second.run("CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)");
        second.run("BEGIN; UPDATE u SET id = 2; CREATE TABLE w ()");
        awaitPoll();
        first.run("BEGIN; ALTER TABLE t ADD a int");
        Promise<String> waiting = first.start("DELETE FROM u; COMMIT");
        scenario.world.runFor(Duration.ofMillis(5));
        scenario.world.network().loseMessages(LockNews.class::isInstance);

        assertThat(scenario.promptly(second.start("COMMIT"))).isEmpty();
        assertThat(scenario.promptly(waiting)).isEmpty();
        assertThat(second.query("TABLE w; " + COLUMNS)).isEqualTo("id a");
    }

    /// Messages overtake each other, some arrive twice, a third of the host's news is lost, and the
    /// host moves. Each node changes one shared table, writes to it, and races for a name.
    @Test
    void changesOnAllNodesCommitWhateverBecomesOfTheNews() {
        start(2);
        scenario.world
                .network()
                .quality(new LinkQuality(50_000, 3_000_000, 0, 0.3, 0.02, 80_000_000));
        AtomicInteger news = new AtomicInteger();
        scenario.world
                .network()
                .loseMessages(each -> each instanceof LockNews && news.incrementAndGet() % 3 == 0);
        List<Scenario.Connection> sessions =
                IntStream.range(0, 6).mapToObj(each -> scenario.connect(1 + each % 3)).toList();
        int rounds = 9;
        for (int round = 0; round < rounds; round++) {
            List<Promise<String>> changes = new ArrayList<>();
            List<Promise<String>> creations = new ArrayList<>();
            for (int node = 0; node < 3; node++) {
                String script =
                        "INSERT INTO t VALUES (1); BEGIN; ALTER TABLE t ADD c# int; UPDATE t SET c# = id; COMMIT; "
                                + "CREATE INDEX ON t (c#); ALTER TABLE t DROP c#";
                changes.add(sessions.get(node).start(script.replace("#", String.valueOf(node))));
                creations.add(sessions.get(3 + node).start("CREATE TABLE u%d ()".formatted(round)));
            }
            scenario.world.runFor(Duration.ofMillis(7L * round % 90));
            NodeId host = new NodeId(1 + round % 3);
            scenario.cluster()
                    .running()
                    .forEach(node -> node.raft().group(GroupId.ORACLE).transferLeadership(host));
            assertThat(changes.stream().map(each -> scenario.within(Duration.ofMinutes(1), each)))
                    .containsOnly("");
            assertThat(creations.stream().map(scenario::promptly))
                    .containsExactlyInAnyOrder("", "ERROR 42P07", "ERROR 42P07");
        }
        assertThat(news).hasValueGreaterThan(rounds);
        assertThat(sessions.getFirst().query("SELECT count(*) FROM t"))
                .isEqualTo(String.valueOf(3 * rounds));
    }

    @Test
    void changesOfOneTableOnAllNodesAllCommitDuringAnUpgrade() {
        scenario.startAs(new VersionRange(6, 7));
        scenario.connect(1).run("CREATE TABLE t (id int)");
        int columns = 1;
        for (NodeId upgraded : Cluster.NODES) {

            scenario.cluster().restartAs(upgraded, VersionRange.SUPPORTED);
            scenario.world.runFor(Duration.ofSeconds(15));
            List<Promise<String>> changes = new ArrayList<>();
            for (int node = 1; node <= 3; node++) {
                changes.add(
                        scenario.connect(node)
                                .start("ALTER TABLE t ADD c%d int".formatted(columns++)));
            }
            changes.forEach(change -> assertThat(scenario.promptly(change)).isEmpty());
        }
        assertThat(scenario.connect(1).query(COLUMNS).split(" ", -1)).hasSize(columns);
    }

    /// Creates the table `t`, with all leaders on node 1, and returns a session on another node.
    private Scenario.Connection start(int gateway) {
        Scenario.Connection session = connectAwayFromLeaders(gateway);
        session.run("CREATE TABLE t (id int)");
        scenario.world.runFor(Duration.ofSeconds(2));
        return session;
    }

    private Scenario.Connection connectAwayFromLeaders(int gateway) {
        Scenario.Connection session = scenario.connect(gateway);
        scenario.moveLeaderTo(1);
        moveOracleTo(1);
        scenario.world.runFor(Duration.ofSeconds(2));
        return session;
    }

    /// Begins to restore an empty backup through node 1, and returns the message of its refusal.
    private String beginRestore() {
        try {
            scenario.engine(1)
                    .backupService()
                    .beginRestore(
                            new BackupService.Point(1, Timestamp.ZERO),
                            0,
                            new VersionPage.Builder().take());
            return "";
        } catch (QuorateException refused) {
            return refused.message();
        }
    }

    private void moveOracleTo(int target) {
        NodeId leader = new NodeId(target);
        for (Cluster.Node node : scenario.cluster().running()) {
            node.raft().group(GroupId.ORACLE).transferLeadership(leader);
        }
        assertThat(
                        scenario.world.runUntil(
                                scenario.cluster().node(leader).raft().group(GroupId.ORACLE)
                                        ::isReadable,
                                Duration.ofSeconds(5)))
                .isTrue();
    }

    /// Runs until each node has just read the catalog and renewed its locks, as it does at every full second.
    private void awaitPoll() {
        long millis = scenario.world.env().clock().wallMillis() % 1_000;
        scenario.world.runFor(Duration.ofMillis(1_100 - millis));
    }

    private static Transaction begin(Cluster.Node node) {
        return node.transactions()
                .begin(
                        new TransactionOptions(
                                Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0));
    }

    private static long versionIn(Transaction transaction) {
        ByteSlice row = transaction.statement().get(CatalogImage.versionRange().start());
        return new ByteReader(row).getLong();
    }

    private static long newestVersion(Cluster.Node node) {
        Transaction transaction = begin(node);
        try {
            return versionIn(transaction);
        } finally {
            transaction.rollback();
        }
    }

    private static void commitSettingWithoutLock(Cluster.Node node) {
        Transaction transaction = begin(node);
        CatalogEdits edits = new CatalogEdits();
        edits.writer(Catalog.SHARED).putSetting("history_retention", "2h");
        edits.writeTo(
                transaction,
                versionIn(transaction) + 1,
                transaction.statement().readTimestamp(),
                node.env().clusterVersion());
        transaction.commit(Timestamp.MAX);
    }
}
