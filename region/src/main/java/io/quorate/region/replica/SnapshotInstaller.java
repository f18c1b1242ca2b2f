package io.quorate.region.replica;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.RegionRecords.Applied;
import io.quorate.region.replica.state.RegionSnapshot;
import io.quorate.region.replica.state.StoreData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces a replica's data by a snapshot. The replica applies no entries meanwhile, but its neighbours on the store do.
///
/// 1. [#reserve] claims the snapshot's keys before the transfer, so that no other snapshot is accepted for them.
/// 2. [#begin] turns reads away, and removes the replicas that the region has taken over in merges which this store missed.
/// 3. The old data is cleared and the new data is written. That takes long, so it needs no lock that appliers take.
/// 4. [#finish] writes the region's records, and admits reads again.
///
/// The old records stay until step 4. After a crash the store therefore opens the region as before, finds the unfinished
/// installation in the Raft log, and repeats it before anything is read.
record SnapshotInstaller(StoreData store, RegionMachine machine, RegionMachine.Listener listener) {

    /// Reserves the keys of a snapshot, or returns why it is refused. The regions of a store never overlap, so the snapshot of a
    /// region that a split made is refused until its parent here has given up those keys.
    @Nullable String reserve(RegionDescriptor offered) {
        if (machine.lifecycle().isStopped()) {
            return offered.id() + " is being removed here";
        }
        RegionId other =
                store.ranges().reserve(offered, owner -> store.merged().yieldsTo(owner, offered));
        return other == null ? null : other + " still has keys of " + offered.id() + " here";
    }

    void install(SnapshotSource snapshot) {
        RegionSnapshot.Label label = RegionSnapshot.Label.decode(snapshot.label());
        machine.recordTimes().addAll(label.newest());
        store.installs().beginInstall();
        try {
            if (begin(snapshot, label)) {
                RegionSnapshot.clear(store.engine(), machine.descriptor().range());
                RegionSnapshot.clear(store.engine(), label.region().range());
                RegionSnapshot.write(store.engine(), snapshot);
                finish(snapshot, label);
            }
        } finally {
            store.installs().endInstall();
        }
    }

    /// Returns false if nothing is left to do, because the replica has stopped or has the snapshot's data already.
    private boolean begin(SnapshotSource snapshot, RegionSnapshot.Label label) {
        boolean hasRemovedOthers;
        store.merged().exclusive().lock();
        try {
            if (machine.lifecycle().isStopped()) {
                return false;
            }
            machine.lifecycle().beginInstall();
            machine.cache().beginWrite(List::of);
            if (isFrozenAs(label.region())) {
                finish(snapshot, label);
                return false;
            }
            hasRemovedOthers = removeSuperseded(label.region());
            store.ranges().beginInstall(label.region());
        } finally {
            store.merged().exclusive().unlock();
        }
        if (hasRemovedOthers) {
            // Ingested files are durable at once, but the removals are not. Without this flush
            // a crash could bring those replicas back, on top of the snapshot's data.
            store.engine().flush();
        }
        return true;
    }

    /// Whether the replica and the snapshot are frozen for the same merge, and so have the same data. That data must stay in
    /// place: the merge's target may apply its commit as soon as the lock is free, and would take over a half-written range.
    private boolean isFrozenAs(RegionDescriptor region) {
        return machine.mergeState().isFrozen()
                && region.epoch().version() == machine.descriptor().epoch().version();
    }

    /// Removes the other replicas that have keys of the region, and returns whether there were any.
    private boolean removeSuperseded(RegionDescriptor region) {
        List<RegionId> others =
                store.ranges().in(region.range()).stream()
                        .filter(id -> !id.equals(region.id()))
                        .toList();
        for (RegionId other : others) {
            Check.that(
                    store.merged().isSuperseded(other, region),
                    "a snapshot replaces only older regions: %s",
                    List.of(region, other));
            store.merged().remove(other);
        }
        return !others.isEmpty();
    }

    private void finish(SnapshotSource snapshot, RegionSnapshot.Label label) {
        RegionId id = label.region().id();
        Applied reached =
                new Applied(snapshot.index(), snapshot.term(), label.unswept(), label.newest());
        EngineBatch records = new EngineBatch();
        RegionRecords.putRetention(records, id, label.retention());
        machine.changes().raiseFloor(records, label.newest());
        RegionRecords.putDescriptor(records, label.region());
        RegionRecords.putApplied(records, id, reached);
        RegionRecords.putMembers(records, id, snapshot.members());
        RegionRecords.putMergeState(records, id, label.mergeState());
        store.merged().shared().lock();
        try {
            store.engine().write(records);
            machine.adopt(label, reached, snapshot.members());
            machine.cache().invalidateAll();
            machine.cache().endWrite(List::of);
            machine.lifecycle().endInstall();
        } finally {
            store.merged().shared().unlock();
        }
        store.engine().flush();
        machine.raiseDurableIndex(reached.index());
        listener.replaced();
        listener.collected(label.retention().collected());
    }
}
