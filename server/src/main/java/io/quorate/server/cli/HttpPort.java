package io.quorate.server.cli;

import io.quorate.common.descriptor.DescriptorBudget;
import io.quorate.pgwire.ClientTls;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An open HTTP port.
final class HttpPort implements AutoCloseable {
    static final int DEFAULT = 8433;

    private static final int TRIES = 100;

    private final HttpListener listener;
    private final boolean offersTls;

    /// Takes the first of the ports that is free.
    ///
    /// @param tls null to offer none
    /// @param nodes how many share this process, and so its file descriptors
    HttpPort(
            InetAddress host,
            int[] ports,
            @Nullable ClientTls tls,
            ProxyProtocol proxies,
            Function<Request, Response> site,
            int nodes)
            throws IOException {
        offersTls = tls != null;
        HttpListener bound = null;
        for (int i = 0; bound == null; i++) {
            try {
                bound =
                        new HttpListener(
                                new InetSocketAddress(host, ports[i]),
                                tls == null ? null : tls.contexts(),
                                proxies,
                                site,
                                DescriptorBudget.ofThisProcess(nodes).listenerSockets());
            } catch (IOException taken) {
                if (i == ports.length - 1) {
                    throw taken;
                }
            }
        }
        listener = bound;
    }

    /// The ports from the default on, and last any port.
    ///
    /// @param reserved those that the process has yet to bind for something else
    static int[] defaults(Collection<Integer> reserved) {
        return IntStream.concat(
                        IntStream.range(DEFAULT, DEFAULT + TRIES)
                                .filter(port -> !reserved.contains(port)),
                        IntStream.of(0))
                .toArray();
    }

    InetSocketAddress address() {
        return listener.address();
    }

    /// As a browser on this machine reaches it.
    String url() {
        InetAddress host = address().getAddress();
        String name =
                host.isAnyLocalAddress()
                        ? "127.0.0.1"
                        : host instanceof Inet6Address
                                ? "[" + host.getHostAddress() + "]"
                                : host.getHostAddress();
        return (offersTls ? "https://" : "http://") + name + ":" + address().getPort();
    }

    @Override
    public void close() {
        listener.close();
    }
}
