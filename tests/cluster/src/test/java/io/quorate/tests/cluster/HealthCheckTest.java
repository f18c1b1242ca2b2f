package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// The HTTP port of a real process whose cluster loses its majority.
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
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
            assertThat(get(port, "/health/live")).startsWith("200");
            await(port, "/api/overview", "Node 2 is not answering");
            assertThat(get(port, "/api/overview")).contains("Node 1 cannot commit");

            nodes.restart(1);
            await(port, "/health/ready", "200 ready");
            await(port, "/api/overview", "The cluster is healthy");

            nodes.kill(0);
            nodes.kill(1);
            nodes.restart(0);
            await(port, "/health/live", "200 live");
            assertThat(get(port, "/health/ready")).contains("503", "waits for a majority");
        }
    }

    private static void await(int port, String path, String text) {
        Await.until(path + " says " + text, () -> get(port, path).contains(text));
    }

    /// The status and the body, or why there is no answer.
    private static String get(int port, String path) {
        try {
            HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create("http://127.0.0.1:" + port + path)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setReadTimeout(20_000);
            int status = http.getResponseCode();
            try (var body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
                return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException silent) {
            return silent.toString();
        }
    }
}
