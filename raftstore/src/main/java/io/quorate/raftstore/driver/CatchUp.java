package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/// Bounds the memory that a store spends when members catch up from the log. Raft's own limits hold for each group, and a node
/// that returns lags in thousands of groups at once. For any thread.
///
/// - A leader reads old entries for a member only while it has a *turn*. Turns share a window, and are given in order.
/// - A follower refuses entries that are committed already while its appliers have a backlog.
///
/// [ReplicaCatchUp] is the part of one replica.
public final class CatchUp {
    private static final int WINDOW_BYTES_PER_CACHE_BYTE = 2;
    private static final int BACKLOG_BYTES_PER_CACHE_BYTE = 4;

    /// A replay counts as over after this time without progress.
    private static final long REPLAY_PAUSE_NANOS = 3_000_000_000L;

    private final Env env;
    private final long windowBytes;
    private final long backlogBytesMax;
    private final LongAdder backlogBytes = new LongAdder();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile long replayEndNanos;

    /// The replicas that have a turn, each with its part of the window. Guarded by `lock`, as the next two.
    private final Map<Replica, Long> turns = new LinkedHashMap<>();

    private final Map<Replica, Long> waiting = new LinkedHashMap<>();
    private long takenBytes;

    /// For each member, the number of turns in which it took entries.
    private final Map<Long, Long> advances = new ConcurrentHashMap<>();

    public CatchUp(Env env, long entryCacheBytes) {
        this.env = env;
        windowBytes = WINDOW_BYTES_PER_CACHE_BYTE * entryCacheBytes;
        backlogBytesMax = BACKLOG_BYTES_PER_CACHE_BYTE * entryCacheBytes;
        replayEndNanos = env.clock().nanos();
    }

    /// Whether replicas are applying entries that they missed. One of those may be a split that makes a group which is unknown here.
    public boolean isReplaying() {
        return env.clock().nanos() - replayEndNanos < 0;
    }

    void replayAdvanced() {
        replayEndNanos = env.clock().nanos() + REPLAY_PAUSE_NANOS;
    }

    /// Counts entries that were given to an applier, or with a negative size those that it has applied.
    void addBacklog(long bytes) {
        backlogBytes.add(bytes);
    }

    boolean hasBacklog() {
        return backlogBytes.sum() >= backlogBytesMax;
    }

    /// Counts the turns of any group in which a member took entries. While the count rises, the
    /// member's other groups only wait for their turn.
    long advancesOf(long member) {
        return advances.getOrDefault(member, 0L);
    }

    void advanced(long member) {
        advances.merge(member, 1L, Long::sum);
    }

    /// Queues a replica, which gets a [LoopEvent.CatchUpTurn] when its turn has come.
    void requestTurn(Replica replica, long bytes) {
        lock.lock();
        try {
            waiting.put(replica, bytes);
            giveTurns();
        } finally {
            lock.unlock();
        }
    }

    /// Ends a replica's turn, or its wait.
    void endTurn(Replica replica) {
        lock.lock();
        try {
            waiting.remove(replica);
            Long bytes = turns.remove(replica);
            takenBytes -= bytes == null ? 0 : bytes;
            giveTurns();
        } finally {
            lock.unlock();
        }
    }

    private void giveTurns() {
        Iterator<Map.Entry<Replica, Long>> queue = waiting.entrySet().iterator();
        while (queue.hasNext() && (turns.isEmpty() || takenBytes < windowBytes)) {
            Map.Entry<Replica, Long> next = queue.next();
            Replica replica = next.getKey();
            turns.put(replica, next.getValue());
            takenBytes += next.getValue();
            queue.remove();
            replica.loop().post(new LoopEvent.CatchUpTurn(replica));
        }
    }
}
