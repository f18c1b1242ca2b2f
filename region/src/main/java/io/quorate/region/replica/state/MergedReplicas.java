package io.quorate.region.replica.state;

import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.layout.TieredLock;
import io.quorate.region.merge.MergeStep;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Removes a store's replicas of regions that were merged away, whether or not they are open.
///
/// A replica learns of its end from outside its own log: from its neighbour's log, from a snapshot that covers it, or
/// from the directory. Each of these works under the exclusive lock, and a replica changes its records only under the
/// shared one. A tombstone stays in the engine, so that late messages of the group do not bring it back.
public final class MergedReplicas {
    private final StorageEngine engine;
    private final StoreRanges ranges;
    private final Consumer<RegionId> stop;
    private final TieredLock lock = new TieredLock();

    /// @param stop makes an open replica serve and write nothing any more; must not block
    public MergedReplicas(StorageEngine engine, StoreRanges ranges, Consumer<RegionId> stop) {
        this.engine = engine;
        this.ranges = ranges;
        this.stop = stop;
    }

    /// Also held while a replica is opened.
    public TieredLock.Mode exclusive() {
        return lock.exclusive();
    }

    public TieredLock.Mode shared() {
        return lock.shared();
    }

    /// Removes a replica with its data if `successor` proves that the region is gone, unless its target here may yet
    /// take it over.
    public boolean removeIfSuperseded(RegionId region, RegionDescriptor successor) {
        exclusive().lock();
        try {
            if (!isSuperseded(region, successor)
                    || waitingTarget(region) != null
                    || ranges.isReserved(region)) {
                return false;
            }
            remove(region);
            return true;
        } finally {
            exclusive().unlock();
        }
    }

    /// Whether a snapshot may take the place of a replica.
    public boolean yieldsTo(RegionId region, RegionDescriptor snapshot) {
        RegionDescriptor target = waitingTarget(region);
        return isSuperseded(region, snapshot)
                && (target == null || snapshot.range().contains(target.range().start()));
    }

    /// The source of a merge as it froze for it. Null on a store that lacks it: one that was no member at the time and
    /// now catches up from the log, or whose disk lost it.
    public @Nullable RegionDescriptor frozenSource(
            RegionDescriptor target, RegionDescriptor before) {
        RegionDescriptor source = RegionRecords.descriptor(engine, before.id());
        MergeStep.Freeze expected = new MergeStep.Freeze(target.id(), target.epoch().version());
        return source != null
                        && source.epoch().version() == before.epoch().version() + 1
                        && expected.equals(RegionRecords.mergeState(engine, source.id()).freeze())
                        && !ranges.isReservedByOthers(source, target.id())
                ? source
                : null;
    }

    /// Ends a replica whose data stays. The caller holds the exclusive lock, writes the batch and releases the range.
    public void end(RegionDescriptor region, EngineBatch batch) {
        stop.accept(region.id());
        ChangeIndex.delete(engine, region.id());
        RegionRecords.delete(batch, region.id());
        RegionRecords.putTombstone(batch, region);
    }

    /// Ends a replica and deletes its data. The caller holds the exclusive lock.
    public void remove(RegionId id) {
        RegionDescriptor region = RegionRecords.descriptor(engine, id);
        if (region != null) {
            EngineBatch records = new EngineBatch();
            end(region, records);
            engine.write(records);
            RegionSnapshot.clear(engine, region.range());
        }
        ranges.release(id);
    }

    public boolean isSuperseded(RegionId id, RegionDescriptor successor) {
        RegionDescriptor region = RegionRecords.descriptor(engine, id);
        return region != null
                && !successor.id().equals(id)
                && successor.epoch().version() > region.epoch().version()
                && successor.range().contains(region.range().start());
    }

    /// The replica here that a frozen one's merge may still be committed to.
    private @Nullable RegionDescriptor waitingTarget(RegionId source) {
        MergeStep.Freeze freeze = RegionRecords.mergeState(engine, source).freeze();
        if (freeze == null) {
            return null;
        }
        RegionDescriptor target = RegionRecords.descriptor(engine, freeze.target());
        return target != null && target.epoch().version() <= freeze.targetVersion() ? target : null;
    }
}
