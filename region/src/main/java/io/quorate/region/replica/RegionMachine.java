package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.api.StateMachine;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.known.KnownRows;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.replica.RegionRecords.Applied;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies a region's log to the engine. Entries that come together become one batch, which holds
/// the mark of the last of them as well, so data and mark are never apart, not even after a crash.
final class RegionMachine implements StateMachine {
    private final StorageEngine engine;
    private final StoreRanges ranges;
    private final Lock installing;
    private final KnownRows known;
    private final RegionSize size;
    private final Listener listener;

    /// Written by the applying thread only.
    private volatile RegionDescriptor descriptor;

    /// The regions this one was cut into last, as they were born: for clients that come with an older
    /// epoch.
    private volatile List<RegionDescriptor> lastDivision = List.of();

    private volatile Retention retention;
    private volatile Applied applied;
    private volatile long durableIndex;
    private final AtomicLong replacements = new AtomicLong();
    private volatile @Nullable Membership members;

    /// Told by the applying thread, in log order; must not block.
    interface Listener {
        /// These locks are removed. `keys` is reused: look at it now.
        void locksRemoved(List<ByteSlice> keys);

        /// `bytes` went into the engine and are not flushed yet.
        void written(long bytes);

        /// The region's borders changed. The new regions are in the engine and wait to be opened.
        void divided(List<RegionDescriptor> newRegions);

        void roleChanged(Role role);

        /// Somebody else is to lead. Told by a thread that can wait for what is still to be done.
        void handOverWanted();

        /// What only reads before `collected` would see may be deleted.
        void collected(Timestamp collected);

        /// All of the region was replaced, borders included. Told by another thread, but before
        /// anything more is applied.
        void replaced();

        /// Nothing of the region is left here.
        void destroyed();

        /// Wants what was written to be flushed soon.
        void flushWanted();
    }

    RegionMachine(ReplicaContext context, RegionDescriptor descriptor, Listener listener) {
        this.engine = context.engine();
        this.ranges = context.ranges();
        this.installing = context.installs().readLock();
        this.known = new KnownRows(context.memos(), context.rowCache());
        this.size = new RegionSize(engine);
        this.descriptor = descriptor;
        this.listener = listener;
        applied =
                isUnborn()
                        ? new Applied(0, 0, 0, Timestamp.ZERO)
                        : RegionRecords.applied(engine, descriptor.id());
        retention = RegionRecords.retention(engine, descriptor.id());
        members = isUnborn() ? null : RegionRecords.members(engine, descriptor.id());
        refreshDurableIndex();
    }

    /// A region of which this store knows nothing but the id.
    static RegionDescriptor unborn(RegionId id) {
        return new RegionDescriptor(
                id,
                new RegionEpoch(0, 0),
                new KeyRange(ByteSlice.EMPTY, ByteSlice.EMPTY),
                List.of());
    }

    private boolean isUnborn() {
        return descriptor.epoch().version() == 0;
    }

    RegionDescriptor descriptor() {
        return descriptor;
    }

    /// What is remembered of the region's rows here.
    KnownRows known() {
        return known;
    }

    RegionSize size() {
        return size;
    }

    /// Odd while a snapshot is installed, and from when the replica is destroyed.
    long replacements() {
        return replacements.get();
    }

    Retention retention() {
        return retention;
    }

    /// How many versions were written since the region was last swept.
    long unswept() {
        return applied.unswept();
    }

    List<RegionDescriptor> lastDivision() {
        return lastDivision;
    }

    /// Looks up what the engine made durable since.
    void refreshDurableIndex() {
        if (isUnborn()) {
            return;
        }
        Applied persisted = RegionRecords.persistedApplied(engine, descriptor.id());
        if (persisted != null) {
            Check.that(
                    persisted.index() >= durableIndex,
                    "what is durable stays so: index %s after %s",
                    persisted.index(),
                    durableIndex);
            durableIndex = persisted.index();
        }
    }

    @Override
    public long appliedIndex() {
        return applied.index();
    }

    @Override
    public long appliedTerm() {
        return applied.term();
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void roleChanged(Role role) {
        listener.roleChanged(role);
    }

    @Override
    public void beforeHandOver() {
        listener.handOverWanted();
    }

    @Override
    public @Nullable Membership members() {
        return members;
    }

    @Override
    public KeySpan keys() {
        KeyRange range = descriptor.range();
        return new KeySpan(range.start(), range.end());
    }

    @Override
    public void makeDurable() {
        listener.flushWanted();
    }

    @Override
    public SnapshotSource snapshot(Membership current) {
        return new RegionSnapshot(engine.snapshot(), descriptor, retention, applied, current);
    }

    /// Regions of a store never overlap. A snapshot of a region that a split made here waits until
    /// the split is applied to the region that still has its keys.
    @Override
    public @Nullable String refusal(ByteSlice label) {
        RegionDescriptor offered = RegionSnapshot.Label.decode(label).region();
        RegionId other = ranges.reserve(offered);
        return other == null ? null : other + " still has keys of " + offered.id() + " here";
    }

    /// The records go first: a crash leaves either a whole region or data that belongs to none.
    @Override
    public void destroy() {
        replacements.incrementAndGet();
        EngineBatch records = new EngineBatch();
        RegionRecords.delete(records, descriptor.id());
        engine.write(records);
        RegionSnapshot.clear(engine, descriptor.range());
        engine.flush();
        ranges.release(descriptor.id());
        listener.destroyed();
    }

    /// The old records of the region stay until the new ones are written, last: a crash leaves a region
    /// that is opened, and replaced again before anybody reads it.
    @Override
    public void install(SnapshotSource snapshot) {
        installing.lock();
        try {
            replacements.incrementAndGet();
            replace(snapshot);
            replacements.incrementAndGet();
        } finally {
            installing.unlock();
        }
    }

    private void replace(SnapshotSource snapshot) {
        RegionSnapshot.Label label = RegionSnapshot.Label.decode(snapshot.label());
        RegionDescriptor replacement = label.region();
        ranges.beginInstall(replacement);
        known.beginWrite(List::of);
        RegionSnapshot.clear(engine, descriptor.range());
        RegionSnapshot.clear(engine, replacement.range());
        RegionSnapshot.write(engine, snapshot);
        Applied reached =
                new Applied(snapshot.index(), snapshot.term(), label.unswept(), label.newest());
        EngineBatch records = new EngineBatch();
        RegionRecords.putRetention(records, replacement.id(), label.retention());
        RegionRecords.putSwept(records, replacement.id(), Timestamp.ZERO);
        RegionRecords.putDescriptor(records, replacement);
        RegionRecords.putApplied(records, replacement.id(), reached);
        RegionRecords.putMembers(records, replacement.id(), snapshot.members());
        engine.write(records);
        engine.flush();
        descriptor = replacement;
        ranges.own(List.of(replacement));
        size.invalidate();
        lastDivision = List.of();
        retention = label.retention();
        applied = reached;
        members = snapshot.members();
        durableIndex = reached.index();
        known.forgetAll();
        known.endWrite(reached.newest());
        listener.replaced();
        listener.collected(retention.collected());
    }

    @Override
    public List<Object> apply(List<CommittedEntry> entries) {
        Batch batch = new Batch();
        List<Object> results = new ArrayList<>(entries.size());
        for (CommittedEntry entry : entries) {
            results.add(batch.add(entry));
        }
        RegionRecords.putApplied(batch.writes, batch.descriptor.id(), batch.applied);
        known.beginWrite(() -> changedKeys(batch.writes));
        engine.write(batch.writes);
        known.endWrite(batch.applied.newest());
        if (batch.movesRows) {
            known.forgetAll();
        }
        descriptor = batch.descriptor;
        size.grew(batch.versionBytes);
        if (batch.movesRows) {
            size.invalidate();
        }
        applied = batch.applied;
        members = batch.members;
        boolean news = !batch.retention.collected().equals(retention.collected());
        retention = batch.retention;
        listener.written(batch.bytes);
        if (!batch.removedLocks.isEmpty()) {
            listener.locksRemoved(batch.removedLocks);
        }
        if (news) {
            listener.collected(retention.collected());
        }
        if (!batch.newRegions.isEmpty()) {
            lastDivision = List.copyOf(batch.newRegions);
            ranges.own(Stream.concat(Stream.of(descriptor), lastDivision.stream()).toList());
            listener.divided(lastDivision);
        }
        return results;
    }

    private static List<ByteSlice> changedKeys(EngineBatch batch) {
        List<ByteSlice> keys = new ArrayList<>();
        for (EngineBatch.Write write : batch.writes()) {
            switch (write.family()) {
                case LOCK -> keys.add(write.key());
                case WRITE -> keys.add(VersionKey.userKey(write.key()));
                // What stands in the others has a record in one of these.
                default -> {}
            }
        }
        return keys;
    }

    /// Entries on their way into the engine.
    private final class Batch {
        private final EngineBatch writes = new EngineBatch();
        private final List<ByteSlice> removedLocks = new ArrayList<>();
        private final List<RegionDescriptor> newRegions = new ArrayList<>();
        private RegionDescriptor descriptor = RegionMachine.this.descriptor;
        private Retention retention = RegionMachine.this.retention;
        private Applied applied = RegionMachine.this.applied;
        private @Nullable Membership members = RegionMachine.this.members;
        private long bytes;
        private long versionBytes;

        /// Whether rows went otherwise than by `writes`.
        private boolean movesRows;

        ApplyResult add(CommittedEntry entry) {
            Check.that(
                    entry.index() == applied.index() + 1,
                    "entries are applied without gaps: %s after %s",
                    entry.index(),
                    applied.index());
            Check.that(
                    entry.term() >= applied.term(),
                    "terms grow along the log: %s after %s",
                    entry.term(),
                    applied.term());
            applied = new Applied(entry.index(), entry.term(), applied.unswept(), applied.newest());
            bytes += entry.data().length();
            if (entry.members() != null) {
                changeMembers(entry.members());
            }
            if (entry.data().isEmpty()) {
                return new ApplyResult.Written();
            }
            return switch (RegionEntry.decode(entry.data())) {
                case RegionEntry.Write write -> write(write);
                case RegionEntry.Split split -> split(split);
                case RegionEntry.Collect collect -> collect(collect);
                case RegionEntry.Destroy destroy -> destroy(destroy);
            };
        }

        /// The group itself decides who belongs to it; the region only follows.
        private void changeMembers(Membership current) {
            members = current;
            RegionEpoch epoch = descriptor.epoch();
            descriptor =
                    new RegionDescriptor(
                            descriptor.id(),
                            new RegionEpoch(epoch.version(), epoch.confVersion() + 1),
                            descriptor.range(),
                            current.all());
            RegionRecords.putDescriptor(writes, descriptor);
            RegionRecords.putMembers(writes, descriptor.id(), current);
        }

        /// Data moves with the borders alone, so only their version counts.
        private ApplyResult write(RegionEntry.Write write) {
            if (write.epoch().version() != descriptor.epoch().version()) {
                return new ApplyResult.StaleEpoch();
            }
            Timestamp opensFor = write.opensFor();
            if (opensFor != null && opensFor.isBefore(retention.safePoint())) {
                return new ApplyResult.TooOld(retention.safePoint());
            }
            long records = 0;
            Timestamp newest = applied.newest();
            for (EngineBatch.Write one : write.writes().writes()) {
                writes.add(one);
                ByteSlice value = one.value();
                if (value != null && one.family() != Family.LOCK) {
                    versionBytes += (long) one.key().length() + value.length();
                }
                if (one.family() == Family.LOCK && value == null) {
                    removedLocks.add(one.key());
                } else if (one.family() == Family.WRITE) {
                    records++;
                    newest = Timestamp.max(newest, VersionKey.timestamp(one.key()));
                }
            }
            applied = applied.withWritten(applied.unswept() + records, newest);
            return new ApplyResult.Written();
        }

        private ApplyResult collect(RegionEntry.Collect collect) {
            if (collect.epoch().version() != descriptor.epoch().version()) {
                return new ApplyResult.StaleEpoch();
            }
            retention = retention.raised(collect.safePoint(), collect.sweep());
            RegionRecords.putRetention(writes, descriptor.id(), retention);
            if (collect.sweep() && !applied.newest().isAfter(collect.safePoint())) {
                applied = applied.withWritten(0, applied.newest());
            }
            return new ApplyResult.Written();
        }

        /// At once, before the batch: a crash in between has it done again. Nobody wrote there lately.
        private ApplyResult destroy(RegionEntry.Destroy destroy) {
            if (destroy.epoch().version() != descriptor.epoch().version()) {
                return new ApplyResult.StaleEpoch();
            }
            RegionSnapshot.clear(engine, destroy.range().intersect(descriptor.range()));
            movesRows = true;
            return new ApplyResult.Written();
        }

        private ApplyResult split(RegionEntry.Split split) {
            if (!split.epoch().equals(descriptor.epoch()) || anyExists(split.newRegions())) {
                return new ApplyResult.StaleEpoch();
            }
            List<RegionDescriptor> parts = Division.of(descriptor, split.at(), split.newRegions());
            descriptor = parts.getFirst();
            movesRows = true;
            RegionRecords.putDescriptor(writes, descriptor);
            for (RegionDescriptor part : parts.subList(1, parts.size())) {
                RegionRecords.putNewRegion(writes, part);
                if (members != null) {
                    RegionRecords.putMembers(writes, part.id(), members);
                }
                RegionRecords.putApplied(
                        writes,
                        part.id(),
                        Applied.BIRTH.withWritten(applied.unswept(), applied.newest()));
                RegionRecords.putRetention(writes, part.id(), retention);
                newRegions.add(part);
            }
            return new ApplyResult.Divided(parts);
        }

        private boolean anyExists(List<RegionId> ids) {
            return ids.stream()
                    .anyMatch(id ->
                            RegionRecords.exists(engine, id)
                                    || newRegions.stream()
                                            .anyMatch(region -> region.id().equals(id)));
        }
    }

    /// How a region is cut.
    static final class Division {
        private Division() {}

        /// The parts in key order. The first keeps the id; all have the same, higher version, which
        /// grows by the number of new regions.
        static List<RegionDescriptor> of(
                RegionDescriptor whole, List<ByteSlice> at, List<RegionId> newRegions) {
            Check.that(
                    isPossible(whole, at, newRegions), "a region is cut at keys inside, ascending");
            RegionEpoch epoch =
                    new RegionEpoch(
                            whole.epoch().version() + at.size(), whole.epoch().confVersion());
            List<RegionDescriptor> parts = new ArrayList<>();
            RegionId id = whole.id();
            ByteSlice start = whole.range().start();
            for (int i = 0; i <= at.size(); i++) {
                @Nullable ByteSlice end = i < at.size() ? at.get(i) : whole.range().end();
                parts.add(
                        new RegionDescriptor(
                                id, epoch, new KeyRange(start, end), whole.replicas()));
                if (end != null && i < at.size()) {
                    id = newRegions.get(i);
                    start = end;
                }
            }
            return parts;
        }

        static boolean isPossible(
                RegionDescriptor whole, List<ByteSlice> at, List<RegionId> newRegions) {
            if (at.isEmpty() || at.size() != newRegions.size()) {
                return false;
            }
            ByteSlice previous = whole.range().start();
            for (ByteSlice key : at) {
                if (key.compareTo(previous) <= 0 || !whole.range().contains(key)) {
                    return false;
                }
                previous = key;
            }
            return newRegions.stream().distinct().count() == newRegions.size();
        }
    }
}
