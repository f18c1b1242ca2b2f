package io.quorate.tests.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Workload;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Bytes of a node's log change while it is down. It starts all the same, its peers give it again what
/// was lost, and then the cluster can do without another node.
@LongTier
final class RottenLogTest {
    private static final int NODES = 3;
    private static final int ROTTEN = 0;
    private static final int ANOTHER = 1;
    private static final int WRITES = 100;
    private static final int ROTTEN_BYTES = 64;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
    void rottenLogIsRepairedFromPeers() throws IOException, SQLException, InterruptedException {
        try (NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), NODES, directory, null);
                Workload workload = new Workload(nodes.urls(), directory.resolve("acknowledged"))) {
            workload.start();
            workload.awaitWrites(WRITES);
            String url = nodes.urls().get(ROTTEN);
            long whole = Sql.votes(url);
            nodes.kill(ROTTEN);
            rot(nodes.directoryOf(ROTTEN).resolve("raft/0000000000000001.log"));
            nodes.restart(ROTTEN);
            nodes.awaitReady(ROTTEN);
            assertThat(nodes.said(ROTTEN)).contains("log lost records that were synced");
            Await.until("the damaged replicas vote again", () -> Sql.votes(url) == whole);

            nodes.kill(ANOTHER);
            workload.awaitWrites(WRITES);
            nodes.restart(ANOTHER);
            nodes.awaitReady(ANOTHER);
            workload.stop();
            workload.check(url);
        }
    }

    /// Turns over some bytes in the middle of what was written.
    private static void rot(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        for (int at = end / 2; at < end / 2 + ROTTEN_BYTES; at++) {
            bytes[at] ^= (byte) 0xff;
        }
        Files.write(segment, bytes);
    }
}
