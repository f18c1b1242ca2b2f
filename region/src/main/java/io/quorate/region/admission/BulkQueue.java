package io.quorate.region.admission;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/// Holds bulk writes back until the store, the region and each follower have room. The earliest deadline goes first, but
/// a write does not wait for those of other regions, so a slow follower delays only its own.
final class BulkQueue {
    /// Leaves room for commits below Raft's limit on the uncommitted entries of a group.
    private static final long REGION_BYTES_MAX = 14 << 20;

    private final Env env;
    private final long runningBytesMax;
    private final long windowBytes;
    private final LongAdder queued;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by `lock`.
    private final List<Ticket> waiting = new ArrayList<>();
    private final Map<RegionId, Long> runningByRegion = new HashMap<>();
    private final Map<NodeId, Long> unapplied = new HashMap<>();
    private long runningBytes;

    private record Ticket(
            RegionDescriptor region, long bytes, long deadlineNanos, Promise<Boolean> admitted) {}

    /// @param runningBytesMax a write may start while the running ones have fewer bytes
    /// @param windowBytes how much of this store's finished bulk writes a follower may have left to apply
    BulkQueue(Env env, long runningBytesMax, long windowBytes) {
        this.env = env;
        this.runningBytesMax = runningBytesMax;
        this.windowBytes = windowBytes;
        queued = env.metrics().counter("quorate_region_queued_bulk_writes_total");
    }

    /// Waits for room. False at the deadline, and at once if the queue is full. After true, call [#leave].
    boolean enter(RegionDescriptor region, long bytes, long deadlineNanos) {
        Ticket ticket = new Ticket(region, bytes, deadlineNanos, new Promise<>());
        change(() -> {
            if (!hasRoom(ticket)
                    && waiting.stream().mapToLong(Ticket::bytes).sum() >= 4 * windowBytes) {
                ticket.admitted().complete(false);
            } else {
                waiting.add(ticket);
                waiting.sort(
                        Comparator.comparingLong(each -> each.deadlineNanos() - deadlineNanos));
            }
        });
        if (!ticket.admitted().isDone()) {
            queued.increment();
            ticket.admitted().await(env, deadlineNanos - env.clock().nanos());
            change(() -> waiting.remove(ticket));
        }
        return Boolean.TRUE.equals(ticket.admitted().peek());
    }

    void leave(RegionId region, long bytes) {
        change(() -> addRunning(region, -bytes));
    }

    /// @param bytes negative once they are applied
    void addUnapplied(NodeId store, long bytes) {
        change(() -> add(unapplied, store, bytes));
    }

    /// Makes a change, and admits the writes that have room afterwards.
    private void change(Runnable update) {
        lock.lock();
        try {
            update.run();
            Set<RegionId> blocked = new HashSet<>();
            for (Iterator<Ticket> each = waiting.iterator(); each.hasNext(); ) {
                Ticket ticket = each.next();
                if (!hasRoom(ticket)) {
                    blocked.add(ticket.region().id());
                } else if (!blocked.contains(ticket.region().id())) {
                    each.remove();
                    addRunning(ticket.region().id(), ticket.bytes());
                    ticket.admitted().complete(true);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean hasRoom(Ticket ticket) {
        long inRegion = runningByRegion.getOrDefault(ticket.region().id(), 0L);
        return runningBytes < runningBytesMax
                && (inRegion == 0 || inRegion + ticket.bytes() <= REGION_BYTES_MAX)
                && ticket.region().replicas().stream()
                        .allMatch(store -> unapplied.getOrDefault(store, 0L) < windowBytes);
    }

    private void addRunning(RegionId region, long bytes) {
        runningBytes += bytes;
        add(runningByRegion, region, bytes);
    }

    private static <K> void add(Map<K, Long> sums, K key, long bytes) {
        if (sums.merge(key, bytes, Long::sum) == 0) {
            sums.remove(key);
        }
    }
}
