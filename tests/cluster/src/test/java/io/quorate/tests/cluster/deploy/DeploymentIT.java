package io.quorate.tests.cluster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the unit and the manifests from the tarball, with loopback ports for hosts and directories for volumes.
@LongTier
final class DeploymentIT {
    private static final Pattern ADDRESS =
            Pattern.compile("(?:quorate-|db)(\\d)\\.[a-z.-]+:7433|\\b[578]433\\b");
    private static final List<String> PORTS = List.of("5433", "7433", "8433");

    private List<Integer> ports;
    private final Map<Integer, Subprocess> nodes = new TreeMap<>();
    @TempDir private Path directory;

    @BeforeEach
    void install() throws IOException {
        ports = FreePorts.take(4 * PORTS.size());
        Path tarball =
                Deployment.CHECKOUT.resolve(
                        "server/target/quorate-"
                                + System.getProperty("quorate.version")
                                + ".tar.gz");
        Subprocess.run(
                "tar",
                "-xzf",
                tarball.toString(),
                "-C",
                directory.toString(),
                "--strip-components=1");
        Subprocess.run(0, bash(1, Map.of(), "quorate cert --out /etc/quorate/certs"));
    }

    @AfterEach
    void stop() throws IOException {
        for (Subprocess node : nodes.values()) {
            node.close();
        }
    }

    @Test
    void unitsFormAClusterAndRestart() throws IOException, SQLException {
        for (int node = 1; node <= 3; node++) {
            start(node, Deployment.systemd(node));
        }
        init(Deployment.systemd(1));
        awaitHealth();
        restart(2, Deployment.systemd(2));
    }

    @Test
    void podsFormAClusterGrowAndRestart() throws IOException, SQLException {
        for (int pod = 1; pod <= 3; pod++) {
            start(pod, Deployment.kubernetes(pod));
        }
        init(Deployment.kubernetes(1));
        awaitHealth();
        restart(1, Deployment.kubernetes(1));
        start(4, Deployment.kubernetes(4));
        awaitHealth();
        restart(4, Deployment.kubernetes(4));
    }

    private void start(int node, Deployment deployment) throws IOException {
        nodes.put(node, new Subprocess(bash(node, deployment.environment(), deployment.start())));
    }

    private void init(Deployment deployment) throws IOException {
        Subprocess.run(0, bash(1, deployment.environment(), deployment.init()));
    }

    private void restart(int node, Deployment deployment) throws IOException, SQLException {
        assertThat(Subprocess.run(0, bash(node, deployment.environment(), deployment.drain())))
                .contains("node " + node + " is drained");
        assertThat(probe(node, "readinessProbe")).isEqualTo(503);
        assertThat(probe(node, "livenessProbe")).isEqualTo(200);
        try (Subprocess stopped = nodes.remove(node)) {
            stopped.terminate();
            assertThat(stopped.awaitExit(0)).doesNotContain("INSECURE", Deployment.PASSWORD);
        }
        Sql.execute(url(3), "CREATE TABLE t" + node + " AS SELECT 42");
        start(node, deployment);
        awaitHealth();
        assertThat(Sql.longs(url(node), "TABLE t" + node)).containsExactly(42L);
        assertThat(probe(node, "readinessProbe")).isEqualTo(200);
    }

    private void awaitHealth() {
        nodes.values().forEach(node -> node.awaitOutput("serves PostgreSQL clients"));
        Await.until(
                "the cluster is healthy",
                () ->
                        QuorateCommand.run(
                                        new PrintWriter(Writer.nullWriter()),
                                        "status",
                                        "--check",
                                        "--url",
                                        url(3))
                                == 0);
    }

    private int probe(int node, String name) throws IOException {
        String path = Deployment.container().requiredAt("/" + name + "/httpGet/path").asText();
        HttpURLConnection connection =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + port(node, "8433") + path)
                                .toURL()
                                .openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private ProcessBuilder bash(int node, Map<String, String> variables, String script) {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", localize(script, node));
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("QUORATE_AOT", "off");
        environment.put("QUORATE_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xmx512m");
        variables.forEach((name, value) -> environment.put(name, localize(value, node)));
        return builder.directory(directory.toFile());
    }

    private String localize(String text, int node) {
        return ADDRESS.matcher(text.replace("-$ORDINAL.", "-" + node + "."))
                .replaceAll(address ->
                        address.group(1) == null
                                ? String.valueOf(port(node, address.group()))
                                : "127.0.0.1:" + port(Integer.parseInt(address.group(1)), "7433"))
                .replace("0.0.0.0", "127.0.0.1")
                .replace("/opt/quorate/", "")
                .replace("/etc/quorate/", "")
                .replace("/var/", "node" + node + "/");
    }

    private int port(int node, String standard) {
        return ports.get((node - 1) * PORTS.size() + PORTS.indexOf(standard));
    }

    private String url(int node) {
        return JdbcUrls.ofLoopbackPort(port(node, "5433")) + "&password=" + Deployment.PASSWORD;
    }
}
