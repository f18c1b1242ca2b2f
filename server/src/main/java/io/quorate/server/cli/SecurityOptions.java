package io.quorate.server.cli;

import io.quorate.pgwire.ClientTls;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.server.net.PeerTls;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.security.NodeCertificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// TLS, proxies and the superuser's password, for the commands that serve clients. The password comes only from the
/// environment: a command line is visible to every user of the machine.
final class SecurityOptions {
    private static final String PASSWORD = "QUORATE_PASSWORD";

    @Option(
            names = "--certs",
            paramLabel = "DIR",
            description = "what `quorate cert` wrote; turns on TLS for clients and between nodes")
    private @Nullable Path directory;

    @Option(
            names = "--insecure",
            description =
                    "listen beyond loopback without --certs or a password; anyone on the network may then take over the cluster")
    private boolean isInsecure;

    @Option(
            names = "--plaintext-clients",
            paramLabel = "WHO",
            description =
                    "who may connect without TLS despite --certs: none, loopback or any (default: loopback)")
    private @Nullable String plaintext;

    @Option(
            names = "--reset-password",
            description =
                    "replace the superuser's password with QUORATE_PASSWORD, which otherwise applies only while it has none")
    private boolean resetsPassword;

    @Option(
            names = "--reset-hba-rules",
            description = "remove the cluster's hba_rules at the start, to undo a lockout")
    private boolean resetsHostRules;

    @Option(
            names = "--proxy-addresses",
            paramLabel = "ADDRESS",
            split = ",",
            description =
                    "the IP addresses or CIDR ranges of proxies that report their clients by the PROXY protocol")
    private List<String> proxyAddresses = new ArrayList<>();

    private @Nullable NodeCertificates certificates;
    private Exposure exposure = new Exposure(Map.of(), null, false);

    /// Checks the options and reads the certificates, before anything is changed.
    ///
    /// @param listeners where the node is to listen
    void load(Map<Exposure.Listener, InetAddress> listeners) throws IOException {
        if (resetsPassword && password().isEmpty()) {
            throw new IllegalStateException(
                    "--reset-password needs the new password in " + PASSWORD);
        }
        if (directory == null && plaintext != null && plaintext() != ClientTls.Plaintext.ANY) {
            throw new IllegalStateException("--plaintext-clients=" + plaintext + " needs --certs");
        }
        plaintext();
        proxies();
        certificates = directory == null ? null : new NodeCertificates(directory);
        exposure = new Exposure(listeners, certificates == null ? null : plaintext(), isInsecure);
        exposure.requireCertificates();
    }

    PeerTls peerTls() {
        return certificates == null ? PeerTls.NONE : PeerTls.of(certificates);
    }

    /// Null without `--certs`.
    @Nullable ClientTls clientTls() {
        return certificates == null ? null : new ClientTls(certificates, plaintext());
    }

    ProxyProtocol proxies() {
        try {
            return ProxyProtocol.from(proxyAddresses);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalStateException("--proxy-addresses: " + invalid.getMessage(), invalid);
        }
    }

    /// Once the node's cluster answers.
    void resetHostRulesIfAsked(QuorateNode node) {
        if (resetsHostRules) {
            node.monitor().sql().resetHostRules();
        }
    }

    /// Before the node listens.
    void configure(QuorateNode node) {
        node.trustProxies(proxyAddresses);
        node.setInsecure(isInsecure);
        if (!password().isEmpty()) {
            node.setInitialPassword(password(), resetsPassword);
        }
    }

    /// Returns why the node must not bootstrap a cluster; null if it may.
    @Nullable String bootstrapRefusal() {
        return password().isEmpty() ? exposure.refusalWithoutPassword() : null;
    }

    /// Throws if the node needs a password and its cluster has none. Otherwise prints what the options
    /// leave open, whatever the log level. Call it once the node's cluster answers.
    void checkAccess(QuorateNode node, PrintWriter err) {
        boolean needsProof = node.superuserNeedsProof();
        String refusal = needsProof ? null : exposure.refusalWithoutPassword();
        if (refusal != null) {
            throw new IllegalStateException(refusal);
        }
        for (String warning : exposure.warnings(needsProof)) {
            err.println("quorate: WARNING, INSECURE: " + warning);
        }
        err.flush();
    }

    /// The superuser's first password; empty for none.
    static String password() {
        return System.getenv().getOrDefault(PASSWORD, "");
    }

    private ClientTls.Plaintext plaintext() {
        return switch (Objects.requireNonNullElse(plaintext, "loopback")) {
            case "none" -> ClientTls.Plaintext.NONE;
            case "loopback" -> ClientTls.Plaintext.LOOPBACK;
            case "any" -> ClientTls.Plaintext.ANY;
            default ->
                    throw new IllegalStateException(
                            "--plaintext-clients is none, loopback or any, not \""
                                    + plaintext
                                    + "\"");
        };
    }
}
