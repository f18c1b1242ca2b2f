package io.quorate.raftstore.compaction;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.raft.PeerStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// Decides up to where nobody will be served from a group's log any more. The leader finds that out, and tells the others. A
/// member that needs an earlier entry gets a snapshot. Owned by the loop.
///
/// | The store has room | The log is cheaper than a snapshot | Kept for a lagging member | Kept for a silent one |
/// |---|---|---|---|
/// | no | | [SnapshotConfig#logBytesKept] | for [SnapshotConfig#logMillisKept] |
/// | yes | no | the same | six times as long |
/// | yes | yes | all | until it is replaced |
///
/// Nothing is kept for a member that answers, and has taken no entries for [SnapshotConfig#logMillisKept].
/// That time does not run while the member catches up in other groups, since the groups take turns.
final class LogRetention {
    /// So many times [SnapshotConfig#logBytesKept] is kept for a member that catches up from a snapshot.
    private static final int CATCH_UP_FACTOR = 16;

    /// With room, any log is kept for so many times [SnapshotConfig#logMillisKept].
    private static final int PATIENCE_FACTOR = 6;

    /// A new leader has this part of [SnapshotConfig#logMillisKept] to measure its state, before that limits its log.
    private static final int MEASURING_SHARE = 10;

    private final SnapshotConfig config;
    private final long lookMillis;
    private final BooleanSupplier hasRoom;
    private final LongSupplier stateBytes;
    private final LongUnaryOperator advancesOf;

    /// For how long each silent member has been so.
    private final TreeMap<Long, Long> silentMillis = new TreeMap<>();

    /// The members that answer and lack entries, as one whose disk is full.
    private final TreeMap<Long, Lag> lags = new TreeMap<>();

    /// @param advances the store's count of the member's progress in catching up
    /// @param millis for how long both have stayed the same
    private record Lag(long match, long advances, long millis) {}

    /// The snapshot of each member that is catching up from one.
    private final TreeMap<Long, Long> snapshotIndexes = new TreeMap<>();

    private long unneededIndex;

    /// The log up to here may go on this store alone, which has no room for what the leader keeps.
    private long shedIndex;

    /// On a follower, for how long `unneededIndex` has not risen although the log has entries.
    private long heldMillis;

    private long ledMillis;

    /// The largest size of the state while the log has been long. A split leaves the whole log with one half of the state, and
    /// a member that skips the split needs a snapshot of both.
    private long peakStateBytes;

    /// @param lookMillis the time between two calls of [#look]
    LogRetention(
            SnapshotConfig config,
            long lookMillis,
            BooleanSupplier hasRoom,
            LongSupplier stateBytes,
            LongUnaryOperator advancesOf) {
        this.advancesOf = advancesOf;
        this.hasRoom = hasRoom;
        this.stateBytes = stateBytes;
        this.config = config;
        this.lookMillis = lookMillis;
    }

    /// The log up to here may go as far as the other members are concerned.
    long unneededIndex() {
        return unneededIndex;
    }

    /// The log up to here may go on this store.
    long droppableIndex() {
        return Math.max(unneededIndex, shedIndex);
    }

    /// A follower's periodic check. Without room it keeps only what it would keep as the leader.
    void lookAsFollower(GroupLog log) {
        ledMillis = 0;
        heldMillis = log.lastIndex() > unneededIndex ? heldMillis + lookMillis : 0;
        if (!hasRoom.getAsBoolean()) {
            shedIndex =
                    heldMillis > config.logMillisKept()
                            ? log.lastIndex()
                            : log.indexOfLast(config.logBytesKept()) - 1;
        }
    }

    /// Another member says so.
    void heard(long index) {
        heldMillis = index > unneededIndex ? 0 : heldMillis;
        unneededIndex = Math.max(unneededIndex, index);
    }

    /// The leader looks around.
    void look(List<PeerStatus> peers, GroupLog log) {
        Check.that(!peers.isEmpty(), "a leader knows at least itself");
        silentMillis.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        snapshotIndexes.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        lags.keySet().removeIf(peer -> peers.stream().noneMatch(p -> p.peer() == peer));
        ledMillis += lookMillis;
        boolean keepsAll = isWorthKeeping(log) && hasRoom.getAsBoolean();
        long kept = (keepsAll ? log.firstIndex() : log.indexOfLast(config.logBytesKept())) - 1;
        long needed = Long.MAX_VALUE;
        for (PeerStatus peer : peers) {
            if (isWaitedFor(peer, keepsAll) && !isStuck(peer, log)) {
                needed = Math.min(needed, neededBy(peer, kept, log));
            }
        }
        unneededIndex = Math.max(unneededIndex, needed);
    }

    private boolean isWorthKeeping(GroupLog log) {
        long earlierBytes = log.bytes() > config.logBytesKept() ? peakStateBytes : 0;
        peakStateBytes = Math.max(earlierBytes, stateBytes.getAsLong());
        return LogCompaction.isCheaperThanSnapshot(log.bytes(), peakStateBytes)
                || ledMillis <= config.logMillisKept() / MEASURING_SHARE;
    }

    /// A member goes on behind its snapshot. Until it has caught up, more log is kept for it: otherwise a large region
    /// under write load would need one snapshot after another.
    private long neededBy(PeerStatus peer, long kept, GroupLog log) {
        if (peer.awaitsSnapshot()) {
            snapshotIndexes.put(peer.peer(), peer.next() - 1);
        } else if (snapshotIndexes.containsKey(peer.peer())
                && peer.match() >= log.indexOfLast(config.logBytesKept()) - 1) {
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
        long advances = advancesOf.applyAsLong(peer.peer());
        long millis =
                before == null || before.match() != peer.match() || before.advances() != advances
                        ? 0
                        : before.millis() + lookMillis;
        lags.put(peer.peer(), new Lag(peer.match(), advances, millis));
        return millis > config.logMillisKept();
    }

    private boolean isWaitedFor(PeerStatus peer, boolean keepsAll) {
        if (peer.active()) {
            silentMillis.remove(peer.peer());
            return true;
        }
        long silent = silentMillis.merge(peer.peer(), lookMillis, Long::sum);
        boolean canUseLog = (peer.match() > 0 ? peer.match() : peer.next() - 1) >= droppableIndex();
        boolean isRecent = silent / PATIENCE_FACTOR <= config.logMillisKept();
        return silent <= config.logMillisKept()
                || (canUseLog && (keepsAll || (isRecent && hasRoom.getAsBoolean())));
    }
}
