package io.quorate.pgwire;

import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryPool;
import io.quorate.pgwire.codec.FrontendDecoder;

/// Counts a connection's messages from their header until the session has processed them. Shared by the event loop and
/// the session's thread.
final class InputMemory implements FrontendDecoder.Admission {
    /// Covered by the fixed charge of a connection.
    private static final long FREE_BYTES = 16 << 10;

    /// The bytes of a message, and its text in UTF-16.
    private static final int COPIES = 3;

    private static final int OVERHEAD_BYTES = 64;

    private final HeapBudget heap;
    private long heldBytes;
    private boolean isClosed;
    private volatile boolean isOverdrawn;
    private volatile boolean isPostponing;

    /// Of the message that is being decoded. Owned by the event loop.
    private long admittedBytes;

    InputMemory(HeapBudget heap) {
        this.heap = heap;
    }

    /// Returns the bytes that a message counts for.
    static long bytesOf(int length) {
        return OVERHEAD_BYTES + (long) COPIES * length;
    }

    @Override
    public boolean postpones(int length) {
        isPostponing =
                length <= heap.messageBytesMax() && !heap.clients().hasAmpleRoom(bytesOf(length));
        return isPostponing;
    }

    /// Whether a long message waits to be admitted, so that the connection must not read.
    boolean isPostponing() {
        return isPostponing;
    }

    /// Whether the node has room for connections to read far ahead.
    boolean hasAmpleRoom() {
        return heap.clients().hasAmpleRoom(0);
    }

    @Override
    public synchronized void admit(int length) {
        isPostponing = false;
        if (length > heap.messageBytesMax()) {
            throw MemoryPool.exceeded(
                    "a message of " + length + " bytes", "message size", heap.messageBytesMax());
        }
        long bytes = bytesOf(length);
        long total = heldBytes + bytes;
        long more = charge(total) - charge(heldBytes);
        if (length > FrontendDecoder.BUFFERED_BYTES_MAX) {
            heap.clients().take(more, bytes, "a message of " + length + " bytes");
        } else if (more > 0 && !heap.clients().tryTake(more, total)) {
            heap.clients().force(more);
            isOverdrawn = true;
        }
        heldBytes = total;
        admittedBytes += bytes;
    }

    /// The charge of the message that was just decoded, to be [released][#release] after it.
    long takeAdmitted() {
        long bytes = admittedBytes;
        admittedBytes = 0;
        return bytes;
    }

    /// Whether the node had no room for a short message: the connection should not read ahead.
    boolean isOverdrawn() {
        return isOverdrawn;
    }

    synchronized void release(long bytes) {
        long less = charge(heldBytes) - charge(heldBytes - bytes);
        heldBytes -= bytes;
        if (less > 0) {
            heap.clients().release(less);
            isOverdrawn = false;
        }
    }

    synchronized void close() {
        heap.clients().release(charge(heldBytes));
        isClosed = true;
    }

    private long charge(long bytes) {
        return isClosed ? 0 : Math.max(0, bytes - FREE_BYTES);
    }
}
