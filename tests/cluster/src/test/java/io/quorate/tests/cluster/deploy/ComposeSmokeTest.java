package io.quorate.tests.cluster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Builds the image and runs `docker-compose.yml` with Docker or Podman. The project
/// name and the ports are its own, so a cluster that runs from the same file is not touched.
@LongTier
final class ComposeSmokeTest {
    private final String engine = Prerequisite.COMPOSE.require().toString();
    private final String project = "quorate-smoke-" + UUID.randomUUID();
    private List<Integer> ports;
    @TempDir private Path directory;

    @BeforeEach
    void choosePorts() throws IOException {
        ports = FreePorts.take(3);
        StringBuilder override = new StringBuilder("services:\n");
        for (int node = 1; node <= 3; node++) {
            override.append(
                    "  n%d: {ports: !override ['127.0.0.1:%d:5433']}\n"
                            .formatted(node, ports.get(node - 1)));
        }
        Files.writeString(directory.resolve("ports.yml"), override);
    }

    @AfterEach
    void remove() throws Exception {
        try {
            System.out.println(compose("logs", "--tail=30"));
        } finally {
            compose("down", "--volumes", "--rmi=local");
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void dataSurvivesAKilledContainerAndNewContainers() throws Exception {
        compose("up", "--detach");
        compose("cp", "n1:/etc/quorate/certs/ca.crt", directory.resolve("ca.crt").toString());
        Await.until(
                "the cluster is healthy",
                () ->
                        Sql.longs(url(1), "SELECT 1").size() == 1
                                && QuorateCommand.run(
                                                new PrintWriter(Writer.nullWriter()),
                                                "status",
                                                "--check",
                                                "--url",
                                                url(1))
                                        == 0);
        Sql.execute(url(1), "CREATE TABLE t AS SELECT generate_series(1, 1000) i");
        assertThat(compose("exec", "-T", "n1", "quorate", "status"))
                .contains("3 of 3 members live");
        assertThat(compose("exec", "-T", "n1", "pg_isready")).contains("accepting connections");

        compose("stop", "--timeout=0", "n1");
        awaitRows(2, 1000);
        Sql.execute(url(2), "INSERT INTO t VALUES (0)");
        compose("stop", "n2");
        assertThat(compose("ps", "--all", "n2")).containsIgnoringCase("exited (0)");

        compose("down");
        compose("up", "--detach", "--no-build");
        awaitRows(1, 1001);
    }

    private void awaitRows(int node, long count) {
        Await.until(
                count + " rows on node " + node,
                () -> Sql.longs(url(node), "SELECT count(*) FROM t").equals(List.of(count)));
    }

    private String url(int node) {
        return JdbcUrls.ofLoopbackPort(ports.get(node - 1))
                + "&sslmode=verify-full&password="
                + Deployment.PASSWORD
                + "&sslrootcert="
                + URLEncoder.encode(directory.resolve("ca.crt").toString(), StandardCharsets.UTF_8);
    }

    private String compose(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(engine, "compose"));
        command.addAll(
                List.of(
                        "-p",
                        project,
                        "-f",
                        Deployment.CHECKOUT.resolve("docker-compose.yml").toString(),
                        "-f",
                        directory.resolve("ports.yml").toString()));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("compose.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("QUORATE_PASSWORD", Deployment.PASSWORD);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            assertThat(process.waitFor()).as("%s%n%s", command, Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroy();
        }
    }
}
