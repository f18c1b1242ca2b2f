package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.server.security.NodeCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes on loopback with and without the cluster's certificate.
@Timeout(60)
final class PeerTlsTest {
    private static final long CLUSTER = 7;
    private static final NodeId CALLER = new NodeId(1);
    private static final NodeId CALLED = new NodeId(2);
    private static final long PATIENCE_NANOS = 20_000_000_000L;
    private static final Duration DAY = Duration.ofDays(1);

    private final List<TcpNetwork> networks = new ArrayList<>();
    private final AtomicInteger served = new AtomicInteger();

    @TempDir private Path directory;

    @AfterEach
    void close() {
        networks.forEach(TcpNetwork::close);
    }

    @Test
    void nodesOfOneAuthorityTalk() throws IOException {
        TcpNetwork called = serve(tls(issue("ours", "a")));
        PeerTls caller = tls(issue("ours", "b"));
        assertThat(call(called, caller)).isEqualTo(new CallResult.Answered<>(7L));
        assertThat(visit(called, caller)).isEqualTo(new GuestCall.Answered<>(7L));
    }

    @Test
    void aPeerWithoutTheClustersCertificateReachesNoHandler() throws Exception {
        Path ours = issue("ours", "a");
        TcpNetwork called = serve(tls(ours));
        // These two trust the called node, so it is that node which refuses them.
        Path foreign = issue("theirs", "b");
        Files.write(
                foreign.resolve("ca.crt"),
                Files.readAllBytes(ours.resolve("ca.crt")),
                StandardOpenOption.APPEND);
        SSLContext anonymous = trusting(ours.resolve("ca.crt"));
        for (PeerTls stranger : List.of(PeerTls.NONE, tls(foreign), PeerTls.of(() -> anonymous))) {
            assertThat(call(called, stranger)).isNotInstanceOf(CallResult.Answered.class);
            assertThat(visit(called, stranger)).isNotInstanceOf(GuestCall.Answered.class);
        }
        assertThat(served).hasValue(0);
    }

    @Test
    void aNodeSendsNothingToOneThatItDoesNotTrust() throws IOException {
        Path ours = issue("ours", "a");
        Path foreign = issue("theirs", "b");
        Files.write(
                foreign.resolve("ca.crt"),
                Files.readAllBytes(ours.resolve("ca.crt")),
                StandardOpenOption.APPEND);
        for (PeerTls stranger : List.of(PeerTls.NONE, tls(foreign))) {
            TcpNetwork called = serve(stranger);
            assertThat(call(called, tls(ours))).isNotInstanceOf(CallResult.Answered.class);
            assertThat(visit(called, tls(ours))).isNotInstanceOf(GuestCall.Answered.class);
        }
        assertThat(served).hasValue(0);
    }

    @Test
    void aJoiningNodeWithoutTlsIsToldWhy() throws IOException {
        assertThat(visit(serve(tls(issue("ours", "a"))), PeerTls.NONE))
                .isInstanceOfSatisfying(
                        GuestCall.Refused.class,
                        refused -> assertThat(refused.why()).contains("--certs"));
    }

    @Test
    void replacedCertificatesApplyToTheNextConnectionAndBrokenOnesDoNot() throws IOException {
        Path files = issue("old", "a");
        TcpNetwork called = serve(tls(files));
        PeerTls before = tls(issue("old", "b"));
        PeerTls after = tls(issue("new", "c"));

        Files.copy(
                directory.resolve("c/node.key"),
                files.resolve("node.key"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(visit(called, before)).isEqualTo(new GuestCall.Answered<>(7L));
        assertThatThrownBy(() -> tls(files)).hasMessageContaining("node.key does not hold");

        issue("new", "a");
        assertThat(visit(called, after)).isEqualTo(new GuestCall.Answered<>(7L));
        assertThat(visit(called, before)).isInstanceOf(GuestCall.Refused.class);
    }

    @Test
    void anExpiredCertificateIsRefusedAtTheStart() throws IOException {
        Instant then = Instant.now().minus(DAY.multipliedBy(3));
        CertificateAuthority.create(directory.resolve("ca"), then)
                .issue(directory, List.of("n1"), then, DAY);
        assertThatThrownBy(() -> tls(directory))
                .hasMessageContaining("is not a valid node certificate");
        assertThat(Files.getPosixFilePermissions(directory.resolve("node.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private Path issue(String authority, String name) throws IOException {
        Path home = directory.resolve(authority);
        (CertificateAuthority.existsIn(home)
                        ? CertificateAuthority.read(home)
                        : CertificateAuthority.create(home, Instant.now()))
                .issue(directory.resolve(name), List.of(name), Instant.now(), DAY.multipliedBy(90));
        return directory.resolve(name);
    }

    private static PeerTls tls(Path files) throws IOException {
        return PeerTls.of(new NodeCertificates(files));
    }

    private static SSLContext trusting(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private TcpNetwork serve(PeerTls tls) {
        TcpNetwork network = open(CALLED, Map.of(), tls);
        network.serve(
                Echo.SERVICE,
                (_, request) -> {
                    served.incrementAndGet();
                    return request;
                });
        return network;
    }

    private CallResult<Long> call(TcpNetwork called, PeerTls tls) {
        return open(CALLER, Map.of(CALLED, at(called.port())), tls)
                .call(CALLED, Echo.SERVICE, 7L, PATIENCE_NANOS);
    }

    private static GuestCall.Result<Long> visit(TcpNetwork called, PeerTls tls) {
        return new GuestCall(CLUSTER, at(called.port()), null, tls).call(Echo.SERVICE, 7L);
    }

    private TcpNetwork open(NodeId node, Map<NodeId, InetSocketAddress> others, PeerTls tls) {
        TcpNetwork network = new TcpNetwork(node, CLUSTER, at(0), others, tls, null);
        network.attach(
                MachineEnv.of(
                        node,
                        directory.resolve(node.toString()),
                        network,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        }));
        networks.add(network);
        return network;
    }

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
