package io.quorate.raftstore.compaction;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.log.LogBatch;
import io.quorate.raftstore.raft.PeerStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// How the log of one replica gets shorter: what the state machine holds durably, and no member needs
/// any more, leaves it. Owned by the loop.
public final class LogCompaction {
    /// After so many looks at a log that is kept only because the state machine has made nothing more
    /// durable, it is asked to.
    private static final int LOOKS_BEFORE_FLUSH = 60;

    private static final long SMALL_STATE_BYTES = 1 << 20;

    private final GroupId group;
    private final GroupLog log;
    private final SnapshotConfig config;
    private final LogRetention retention;
    private long durableIndex;
    private int looksForFlush;

    /// Up to where the log was shortened without its file knowing; 0 if the file knows all.
    private long toWrite;

    /// What the state machine is to be asked after a look.
    public enum Need {
        NOTHING,

        /// How much of its state is durable by now.
        NEWS,

        /// To make durable what it applied.
        FLUSH
    }

    /// @param hasRoom whether the store can afford a long log of this group
    /// @param stateBytes the size of the group's state; 0 if it is unknown
    /// @param advancesOf gives a count that rises while a member catches up in any group
    public LogCompaction(
            GroupId group,
            GroupLog log,
            SnapshotConfig config,
            long lookMillis,
            BooleanSupplier hasRoom,
            LongSupplier stateBytes,
            LongUnaryOperator advancesOf) {
        this.group = group;
        this.log = log;
        this.config = config;
        this.retention = new LogRetention(config, lookMillis, hasRoom, stateBytes, advancesOf);
    }

    /// A byte of the log is written twice and compacted, and one of a snapshot is ingested. A small snapshot costs too little
    /// to keep anything for.
    public static boolean isCheaperThanSnapshot(long logBytes, long stateBytes) {
        return stateBytes >= SMALL_STATE_BYTES && logBytes <= stateBytes / 2;
    }

    /// The log begins anew behind `index`, which its file is to know before anything is appended.
    public void restarted(long index) {
        toWrite = index;
    }

    /// The log up to here is not needed by any member that is waited for.
    public long unneededIndex() {
        return retention.unneededIndex();
    }

    /// Another member says what is not needed.
    public void heard(long unneededIndex) {
        retention.heard(unneededIndex);
    }

    /// The state machine applied up to `applied`, and holds durably up to `durable`.
    public void applied(long applied, long durable) {
        Check.that(durable <= applied, "durable to %d, applied to %d", durable, applied);
        if (durable > durableIndex) {
            looksForFlush = 0;
        }
        durableIndex = durable;
        long unneeded = Math.min(durable, retention.droppableIndex());
        if (unneeded >= log.firstIndex()) {
            log.compacted(unneeded, log.term(unneeded));
            toWrite = unneeded;
        }
    }

    /// The state machine was replaced by a snapshot, durably.
    public void installed(long index) {
        durableIndex = index;
    }

    /// Now and then: finds out how much of the log is still needed.
    ///
    /// @param peers what the leader knows of the members; empty on others
    public Need look(List<PeerStatus> peers, boolean installing, long appliedIndex) {
        if (peers.isEmpty()) {
            retention.lookAsFollower(log);
        } else {
            retention.look(peers, log);
        }
        long kept = Math.min(retention.droppableIndex(), appliedIndex);
        if (installing || kept < log.firstIndex()) {
            looksForFlush = 0;
            return Need.NOTHING;
        }
        looksForFlush++;
        boolean flush =
                durableIndex < kept
                        && (looksForFlush > LOOKS_BEFORE_FLUSH
                                || log.bytes() > config.logBytesKept());
        return flush ? Need.FLUSH : Need.NEWS;
    }

    /// Whether nothing is left of the log that could go some time.
    public boolean isDone() {
        return log.firstIndex() > log.lastIndex();
    }

    /// Lets the file know.
    public void write(LogBatch batch) {
        if (toWrite > 0) {
            batch.compact(group, toWrite, log.term(toWrite));
            toWrite = 0;
        }
    }
}
