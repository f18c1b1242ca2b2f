package io.quorate.txn.api;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import java.util.concurrent.atomic.AtomicLong;

/// How much all transactions that share a heap may hold of writes and locks.
public final class WriteMemory {
    private static final long TRANSACTION_BYTES_MAX = 10L << 30;
    private static final long RESIDENT_BYTES_MAX = 32L << 20;

    private final long bytesMax;
    private final long transactionBytesMax;
    private final AtomicLong heldBytes = new AtomicLong();

    private final HeapBudget heap;

    /// With a budget of its own.
    public WriteMemory(long bytesMax) {
        this(bytesMax, HeapBudget.ofThisProcess());
    }

    public WriteMemory(long bytesMax, HeapBudget heap) {
        this(bytesMax, heap, TRANSACTION_BYTES_MAX);
    }

    /// @param transactionBytesMax the keys and values that one transaction may write, in memory or not
    public WriteMemory(long bytesMax, HeapBudget heap, long transactionBytesMax) {
        this.transactionBytesMax = transactionBytesMax;
        this.heap = heap;
        this.bytesMax = bytesMax;
    }

    /// Three eighths of the heap of this process.
    public static WriteMemory ofHeap() {
        return new WriteMemory(Runtime.getRuntime().maxMemory() / 8 * 3);
    }

    /// The budget in whose total this counts.
    public HeapBudget heap() {
        return heap;
    }

    public long transactionBytesMax() {
        return transactionBytesMax;
    }

    /// How many bytes of values a transaction keeps in memory; further ones spill to disk.
    public long residentBytesMax() {
        return Math.min(RESIDENT_BYTES_MAX, bytesMax / 8);
    }

    public long heldBytes() {
        return heldBytes.get();
    }

    /// Takes some more for a transaction that holds `ownBytes` already. Throws PROGRAM_LIMIT_EXCEEDED if it
    /// could not have that much if it were alone, and OUT_OF_MEMORY if others hold the rest.
    public void take(long bytes, long ownBytes) {
        if (heldBytes.addAndGet(bytes) <= bytesMax) {
            try {
                heap.total().take(bytes, ownBytes + bytes, "the transaction's writes and locks");
            } catch (QuorateException refused) {
                heldBytes.addAndGet(-bytes);
                throw refused;
            }
            return;
        }
        heldBytes.addAndGet(-bytes);
        long mebibytesMax = bytesMax >> 20;
        if (ownBytes + bytes > bytesMax) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the transaction writes more than " + mebibytesMax + " MiB")
                    .withDetail("Writes and row locks count against the write memory limit.")
                    .withHint(
                            "Split it into smaller transactions, or start the node with a larger"
                                    + " heap.");
        }
        throw new QuorateException(ErrorCode.OUT_OF_MEMORY, "out of memory")
                .withDetail(
                        "All transactions together write more than "
                                + mebibytesMax
                                + " MiB, "
                                + (ownBytes >> 20)
                                + " MiB of it this one: the write memory limit is reached.")
                .withHint("Wait for other large transactions to end, or write less at once.");
    }

    public void giveBack(long bytes) {
        if (bytes == 0) {
            return;
        }
        heap.total().release(bytes);
        heldBytes.addAndGet(-bytes);
    }
}
