package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.cli.Exposure.Listener;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/// No socket is opened: the addresses are only judged.
final class SecurityOptionsTest {
    private static final InetAddress REMOTE = InetAddress.ofLiteral("192.0.2.1");

    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource
    void aListenerBeyondLoopbackNeedsCertificatesAndAPassword(Listener listener)
            throws IOException {
        assertThat(options(Map.of(listener, InetAddress.ofLiteral("::1"))).bootstrapRefusal())
                .isNull();
        assertThat(cert("ca")).isZero();
        for (InetAddress address : List.of(REMOTE, InetAddress.ofLiteral("0.0.0.0"))) {
            Map<Listener, InetAddress> listeners = Map.of(listener, address);
            assertThatThrownBy(() -> options(listeners))
                    .hasMessageContainingAll(
                            address.getHostAddress(),
                            "quorate cert ",
                            "export QUORATE_PASSWORD",
                            "--certs quorate-certs",
                            "--insecure");
            assertThat(
                            options(listeners, "--certs=" + directory.resolve("certs"))
                                    .bootstrapRefusal())
                    .contains("export QUORATE_PASSWORD");
            assertThat(options(listeners, "--insecure").bootstrapRefusal()).isNull();
        }
    }

    /// A pasted placeholder would become a password that everybody knows.
    @Test
    void theCommandsOfARefusalHaveNoPlaceholder() {
        assertThatThrownBy(() -> options(Map.of(Listener.SQL, REMOTE)))
                .hasMessageContaining("read -rs")
                .hasMessageNotContainingAny("…", "QUORATE_PASSWORD=");
    }

    @Test
    void whatTheOptionsLeaveOpenIsNamed() {
        Map<Listener, InetAddress> peers = Map.of(Listener.PEERS, REMOTE);
        Map<Listener, InetAddress> clients = Map.of(Listener.SQL, REMOTE);
        assertThat(new Exposure(Map.of(), null, false).warnings(false)).isEmpty();
        assertThat(new Exposure(clients, Plaintext.LOOPBACK, false).warnings(true)).isEmpty();
        Map.of(
                        new Exposure(peers, null, true).warnings(true), "pose as a node",
                        new Exposure(clients, null, true).warnings(true), "without TLS",
                        new Exposure(clients, Plaintext.ANY, false).warnings(true), "leave out",
                        new Exposure(clients, Plaintext.NONE, true).warnings(true), "not needed",
                        new Exposure(clients, Plaintext.NONE, true).warnings(false), "no password")
                .forEach((warnings, text) ->
                        assertThat(warnings).singleElement().asString().contains(text));
    }

    @Test
    void optionsThatCannotHoldAreRefused() {
        assertThatThrownBy(() -> options("--plaintext-clients=none"))
                .hasMessageContaining("needs --certs");
        assertThatThrownBy(() -> options("--plaintext-clients=some"))
                .hasMessageContaining("none, loopback or any");
        assertThatThrownBy(() -> options("--certs=" + directory))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void renewalKeepsTheAuthorityAndNeedsIt() throws IOException {
        assertThat(cert("ca")).isZero();
        String authority = Files.readString(directory.resolve("certs/ca.crt"));
        String first = Files.readString(directory.resolve("certs/node.crt"));
        assertThat(cert("elsewhere")).isEqualTo(1);
        assertThat(directory.resolve("certs/node.crt")).hasContent(first);
        assertThat(cert("ca")).isZero();
        assertThat(directory.resolve("certs/ca.crt")).hasContent(authority);
        assertThat(Files.readString(directory.resolve("certs/node.crt"))).isNotEqualTo(first);
        assertThat(directory.resolve("certs/ca.key")).doesNotExist();
    }

    @Test
    void keysThatOtherUsersCanReadAreRefused() throws IOException {
        assertThat(cert("ca")).isZero();
        Path certs = directory.resolve("certs");
        Files.copy(certs.resolve("node.crt"), certs.resolve("server.crt"));
        Files.copy(certs.resolve("node.key"), certs.resolve("server.key"));
        for (Path key : List.of(certs.resolve("node.key"), certs.resolve("server.key"))) {
            for (String mode : List.of("rw-r--r--", "rw-rw----", "rw-----w-")) {
                Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(mode));
                assertThatThrownBy(() -> options("--certs=" + certs))
                        .hasMessageContainingAll(key.toString(), "0600");
            }
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        }
        assertThat(options("--certs=" + certs).clientTls()).isNotNull();

        Files.setPosixFilePermissions(
                directory.resolve("ca/ca.key"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(cert("ca")).isOne();
    }

    private int cert(String authority) {
        return QuorateCommand.run(
                new PrintWriter(new StringWriter()),
                "cert",
                "--ca=" + directory.resolve(authority),
                "--out=" + directory.resolve("certs"),
                "n1");
    }

    private static SecurityOptions options(String... arguments) throws IOException {
        return options(Map.of(), arguments);
    }

    private static SecurityOptions options(
            Map<Listener, InetAddress> listeners, String... arguments) throws IOException {
        SecurityOptions options = CommandLine.populateCommand(new SecurityOptions(), arguments);
        options.load(listeners);
        return options;
    }
}
