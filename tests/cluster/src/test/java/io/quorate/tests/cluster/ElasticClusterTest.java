package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real processes join and leave, as docs/cluster.md describes.
final class ElasticClusterTest {
    /// Written by `quorate start`, whose cluster is named `local`.
    private static final Path RELEASED_DATA =
            Path.of("../clients/src/test/resources/upgrade/0ce4d19f/data.zip");

    @TempDir private Path directory = Path.of("");

    @Test
    void aNodeJoinsAndRestartsWhileWrongOnesAreRefused() throws IOException, SQLException {
        try (GrowingCluster cluster = new GrowingCluster(directory, 3)) {
            cluster.start(2, "--join", cluster.address(1), "--zone", "east");
            cluster.start(1, "--id", "1", "--peers", "1=" + cluster.address(1));
            cluster.awaitServing(1, 1);
            cluster.awaitServing(2, 2);
            Sql.execute(cluster.url(1), "CREATE TABLE t AS SELECT 7::bigint AS x");
            assertThat(Sql.longs(cluster.url(2), "SELECT x FROM t")).containsExactly(7L);
            assertThatThrownBy(() -> Sql.execute(cluster.url(2), "ALTER NODE 1 DECOMMISSION"))
                    .hasMessageContaining("3 replicas need 3 nodes, and 1 would remain");

            assertRefused(
                    cluster, "another cluster", "--join", cluster.address(1), "--cluster", "other");
            assertRefused(
                    cluster,
                    "not the --listen address",
                    "--join",
                    "127.0.0.1:" + cluster.pgPort(1));
            assertRefused(
                    cluster,
                    "node 2 is already running",
                    "--join",
                    cluster.address(1),
                    "--id",
                    "2");
            assertRefused(cluster, "has no node 9", "--join", cluster.address(1), "--id", "9");
            assertThat(cluster.data(3)).doesNotExist();

            cluster.stop(2);
            cluster.start(2);
            cluster.awaitServing(2, 2);
            Await.until("both are live", () -> status(cluster, 2).contains("2 of 2 members live"));
            assertThat(status(cluster, 2))
                    .containsPattern("2 +" + cluster.address(2) + " +east +active +live");
        }
    }

    @Test
    @LongTier
    void allOriginalNodesAreReplacedUnderLoad() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(directory, 6)) {
            String peers =
                    "1=%s,2=%s,3=%s"
                            .formatted(cluster.address(1), cluster.address(2), cluster.address(3));
            for (int node = 1; node <= 3; node++) {
                cluster.start(node, "--id", Integer.toString(node), "--peers", peers);
            }
            IntStream.rangeClosed(1, 3).forEach(node -> cluster.awaitServing(node, node));
            List<String> urls = IntStream.rangeClosed(1, 6).mapToObj(cluster::url).toList();
            try (Workload workload = new Workload(urls, directory.resolve("notes"))) {
                workload.start();
                for (int node = 4; node <= 5; node++) {
                    workload.awaitWrites(100);
                    cluster.start(node, "--join", cluster.address(node - 1));
                    cluster.awaitServing(node, node);
                }
                Await.until("node 5 is given replicas", () -> Sql.votes(cluster.url(5)) > 1);
                decommission(cluster, 1, 4);
                decommission(cluster, 2, 2);
                assertThatThrownBy(() -> Sql.execute(cluster.url(4), "ALTER NODE 3 DECOMMISSION"))
                        .hasMessageContaining("2 would remain");
                cluster.start(6, "--join", cluster.address(5));
                cluster.awaitServing(6, 6);
                Await.until(
                        "node 6 is seen", () -> status(cluster, 4).contains("4 of 4 members live"));
                decommission(cluster, 3, 4);

                for (int node = 4; node <= 6; node++) {
                    workload.awaitWrites(100);
                    cluster.stop(node);
                    assertThat(cluster.said(node)).doesNotContain("not handed over");
                    cluster.start(node, "--join", cluster.address(node - 1));
                    cluster.awaitServing(node, node);
                }
                workload.awaitWrites(100);
                workload.stop();
                workload.check(cluster.url(6));
                System.out.println(
                        workload.acknowledged() + " writes acknowledged\n" + status(cluster, 6));
            }
            cluster.start(1, "--id", "1", "--peers", peers);
            assertThat(cluster.awaitExit(1)).isEqualTo(1);
            assertThat(cluster.said(1)).contains("node 1 was removed", "--join");
        }
    }

    @Test
    @LongTier
    void aClusterOfRelease0ce4d19fSplitsMergesGrowsAndShrinks() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(directory, 4);
                FileSystem released = FileSystems.newFileSystem(RELEASED_DATA)) {
            String peers =
                    "1=%s,2=%s,3=%s"
                            .formatted(cluster.address(1), cluster.address(2), cluster.address(3));
            for (int node = 1; node <= 3; node++) {
                copy(released.getPath("n" + node), cluster.data(node));
                cluster.start(
                        node,
                        "--id",
                        Integer.toString(node),
                        "--peers",
                        peers,
                        "--cluster",
                        "local",
                        "--region-size",
                        "8kB",
                        "--region-merge-after",
                        "2s");
            }
            IntStream.rangeClosed(1, 3).forEach(node -> cluster.awaitServing(node, node));
            Await.until("the old regions split", () -> regions(cluster.url(1)) > 8);

            cluster.start(
                    4,
                    "--join",
                    cluster.address(1),
                    "--cluster",
                    "local",
                    "--region-size",
                    "8kB",
                    "--region-merge-after",
                    "2s");
            cluster.awaitServing(4, 4);
            Await.until("node 4 is seen", () -> status(cluster, 2).contains("4 of 4 members live"));
            decommission(cluster, 1, 2);
            for (int node = 2; node <= 4; node++) {
                cluster.stop(node);
                cluster.start(node, "--cluster", "local", "--region-merge-after", "2s");
                cluster.awaitServing(node, node);
            }

            // The release split `orders` by hand at its start, at 10 and at 30.
            Await.until("all other boundaries go", () -> regions(cluster.url(4)) == 4);
            assertThat(Sql.longs(cluster.url(4), "SHOW REGIONS FROM TABLE shop.orders")).hasSize(3);
            Sql.execute(cluster.url(4), "ADMIN CHECK TABLE shop.orders");
            assertThat(Sql.longs(cluster.url(4), "SELECT count(*) FROM customer"))
                    .containsExactly(3L);
        }
    }

    private static int regions(String url) throws SQLException {
        return Sql.longs(url, "SHOW REGIONS").size();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private static void decommission(GrowingCluster cluster, int node, int gateway) {
        assertThat(
                        GrowingCluster.command(
                                "decommission",
                                Integer.toString(node),
                                "--url",
                                cluster.url(gateway)))
                .containsPattern("replicas left: \\d+, leaders left: \\d+")
                .contains("node " + node + " is removed");
        assertThat(cluster.awaitExit(node)).as(cluster.said(node)).isZero();
    }

    private static String status(GrowingCluster cluster, int machine) {
        return GrowingCluster.command(
                "status", "--url", "postgresql://127.0.0.1:" + cluster.pgPort(machine));
    }

    private static void assertRefused(GrowingCluster cluster, String message, String... flags)
            throws IOException {
        cluster.start(3, flags);
        assertThat(cluster.awaitExit(3)).isEqualTo(1);
        assertThat(cluster.said(3)).startsWith("quorate: ").contains(message);
    }
}
