package io.quorate.tests.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Http;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The certificate of a running node expires, and is renewed.
@LongTier
final class ExpiredCertificateTest {
    private static final String MAIN = QuorateCommand.class.getName();
    private static final List<String> HOSTS = List.of("127.0.0.1");

    @Test
    void theClusterIsDegradedUntilTheRenewal(@TempDir Path directory) throws IOException {
        Path certs = directory.resolve("certs");
        CertificateAuthority authority =
                CertificateAuthority.create(directory.resolve("ca"), Instant.now());
        authority.issue(certs, HOSTS, Instant.now(), Duration.ofDays(10));
        try (NodeProcesses nodes =
                new NodeProcesses(
                        arguments -> withCerts(arguments, certs), 1, directory, null, false)) {
            String url = nodes.urls().getFirst();
            ProcessBuilder check =
                    new ProcessBuilder(
                            NodeProcesses.commandLine(
                                    MAIN, List.of("status", "--check", "--url", url)));
            awaitEvent(url, "expires at");

            authority.issue(certs, HOSTS, Instant.now(), Duration.ofSeconds(15));
            awaitEvent(url, "expired at");
            assertThat(Subprocess.run(3, check)).contains("the certificate of node 1 has expired");
            assertThat(Http.get(nodes.httpPort(0), "/metrics"))
                    .contains("quorate_server_certificate_remaining_seconds -");

            Instant renewed = authority.issue(certs, HOSTS, Instant.now(), Duration.ofDays(100));
            awaitEvent(url, "valid until " + renewed);
            Subprocess.run(0, check);
        }
    }

    private static List<String> withCerts(List<String> arguments, Path certs) {
        List<String> all = new ArrayList<>(arguments);
        all.add("--certs=" + certs);
        return NodeProcesses.commandLine(MAIN, all);
    }

    private static void awaitEvent(String url, String text) {
        String query =
                "SELECT node FROM quorate_internal.events WHERE kind = 'certificate' AND message ~ '"
                        + text
                        + "'";
        Await.until(text, () -> !Sql.longs(url, query).isEmpty());
    }
}
