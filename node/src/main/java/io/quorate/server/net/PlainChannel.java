package io.quorate.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.SocketUtils;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;

/// A connection without TLS, to which a thread may write without waking the event loop.
final class PlainChannel extends NioSocketChannel {
    PlainChannel() {
        config().setRecvByteBufAllocator(new ReceiveBuffer());
    }

    private PlainChannel(Channel listener, SocketChannel socket) {
        super(listener, socket);
        config().setRecvByteBufAllocator(new ReceiveBuffer());
    }

    /// Whether the socket has taken all that was written through Netty. For any thread.
    boolean isDrained() {
        ChannelOutboundBuffer unsent = unsafe().outboundBuffer();
        return unsent != null && unsent.totalPendingWriteBytes() == 0;
    }

    /// Writes what the socket takes at once. Only while it [#isDrained] and nothing else writes.
    void writeNow(ByteBuffer bytes) throws IOException {
        javaChannel().write(bytes);
    }

    /// Accepts such connections.
    static final class Listener extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws IOException {
            SocketChannel socket = SocketUtils.accept(javaChannel());
            if (socket == null) {
                return 0;
            }
            // The constructor closes the socket if it fails.
            accepted.add(new PlainChannel(this, socket));
            return 1;
        }
    }
}
