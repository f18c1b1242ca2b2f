package io.quorate.region.replica;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupFeed;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.replica.concurrency.InstallBarrier;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a replica needs of its store.
///
/// @param programs what runs where the rows are
/// @param columnCache shared by all regions of the store
/// @param rowCache rows of all regions that were read by their keys
/// @param births told of the regions a split made
/// @param written told how many bytes went into the engine
/// @param ranges which replica owns which keys
/// @param merged removes the replicas of regions that were merged away
/// @param installs keeps sweeps away from snapshots that are being installed
/// @param sweeps told which regions have something to delete
/// @param garbageMin how many records are worth that at least
/// @param changes marked when a replica's state changes, and before a commit chooses its timestamp
/// @param requests marked when a leader gets a request
/// @param proposals proposes entries of several regions together
/// @param strayDecisions takes the decisions that this replica cannot log; must not block
/// @param readFloor the timestamp up to which every region of the store counts as read
public record ReplicaContext(
        Env env,
        VersionEngine engine,
        TimestampOracle oracle,
        RegionFaults faults,
        RowPrograms programs,
        ColumnCache columnCache,
        RowCache rowCache,
        RecordTimes.Table recordTimes,
        ReplicaMetrics metrics,
        Births births,
        Written written,
        StoreRanges ranges,
        MergedReplicas merged,
        InstallBarrier installs,
        Sweeps sweeps,
        long garbageMin,
        GroupFeed changes,
        GroupFeed requests,
        Consumer<List<Proposal>> proposals,
        Consumer<DecidedLocks> strayDecisions,
        OverdueNotices overdueNotices,
        AtomicLong readFloor) {

    /// Takes what comes and goes. The regions a split made: they are in the engine and wait to be opened. Must not block.
    public interface Births {
        /// @param newestRead up to where the parent was read here
        /// @param closed the parent's [ClosedTimestamp]
        /// @param parentLeader who is to lead them first; null if the parent has no known leader
        void born(
                List<RegionDescriptor> regions,
                Timestamp newestRead,
                Timestamp closed,
                @Nullable NodeId parentLeader);

        /// This store does not belong to the region any more and holds nothing of it.
        void destroyed(RegionId region);

        /// The replica cannot follow its log any further. It is to be destroyed, and filled again by its leader.
        void lost(RegionId region);
    }

    /// Counts what is not flushed. Must not block.
    public interface Written {
        void add(long bytes);

        /// What there is is to be flushed soon.
        void flushSoon();

        /// The LOCK family may have changed.
        void locksChanged();
    }

    /// Has regions [swept][RegionReplica#sweep] before long. Must not block.
    public interface Sweeps {
        void wanted(RegionId region);
    }
}
