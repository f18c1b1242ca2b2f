package io.quorate.tests.cluster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts processes whose HTTP port is beyond loopback. `SecurityOptionsTest` covers the other
/// listeners, and `LoginPathTest` the logins of remote clients.
final class ExposedNodeTest {
    private static final String EXPOSED = " --http-host 0.0.0.0 --http-port 0";
    private static final String CERTS = " --certs certs";
    private static final String SERVES = "serves PostgreSQL clients";
    private static final String NO_PASSWORD = "the superuser has no password";
    private static final String PASSWORD = "correct-horse";

    @TempDir private Path directory;
    private List<Integer> ports;

    @BeforeEach
    void prepare() throws IOException {
        ports = FreePorts.take(4);
        Instant now = Instant.now();
        CertificateAuthority.create(directory.resolve("ca"), now)
                .issue(directory.resolve("certs"), List.of("127.0.0.1"), now, Duration.ofDays(99));
    }

    @Test
    void noClusterIsBootstrappedWithoutCertificatesAndAPassword() throws IOException {
        for (String command : List.of(first(), "start --pg-port 0")) {
            assertThat(Subprocess.run(1, quorate(command + EXPOSED, PASSWORD)))
                    .contains("--http-host 0.0.0.0", "quorate cert");
        }
        assertThat(Subprocess.run(1, quorate(first() + EXPOSED + CERTS, ""))).contains(NO_PASSWORD);
        assertThat(directory.resolve("d0/raft")).doesNotExist();

        String join = " --join " + address(0) + "," + address(1) + CERTS;
        try (Subprocess _ = new Subprocess(quorate(node(0) + join + EXPOSED, PASSWORD));
                Subprocess _ = new Subprocess(quorate(node(1) + join + EXPOSED, ""))) {
            assertThat(Subprocess.run(1, quorate("init" + join, "")))
                    .contains("cannot bootstrap at " + address(1), NO_PASSWORD);
        }
    }

    @Test
    void aClusterThatWasOpenNeedsThePasswordOnce() throws IOException, SQLException {
        String url = JdbcUrls.ofLoopbackPort(ports.get(2));
        try (Subprocess open = new Subprocess(quorate(first(), ""))) {
            assertThat(open.awaitOutput(SERVES)).doesNotContain("INSECURE");
            Sql.execute(url, "CREATE TABLE t AS SELECT 7 AS n");
        }
        String secured = first() + EXPOSED + CERTS;
        assertThat(Subprocess.run(1, quorate(secured, ""))).contains(NO_PASSWORD);
        try (Subprocess node = new Subprocess(quorate(secured, PASSWORD))) {
            node.awaitOutput(SERVES);
        }

        String joining = node(1) + " --join " + address(0) + EXPOSED + CERTS;
        try (Subprocess restarted = new Subprocess(quorate(secured, ""));
                Subprocess joined = new Subprocess(quorate(joining, ""))) {
            assertThat(restarted.awaitOutput(SERVES) + joined.awaitOutput(SERVES))
                    .doesNotContain("INSECURE");
            assertThat(Sql.longs(url + "&password=" + PASSWORD, "TABLE t")).containsExactly(7L);
        }
    }

    @Test
    void anInsecureNodeStartsWithAWarning() throws IOException {
        ProcessBuilder command = quorate(first() + EXPOSED, PASSWORD);
        command.environment().put("QUORATE_INSECURE", "true");
        try (Subprocess node = new Subprocess(command)) {
            assertThat(node.awaitOutput(SERVES)).contains("INSECURE: clients connect without TLS");
        }
    }

    /// Returns the command of a node that bootstraps a cluster by itself.
    private String first() {
        return node(0) + " --id 1 --peers 1=" + address(0);
    }

    private String node(int index) {
        return "node --data d%d --listen %s --pg-port %d"
                .formatted(index, address(index), ports.get(2 + index));
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    private ProcessBuilder quorate(String command, String password) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        NodeProcesses.commandLine(
                                QuorateCommand.class.getName(), List.of(command.split(" "))));
        builder.environment().put("QUORATE_PASSWORD", password);
        return builder.directory(directory.toFile());
    }
}
