package io.quorate.region.admission;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.limit.PermitQueue;
import io.quorate.common.metrics.Limiter;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Holds bulk writes back until the store, the region and each follower have room. The earliest deadline goes first, but
/// a write does not wait for those of other regions, so a slow follower delays only its own.
final class BulkQueue {
    /// Leaves room for commits below Raft's limit on the uncommitted entries of a group.
    private static final long REGION_BYTES_MAX = 14 << 20;

    private final Env env;
    private final long runningBytesMax;
    private final long windowBytes;
    private final LongAdder queued;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Accounts accounts = new Accounts();
    private final PermitQueue<Write> queue;

    /// A bulk write, and the time until which it may wait.
    record Write(RegionDescriptor region, long bytes, long deadlineNanos) {}

    /// @param runningBytesMax a write may start while the running ones have fewer bytes
    /// @param windowBytes how much of this store's finished bulk writes a follower may have left to apply
    BulkQueue(Env env, long runningBytesMax, long windowBytes) {
        this.env = env;
        this.runningBytesMax = runningBytesMax;
        this.windowBytes = windowBytes;
        queued = env.metrics().counter("quorate_region_queued_bulk_writes_total");
        queue =
                new PermitQueue<>(
                        env,
                        Limiter.BULK_WRITES,
                        accounts,
                        (a, b) -> Long.signum(a.deadlineNanos() - b.deadlineNanos()));
    }

    /// Waits for room. False at the deadline, and at once if the queue is full. After true, call [#leave].
    boolean enter(Write write) {
        if (queue.tryAcquire(write)) {
            return true;
        }
        try {
            if (waitingBytes.getAndAdd(write.bytes()) >= 4 * windowBytes) {
                return false;
            }
            queued.increment();
            return queue.acquire(write, write.deadlineNanos() - env.clock().nanos());
        } finally {
            waitingBytes.addAndGet(-write.bytes());
        }
    }

    void leave(Write write) {
        queue.release(write);
    }

    /// @param bytes negative once they are applied
    void addUnapplied(NodeId store, long bytes) {
        queue.update(() -> add(accounts.unapplied, store, bytes));
    }

    private static <K> void add(Map<K, Long> sums, K key, long bytes) {
        if (sums.merge(key, bytes, Long::sum) == 0) {
            sums.remove(key);
        }
    }

    /// The bytes that are being written, and those that followers have yet to apply.
    private final class Accounts implements PermitQueue.Resource<Write> {
        private final Map<RegionId, Long> runningByRegion = new HashMap<>();
        private final Map<NodeId, Long> unapplied = new HashMap<>();
        private long runningBytes;

        @Override
        public boolean isExhausted() {
            return runningBytes >= runningBytesMax;
        }

        @Override
        public boolean hasRoom(Write write) {
            long inRegion = runningByRegion.getOrDefault(write.region().id(), 0L);
            return (inRegion == 0 || inRegion + write.bytes() <= REGION_BYTES_MAX)
                    && write.region().replicas().stream()
                            .allMatch(store -> unapplied.getOrDefault(store, 0L) < windowBytes);
        }

        @Override
        public Object laneOf(Write write) {
            return write.region().id();
        }

        @Override
        public void take(Write write) {
            addRunning(write.region().id(), write.bytes());
        }

        @Override
        public void giveBack(Write write) {
            addRunning(write.region().id(), -write.bytes());
        }

        private void addRunning(RegionId region, long bytes) {
            runningBytes += bytes;
            add(runningByRegion, region, bytes);
        }
    }
}
