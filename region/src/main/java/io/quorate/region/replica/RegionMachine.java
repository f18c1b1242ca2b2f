package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.internal.BatchingMachine;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.command.VersionFiles;
import io.quorate.region.format.VersionKey;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.layout.TieredLock;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.merge.MergeState;
import io.quorate.region.merge.MergeStep;
import io.quorate.region.mvcc.HeadUpdates;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.replica.state.MachineLifecycle;
import io.quorate.region.replica.state.MergedReplicas;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.region.replica.state.RegionRecords.Applied;
import io.quorate.region.replica.state.RegionSnapshot;
import io.quorate.region.replica.state.StoreData;
import io.quorate.region.replica.state.StoreRanges;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies a region's log to the engine. Entries that come together become one batch, which holds
/// the mark of the last of them as well, so data and mark are never apart, not even after a crash.
/// The batches of several regions are written as one if they hold nothing but writes.
///
/// [MachineLifecycle] says when the replica's data may be read and written, and [SnapshotInstaller] replaces that data.
final class RegionMachine implements BatchingMachine {
    /// A batch ends after the entry that brings it to this size. A short write may move a value of several kilobytes.
    private static final int BATCH_WRITES_MAX = 2_048;

    /// The entries of several regions share a batch up to this size.
    private static final int SHARED_BYTES_MAX = 512 << 10;

    private final VersionEngine engine;
    private final StoreRanges ranges;
    private final MergedReplicas merged;
    private final MachineLifecycle lifecycle = new MachineLifecycle();
    private final SnapshotInstaller installer;
    private final ReplicaCache cache;
    private final RecordTimes recordTimes;
    private final LockRemovals lockRemovals;
    private final RegionSize size;
    private final ChangeIndex changes;
    private final Listener listener;

    /// Written by the applying thread, or by the installing one while nothing is applied.
    private volatile RegionDescriptor descriptor;

    /// The regions this one was cut into last, as they were born: for clients that come with an older
    /// epoch.
    private volatile List<RegionDescriptor> lastDivision = List.of();

    private volatile Retention retention;
    private volatile Applied applied;
    private final AtomicLong durableIndex = new AtomicLong();
    private volatile @Nullable Membership members;

    /// Written before the descriptor: a reader that sees the version of a freeze sees the freeze.
    private volatile MergeState mergeState;

    private volatile @Nullable RegionId partner;

    /// Told by the applying thread, in log order; must not block.
    interface Listener {
        /// These locks are removed. `keys` is reused: look at it now.
        void locksRemoved(List<ByteSlice> keys);

        /// `bytes` went into the engine and are not flushed yet.
        void written(long bytes);

        /// Locks were written or removed, or files were ingested.
        default void locksChanged() {}

        /// The region's borders changed. The new regions are in the engine and wait to be opened.
        void divided(List<RegionDescriptor> newRegions);

        /// The region is about to take over its neighbour, which was read up to `newestRead`.
        void widening(Timestamp newestRead);

        /// The version changed without a split.
        void versionChanged();

        /// The log asks for a merge whose source is not on this store.
        void lost();

        void roleChanged(Role role);

        /// Somebody else is to lead. Told by a thread that can wait for what is still to be done.
        void handOverWanted();

        /// What only reads before `collected` would see may be deleted.
        void collected(Timestamp collected);

        /// The engine holds the region exactly as of a [RegionEntry.Checksum].
        void checksumDue(long id);

        /// All of the region was replaced, borders included. Told by another thread, but before
        /// anything more is applied.
        void replaced();

        /// Nothing of the region is left here.
        void destroyed();

        /// Wants what was written to be flushed soon.
        void flushWanted();
    }

    RegionMachine(StoreData data, RegionDescriptor descriptor, Listener listener) {
        this.engine = data.engine();
        this.ranges = data.ranges();
        this.merged = data.merged();
        this.installer = new SnapshotInstaller(data, this, listener);
        this.cache = new ReplicaCache(data.columnCache(), data.rowCache());
        this.lockRemovals = new LockRemovals(engine);
        this.size = new RegionSize(engine);
        this.descriptor = descriptor;
        this.listener = listener;
        applied =
                isUnborn()
                        ? new Applied(0, 0, 0, Timestamp.ZERO)
                        : RegionRecords.applied(engine, descriptor.id());
        recordTimes = new RecordTimes(data.recordTimes());
        recordTimes.addAll(applied.newest());
        changes = new ChangeIndex(engine, descriptor.id(), applied.newest());
        retention = RegionRecords.retention(engine, descriptor.id());
        members = isUnborn() ? null : RegionRecords.members(engine, descriptor.id());
        mergeState =
                isUnborn() ? MergeState.MANUAL : RegionRecords.mergeState(engine, descriptor.id());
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

    /// The replica's row and column caches.
    ReplicaCache cache() {
        return cache;
    }

    RecordTimes recordTimes() {
        return recordTimes;
    }

    LockRemovals lockRemovals() {
        return lockRemovals;
    }

    ChangeIndex changes() {
        return changes;
    }

    RegionSize size() {
        return size;
    }

    MergeState mergeState() {
        return mergeState;
    }

    @Nullable RegionId partner() {
        return partner;
    }

    void seekPartner(@Nullable RegionId region) {
        partner = region;
    }

    MachineLifecycle lifecycle() {
        return lifecycle;
    }

    /// Returns how far the replica looks back, which is less than its log says if the store has
    /// [deleted history ahead of the log][VersionEngine#forgetBefore].
    Retention retention() {
        Retention logged = retention;
        Timestamp forgotten = engine.forgottenBefore();
        return forgotten.isAfter(logged.collected())
                ? new Retention(logged.safePoint(), forgotten)
                : logged;
    }

    /// Returns the number of records for which the region asks to be collected. It is at least one
    /// while the replica keeps its store's generations from expiring.
    long garbage() {
        return Math.max(applied.unswept(), applied.hasRecordSince(retention.collected()) ? 1 : 0);
    }

    List<RegionDescriptor> lastDivision() {
        return lastDivision;
    }

    /// Looks up what the engine made durable since.
    void refreshDurableIndex() {
        if (isUnborn()) {
            return;
        }
        long before = durableIndex.get();
        Applied persisted = RegionRecords.persistedApplied(engine, descriptor.id());
        if (persisted != null) {
            Check.that(
                    persisted.index() >= before,
                    "what is durable stays so: index %s after %s",
                    persisted.index(),
                    before);
            raiseDurableIndex(persisted.index());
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
        return durableIndex.get();
    }

    @Override
    public boolean mayBeDurable(long index) {
        return durableIndex.get() >= index;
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
    public boolean makesGroups(ByteSlice data) {
        return RegionEntry.isSplit(data);
    }

    @Override
    public boolean isSlow(ByteSlice data) {
        return RegionEntry.isSlow(data);
    }

    @Override
    public long lastMeasuredBytes() {
        return size.lastMeasured();
    }

    @Override
    public long bytes() {
        return size.approximateBytes(() -> descriptor.range());
    }

    @Override
    public @Nullable GroupId mergePartner() {
        RegionId wanted = partner;
        return wanted == null ? null : wanted.group();
    }

    /// A frozen region keeps its members, because a store that gave up its replica could not apply the merge.
    @Override
    public boolean acceptsMemberChanges() {
        return !mergeState.isFrozen();
    }

    @Override
    public void makeDurable() {
        listener.flushWanted();
    }

    @Override
    public SnapshotSource snapshot(Membership current) {
        EngineSnapshot data = engine.snapshot();
        RegionSnapshot.Label label =
                new RegionSnapshot.Label(
                        descriptor, retention(), applied.unswept(), applied.newest(), mergeState);
        return new RegionSnapshot(data, label, applied, current);
    }

    @Override
    public @Nullable String refusal(ByteSlice label) {
        return installer.reserve(RegionSnapshot.Label.decode(label).region());
    }

    @Override
    public void install(SnapshotSource snapshot) {
        installer.install(snapshot);
    }

    /// Publishes the state of a snapshot whose data and records are in the engine.
    void adopt(RegionSnapshot.Label label, Applied reached, Membership current) {
        mergeState = label.mergeState();
        descriptor = label.region();
        ranges.endInstall(descriptor);
        size.invalidate();
        lastDivision = List.of();
        retention = label.retention();
        applied = reached;
        members = current;
    }

    void raiseDurableIndex(long index) {
        durableIndex.accumulateAndGet(index, Math::max);
    }

    /// Deletes the replica, except for data that a merge has given to another one. The records go first, so a crash leaves either a
    /// whole region or data that belongs to none.
    @Override
    public void destroy() {
        merged.shared().lock();
        try {
            lifecycle.stop();
            if (!lifecycle.isMergedAway()) {
                // A replica that joined before its split was applied here has records that it never
                // read.
                RegionDescriptor stored = RegionRecords.descriptor(engine, descriptor.id());
                EngineBatch records = new EngineBatch();
                ChangeIndex.delete(engine, descriptor.id());
                RegionRecords.delete(records, descriptor.id());
                engine.write(records);
                if (stored != null) {
                    RegionSnapshot.clear(engine, stored.range());
                }
            }
            ranges.release(descriptor.id());
        } finally {
            merged.shared().unlock();
        }
        engine.flush();
        listener.destroyed();
    }

    @Override
    public List<Object> apply(List<CommittedEntry> entries) {
        return apply(entries, decode(entries));
    }

    @Override
    public List<List<Object>> applyAll(List<Part> parts) {
        List<List<Object>> results = new ArrayList<>(parts.size());
        List<Writes> together = new ArrayList<>(parts.size());
        int writes = 0;
        long bytes = 0;
        for (Part part : parts) {
            RegionMachine machine = (RegionMachine) part.machine();
            List<@Nullable RegionEntry> decoded = decode(part.entries());
            int count = countWrites(part.entries(), decoded);
            if (count > BATCH_WRITES_MAX) {
                results.add(machine.apply(part.entries(), decoded));
                continue;
            }
            long partBytes = 0;
            for (CommittedEntry entry : part.entries()) {
                partBytes += entry.data().length();
            }
            if (writes + count > BATCH_WRITES_MAX || bytes + partBytes > SHARED_BYTES_MAX) {
                applyTogether(together);
                together.clear();
                writes = 0;
                bytes = 0;
            }
            results.add(new ArrayList<>(decoded.size()));
            together.add(new Writes(machine, part.entries(), decoded, results.getLast()));
            writes += count;
            bytes += partBytes;
        }
        applyTogether(together);
        return results;
    }

    /// Entries of one region that change nothing but its keys, and the list for their results.
    private record Writes(
            RegionMachine machine,
            List<CommittedEntry> entries,
            List<@Nullable RegionEntry> decoded,
            List<Object> results) {}

    /// The largest integer if an entry does anything else than to write keys.
    private static int countWrites(
            List<CommittedEntry> entries, List<@Nullable RegionEntry> decoded) {
        int count = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (decoded.get(i) instanceof RegionEntry.Write write) {
                count += write.writes().writes().size();
            } else if (decoded.get(i) != null || entries.get(i).members() != null) {
                return Integer.MAX_VALUE;
            }
        }
        return count;
    }

    /// The regions of a store do not overlap, so the order of their writes does not matter. Each applied index is in the same
    /// batch as its data, and no region reports anything before the engine has that.
    private void applyTogether(List<Writes> regions) {
        List<Batch> batches = new ArrayList<>(regions.size());
        List<KeyedWrites> writes = new ArrayList<>(regions.size());
        merged.shared().lock();
        try {
            for (Writes region : regions) {
                int count = region.entries().size();
                if (region.machine().lifecycle.isStopped()) {
                    region.results()
                            .addAll(Collections.nCopies(count, new ApplyResult.StaleEpoch()));
                    continue;
                }
                Batch batch = region.machine().new Batch();
                for (int i = 0; i < count; i++) {
                    region.results()
                            .add(batch.add(region.entries().get(i), region.decoded().get(i)));
                }
                writes.add(region.machine().beginWrite(batch));
                batches.add(batch);
            }
            if (!batches.isEmpty()) {
                engine.write(writes);
            }
            for (int i = 0; i < batches.size(); i++) {
                batches.get(i).machine().endWrite(batches.get(i), writes.get(i));
            }
        } finally {
            merged.shared().unlock();
        }
    }

    /// Null for each entry without data.
    private static List<@Nullable RegionEntry> decode(List<CommittedEntry> entries) {
        List<@Nullable RegionEntry> decoded = new ArrayList<>(entries.size());
        for (CommittedEntry entry : entries) {
            decoded.add(entry.data().isEmpty() ? null : RegionEntry.decode(entry.data()));
        }
        return decoded;
    }

    private List<Object> apply(List<CommittedEntry> entries, List<@Nullable RegionEntry> decoded) {
        boolean merges = false;
        for (RegionEntry content : decoded) {
            merges |= content instanceof RegionEntry.Merge(_, MergeStep.Commit _);
        }
        TieredLock.Mode lock = merges ? merged.exclusive() : merged.shared();
        lock.lock();
        try {
            if (lifecycle.isStopped()) {
                return Collections.nCopies(entries.size(), new ApplyResult.StaleEpoch());
            }
            Batch batch = new Batch();
            List<Object> results = new ArrayList<>(entries.size());
            for (int i = 0; i < entries.size(); i++) {
                if ((beginsBatch(decoded.get(i)) || batch.size() >= BATCH_WRITES_MAX)
                        && batch.size() > 0
                        && !batch.isLost) {
                    write(batch);
                    batch = new Batch();
                }
                results.add(
                        batch.isLost
                                ? new ApplyResult.StaleEpoch()
                                : batch.add(entries.get(i), decoded.get(i)));
                if (decoded.get(i) instanceof RegionEntry.Checksum(_, long id)
                        && results.getLast() instanceof ApplyResult.Written) {
                    write(batch);
                    batch = new Batch();
                    listener.checksumDue(id);
                }
            }
            write(batch);
            return results;
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether an entry needs all earlier ones in the engine. Files must not overtake the locks that
    /// they replace, and splits and merges copy from the [ChangeIndex].
    private static boolean beginsBatch(@Nullable RegionEntry entry) {
        return entry instanceof RegionEntry.Ingest
                || entry instanceof RegionEntry.Split
                || entry instanceof RegionEntry.Merge(_, MergeStep.Commit _);
    }

    private void write(Batch batch) {
        KeyedWrites writes = beginWrite(batch);
        engine.write(List.of(writes));
        endWrite(batch, writes);
    }

    /// Completes the batch with its records, and tells the caches which keys are about to change.
    /// Returns its writes by key.
    private KeyedWrites beginWrite(Batch batch) {
        RegionRecords.putApplied(batch.writes, batch.descriptor.id(), batch.applied);
        if (!batch.mergeState.equals(mergeState)) {
            RegionRecords.putMergeState(batch.writes, batch.descriptor.id(), batch.mergeState);
        }
        changes.addKeysOf(batch.writes, batch.applied.index());
        KeyedWrites writes = new KeyedWrites(batch.writes, batch.replaced);
        cache.beginWrite(() -> writes.keys().stream().map(KeyedWrites.Write::key).toList());
        cache.dead().beginWrite(writes);
        return writes;
    }

    /// Publishes a batch that is in the engine. The order matters, because readers take no lock:
    ///
    /// 1. The caches are updated, so that a reader that sees the new applied index finds no older row there.
    /// 2. After a merge, running reads are invalidated and the source's newest read timestamp is taken over. That precedes the wider
    ///    descriptor, which admits writes to the source's keys: they must commit above every read that the source has served.
    /// 3. The new state is published.
    /// 4. The listener is told, so that the requests which it wakes see that state.
    private void endWrite(Batch batch, KeyedWrites writes) {
        cache.dead().endWrite();
        cache.endWrite(() -> HeadUpdates.of(writes));
        if (!batch.mergedRegions.isEmpty()) {
            cache.invalidateAll();
        } else if (batch.movesRows) {
            cache.invalidateRows();
        }
        if (!batch.mergedRegions.isEmpty()) {
            lifecycle.widened();
            lastDivision = List.of();
            listener.widening(batch.newestRead);
        }
        boolean versionChanged = batch.descriptor.epoch().version() != descriptor.epoch().version();
        boolean collected = !batch.retention.collected().equals(retention.collected());
        retention = batch.retention;
        mergeState = batch.mergeState;
        descriptor = batch.descriptor;
        size.grew(batch.versionBytes);
        if (batch.movesRows) {
            size.invalidate();
        }
        applied = batch.applied;
        members = batch.members;
        listener.written(batch.bytes);
        if (batch.changesLocks) {
            listener.locksChanged();
        }
        if (!batch.removedLocks.isEmpty()) {
            lockRemovals.removed(batch.removedLocks);
            listener.locksRemoved(batch.removedLocks);
        }
        if (collected
                || (!batch.mergedRegions.isEmpty()
                        && retention.collected().isAfter(Timestamp.ZERO))) {
            listener.collected(retention.collected());
        }
        if (versionChanged) {
            ranges.own(
                    Stream.concat(Stream.of(descriptor), batch.newRegions.stream()).toList(),
                    batch.mergedRegions);
        }
        if (!batch.newRegions.isEmpty()) {
            lastDivision = List.copyOf(batch.newRegions);
            listener.divided(lastDivision);
        } else if (versionChanged) {
            listener.versionChanged();
        }
        if (batch.isLost) {
            lifecycle.stop();
            listener.lost();
        }
    }

    /// Entries on their way into the engine.
    private final class Batch {
        private final EngineBatch writes = new EngineBatch();

        /// The versions that the first of `writes` replace, by position.
        private final List<@Nullable ByteSlice> replaced = new ArrayList<>();

        private final List<ByteSlice> removedLocks = new ArrayList<>();
        private final List<RegionDescriptor> newRegions = new ArrayList<>();
        private boolean changesLocks;
        private RegionDescriptor descriptor = RegionMachine.this.descriptor;
        private Retention retention = RegionMachine.this.retention;
        private Applied applied = RegionMachine.this.applied;
        private @Nullable Membership members = RegionMachine.this.members;
        private MergeState mergeState = RegionMachine.this.mergeState;
        private final List<RegionId> mergedRegions = new ArrayList<>(0);
        private Timestamp newestRead = Timestamp.ZERO;

        /// Whether it ends before a merge that cannot be applied here.
        private boolean isLost;

        private long bytes;
        private long versionBytes;

        /// Whether rows went otherwise than by `writes`.
        private boolean movesRows;

        RegionMachine machine() {
            return RegionMachine.this;
        }

        int size() {
            return writes.writes().size();
        }

        /// @param content null for an entry without data
        ApplyResult add(CommittedEntry entry, @Nullable RegionEntry content) {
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
            Applied before = applied;
            applied = new Applied(entry.index(), entry.term(), applied.unswept(), applied.newest());
            bytes += entry.data().length();
            if (entry.members() != null) {
                changeMembers(entry.members());
            }
            ApplyResult result =
                    switch (content) {
                        case null -> new ApplyResult.Written();
                        case RegionEntry.Write write -> write(write);
                        case RegionEntry.Ingest ingest -> ingest(ingest);
                        case RegionEntry.Split split -> split(split);
                        case RegionEntry.Collect collect -> collect(collect);
                        case RegionEntry.Destroy destroy -> destroy(destroy);
                        case RegionEntry.Merge merge -> merge(merge);
                        case RegionEntry.Checksum checksum ->
                                isStale(checksum)
                                        ? new ApplyResult.StaleEpoch()
                                        : new ApplyResult.Written();
                    };
            if (isLost) {
                applied = before;
            }
            return result;
        }

        /// Data moves with the borders alone, so only their version counts.
        private boolean isStale(RegionEntry entry) {
            return entry.epoch().version() != descriptor.epoch().version() || mergeState.isFrozen();
        }

        private ApplyResult merge(RegionEntry.Merge merge) {
            MergeState next = mergeState.after(merge.step(), merge.epoch(), descriptor.epoch());
            if (next == null) {
                return new ApplyResult.StaleEpoch();
            }
            if (merge.step() instanceof MergeStep.Commit commit) {
                RegionDescriptor source = merged.frozenSource(descriptor, commit.source());
                if (source == null) {
                    isLost = true;
                    return new ApplyResult.StaleEpoch();
                }
                takeOver(source);
                newestRead = commit.newestRead();
            } else if (merge.step().raisesVersion()) {
                reshape(descriptor.epoch().version() + 1, descriptor.range());
            }
            mergeState = next;
            return new ApplyResult.Written();
        }

        /// A frozen region's records are the same on all stores. Safe points are chosen for the whole key space, so the
        /// higher ones hold for both halves.
        private void takeOver(RegionDescriptor source) {
            Check.that(
                    source.range().start().equals(descriptor.range().end()),
                    "only neighbours merge: %s",
                    List.of(descriptor, source));
            retention = retention.max(RegionRecords.retention(engine, source.id()));
            Applied written = RegionRecords.applied(engine, source.id());
            recordTimes.addAll(written.newest());
            changes.takeOver(writes, source, written.newest(), applied.index());
            applied =
                    applied.withWritten(
                            applied.unswept() + written.unswept(),
                            Timestamp.max(applied.newest(), written.newest()));
            RegionRecords.putRetention(writes, descriptor.id(), retention);
            reshape(
                    Math.max(descriptor.epoch().version(), source.epoch().version()) + 1,
                    new KeyRange(descriptor.range().start(), source.range().end()));
            merged.end(source, writes);
            mergedRegions.add(source.id());
            movesRows = true;
        }

        private void reshape(long version, KeyRange range) {
            RegionEpoch epoch = new RegionEpoch(version, descriptor.epoch().confVersion());
            descriptor = new RegionDescriptor(descriptor.id(), epoch, range, descriptor.replicas());
            RegionRecords.putDescriptor(writes, descriptor);
        }

        /// The group itself decides who belongs to it; the region only follows.
        private void changeMembers(Membership current) {
            members = current;
            mergeState = mergeState.aborted();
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

        private ApplyResult write(RegionEntry.Write write) {
            if (isStale(write)) {
                return new ApplyResult.StaleEpoch();
            }
            Timestamp opensFor = write.opensFor();
            if (opensFor != null && opensFor.isBefore(retention.safePoint())) {
                return new ApplyResult.TooOld(retention.safePoint());
            }
            while (replaced.size() < size()) {
                replaced.add(null);
            }
            replaced.addAll(write.replaced());
            writes.writes().addAll(write.writes().writes());
            long records = 0;
            long newest = applied.newest().value();
            for (EngineBatch.Write one : write.writes().writes()) {
                ByteSlice value = one.value();
                if (value != null && one.family() != Family.LOCK) {
                    versionBytes += (long) one.key().length() + value.length();
                }
                changesLocks |= one.family() == Family.LOCK;
                if (one.family() == Family.LOCK && value == null) {
                    removedLocks.add(one.key());
                } else if (one.family() == Family.WRITE) {
                    records++;
                    recordTimes.add(one.key(), value);
                    newest = Math.max(newest, VersionKey.timestampValue(one.key()));
                }
            }
            applied = applied.withWritten(applied.unswept() + records, new Timestamp(newest));
            return new ApplyResult.Written();
        }

        /// At once and durably, before the batch: a crash in between has it done again. The versions are the first of their
        /// keys, so they leave nothing to sweep.
        private ApplyResult ingest(RegionEntry.Ingest ingest) {
            if (isStale(ingest)) {
                return new ApplyResult.StaleEpoch();
            }
            Timestamp opensFor = ingest.opensFor();
            if (opensFor != null && opensFor.isBefore(retention.safePoint())) {
                return new ApplyResult.TooOld(retention.safePoint());
            }
            VersionFiles files = ingest.files();
            changesLocks = true;
            recordTimes.addAll(files.commit());
            if (!files.records().isEmpty()) {
                changes.addFile(files.sectionKeys(), files.commit(), applied.index());
            }
            files.ingestInto(engine, descriptor.range(), cache::invalidateAll);

            versionBytes += files.bytes();
            applied =
                    applied.withWritten(
                            applied.unswept(), Timestamp.max(applied.newest(), files.commit()));
            return new ApplyResult.Written();
        }

        private ApplyResult collect(RegionEntry.Collect collect) {
            if (isStale(collect)) {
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
            if (isStale(destroy)) {
                return new ApplyResult.StaleEpoch();
            }
            RegionSnapshot.discard(engine, destroy.range().intersect(descriptor.range()));
            movesRows = true;
            return new ApplyResult.Written();
        }

        private ApplyResult split(RegionEntry.Split split) {
            if (!split.epoch().equals(descriptor.epoch())
                    || mergeState.isFrozen()
                    || anyExists(split.newRegions())) {
                return new ApplyResult.StaleEpoch();
            }
            List<RegionDescriptor> parts = Division.of(descriptor, split.at(), split.newRegions());
            descriptor = parts.getFirst();
            mergeState = mergeState.aborted();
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
                RegionRecords.putMergeState(
                        writes,
                        part.id(),
                        split.isManual() ? MergeState.MANUAL : MergeState.AUTOMATIC);
                newRegions.add(part);
            }
            changes.handOver(writes, parts.subList(1, parts.size()));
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
}
