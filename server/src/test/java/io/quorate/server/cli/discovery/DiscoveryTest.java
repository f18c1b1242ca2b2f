package io.quorate.server.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineDisk;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.status.ClusterStatus;
import io.quorate.testing.DefaultTier;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes find their cluster, their ids and each other after they have lost their directories or their addresses.
@DefaultTier
final class DiscoveryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private Machines machines;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        machines = new Machines(directory);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void onlyInitMakesAClusterAndOnlyIfAllNodesAreEmpty() throws IOException {
        join(1, 2);
        assertThatThrownBy(() -> machines.init(PATIENCE, 1, 2))
                .hasMessageContaining("need the same list");
        assertThatThrownBy(() -> machines.init(Duration.ZERO, 1, 2, 3))
                .hasMessageContaining("nothing was done");
        assertThat(machines.data(1)).doesNotExist();

        join(3);
        assertThat(machines.init(PATIENCE, 1, 2, 3)).isTrue();
        for (int machine = 1; machine <= 3; machine++) {
            assertThat(machines.node(machine).id().value()).isEqualTo(machine);
        }
        assertThat(machines.init(PATIENCE, 1, 2, 3)).isFalse();

        machines.stop(1, 2);
        machines.wipe(1);
        machines.wipe(2);
        join(1, 2);
        assertThat(machines.init(PATIENCE, 1, 2, 3)).isFalse();
        machines.stop(3);
        assertThatThrownBy(() -> machines.init(Duration.ZERO, 1, 2, 3))
                .hasMessageContaining("may hold data");
        assertThat(machines.data(1).resolve("raft/cluster")).doesNotExist();
        assertThat(machines.data(2).resolve("raft/cluster")).doesNotExist();
    }

    @Test
    void initGivesAllDatabasesTheVersionOfPostgres() throws SQLException {
        join(1, 2, 3);
        assertThat(machines.initAs(18, PATIENCE, 1, 2, 3)).isTrue();
        for (int machine = 1; machine <= 3; machine++) {
            try (Connection connection = machines.connect(machine)) {
                assertThat(connection.getMetaData().getDatabaseMajorVersion()).isEqualTo(18);
            }
            assertThat(machines.data(machine).resolve("raft/" + OrderedVersion.FILE))
                    .doesNotExist();
        }

        // A node that carries out its order late leaves a later change alone.
        machines.update(1, "ALTER DATABASE quorate POSTGRES_VERSION 15");
        machines.node(2).postgresVersion().initialize(18);
        try (Connection connection = machines.connect(2)) {
            assertThat(connection.getMetaData().getDatabaseMajorVersion()).isEqualTo(15);
        }
    }

    @Test
    void oneCommandAddsANodeRebuildsItAndReplacesARemovedOne() throws IOException, SQLException {
        bootstrapWithPeers();
        join(4);
        machines.awaitReady(4);
        machines.stop(4);
        machines.wipe(4);
        join(4);
        assertThat(machines.node(4).id().value()).isEqualTo(4);
        machines.awaitReady(4);

        AtomicBoolean isRemoved = new AtomicBoolean();
        machines.node(3).whenExpelled(_ -> isRemoved.set(true));
        machines.update(4, "ALTER NODE 3 DECOMMISSION");
        Machines.await("node 3 is removed", isRemoved::get);
        machines.stop(3);
        join(3);
        assertThatThrownBy(() -> machines.node(3)).hasMessageContaining("node 3 was removed");
        machines.wipe(3);
        join(3);
        assertThat(machines.node(3).id().value()).isEqualTo(5);
        assertServes(3);
    }

    @Test
    void nodesAreFoundAtNewAddresses() throws IOException, SQLException {
        bootstrapWithPeers();
        // The others still have the old address in --peers.
        machines.stop(3);
        machines.wipe(3);
        machines.startWithPeers(4, 3);
        machines.awaitReady(4);
        machines.stop(1);
        assertServes(2);

        // No majority is left at the registered addresses, and no node is told that of node 3.
        machines.stop(2, 4);
        machines.moveData(1, 5);
        machines.moveData(2, 1);
        machines.moveData(4, 6);
        IntStream.of(5, 1, 6).forEach(machine -> machines.join(machine, 5, 1));
        machines.awaitReady(5, 1, 6);
        assertServes(6);
    }

    @Test
    void aReplacedNodeDoesNotTakeItsNumberBack() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.stop(3);
        machines.startWithPeers(4, 3);
        machines.awaitReady(4);
        join(3);
        assertThatThrownBy(() -> machines.node(3)).hasMessageContaining("already running");

        machines.stop(3, 4);
        assertMarkedAsReplaced(3);
        // The other nodes refuse the directory even without its mark.
        Files.delete(machines.data(3).resolve("raft/replaced"));
        assertSuperseded(3);
        join(4);
        assertServes(4);
    }

    /// The copy has the id of its original, so no claim supersedes it.
    @Test
    void aCopyThatHasFoundItsNodeRunningStaysRefused() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.stop(3);
        machines.copyData(3, 4);
        join(3);
        assertServes(3);
        join(4);
        assertThatThrownBy(() -> machines.node(4)).hasMessageContaining("already running");

        machines.stop(3, 4);
        assertMarkedAsReplaced(4);
        join(3);
        assertServes(3);
    }

    /// The process at the node's address lacks its volume, and has never acted as the node.
    @Test
    void aWaitingEmptyNodeDoesNotOutdateTheRealDirectory() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.stop(2, 3);
        machines.moveData(3, 4);
        machines.joinAs(3, 3, 1);
        Machines.await(
                "the empty node listens",
                () -> Files.exists(machines.data(3).resolve("raft/founding")));
        join(4);
        assertThatThrownBy(() -> machines.node(4)).hasMessageContaining("already running");
        assertThat(machines.data(4).resolve("raft/replaced")).doesNotExist();

        join(2);
        assertServes(3);
    }

    /// A stopping process releases its Raft log first, then its engine, and its port last.
    @Test
    void aRestartThatHasMetItsStoppingProcessSucceedsLater() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.node(3).close();
        try (Closeable _ = new MachineDisk(machines.data(3)).lock("kv/LOCK")) {
            assertThatThrownBy(() -> machines.findWithPeers(3, 3)).hasMessageContaining("uses");
        }
        machines.stop(3);
        join(3);
        assertServes(3);
    }

    @Test
    void aCopyAtANewAddressSupersedesItsOriginal() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.stop(3);
        machines.copyData(3, 4);
        Path claims = machines.data(1).resolve("raft/claims");
        long savedMillis = claims.toFile().lastModified();
        join(4);
        assertServes(4);
        Machines.await("node 1 has the claim", () -> claims.toFile().lastModified() != savedMillis);
        machines.stop(4);
        assertSuperseded(3);
    }

    @Test
    void anEmptyNodeWithoutAMajorityGivesWayToTheRealOne() throws SQLException {
        bootstrapWithPeers();
        machines.stop(2, 3);
        machines.joinAs(4, 3, 1);
        Machines.await(
                "the empty node listens",
                () -> Files.exists(machines.data(4).resolve("raft/founding")));

        join(3);
        assertThatThrownBy(() -> machines.node(4))
                .hasMessageContaining("node 3 is already running");
        assertServes(3);
    }

    /// The oracle's leader may be a later member, and nodes of 0.5.0 tell a waiting node of none.
    @Test
    void aRebuildWithPeersKnowsTheLaterMembers() throws IOException, SQLException {
        bootstrapWithPeers();
        join(4);
        machines.awaitReady(4);
        machines.stop(3);
        machines.wipe(3);
        assertThat(machines.findWithPeers(3, 3).directory().members()).hasSize(4);
        machines.startWithPeers(3, 3);
        assertServes(3);
    }

    @Test
    void bothSidesNameTwoClusters() throws IOException, SQLException {
        bootstrapWithPeers();
        machines.stop(1, 2, 3);
        for (int machine = 1; machine <= 2; machine++) {
            machines.wipe(machine);
            machines.startWithPeers(machine, machine);
        }
        machines.node(1);
        join(3);

        Machines.await(
                "node 3 names the others",
                () ->
                        machines.node(3)
                                .monitor()
                                .whyNotReady()
                                .contains("node 1 holds the data of cluster"));
        Machines.await(
                "node 1 names node 3",
                () ->
                        machines.node(1)
                                .monitor()
                                .overview(1)
                                .health()
                                .details()
                                .toString()
                                .contains("two clusters"));
        try (Connection connection = machines.connect(1)) {
            assertThat(ClusterStatus.read(connection).verdict())
                    .containsPattern(
                            "two clusters: this is cluster \\d+, and node 3 holds the data of cluster \\d+");
        }
    }

    @Test
    void aWaitingDrainEndsOnlyWhenTheOtherNodesAreBack() throws SQLException {
        bootstrapWithPeers();
        String stopped = machines.url(3);
        machines.stop(3);
        assertThat(drain(stopped, new StringWriter())).succeedsWithin(PATIENCE).isEqualTo(1);

        StringWriter out = new StringWriter();
        CompletableFuture<Integer> drain = drain(machines.url(2), out);
        Machines.await("the drain waits", () -> out.toString().contains("node 3 is unreachable"));
        assertServes(2);
        assertThat(drain).isNotDone();
        join(3);
        assertThat(drain).succeedsWithin(PATIENCE).isEqualTo(0);
        assertThat(out.toString()).contains("node 2 is drained");
    }

    private static CompletableFuture<Integer> drain(String url, StringWriter out) {
        return CompletableFuture.supplyAsync(
                () ->
                        QuorateCommand.run(
                                new PrintWriter(out), "drain", "self", "--wait", "--url", url),
                Thread::startVirtualThread);
    }

    private void bootstrapWithPeers() throws SQLException {
        IntStream.rangeClosed(1, 3).forEach(machine -> machines.startWithPeers(machine, machine));
        machines.awaitReady(1, 2, 3);
        machines.update(1, "CREATE TABLE t AS SELECT 0 AS n");
    }

    /// Its peers tell the machine's node that it is out of date, and then it does not start again.
    private void assertSuperseded(int machine) {
        join(machine);
        CompletableFuture<String> reason = new CompletableFuture<>();
        machines.node(machine).whenExpelled(why -> reason.complete(why.message()));
        assertThat(reason).succeedsWithin(PATIENCE).asString().contains("is out of date");
        machines.stop(machine);
        join(machine);
        assertThatThrownBy(() -> machines.node(machine)).hasMessageContaining("is out of date");
    }

    private void assertMarkedAsReplaced(int machine) {
        join(machine);
        assertThatThrownBy(() -> machines.node(machine))
                .hasMessageContaining("is out of date")
                .hasMessageContaining("raft/replaced");
        machines.stop(machine);
    }

    private void join(int... which) {
        IntStream.of(which).forEach(machine -> machines.join(machine, 1, 2, 3));
    }

    private void assertServes(int machine) throws SQLException {
        machines.awaitReady(machine);
        assertThat(machines.update(machine, "UPDATE t SET n = n + 1")).isEqualTo(1);
    }
}
