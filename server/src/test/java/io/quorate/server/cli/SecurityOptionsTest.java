package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// No socket is opened: the addresses are only judged.
final class SecurityOptionsTest {
    private static final InetSocketAddress LOOPBACK =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 5433);
    private static final InetSocketAddress EVERYWHERE = new InetSocketAddress(5433);

    @TempDir private Path directory;

    @Test
    void whatIsOpenBeyondLoopbackIsNamed() throws IOException {
        assertThat(options().tlsWarnings(LOOPBACK, LOOPBACK)).isEmpty();
        assertThat(options().tlsWarnings(EVERYWHERE, LOOPBACK))
                .singleElement()
                .asString()
                .contains("without TLS");
        assertThat(options().tlsWarnings(LOOPBACK, EVERYWHERE))
                .singleElement()
                .asString()
                .contains("pose as a node");
        assertThat(SecurityOptions.passwordWarnings(EVERYWHERE, false))
                .singleElement()
                .asString()
                .contains("QUORATE_PASSWORD");
        assertThat(SecurityOptions.passwordWarnings(EVERYWHERE, true)).isEmpty();
        assertThat(SecurityOptions.passwordWarnings(LOOPBACK, false)).isEmpty();

        assertThat(cert("ca")).isZero();
        String certs = "--certs=" + directory.resolve("certs");
        assertThat(options(certs).tlsWarnings(EVERYWHERE, EVERYWHERE)).isEmpty();
        assertThat(options(certs, "--plaintext-clients=any").tlsWarnings(EVERYWHERE, EVERYWHERE))
                .hasSize(1);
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

    private int cert(String authority) {
        return QuorateCommand.run(
                new PrintWriter(new StringWriter()),
                "cert",
                "--ca=" + directory.resolve(authority),
                "--out=" + directory.resolve("certs"),
                "n1");
    }

    private static SecurityOptions options(String... arguments) throws IOException {
        SecurityOptions options = CommandLine.populateCommand(new SecurityOptions(), arguments);
        options.load();
        return options;
    }
}
