package io.quorate.pgwire;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.SocketUtils;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import javax.net.ssl.SSLEngine;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client's socket that the thread of its session may write to, without waking the event loop for it.
final class ClientChannel extends NioSocketChannel {
    // A client that vanished loses its session and its locks after two minutes.
    private static final int KEEP_ALIVE_IDLE_SECONDS = 60;
    private static final int KEEP_ALIVE_INTERVAL_SECONDS = 10;
    private static final int KEEP_ALIVE_PROBES = 6;

    private volatile @Nullable SSLEngine tls;

    private ClientChannel(Channel listener, SocketChannel socket) {
        super(listener, socket);
    }

    void encryptWith(SSLEngine engine) {
        tls = engine;
    }

    /// Null for a plaintext connection.
    @Nullable SSLEngine tls() {
        return tls;
    }

    /// Writes what the socket takes at once. Only without TLS, while nothing waits
    /// in Netty to be written, and from one thread: what is left goes through Netty.
    void writeNow(ByteBuffer bytes) throws IOException {
        javaChannel().write(bytes);
    }

    private static void keepAlive(SocketChannel socket) throws IOException {
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_IDLE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEP_ALIVE_INTERVAL_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVE_PROBES);
        }
    }

    /// Accepts such sockets.
    static final class Listener extends NioServerSocketChannel {
        private static final Logger log = LoggerFactory.getLogger(Listener.class);

        @Override
        protected int doReadMessages(List<Object> accepted) throws Exception {
            SocketChannel socket = SocketUtils.accept(javaChannel());
            if (socket == null) {
                return 0;
            }
            try {
                keepAlive(socket);
                accepted.add(new ClientChannel(this, socket));
                return 1;
            } catch (IOException | RuntimeException | Error broken) {
                log.warn("could not take a connection", broken);
                socket.close();
                return 0;
            }
        }
    }
}
