package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.KeyRecords;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads single keys of a region from one snapshot. Close it before the snapshot. Not safe for several threads.
public final class MvccReader implements AutoCloseable {
    /// A command with more keys would only flush the cache.
    private static final int CACHED_KEYS_MAX = 64;

    /// Up to so many keys it still uses the heads that are cached.
    private static final int PROBED_KEYS_MAX = 1_024;

    /// From this many keys on, a command reads their locks together.
    private static final int LOCKS_TOGETHER_MIN = 32;

    private static final int PREFETCHED_KEYS_MAX = 256;
    private static final int QUIET_TOMBSTONES_MAX = 4;

    private final VersionSnapshot snapshot;
    private final KeyRecords records;
    private final Retention retention;
    private final @Nullable HeldLocks held;
    private final RegionFaults faults;
    private final AssumedCommits assumed = new AssumedCommits();
    private PendingWrites pending = PendingWrites.NONE;
    private DecidedLocks decided = DecidedLocks.NONE;

    /// By key: the writes of each entry of `pending`.
    private Map<ByteSlice, List<KeyWrites>> tailWrites = Map.of();

    /// By key: the versions that [#assumeQueue] shows, in the order of the queue.
    private Map<ByteSlice, List<Version>> queuedVersions = Map.of();

    /// The version keys of the command's changes of new keys, in the order of its writes. They are
    /// not user keys, since one log entry may both delete a key and write it as a new one.
    private final Queue<ByteSlice> newVersions = new ArrayDeque<>(0);

    private Map<ByteSlice, KeyHead> heads = Map.of();

    /// The keys of a long command that were found to have no change.
    private Set<ByteSlice> absent = Set.of();

    private CachedRows.@Nullable Reader headCache;
    private @Nullable RecordTimes times;

    /// The last key whose locks were searched, and those locks: its head may be read next.
    private @Nullable ByteSlice lastLocked;

    private @Nullable ByteSlice lastLocks;

    /// Keys whose locks were read together, and those locks; the next one asked for is at `expectedAt`.
    private List<ByteSlice> expected = List.of();

    private List<@Nullable ByteSlice> expectedLocks = List.of();
    private int expectedAt;

    /// The last key whose version prefix was needed, and that prefix.
    private @Nullable ByteSlice lastEncoded;

    private ByteSlice lastPrefix = ByteSlice.EMPTY;

    /// @param range the keys that will be asked for
    public MvccReader(EngineSnapshot snapshot, KeyRange range) {
        this(snapshot, range, Retention.ALL, null);
    }

    public MvccReader(
            EngineSnapshot snapshot,
            KeyRange range,
            Retention retention,
            @Nullable HeldLocks held) {
        this(snapshot, range, retention, held, RegionFaults.NONE);
    }

    /// @param retention as of when the snapshot was taken, or later
    /// @param held where the leader keeps pessimistic locks; null for who only reads, and whom they do not concern
    public MvccReader(
            EngineSnapshot snapshot,
            KeyRange range,
            Retention retention,
            @Nullable HeldLocks held,
            RegionFaults faults) {
        this.snapshot = VersionSnapshot.of(snapshot);
        records = new KeyRecords(this.snapshot, range);
        this.retention = retention;
        this.held = held;
        this.faults = faults;
    }

    /// Whether commands follow a rule, which they do unless a test has planted its fault.
    public boolean keeps(RegionFaults.Rule rule) {
        return faults.keeps(rule);
    }

    /// Whether it may be forgotten what became of a transaction that started then. It left no lock
    /// anywhere.
    public boolean mayForget(Timestamp start) {
        return start.isBefore(retention.collected());
    }

    /// Announces the keys of a command. The heads of a few are taken from the cache, or offered to it once they are read.
    ///
    /// @param cache taken before the snapshot
    public void expect(List<ByteSlice> keys, CachedRows.Reader cache, RecordTimes recordTimes) {
        times = recordTimes;
        records.expect(keys.size());
        if (keys.size() > PROBED_KEYS_MAX) {
            expectLocksOf(keys);
            return;
        }

        heads = HashMap.newHashMap(keys.size());
        for (ByteSlice key : keys) {
            ByteSlice cached = cache.get(key);
            KeyHead head = cached == null ? null : KeyHead.decode(cached);
            // A command may go on to older records, so the head has to be the snapshot's.
            if (head != null && !head.lacksValue() && cache.isCurrent()) {
                heads.put(key, head);
            }
        }
        if (keys.size() >= LOCKS_TOGETHER_MIN) {
            expectLocksOf(keys.stream().filter(key -> !heads.containsKey(key)).toList());
        }
        if (keys.size() <= CACHED_KEYS_MAX) {
            headCache = cache;
        }
    }

    /// Loads the newest changes of some of a command's keys into the engine's cache, in parallel. Does
    /// nothing while reads are quick.
    public void prefetch(Supplier<List<ByteSlice>> keys) {
        if (snapshot.readsSlowly()) {
            List<ByteSlice> unknown =
                    keys.get().stream().filter(key -> !heads.containsKey(key)).toList();
            if (unknown.size() > 1) {
                // Each is read again in its turn, so that no more than a batch is held at once.
                for (int from = 0; from < unknown.size(); from += PREFETCHED_KEYS_MAX) {
                    int to = Math.min(from + PREFETCHED_KEYS_MAX, unknown.size());
                    records.newestChanges(unknown.subList(from, to));
                }
            }
        }
    }

    /// Shows the writes of the log's tail as if they were in the snapshot. Call it before [#assume].
    ///
    /// @param decidedLocks their commits are durable, even if their records are only in the tail
    public void assumeTail(PendingWrites tail, DecidedLocks decidedLocks) {
        pending = tail;
        decided = decidedLocks;
        if (tail.isEmpty()) {
            return;
        }
        tailWrites = new HashMap<>();
        tail.byKey()
                .forEach((key, entries) -> {
                    List<KeyWrites> writes = new ArrayList<>(entries.size());
                    entries.forEach(entry -> writes.add(entry.writesOf(key)));
                    writes.forEach(batch -> assumed.add(key, batch));
                    tailWrites.put(key, writes);
                });
    }

    /// Shows the first locks of a key's queue as pending versions. The command must not write that
    /// key, since the stored locks would be lost.
    ///
    /// @param commits the timestamps of these locks, one at least, in the order of the queue
    public void assumeQueue(KeyLocks locks, List<Timestamp> commits) {
        ByteSlice key = locks.key();
        EngineBatch batch = new EngineBatch();
        List<Version> versions = new ArrayList<>(commits.size());
        for (Timestamp commit : commits) {
            WriteRecord record = WriteRecord.committing(locks.stored().get(versions.size()));
            versions.add(new Version(commit, record));
            batch.put(Family.WRITE, VersionKey.encode(key, commit), record.encode());
        }
        List<LockRecord> rest =
                new ArrayList<>(locks.stored().subList(commits.size(), locks.stored().size()));
        if (rest.isEmpty()) {
            batch.delete(Family.LOCK, key);
        } else {
            rest.set(0, rest.getFirst().promoted());
            batch.put(Family.LOCK, key, LockRecord.encode(rest));
        }
        assume(key, batch);
        if (queuedVersions.isEmpty()) {
            queuedVersions = new HashMap<>();
        }
        queuedVersions.put(key, versions);
    }

    public boolean hasAssumedQueue() {
        return !queuedVersions.isEmpty();
    }

    /// Returns whether a [pending version][#pendingVersions] stands for a lock of the key's queue.
    public boolean isQueued(ByteSlice key, Version version) {
        return queuedVersions.getOrDefault(key, List.of()).contains(version);
    }

    /// Returns the key's commit and rollback records that a new leader may lack, in the order of the log.
    public List<Version> pendingVersions(ByteSlice key) {
        if (pending.isEmpty() && queuedVersions.isEmpty()) {
            return List.of();
        }
        List<KeyWrites> entries = tailWrites.getOrDefault(key, List.of());
        List<Version> versions = new ArrayList<>(entries.size());
        for (KeyWrites entry : entries) {
            for (Version version : entry.versions()) {
                WriteRecord record = version.record();
                if (!isDecided(key, record.start())
                        || !record.sharers().stream().allMatch(each -> isDecided(key, each))) {
                    versions.add(version);
                }
            }
        }
        versions.addAll(queuedVersions.getOrDefault(key, List.of()));
        return versions;
    }

    /// Returns whether the entry of a transaction's [pending version][#pendingVersions] is also its
    /// prewrite, and so is its whole commit.
    public boolean isPendingInOnePhase(ByteSlice key, Timestamp start) {
        for (PendingEntry entry : pending.of(key).reversed()) {
            LockInfo lock = entry.lockOn(key);
            if (lock != null && lock.start().equals(start)) {
                return true;
            }
        }
        return false;
    }

    /// Returns the newest value apart from locks and [#pendingVersions].
    public @Nullable ByteSlice durableValue(ByteSlice key) {
        return valueOf(
                key,
                assumed.changeAt(
                        key,
                        Timestamp.MAX,
                        newestChange(key),
                        record -> isDecided(key, record.start())));
    }

    private boolean isDecided(ByteSlice key, Timestamp start) {
        return decided.commitOf(key, start) != null;
    }

    /// Shows a key to commands as if the commit of one of its locks were in the snapshot.
    public void assume(ByteSlice key, EngineBatch commit) {
        assumed.add(key, new KeyWrites(commit.writes()));
    }

    /// The entry of the key's newest PUT or DELETE in the snapshot.
    private @Nullable ByteSlice newestChange(ByteSlice key) {
        KeyHead head = heads.get(key);
        if (head != null) {
            return head.change();
        }
        ByteSlice change = records.changeAt(key, Timestamp.MAX);
        if (headCache != null) {
            head = new KeyHead(storedLocks(key), change, null);
            headCache.keep(key, head.encode());
            heads.put(key, head);
        } else if (change == null && held != null) {
            if (absent.isEmpty()) {
                absent = new HashSet<>();
            }
            absent.add(key);
        }
        return change;
    }

    /// An upper bound on the timestamps of the key's records from `since` on, found without a search.
    /// It may be zero if there are none.
    private Timestamp bound(ByteSlice key, Timestamp since) {
        if (times == null) {
            return Timestamp.MAX;
        }
        return times.areAllBefore(since) ? Timestamp.ZERO : times.bound(prefixOf(key));
    }

    /// Encodes a key once for its consecutive checks.
    @SuppressWarnings("ReferenceEquality")
    private ByteSlice prefixOf(ByteSlice key) {
        if (key != lastEncoded) {
            lastPrefix = VersionKey.prefix(key);
            lastEncoded = key;
        }
        return lastPrefix;
    }

    /// Announces that the locks of these keys will be asked for, in that order: they are read together.
    public void expectLocksOf(List<ByteSlice> keys) {
        expected = keys;
        expectedLocks = snapshot.getAll(Family.LOCK, keys);
        expectedAt = 0;
    }

    /// All locks of a key; only for who may write.
    public KeyLocks locks(ByteSlice key) {
        ByteSlice bytes = assumed.locks(key, storedLocks(key));
        return new KeyLocks(
                key, bytes == null ? List.of() : LockRecord.decodeAll(bytes), held().get(key));
    }

    /// Returns the locks that a key has in the snapshot.
    private List<LockRecord> locksInSnapshot(ByteSlice key) {
        ByteSlice bytes = storedLocks(key);
        return bytes == null ? List.of() : LockRecord.decodeAll(bytes);
    }

    /// Each key of a request is asked for here, so this is where one of thousands of keys is cancelled.
    private @Nullable ByteSlice storedLocks(ByteSlice key) {
        Cancellation.step();
        KeyHead head = heads.get(key);
        if (head != null) {
            return head.locks();
        }
        boolean isExpected = expectedAt < expected.size() && expected.get(expectedAt).equals(key);
        if (isExpected) {
            lastLocks = expectedLocks.get(expectedAt++);
            lastLocked = key;
        } else if (!key.equals(lastLocked)) {
            lastLocks = snapshot.get(Family.LOCK, key);
            lastLocked = key;
        }
        return lastLocks;
    }

    /// Where the leader keeps pessimistic locks; only for who may write.
    public HeldLocks held() {
        return Check.present(held, "who writes knows all locks");
    }

    /// What a reader sees of a key: a lock in his way, or else the value, if there is one.
    public record Seen(@Nullable LockInfo blocking, @Nullable ByteSlice value) {}

    public Seen look(ByteSlice key, ReadView view) {
        ByteSlice locks = storedLocks(key);
        LockRecord lock = locks == null ? null : view.lockToJudge(key, locks);
        if (lock != null && view.isBlockedBy(key, lock)) {
            return new Seen(lock.info(key), null);
        }
        return new Seen(
                null,
                lock != null && view.seesThrough(key, lock)
                        ? snapshot.value(key, WriteRecord.committing(lock))
                        : valueAt(key, view.read()));
    }

    /// As [#look] for several keys, which are read together, and whose heads are offered to the cache. An element is null where
    /// the head does not answer the read. Until the next call, [#look] then continues from that head.
    List<@Nullable Seen> lookAndCache(
            List<ByteSlice> keys, ReadView view, CachedRows.Reader cache) {
        List<@Nullable ByteSlice> locks = snapshot.getAll(Family.LOCK, keys);
        List<@Nullable ByteSlice> changes = records.newestChanges(keys);
        List<@Nullable Seen> seen = new ArrayList<>(keys.size());
        heads = new HashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            Cancellation.step();
            KeyHead head = new KeyHead(locks.get(i), changes.get(i), null);
            if (cache.isCurrent()) {
                cache.keep(keys.get(i), head.encode());
            }
            Seen ofHead = head.seenBy(keys.get(i), view);
            if (ofHead == null) {
                heads.put(keys.get(i), head);
            }
            seen.add(ofHead);
        }
        return seen;
    }

    /// Returns the value of an [attached key][AttachedKeys] whose owner is visible at `read`; null if
    /// there is none. The key's lock blocks nothing, since all its versions have the same content.
    public @Nullable ByteSlice attachedValue(ByteSlice key, Timestamp read) {
        ByteSlice value = valueAt(key, read);
        if (value != null) {
            return value;
        }
        for (LockRecord lock : locksInSnapshot(key)) {
            if (lock.kind() == LockKind.PUT && lock.hidesVersionFrom(read)) {
                return snapshot.value(key, WriteRecord.committing(lock));
            }
        }
        return null;
    }

    /// The value visible at `read`, locks aside.
    public @Nullable ByteSlice valueAt(ByteSlice key, Timestamp read) {
        return valueOf(key, changeAt(key, read, read));
    }

    private @Nullable ByteSlice valueOf(ByteSlice key, @Nullable ByteSlice entry) {
        return entry != null && assumed.has(key)
                ? value(key, WriteRecord.decode(NewestSection.record(entry)))
                : snapshot.value(key, entry);
    }

    /// Returns the value that a record gives its key; null unless it is a PUT.
    @Nullable ByteSlice value(ByteSlice key, WriteRecord record) {
        ByteSlice inTail =
                record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null
                        ? assumed.value(key, record.start())
                        : null;
        return inTail == null ? snapshot.value(key, record) : inTail;
    }

    /// @param since see [KeyRecords#olderChangeAt]
    private @Nullable ByteSlice changeAt(ByteSlice key, Timestamp since, Timestamp at) {
        ByteSlice newest = newestChange(key);
        ByteSlice stored =
                newest != null && NewestSection.commit(newest).isAfter(at)
                        ? records.olderChangeAt(key, since, at, newest)
                        : newest;
        return assumed.changeAt(key, at, stored, _ -> true);
    }

    /// Announces the command's PUT of a key that is known to have no value. Call it in the order of the writes.
    public void noteNewKey(ByteSlice key, ByteSlice versionKey) {
        if (held().verifiesNewKeys()) {
            Check.that(newestValue(key) == null, "a new key has no value: %s", key);
        }
        newVersions.add(versionKey);
    }

    /// Returns the entry that the command's next change replaces, or no bytes if its key has no row.
    /// Returns null if the change is not the key's newest.
    @Nullable ByteSlice predecessor(ByteSlice versionKey) {
        if (versionKey.equals(newVersions.peek())) {
            newVersions.remove();
            return ByteSlice.EMPTY;
        }
        ByteSlice key = VersionKey.userKey(versionKey);
        Timestamp commit = VersionKey.timestamp(versionKey);
        if (hasPendingChangeFrom(key, commit)) {
            return null;
        }
        KeyHead head = heads.get(key);
        ByteSlice stored =
                head != null
                        ? head.change()
                        : absent.contains(key) ? null : records.changeAt(key, Timestamp.MAX);
        ByteSlice entry =
                assumed.changeAt(key, new Timestamp(commit.value() - 1), stored, _ -> true);
        if (entry != null && !NewestSection.commit(entry).isBefore(commit)) {
            return null;
        }
        return entry == null || WriteRecord.isDeletion(NewestSection.record(entry))
                ? ByteSlice.EMPTY
                : entry;
    }

    /// Whether the tail has a PUT or DELETE of the key at or after a timestamp. A command meets one
    /// when it adds a sharer to the record of a pending change.
    private boolean hasPendingChangeFrom(ByteSlice key, Timestamp least) {
        if (tailWrites.isEmpty()) {
            return false;
        }
        for (KeyWrites entry : tailWrites.getOrDefault(key, List.of())) {
            for (KeyWrites.Change change : entry.changes()) {
                if (!change.version().at().isBefore(least)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Whether any of the keys, which are read together, has a PUT or DELETE.
    public boolean hasChangeOfAny(List<ByteSlice> keys) {
        return keys.stream().anyMatch(assumed::has)
                || records.newestChanges(keys).stream().anyMatch(change -> change != null);
    }

    /// Whether any key of a range has a commit or rollback record.
    public boolean hasRecordsIn(KeyRange keys) {
        KeyRange bounds = FamilyRanges.of(Family.WRITE, keys);
        return assumed.hasAnyIn(keys, Family.WRITE)
                || snapshot.countBytes(Family.WRITE, bounds.start(), bounds.end(), 1) > 0;
    }

    /// Whether a range has stored locks, or the tombstones of more than a few.
    public boolean hasRecentLocksIn(KeyRange keys) {
        try (EngineSnapshot.Cursor locks =
                snapshot.impatientCursor(
                        Family.LOCK, keys.start(), keys.end(), QUIET_TOMBSTONES_MAX)) {
            locks.seekToFirst();
            return locks.valid() || locks.gaveUp() || assumed.hasAnyIn(keys, Family.LOCK);
        }
    }

    /// The newest value, locks aside.
    public @Nullable ByteSlice newestValue(ByteSlice key) {
        return valueAt(key, Timestamp.MAX);
    }

    /// The newest commit after `floor`, of a mere lock too, that conflicts with a mode. A put conflicts with
    /// KEY SHARE only if the key had no value at `floor`.
    public @Nullable Version conflictAfter(ByteSlice key, Timestamp floor, RowLock mode) {
        Timestamp bound = bound(key, floor);
        if (!bound.isAfter(floor) && !assumed.has(key)) {
            return null;
        }
        Version stored = bound.isAfter(floor) ? storedConflict(key, floor, bound, mode) : null;
        Timestamp above = stored == null ? floor : stored.at();
        Version newer =
                assumed.find(key, each -> each.at().isAfter(above) && conflicts(each, mode));
        if (newer != null || stored != null) {
            return newer == null ? stored : newer;
        }
        ByteSlice change = changeAt(key, floor, Timestamp.MAX);
        return change != null
                        && NewestSection.commit(change).isAfter(floor)
                        && valueAt(key, floor) == null
                ? NewestSection.version(change)
                : null;
    }

    private @Nullable Version storedConflict(
            ByteSlice key, Timestamp floor, Timestamp bound, RowLock mode) {
        ByteSlice entry = newestChange(key);
        Version change = entry == null ? null : NewestSection.version(entry);
        if (change != null && change.at().equals(bound) && conflicts(change, mode)) {
            return change;
        }
        return records.find(
                key, entry, new Timestamp(floor.value() + 1), version -> conflicts(version, mode));
    }

    private static boolean conflicts(Version version, RowLock mode) {
        return !version.isRollback() && version.record().mode().conflictsWith(mode);
    }

    /// The record that stands at exactly that timestamp.
    public @Nullable WriteRecord recordAt(ByteSlice key, Timestamp at) {
        Version unapplied =
                assumed.has(key) ? assumed.find(key, version -> version.at().equals(at)) : null;
        if (unapplied != null) {
            return unapplied.record();
        }
        if (bound(key, at).isBefore(at)) {
            return null;
        }
        ByteSlice bytes = snapshot.get(Family.WRITE, VersionKey.encode(key, at));
        return bytes == null ? null : WriteRecord.decode(bytes);
    }

    /// When the key's value last changed up to `at`; zero if never.
    public Timestamp lastChange(ByteSlice key, Timestamp at) {
        ByteSlice change = changeAt(key, Timestamp.ZERO, at);
        return change == null ? Timestamp.ZERO : NewestSection.commit(change);
    }

    /// What the transaction that started at `start` left on the key: its commit or its rollback.
    public @Nullable Version recordOf(ByteSlice key, Timestamp start) {
        Version unapplied =
                assumed.has(key)
                        ? assumed.find(key, version -> version.record().isOf(start))
                        : null;
        if (unapplied != null) {
            return unapplied;
        }
        if (times != null
                && (times.haveAllStartedBefore(start)
                        || times.startBound(prefixOf(key)).isBefore(start))) {
            return null;
        }
        Version own =
                records.find(
                        key, newestChange(key), start, version -> version.record().isOf(start));
        Check.that(
                own == null || own.isRollback() == own.at().equals(start),
                "a rollback stands at the start timestamp, a commit after it");
        return own;
    }

    /// The value of a transaction's LOCK mutation, prewritten or committed; null if there is none.
    public @Nullable ByteSlice receiptOf(ByteSlice key, Timestamp start) {
        for (LockRecord lock : locksInSnapshot(key)) {
            if (lock.belongsTo(start)) {
                return lock.kind() == LockKind.LOCK ? lock.shortValue() : null;
            }
        }
        Version own = recordOf(key, start);
        return own != null && own.record().kind() == WriteRecord.Kind.LOCK
                ? own.record().shortValue()
                : null;
    }

    @Override
    public void close() {
        records.close();
    }
}
