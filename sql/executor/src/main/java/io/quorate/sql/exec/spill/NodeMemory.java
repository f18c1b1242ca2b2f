package io.quorate.sql.exec.spill;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.index.vector.VectorCache;
import java.util.concurrent.atomic.AtomicLong;

/// The memory that all queries of a node may hold together: one part for rows that can go to disk, one
/// for what cannot, so that the first never takes the room of the second.
public final class NodeMemory {
    private final long spillableBytesMax;
    private final long fixedBytesMax;
    private final AtomicLong spillableBytes = new AtomicLong();
    private final AtomicLong fixedBytes = new AtomicLong();

    private final HeapBudget heap;
    private final VectorCache vectorCache;

    public NodeMemory(long spillableBytesMax, long fixedBytesMax, HeapBudget heap) {
        this.heap = heap;
        vectorCache = new VectorCache(heap);
        this.spillableBytesMax = spillableBytesMax;
        this.fixedBytesMax = fixedBytesMax;
    }

    /// A quarter of the heap for each part; the other half is for everything else a node does.
    ///
    /// @param nodes how many share this process
    public static NodeMemory ofHeap(int nodes) {
        return ofHeap(nodes, HeapBudget.ofThisProcess());
    }

    public static NodeMemory ofHeap(int nodes, HeapBudget heap) {
        long quarter = Runtime.getRuntime().maxMemory() / 4 / nodes;
        return new NodeMemory(Math.min(quarter, heap.spillableBytesMax()), quarter, heap);
    }

    /// The budget in whose total this counts.
    public HeapBudget heap() {
        return heap;
    }

    /// The limit of the node's cached rows of system views, beside the two parts.
    public long systemViewBytesMax() {
        return spillableBytesMax / 2;
    }

    /// What the claims of large transactions may add up to. Beside them, one query still finds the
    /// most that it may hold of what cannot go to disk.
    public long claimBytesMax() {
        return fixedBytesMax - queryBytesMax(false);
    }

    /// What searches of vector indexes share, beside the two parts.
    public VectorCache vectorCache() {
        return vectorCache;
    }

    public long heldBytes() {
        return spillableBytes.get() + fixedBytes.get();
    }

    /// The most that one query may hold of a part, whatever its quota: half, so that there is something
    /// left for the others.
    long queryBytesMax(boolean spillable) {
        return (spillable ? spillableBytesMax : fixedBytesMax) / 2;
    }

    /// Returns whether other queries hold most of the memory for rows that can go to disk.
    boolean isCrowded(long queryBytes) {
        return spillableBytes.get() - queryBytes > spillableBytesMax / 4 * 3;
    }

    /// Takes the bytes if they are there.
    ///
    /// @param queryBytes what the query holds already
    boolean tryTake(long bytes, long queryBytes, boolean spillable) {
        AtomicLong held = spillable ? spillableBytes : fixedBytes;
        long bytesMax = spillable ? spillableBytesMax : fixedBytesMax;
        if (held.addAndGet(bytes) <= bytesMax && heap.total().tryTake(bytes, queryBytes + bytes)) {
            return true;
        }
        held.addAndGet(-bytes);
        return false;
    }

    /// Takes bytes for rows even beyond their part, but not beyond the total memory limit.
    void take(long bytes, long queryBytes) {
        heap.total().take(bytes, queryBytes + bytes, "the query's rows");
        spillableBytes.addAndGet(bytes);
    }

    void giveBack(long bytes, boolean spillable) {
        heap.total().release(bytes);
        (spillable ? spillableBytes : fixedBytes).addAndGet(-bytes);
    }
}
