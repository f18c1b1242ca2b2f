package io.quorate.pgwire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/// Reads a socket into plain heap buffers. Most messages are short, and a pooled direct buffer costs more to take, decode
/// and release than their bytes cost to copy.
final class HeapReceiveBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int BYTES_MIN = 512;
    private static final int BYTES_MAX = 64 << 10;
    private static final int READS_PER_POLL = 16;

    HeapReceiveBuffers() {
        super(READS_PER_POLL);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            private int nextBytes = 4 * BYTES_MIN;

            @Override
            public ByteBuf allocate(ByteBufAllocator pool) {
                return new UnpooledHeapByteBuf(pool, nextBytes, Integer.MAX_VALUE);
            }

            @Override
            public int guess() {
                return nextBytes;
            }

            // Grows quickly after a full buffer, and shrinks slowly.
            @Override
            public void lastBytesRead(int bytes) {
                super.lastBytesRead(bytes);
                int wanted =
                        bytes == attemptedBytesRead()
                                ? 8 * bytes
                                : Math.max(2 * bytes, nextBytes - nextBytes / 8);
                nextBytes = Math.clamp(wanted, BYTES_MIN, BYTES_MAX);
            }
        };
    }
}
