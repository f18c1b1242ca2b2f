package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.server.net.http.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class HttpPortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void aTakenDefaultPortIsSkipped() throws IOException {
        assertThat(HttpPort.defaults(List.of(HttpPort.DEFAULT + 1)))
                .startsWith(HttpPort.DEFAULT, HttpPort.DEFAULT + 2)
                .endsWith(0);
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK);
                HttpPort port =
                        new HttpPort(
                                LOOPBACK,
                                new int[] {taken.getLocalPort(), 0},
                                null,
                                ProxyProtocol.NONE,
                                _ -> Response.text(200, ""),
                                1)) {
            assertThat(port.address().getPort()).isNotEqualTo(taken.getLocalPort());
            assertThat(port.url()).isEqualTo("http://127.0.0.1:" + port.address().getPort());
        }
    }

    @Test
    void wrongOptionsAreNamed() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            assertRefused("--http-port=" + taken.getLocalPort(), "cannot listen on 127.0.0.1:");
        }
        assertRefused("--http-port=1", "a port of its own");
        assertRefused("--http-port=70000", "0 to 65535");
        assertRefused("--http-allowed-hosts=a:1", "without a port");
        assertRefused("--log-min-duration-statement=soon", "ms, s or min");
    }

    private static void assertRefused(String option, String message) {
        MonitoringOptions options = CommandLine.populateCommand(new MonitoringOptions(), option);
        assertThatThrownBy(() -> options.check(1, List.of(1))).hasMessageContaining(message);
    }
}
