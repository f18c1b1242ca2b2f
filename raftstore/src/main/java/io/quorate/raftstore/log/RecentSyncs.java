package io.quorate.raftstore.log;

/// The last writes of one group's entries to the log, from which a proposer learns how long it waited for the disk. For any thread.
public final class RecentSyncs {
    /// An entry that is applied later than this many writes has mostly waited for something else.
    private static final int WRITES = 8;

    private final long[] firstIndexes = new long[WRITES];
    private final long[] endNanos = new long[WRITES];
    private final long[] busyNanos = new long[WRITES];
    private long count;

    /// @param diskNanos the duration of the write, and of the one before it, behind which its entries may have queued
    public synchronized void add(long firstIndex, long nowNanos, long diskNanos) {
        int slot = (int) (count++ % WRITES);
        firstIndexes[slot] = firstIndex;
        endNanos[slot] = nowNanos;
        busyNanos[slot] = diskNanos;
    }

    /// See [io.quorate.raftstore.api.RaftGroup#diskWaitNanos].
    public synchronized long waitNanos(long index, long sinceNanos) {
        for (long write = count - 1; write >= Math.max(0, count - WRITES); write--) {
            int slot = (int) (write % WRITES);
            if (firstIndexes[slot] <= index) {
                return Math.clamp(endNanos[slot] - sinceNanos, 0, busyNanos[slot]);
            }
        }
        return 0;
    }
}
