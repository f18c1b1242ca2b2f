package io.quorate.raftstore.compaction;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.raft.PeerStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Up to where nobody will be served from a group's log any more. Found out by the leader, who tells
/// the others: the log is kept for a member that lags, but only so much of it and not for one that is
/// silent or takes no entries for too long; that one gets a snapshot. Owned by the loop.
final class LogRetention {
    /// So many times [SnapshotConfig#logBytesKept] is kept for a member that catches up from a snapshot.
    private static final int CATCH_UP_FACTOR = 16;

    /// A log that is worth keeping is kept for so many times [SnapshotConfig#logMillisKept].
    private static final int PATIENCE_FACTOR = 6;

    private final SnapshotConfig config;
    private final long lookMillis;
    private final BooleanSupplier isWorthKeeping;

    /// For how long each silent member has been so.
    private final TreeMap<Long, Long> silentMillis = new TreeMap<>();

    /// The members that answer and lack entries, as one whose disk is full.
    private final TreeMap<Long, Lag> lags = new TreeMap<>();

    /// @param millis for how long the member's log has ended at `match`
    private record Lag(long match, long millis) {}

    /// The snapshot of each member that is catching up from one.
    private final TreeMap<Long, Long> snapshotIndexes = new TreeMap<>();

    private long unneededIndex;

    /// @param lookMillis the time between two calls of [#look]
    LogRetention(SnapshotConfig config, long lookMillis, BooleanSupplier isWorthKeeping) {
        this.isWorthKeeping = isWorthKeeping;
        this.config = config;
        this.lookMillis = lookMillis;
    }

    /// The log up to here may go as far as the other members are concerned.
    long unneededIndex() {
        return unneededIndex;
    }

    /// Another member says so.
    void heard(long index) {
        unneededIndex = Math.max(unneededIndex, index);
    }

    /// The leader looks around.
    void look(List<PeerStatus> peers, GroupLog log) {
        Check.that(!peers.isEmpty(), "a leader knows at least itself");
        silentMillis.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        snapshotIndexes.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        lags.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        long kept = log.indexOfLast(config.logBytesKept()) - 1;
        long needed = Long.MAX_VALUE;
        for (PeerStatus peer : peers) {
            if (isWaitedFor(peer) && !isStuck(peer, log)) {
                needed = Math.min(needed, neededBy(peer, kept, log));
            }
        }
        unneededIndex = Math.max(unneededIndex, needed);
    }

    /// A member goes on behind its snapshot. Until it has caught up, more log is kept for it: otherwise a large region
    /// under write load would need one snapshot after another.
    private long neededBy(PeerStatus peer, long kept, GroupLog log) {
        if (peer.awaitsSnapshot()) {
            snapshotIndexes.put(peer.peer(), peer.next() - 1);
        } else if (peer.match() >= kept) {
            snapshotIndexes.remove(peer.peer());
        }
        Long snapshotIndex = snapshotIndexes.get(peer.peer());
        if (snapshotIndex == null) {
            return Math.max(peer.match(), kept);
        }
        long bytes =
                Math.min(config.logBytesKept(), Long.MAX_VALUE / CATCH_UP_FACTOR) * CATCH_UP_FACTOR;
        return Math.max(Math.max(peer.match(), snapshotIndex), log.indexOfLast(bytes) - 1);
    }

    private boolean isStuck(PeerStatus peer, GroupLog log) {
        Lag before = lags.remove(peer.peer());
        if (!peer.active() || peer.awaitsSnapshot() || peer.match() >= log.lastIndex()) {
            return false;
        }
        long millis =
                before == null || before.match() != peer.match() ? 0 : before.millis() + lookMillis;
        lags.put(peer.peer(), new Lag(peer.match(), millis));
        return millis > config.logMillisKept();
    }

    private boolean isWaitedFor(PeerStatus peer) {
        if (peer.active()) {
            silentMillis.remove(peer.peer());
            return true;
        }
        long silent = silentMillis.merge(peer.peer(), lookMillis, Long::sum);
        return silent <= config.logMillisKept()
                || (silent / PATIENCE_FACTOR <= config.logMillisKept()
                        && (peer.match() > 0 ? peer.match() : peer.next() - 1) >= unneededIndex
                        && isWorthKeeping.getAsBoolean());
    }
}
