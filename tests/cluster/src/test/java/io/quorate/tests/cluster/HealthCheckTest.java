package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The HTTP port of a real process whose cluster loses its majority.
@LongTier
final class HealthCheckTest {
    @Test
    void aNodeWithoutAMajorityIsLiveButNotReady(@TempDir Path directory) {
        try (NodeProcesses nodes =
                new NodeProcesses(QuorateCommand.class.getName(), 2, directory, null)) {
            int port = nodes.httpPort(0);
            await(port, "/health/ready", "200 ready");
            Await.until(
                    "the port is printed",
                    () -> nodes.said(0).contains("http://127.0.0.1:" + port));

            nodes.kill(1);
            await(port, "/health/ready", "503 not ready: a test commit");
            assertThat(Http.get(port, "/health/live")).startsWith("200");
            await(port, "/api/overview", "Node 2 is not answering");
            assertThat(Http.get(port, "/api/overview")).contains("Node 1 cannot commit");

            nodes.restart(1);
            await(port, "/health/ready", "200 ready");
            await(port, "/api/overview", "The cluster is healthy");

            nodes.kill(0);
            nodes.kill(1);
            nodes.restart(0);
            await(port, "/health/live", "200 live");
            assertThat(Http.get(port, "/health/ready")).contains("503", "waits for a majority");
            Await.until("the log has advice", () -> nodes.said(0).contains("quorate recover"));
        }
    }

    private static void await(int port, String path, String text) {
        Await.until(path + " says " + text, () -> Http.get(port, path).contains(text));
    }
}
