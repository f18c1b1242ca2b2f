package io.quorate.server.net;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A connection without TLS, to which a thread may write without waking the event loop.
final class PlainChannel extends NioSocketChannel {
    /// Whether the socket has taken all that was written through Netty. For any thread.
    boolean isDrained() {
        ChannelOutboundBuffer unsent = unsafe().outboundBuffer();
        return unsent != null && unsent.totalPendingWriteBytes() == 0;
    }

    /// Writes what the socket takes at once. Only while it [#isDrained] and nothing else writes.
    void writeNow(ByteBuffer bytes) throws IOException {
        javaChannel().write(bytes);
    }
}
