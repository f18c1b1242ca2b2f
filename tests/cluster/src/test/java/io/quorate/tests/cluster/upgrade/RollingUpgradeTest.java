package io.quorate.tests.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.GrowingCluster;
import io.quorate.tests.cluster.HotAccounts;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tests.cluster.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades three node processes of an earlier [Release] one by one, as docs/guides/upgrading.md describes. A [Workload]
/// and [HotAccounts] write throughout, and each mix of releases serves all of [Traffic]. A [SlotConsumer] and a [Subscriber] stream throughout too.
@LongTier(minutes = 25)
final class RollingUpgradeTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String NEW = System.getProperty("java.class.path");

    /// What a node logs when it cannot read or handle what another sent.
    private static final String TROUBLE =
            ".*( ERROR |peer connection dropped|CorruptBytes|does not serve).*";

    private final Path directory;
    private final GrowingCluster cluster;
    private final List<String> urls;
    private SlotConsumer slot;
    private Subscriber subscriber;
    private HotAccounts hotAccounts;

    RollingUpgradeTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        cluster = new GrowingCluster(directory, NODES.size());
        urls = NODES.stream().map(cluster::url).toList();
    }

    @AfterEach
    void endNodes() {
        if (slot != null) {
            slot.close();
        }
        cluster.close();
    }

    @Test
    void nodesOf070ServeWithNewOnesUntilTheUpgradeIsConfirmed() throws Exception {
        Release release = Release.V0_7_0;
        String old = release.classPath();
        int from = release.clusterVersion();
        int to = VersionRange.SUPPORTED.newest();
        for (int node : NODES) {
            start(node, old);
        }
        NODES.forEach(node -> cluster.awaitServing(node, node));
        Traffic traffic = new Traffic(urls);
        String backups = directory.resolve("backups").toString();
        try (Workload workload = new Workload(urls, directory.resolve("notes"));
                HotAccounts accounts = new HotAccounts(urls, Duration.ofMillis(500))) {
            hotAccounts = accounts;
            slot = new SlotConsumer(urls);
            subscriber = new Subscriber(urls);
            workload.start();
            Subprocess.run(
                    0,
                    GrowingCluster.process(
                            old, List.of("backup", backups, "--url", cluster.url(1))));

            // A node that stops hands over what it leads, so an old node leads the oracle here.
            restart(1, NEW);
            serves(traffic, workload, to, from, from);
            GrowingCluster.command("backup", backups, "--incremental", "--url", cluster.url(2));

            // New nodes lead the oracle, and rebuild an old one from their snapshots.
            restart(2, NEW);
            rebuild(3, old);
            serves(traffic, workload, to, to, from);
            GrowingCluster.command("backup", backups, "--incremental", "--url", cluster.url(1));
            Subprocess.run(0, GrowingCluster.process(old, List.of("restore", backups, "--check")));

            // The old release opens a directory that the new one has written.
            restart(1, old);
            serves(traffic, workload, from, to, from);

            holdGoBackAndConfirm(release, traffic, workload);
            serves(traffic, workload, to, to, to);
            workload.stop();
            workload.check(cluster.url(3));
            slot.awaitCommitted();
            subscriber.awaitCommitted();
            workload.check(subscriber.url());
        } catch (AssertionError | SQLException failure) {
            NODES.forEach(
                    node -> System.err.println("node " + node + " said:\n" + cluster.said(node)));
            throw failure;
        }
        GrowingCluster.command("backup", backups, "--incremental", "--url", cluster.url(3));
        GrowingCluster.command("restore", backups, "--check");

        stopsVisibly(2);
        start(2, old);
        assertThat(cluster.awaitExit(2)).isEqualTo(1);
        assertThat(cluster.said(2)).contains("the cluster runs at version " + to);
    }

    /// Begins with only node 2 upgraded, which has no hold.
    private void holdGoBackAndConfirm(Release release, Traffic traffic, Workload workload)
            throws Exception {
        int from = release.clusterVersion();
        restart(1, NEW, "--hold-version", "" + from);
        assertThat(status()).contains("upgrade held");
        assertThat(confirm()).as("with an old node").isEqualTo("55000");
        restart(3, NEW, "--hold-version", "" + from);
        serves(traffic, workload, from, VersionRange.SUPPORTED.newest(), from);

        for (int node : NODES) {
            restart(node, release.classPath());
        }
        serves(traffic, workload, from, from, from);

        // The directories remember their holds.
        for (int node : NODES) {
            restart(node, NEW);
        }
        assertThat(nodes(cluster.url(2), "cluster_version")).containsOnly("" + from);
        assertThat(nodes(cluster.url(2), "upgrade_held")).containsExactly("t", "f", "t");
        assertThat(confirm()).isEmpty();
        assertThat(status()).doesNotContain("held");

        // A service file may keep the option for good.
        rebuild(1, NEW, "--hold-version", "" + from);
    }

    private String status() {
        return GrowingCluster.command("status", "--url", cluster.url(2));
    }

    /// The SQLSTATE of a refusal, or an empty text.
    private String confirm() {
        try (Client client = new Client(cluster.url(2))) {
            client.run("ADMIN UPGRADE CLUSTER");
            return "";
        } catch (SQLException refused) {
            return refused.getSQLState();
        }
    }

    /// @param newest the newest cluster version that each node allows
    private void serves(Traffic traffic, Workload workload, int... newest) throws SQLException {
        int version = IntStream.of(newest).min().orElseThrow();
        List<String> releases = IntStream.of(newest).mapToObj(String::valueOf).toList();
        for (String url : urls) {
            Await.until(
                    url + " sees the releases " + releases + " at version " + version,
                    () ->
                            nodes(url, "max_version").equals(releases)
                                    && nodes(url, "cluster_version")
                                            .equals(
                                                    Collections.nCopies(
                                                            NODES.size(), "" + version)));
        }
        traffic.run();
        workload.awaitWrites(50);
        hotAccounts.awaitPayments(50);
        urls.forEach(hotAccounts::check);
        slot.awaitCommitted();
        subscriber.awaitCommitted();
        NODES.forEach(this::assertNoTrouble);
    }

    /// A running statement learns why it ends, and the next look at the nodes shows that this one is gone.
    private void stopsVisibly(int node) throws SQLException {
        try (Client client = new Client(cluster.url(node));
                Client observer = new Client(cluster.url(node % NODES.size() + 1))) {
            CompletableFuture<String> running = client.begin("SELECT pg_sleep(600)");
            Await.until(
                    "the statement runs",
                    () ->
                            observer.column("SELECT query FROM pg_stat_activity", "query")
                                    .contains("SELECT pg_sleep(600)"));
            stop(node);
            assertThat(observer.column("SHOW NODES", "liveness").get(node - 1))
                    .isEqualTo("unreachable");
            assertThat(running.join()).isEqualTo("57P01");
        }
    }

    private void restart(int node, String release, String... options) throws IOException {
        stop(node);
        start(node, release, options);
        awaitLive(node);
    }

    private void rebuild(int node, String release, String... options) throws IOException {
        stop(node);
        Files.move(cluster.data(node), directory.resolve("lost-" + node));
        start(node, release, options);
        awaitLive(node);
        String other = cluster.url(node % NODES.size() + 1);
        Await.until(
                "node " + node + " votes in every group",
                () -> Sql.votes(cluster.url(node)) >= Sql.votes(other));
    }

    private void start(int node, String release, String... options) throws IOException {
        String peers =
                NODES.stream()
                        .map(peer -> peer + "=" + cluster.address(peer))
                        .collect(Collectors.joining(","));
        Stream<String> usual =
                Stream.of(
                        "--id",
                        "" + node,
                        "--peers",
                        peers,
                        "--region-size",
                        "256kB",
                        "--region-merge-after",
                        "2s");
        cluster.startFrom(
                release, node, Stream.concat(usual, Stream.of(options)).toArray(String[]::new));
    }

    private void stop(int node) {
        cluster.stop(node);
        assertNoTrouble(node);
    }

    private void awaitLive(int node) {
        cluster.awaitServing(node, node);
        for (String url : urls) {
            Await.until(
                    url + " sees all nodes live",
                    () -> nodes(url, "liveness").equals(Collections.nCopies(NODES.size(), "live")));
        }
    }

    private void assertNoTrouble(int node) {
        assertThat(cluster.said(node).lines())
                .as("the log of node " + node)
                .noneMatch(line -> line.matches(TROUBLE));
    }

    private static List<String> nodes(String url, String column) throws SQLException {
        try (Client client = new Client(url)) {
            return client.column("SHOW NODES", column);
        }
    }
}
