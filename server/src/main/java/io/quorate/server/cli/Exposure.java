package io.quorate.server.cli;

import io.quorate.pgwire.ClientTls.Plaintext;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decides whether a node may listen where it is told to. Beyond loopback it needs certificates and
/// a password, or `--insecure`.
///
/// Certificates are checked before anything is bound. A password may be stored in the cluster, so it
/// is checked before a bootstrap, and again once the cluster answers. Remote clients cannot use the
/// time between, because each login is judged by its address.
///
/// @param listeners the address of each listener of the node
/// @param plaintext who may connect without TLS; null without certificates
record Exposure(
        Map<Listener, InetAddress> listeners, @Nullable Plaintext plaintext, boolean isInsecure) {
    private static final String SET_PASSWORD =
            "  read -rsp 'Password for the superuser quorate: ' QUORATE_PASSWORD && export QUORATE_PASSWORD\n";
    private static final String OR_INSECURE =
            "Or give --insecure, if everyone on the network may read and change all data.";

    enum Listener {
        PEERS("--listen"),
        SQL("--pg-host"),
        HTTP("--http-host");

        private final String option;

        Listener(String option) {
            this.option = option;
        }
    }

    /// Throws if the node needs certificates and has none.
    void requireCertificates() {
        if (needsSecurity() && plaintext == null) {
            throw new IllegalStateException(
                    describe()
                            + ", which needs certificates and a password. To secure the cluster, run\n"
                            + "  quorate cert \"$(uname -n)\"    # once; add the names of the other nodes\n"
                            + SET_PASSWORD
                            + "Then stop all nodes, and start each with a copy of the new directory: --certs quorate-certs\n"
                            + OR_INSECURE);
        }
    }

    /// Returns why the node must not serve a cluster without a password; null if it may.
    @Nullable String refusalWithoutPassword() {
        return needsSecurity()
                ? describe()
                        + ", but the superuser has no password. To secure the cluster, run\n"
                        + SET_PASSWORD
                        + "and start the node again.\n"
                        + OR_INSECURE
                : null;
    }

    /// Describes what the node's options leave open to the network.
    ///
    /// @param needsProof whether the superuser has to prove itself at a login
    List<String> warnings(boolean needsProof) {
        List<String> warnings = new ArrayList<>();
        if (plaintext == null && isExposed(Listener.PEERS)) {
            warnings.add(
                    "anyone who can reach --listen can pose as a node, and read and change all data;"
                            + " give --certs");
        }
        boolean servesClients = isExposed(Listener.SQL) || isExposed(Listener.HTTP);
        if (servesClients && (plaintext == null || plaintext == Plaintext.ANY)) {
            warnings.add(
                    "clients connect without TLS, so their traffic can be read and altered; "
                            + (plaintext == null
                                    ? "give --certs"
                                    : "leave out --plaintext-clients=any"));
        }
        if (isInsecure && !needsProof) {
            warnings.add(
                    "anyone who can reach the node can log in as the superuser, who has no password;"
                            + " set QUORATE_PASSWORD");
        }
        if (isInsecure && warnings.isEmpty()) {
            warnings.add(
                    "--insecure is not needed, and would admit everyone at a start without a password;"
                            + " leave it out, and unset QUORATE_INSECURE");
        }
        return warnings;
    }

    private boolean needsSecurity() {
        return !isInsecure && listeners.keySet().stream().anyMatch(this::isExposed);
    }

    private boolean isExposed(Listener listener) {
        InetAddress address = listeners.get(listener);
        return address != null && !address.isLoopbackAddress();
    }

    private String describe() {
        return listeners.entrySet().stream()
                .filter(each -> isExposed(each.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .map(each -> each.getKey().option + " " + each.getValue().getHostAddress())
                .collect(Collectors.joining(", ", "the node listens beyond loopback (", ")"));
    }
}
