package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.nio.ByteBuffer;

/// Reads a socket into one small buffer that the connection keeps. Taking a buffer from the pool and returning it costs as
/// much as the read, so the pool serves only large transfers.
final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int KEPT_BYTES = 8 << 10;
    private static final int POOLED_BYTES = 64 << 10;
    private static final int READS_PER_POLL = 16;

    ReceiveBuffer() {
        super(READS_PER_POLL);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            // The garbage collector frees it.
            private final ByteBuf kept =
                    Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(KEPT_BYTES));

            @Override
            public ByteBuf allocate(ByteBufAllocator pool) {
                return guess() == KEPT_BYTES && kept.refCnt() == 1
                        ? kept.clear().retain()
                        : pool.ioBuffer(guess());
            }

            @Override
            public int guess() {
                return lastBytesRead() < KEPT_BYTES ? KEPT_BYTES : POOLED_BYTES;
            }
        };
    }
}
