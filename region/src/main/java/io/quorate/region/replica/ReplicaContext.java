package io.quorate.region.replica;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.limit.Permits;
import io.quorate.raftstore.RaftStore;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.internal.OverdueNotices;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.replica.state.StoreData;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a replica needs of its store.
///
/// @param programs what runs where the rows are
/// @param written told how many bytes went into the engine
/// @param onCollected runs when a region has been collected further; must not block
/// @param strayDecisions takes the decisions that this replica cannot log; must not block
/// @param backupReads one for each request of a backup that the store works on
/// @param readFloor the timestamp up to which every region of the store counts as read
public record ReplicaContext(
        Env env,
        RaftStore groups,
        StoreData data,
        TimestampOracle oracle,
        RegionFaults faults,
        RowPrograms programs,
        Written written,
        Runnable onCollected,
        Consumer<DecidedLocks> strayDecisions,
        ReplicaMetrics metrics,
        OverdueNotices overdueNotices,
        ChangedKeysCache changedKeys,
        Permits backupReads,
        AtomicLong readFloor) {

    public VersionEngine engine() {
        return data.engine();
    }

    /// What a region inherits from the one that it was split off.
    ///
    /// @param newestRead up to where the parent was read here
    /// @param closedAt the parent's [ClosedTimestamp]
    /// @param leader who is to lead it first; null if the parent has no known leader
    public record Origin(Timestamp newestRead, Timestamp closedAt, @Nullable NodeId leader) {}

    /// Takes what comes and goes. The regions a split made: they are in the engine and wait to be opened. Must not block.
    public interface Births {
        void born(List<RegionDescriptor> regions, Origin origin);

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
}
