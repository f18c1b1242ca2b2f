package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.skip.KeyCursor;
import io.quorate.tso.api.Timestamp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads single keys of a region from one snapshot. Its cursor is made at the first need and used for
/// all keys. Close it before the snapshot. Not safe for several threads.
public final class MvccReader implements AutoCloseable {
    /// A command with more keys reads their locks together, and would only flush the cache.
    private static final int CACHED_KEYS_MAX = 64;

    private final EngineSnapshot snapshot;
    private final KeyRange range;
    private final Retention retention;
    private final @Nullable HeldLocks held;
    private @Nullable KeyCursor writes;
    private @Nullable Newest lastNewest;
    private Map<ByteSlice, KeyHead> heads = Map.of();
    private CachedRows.@Nullable Reader headCache;
    private @Nullable RecordTimes times;

    /// The last key whose locks were searched, and those locks: its head may be read next.
    private @Nullable ByteSlice lastLocked;

    private @Nullable ByteSlice lastLocks;

    /// Keys whose locks were read together, and those locks; the next one asked for is at `expectedAt`.
    private List<ByteSlice> expected = List.of();

    private List<@Nullable ByteSlice> expectedLocks = List.of();
    private int expectedAt;

    /// @param range the keys that will be asked for
    public MvccReader(EngineSnapshot snapshot, KeyRange range) {
        this(snapshot, range, Retention.ALL, null);
    }

    /// @param retention as of when the snapshot was taken, or later
    /// @param held where the leader keeps pessimistic locks; null for who only reads, and whom they do not concern
    public MvccReader(
            EngineSnapshot snapshot,
            KeyRange range,
            Retention retention,
            @Nullable HeldLocks held) {
        this.snapshot = snapshot;
        this.range = range;
        this.retention = retention;
        this.held = held;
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
        if (keys.size() > CACHED_KEYS_MAX) {
            expectLocksOf(keys);
            return;
        }
        headCache = cache;
        heads = HashMap.newHashMap(keys.size());
        for (ByteSlice key : keys) {
            ByteSlice head = cache.get(key);
            // A command may go on to older records, so the head has to be the snapshot's.
            if (head != null && cache.isCurrent()) {
                heads.put(key, KeyHead.decode(head));
            }
        }
    }

    /// Null unless a few keys were announced.
    private @Nullable KeyHead head(ByteSlice key) {
        KeyHead head = heads.get(key);
        if (head == null && headCache != null) {
            head = loadHead(key, headCache);
            heads.put(key, head);
        }
        return head;
    }

    /// An upper bound on the timestamps of the key's records, found without a search.
    private Timestamp bound(ByteSlice key) {
        return times == null || heads.containsKey(key)
                ? Timestamp.MAX
                : times.bound(VersionKey.prefix(key));
    }

    /// Announces that the locks of these keys will be asked for, in that order: they are read together.
    public void expectLocksOf(List<ByteSlice> keys) {
        expected = keys;
        expectedLocks = snapshot.getAll(Family.LOCK, keys);
        expectedAt = 0;
    }

    /// All locks of a key; only for who may write.
    public KeyLocks locks(ByteSlice key) {
        ByteSlice bytes = storedLocks(key);
        return new KeyLocks(
                key, bytes == null ? List.of() : LockRecord.decodeAll(bytes), held().get(key));
    }

    /// The lock that may concern a reader.
    private @Nullable LockRecord lock(ByteSlice key) {
        ByteSlice bytes = storedLocks(key);
        return bytes == null ? null : LockRecord.decode(bytes);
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
            return expectedLocks.get(expectedAt++);
        }
        if (!key.equals(lastLocked)) {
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
        LockRecord lock = lock(key);
        if (lock != null && view.isBlockedBy(lock)) {
            return new Seen(lock.info(key), null);
        }
        return new Seen(
                null,
                lock != null && view.seesThrough(lock)
                        ? value(snapshot, VersionKey.prefix(key), lock)
                        : valueAt(key, view.read()));
    }

    /// As [#look], and offers the key's head to the cache.
    Seen lookAndCache(ByteSlice key, ReadView view, CachedRows.Reader cache) {
        Seen seen = cache.isCurrent() ? loadHead(key, cache).seenBy(key, view) : null;
        return seen == null ? look(key, view) : seen;
    }

    private KeyHead loadHead(ByteSlice key, CachedRows.Reader cache) {
        ByteSlice locks = storedLocks(key);
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = writes(prefix);
        cursor.seek(prefix);
        KeyHead head = KeyHead.read(cursor, prefix, locks).withValueFrom(snapshot, prefix);
        cache.keep(key, head.encode());
        return head;
    }

    /// The value visible at `read`, locks aside.
    public @Nullable ByteSlice valueAt(ByteSlice key, Timestamp read) {
        KeyHead head = head(key);
        Seen seen = head == null ? null : head.versionAt(read);
        if (seen != null) {
            return seen.value();
        }
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = writes(prefix);
        cursor.seek(VersionKey.withTimestamp(prefix, read));
        WriteRecord record = firstChange(cursor, prefix);
        return record == null ? null : value(snapshot, prefix, record);
    }

    /// Whether any key of a range has a commit or rollback record.
    public boolean hasRecordsIn(KeyRange keys) {
        ByteSlice end = keys.end();
        try (Cursor cursor =
                snapshot.cursor(
                        Family.WRITE,
                        VersionKey.prefix(keys.start()),
                        end == null ? null : VersionKey.prefix(end))) {
            cursor.seekToFirst();
            return cursor.valid();
        }
    }

    /// The newest value, locks aside.
    public @Nullable ByteSlice newestValue(ByteSlice key) {
        if (head(key) != null) {
            return valueAt(key, Timestamp.MAX);
        }
        Newest newest = newest(key);
        Version version = newest.version();
        if (version == null) {
            return null;
        }
        return switch (version.record().kind()) {
            case PUT, DELETE -> value(snapshot, newest.prefix(), version.record());
            case LOCK, ROLLBACK -> valueAt(key, Timestamp.MAX);
        };
    }

    /// The newest commit after `floor`, of a mere lock too, that conflicts with a mode. A put conflicts with
    /// KEY SHARE only if the key had no value at `floor`.
    public @Nullable Version conflictAfter(ByteSlice key, Timestamp floor, RowLock mode) {
        if (!bound(key).isAfter(floor)) {
            return null;
        }
        Newest newest = newest(key);
        if (newest.version() == null || !newest.version().at().isAfter(floor)) {
            return null;
        }
        if (conflicts(newest.version(), mode)) {
            return newest.version();
        }
        Version put = null;
        Cursor cursor = writes(newest.prefix());
        for (cursor.seek(newest.prefix()); standsOn(cursor, newest.prefix()); cursor.next()) {
            Version version = version(cursor);
            if (!version.at().isAfter(floor)) {
                break;
            }
            if (conflicts(version, mode)) {
                return version;
            }
            if (put == null && version.record().changesValue()) {
                put = version;
            }
        }
        return put != null && valueAt(key, floor) == null ? put : null;
    }

    private static boolean conflicts(Version version, RowLock mode) {
        return !version.isRollback() && version.record().mode().conflictsWith(mode);
    }

    /// The record that stands at exactly that timestamp.
    public @Nullable WriteRecord recordAt(ByteSlice key, Timestamp at) {
        if (bound(key).isBefore(at)) {
            return null;
        }
        Version newest = newest(key).version();
        if (newest == null || newest.at().isBefore(at)) {
            return null;
        }
        ByteSlice bytes = snapshot.get(Family.WRITE, VersionKey.encode(key, at));
        return bytes == null ? null : WriteRecord.decode(bytes);
    }

    /// When the key's value last changed up to `at`; zero if never.
    public Timestamp lastChange(ByteSlice key, Timestamp at) {
        KeyHead head = head(key);
        KeyHead.Stored change = head == null ? null : head.change();
        if (change != null && !change.at().isAfter(at)) {
            return change.at();
        }
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = writes(prefix);
        cursor.seek(VersionKey.withTimestamp(prefix, at));
        return firstChange(cursor, prefix) == null
                ? Timestamp.ZERO
                : VersionKey.timestamp(cursor.key());
    }

    /// What the transaction that started at `start` left on the key: its commit or its rollback.
    public @Nullable Version recordOf(ByteSlice key, Timestamp start) {
        if (bound(key).isBefore(start)) {
            return null;
        }
        Newest newest = newest(key);
        if (newest.version() == null || newest.version().at().isBefore(start)) {
            return null;
        }
        Cursor cursor = writes(newest.prefix());
        cursor.seek(newest.prefix());
        while (standsOn(cursor, newest.prefix())) {
            Version version = version(cursor);
            if (version.at().isBefore(start)) {
                return null;
            }
            if (version.record().isOf(start)) {
                Check.that(
                        version.isRollback() == version.at().equals(start),
                        "a rollback stands at the start timestamp, a commit after it");
                return version;
            }
            cursor.next();
        }
        return null;
    }

    /// The newest version of a key, which most questions about it can be answered from. The last one
    /// is kept: they come one after the other.
    private Newest newest(ByteSlice key) {
        Newest known = lastNewest;
        if (known == null || !known.key().equals(key)) {
            ByteSlice prefix = VersionKey.prefix(key);
            known = new Newest(key, prefix, firstVersion(key, prefix));
            lastNewest = known;
        }
        return known;
    }

    private @Nullable Version firstVersion(ByteSlice key, ByteSlice prefix) {
        KeyHead head = head(key);
        if (head != null) {
            KeyHead.Stored newest = head.newest();
            return newest == null
                    ? null
                    : new Version(newest.at(), WriteRecord.decode(newest.bytes()));
        }
        Cursor cursor = writes(prefix);
        cursor.seek(prefix);
        return standsOn(cursor, prefix) ? version(cursor) : null;
    }

    private record Newest(ByteSlice key, ByteSlice prefix, @Nullable Version version) {}

    @Override
    public void close() {
        if (writes != null) {
            writes.close();
        }
    }

    /// From where the cursor stands: the first record of the key that changed its value. The cursor
    /// is left there.
    static @Nullable WriteRecord firstChange(Cursor cursor, ByteSlice prefix) {
        while (standsOn(cursor, prefix)) {
            WriteRecord record = WriteRecord.decode(cursor.value());
            switch (record.kind()) {
                case PUT, DELETE -> {
                    return record;
                }
                case LOCK, ROLLBACK -> {
                    if (record.lastChange() == null) {
                        cursor.next();
                    } else {
                        cursor.seek(VersionKey.withTimestamp(prefix, record.lastChange()));
                    }
                }
            }
        }
        return null;
    }

    /// What a record makes of the key's value; null after a DELETE.
    static @Nullable ByteSlice value(
            EngineSnapshot snapshot, ByteSlice prefix, WriteRecord record) {
        return switch (record.kind()) {
            case PUT -> {
                if (record.shortValue() != null) {
                    yield record.shortValue();
                }
                ByteSlice at = VersionKey.withTimestamp(prefix, record.start());
                yield Check.present(
                        snapshot.get(Family.DEFAULT, at), "a PUT has its value here or in DEFAULT");
            }
            case DELETE, LOCK, ROLLBACK -> null;
        };
    }

    /// What the key's value will be once the lock's transaction is committed there.
    static @Nullable ByteSlice value(EngineSnapshot snapshot, ByteSlice prefix, LockRecord lock) {
        return value(snapshot, prefix, WriteRecord.committing(lock));
    }

    static boolean standsOn(Cursor cursor, ByteSlice prefix) {
        return cursor.valid() && VersionKey.isOf(cursor.key(), prefix);
    }

    private static Version version(Cursor cursor) {
        return new Version(VersionKey.timestamp(cursor.key()), WriteRecord.decode(cursor.value()));
    }

    private Cursor writes(ByteSlice prefix) {
        if (writes == null) {
            ByteSlice end = range.end();
            writes =
                    new KeyCursor(
                            snapshot,
                            VersionKey.prefix(range.start()),
                            end == null ? null : VersionKey.prefix(end));
        }
        return writes.of(prefix);
    }
}
