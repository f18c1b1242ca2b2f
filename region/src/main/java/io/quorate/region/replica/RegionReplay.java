package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.internal.recovery.StoredLog;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.merge.MergeState;
import io.quorate.region.merge.MergeStep;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.replica.concurrency.InstallBarrier;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.StoreData;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Applies the log of a node that is not running to a copy of its engine, without Raft.
public final class RegionReplay {
    private final StoredLog log;
    private final StorageEngine engine;
    private final StoreData data;
    private final TreeMap<RegionId, RegionMachine> machines = new TreeMap<>();

    /// The regions that may have entries left.
    private final TreeSet<RegionId> pending = new TreeSet<>();

    /// Regions that were merged away, or cannot follow their log.
    private final Set<RegionId> stopped = new HashSet<>();

    /// A replica as the replay has left it.
    ///
    /// @param isManual whether a user asked for the boundary at its first key
    /// @param isIntact false if its log lost something
    public record Replayed(
            RegionDescriptor region,
            long term,
            long index,
            Retention retention,
            boolean isManual,
            boolean isIntact) {}

    /// Finishes the snapshots that were being installed.
    public RegionReplay(Env env, StoredLog log, VersionEngine engine) {
        this.log = log;
        this.engine = engine;
        StoreRanges ranges = new StoreRanges(env.clock(), engine::flush, _ -> false);
        data =
                new StoreData(
                        engine,
                        ranges,
                        new MergedReplicas(engine, ranges, stopped::add),
                        new ColumnCache(env.clock(), 0, 1),
                        new RowCache(0),
                        new InstallBarrier(),
                        new RecordTimes.Table());
        List<RegionDescriptor> found = RegionRecords.readDescriptors(engine);
        ranges.own(found);
        found.forEach(this::open);
        for (GroupId group : log.unfinished()) {
            RegionId id = new RegionId(group.value());
            if (!group.equals(GroupId.ORACLE)
                    && !stopped.contains(id)
                    && RegionRecords.tombstone(engine, id) == null) {
                RegionMachine machine = machines.get(id);
                log.finishInstall(
                        group, machine == null ? open(RegionMachine.unborn(id)) : machine);
            }
        }
    }

    /// Applies the entries that are known to be committed.
    public void applyCommitted() {
        // The target of a merge waits for its source, which a split may still have to make. If
        // nothing else is left, the
        // merge is void or its source is gone.
        while (!pending.isEmpty()) {
            boolean hasAdvanced = false;
            for (RegionId id : List.copyOf(pending)) {
                hasAdvanced |= advance(id, false);
            }
            if (!hasAdvanced && !pending.isEmpty()) {
                advance(pending.first(), true);
            }
        }
    }

    /// After [#applyCommitted]: applies the entries that may be committed, up to the first split or merge. So only
    /// committed entries decide which of two replicas has the newer borders.
    public void applyTails() {
        for (RegionId id : List.copyOf(machines.keySet())) {
            List<CommittedEntry> page;
            do {
                page = next(id, true).stream().takeWhile(entry -> !reshapes(entry)).toList();
            } while (apply(id, page));
        }
    }

    public List<Replayed> replicas() {
        List<Replayed> all = new ArrayList<>();
        for (RegionDescriptor region : RegionRecords.readDescriptors(engine)) {
            RegionMachine machine = machineOf(region.id());
            long index = machine.appliedIndex();
            long term = machine.appliedTerm();
            all.add(
                    new Replayed(
                            region,
                            term,
                            index,
                            machine.retention(),
                            machine.mergeState().isManual(),
                            !stopped.contains(region.id())
                                    && log.isComplete(region.id().group(), index, term)));
        }
        return all;
    }

    /// The records of a region that begins with data and without a log.
    public static void putRecovered(
            EngineBatch batch,
            RegionDescriptor region,
            Retention retention,
            boolean isManual,
            long records,
            Timestamp newest) {
        RegionRecords.putDescriptor(batch, region);
        RegionRecords.putApplied(
                batch, region.id(), RegionRecords.Applied.BIRTH.withWritten(records, newest));
        RegionRecords.putRetention(batch, region.id(), retention);
        RegionRecords.putMergeState(
                batch, region.id(), isManual ? MergeState.MANUAL : MergeState.AUTOMATIC);
    }

    /// Applies one page, or its part before a merge. False if the region waits for the source of a merge.
    private boolean advance(RegionId id, boolean isForced) {
        List<CommittedEntry> page = next(id, false);
        if (page.isEmpty()) {
            pending.remove(id);
            return true;
        }
        RegionDescriptor source = mergeSource(page.getFirst());
        if (source == null) {
            return apply(id, page.stream().takeWhile(entry -> mergeSource(entry) == null).toList());
        }
        return (isForced || data.merged().frozenSource(machineOf(id).descriptor(), source) != null)
                && apply(id, List.of(page.getFirst()));
    }

    private List<CommittedEntry> next(RegionId id, boolean withTail) {
        RegionMachine machine = machineOf(id);
        return stopped.contains(id)
                ? List.of()
                : log.after(id.group(), machine.appliedIndex(), machine.appliedTerm(), withTail);
    }

    private boolean apply(RegionId id, List<CommittedEntry> entries) {
        if (!entries.isEmpty()) {
            machineOf(id).apply(entries);
        }
        return !entries.isEmpty();
    }

    private static @Nullable RegionDescriptor mergeSource(CommittedEntry entry) {
        return RegionEntry.isMerge(entry.data())
                        && RegionEntry.decode(entry.data())
                                instanceof RegionEntry.Merge(_, MergeStep.Commit commit)
                ? commit.source()
                : null;
    }

    private static boolean reshapes(CommittedEntry entry) {
        return RegionEntry.isSplit(entry.data()) || RegionEntry.isMerge(entry.data());
    }

    private RegionMachine machineOf(RegionId id) {
        return Check.present(machines.get(id), "every region of the engine is open");
    }

    private RegionMachine open(RegionDescriptor region) {
        RegionMachine machine = new RegionMachine(data, region, new Births(region.id()));
        machines.put(region.id(), machine);
        pending.add(region.id());
        return machine;
    }

    /// Only regions that come and go matter: nobody reads or leads during a replay.
    private final class Births implements RegionMachine.Listener {
        private final RegionId region;

        Births(RegionId region) {
            this.region = region;
        }

        @Override
        public void divided(List<RegionDescriptor> newRegions) {
            newRegions.forEach(RegionReplay.this::open);
        }

        @Override
        public void lost() {
            stopped.add(region);
        }

        @Override
        public void locksRemoved(List<ByteSlice> keys) {}

        @Override
        public void written(long bytes) {}

        @Override
        public void widening(Timestamp newestRead) {}

        @Override
        public void versionChanged() {}

        @Override
        public void roleChanged(Role role) {}

        @Override
        public void handOverWanted() {}

        @Override
        public void collected(Timestamp collected) {}

        @Override
        public void checksumDue(long id) {}

        @Override
        public void replaced() {}

        @Override
        public void destroyed() {}

        @Override
        public void flushWanted() {}
    }
}
