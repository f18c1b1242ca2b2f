package io.quorate.server.cli;

import io.quorate.server.security.CertificateAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate cert`: makes or renews a node's or a client's certificate.
@Command(
        name = "cert",
        description =
                "Makes or renews the certificate that nodes take with --certs, and at the first use the cluster's certificate authority.",
        mixinStandardHelpOptions = true)
final class CertCommand implements Callable<Integer> {
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--ca",
            paramLabel = "DIR",
            description =
                    "where the authority is kept; nodes do not need it (default: ${DEFAULT-VALUE})",
            defaultValue = "quorate-ca")
    private Path authority = Path.of("");

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "where to write ca.crt, node.crt and node.key (default: ${DEFAULT-VALUE})",
            defaultValue = "quorate-certs")
    private Path out = Path.of("");

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "how long the certificate is valid (default: ${DEFAULT-VALUE})",
            defaultValue = "825")
    private int days;

    @Option(
            names = "--client",
            paramLabel = "ROLE",
            description =
                    "make a client certificate for this role instead, and add its authority to client-ca.crt in --out")
    private @Nullable String role;

    @Option(
            names = "--client-out",
            paramLabel = "DIR",
            description =
                    "where to write client.crt, client.key and client.pk8 (default: quorate-clients/ROLE)")
    private @Nullable Path clientOut;

    @Parameters(
            paramLabel = "HOST",
            description =
                    "names and addresses that clients connect to, besides loopback (default: those of the certificate in --out)")
    private List<String> hosts = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (days < 1) {
            throw new IllegalStateException("--days is 1 or more, not " + days);
        }
        PrintWriter report = Objects.requireNonNull(spec).commandLine().getOut();
        if (role != null) {
            issueForClient(role, report);
        } else if (clientOut != null) {
            throw new IllegalStateException("--client-out needs --client");
        } else {
            issueForNode(report);
        }
        report.flush();
        return 0;
    }

    /// Clients have an authority of their own, which nodes do not trust among themselves.
    private void issueForClient(String name, PrintWriter report) throws IOException {
        if (!hosts.isEmpty()) {
            throw new IllegalStateException("a client certificate has no HOST");
        }
        if (name.isEmpty()) {
            throw new IllegalStateException("--client needs the name of a role");
        }
        if (clientOut == null && !name.matches("\\w[\\w.@-]*")) {
            throw new IllegalStateException(
                    "give --client-out, since the role's name is no name for a directory");
        }
        if (!CertificateAuthority.existsIn(authority)) {
            throw new IllegalStateException(
                    authority + " has no authority; give the cluster's with --ca");
        }
        Instant now = Instant.now();
        Path home = authority.resolve("clients");
        CertificateAuthority signer =
                CertificateAuthority.existsIn(home)
                        ? CertificateAuthority.read(home)
                        : CertificateAuthority.create(home, now);
        Path directory = clientOut == null ? Path.of("quorate-clients", name) : clientOut;
        Instant end = signer.issueForClient(directory, name, now, Duration.ofDays(days));
        report.printf(
                "Wrote a client certificate to %s for %s, valid until %s.%n", directory, name, end);
        Path changed = signer.trustForClientsIn(out);
        if (changed != null) {
            report.printf("Copy %s to each node's --certs directory.%n", changed);
        }
    }

    private void issueForNode(PrintWriter report) throws IOException {
        Set<String> names =
                new LinkedHashSet<>(hosts.isEmpty() ? CertificateAuthority.hostsIn(out) : hosts);
        names.forEach(CertificateAuthority::checkHost);
        names.addAll(LOOPBACK);
        Instant now = Instant.now();
        CertificateAuthority signer;
        if (CertificateAuthority.existsIn(authority)) {
            signer = CertificateAuthority.read(authority);
        } else if (CertificateAuthority.existsIn(out)) {
            // A certificate of a new authority would cut running nodes off from their peers.
            throw new IllegalStateException(
                    "%s has certificates, but %s has no authority; give the cluster's with --ca"
                            .formatted(out, authority));
        } else {
            signer = CertificateAuthority.create(authority, now);
            report.printf(
                    "Created a certificate authority in %s. Keep its ca.key secret.%n", authority);
        }
        Instant end = signer.issue(out, names, now, Duration.ofDays(days));
        report.printf(
                "Wrote a certificate to %s for %s, valid until %s.%n",
                out, String.join(", ", names), end);
    }
}
