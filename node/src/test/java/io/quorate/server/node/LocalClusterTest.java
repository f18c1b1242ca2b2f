package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testing.DefaultTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster whose start fails leaves no node running, so that the same process can open its directories again.
@DefaultTier
class LocalClusterTest {
    private final List<String> halts = new CopyOnWriteArrayList<>();

    @TempDir Path data;

    @Test
    void aNodeThatWaitsForTheFailedOneGivesUp() throws IOException {
        // Node 2 waits for the bootstrap.
        failToStart(2, "n1");
        // Node 1 waits for a leader of the oracle.
        failToStart(2, "n2/kv");
        startAndClose(2);
    }

    @Test
    void nodesThatOpenWithoutTheFailedOneAreClosed() throws IOException {
        startAndClose(3);
        Path aside = Files.move(data.resolve("n3"), data.resolve("aside"));
        failToStart(3, "n3");
        Files.move(aside, data.resolve("n3"));
        startAndClose(3);
    }

    @Test
    void aReplacedDirectoryDoesNotStart() throws IOException {
        startAndClose(3);
        Path replaced = Files.move(data.resolve("n3"), data.resolve("replaced"));
        startAndClose(3);
        Files.move(data.resolve("n3"), data.resolve("replacement"));
        Files.move(replaced, data.resolve("n3"));
        assertThatThrownBy(() -> start(3).close()).hasMessageContaining("node 3 is out of date");
    }

    /// Starts the cluster while a file is in the place of one of its directories.
    private void failToStart(int count, String directory) throws IOException {
        Path obstacle = data.resolve(directory);
        Files.createDirectories(obstacle.getParent());
        Files.createFile(obstacle);
        assertThatThrownBy(() -> start(count).close())
                .hasStackTraceContaining(obstacle.toString())
                .hasNoSuppressedExceptions();
        Files.delete(obstacle);
    }

    private void startAndClose(int count) {
        try (LocalCluster cluster = start(count)) {
            cluster.nodes().forEach(QuorateNode::prepareLogins);
        }
        assertThat(halts).isEmpty();
    }

    private LocalCluster start(int count) {
        return LocalCluster.start(
                count,
                data,
                1,
                NodeFaults.NONE,
                (_, reason, cause) -> halts.add(reason + ": " + cause));
    }
}
