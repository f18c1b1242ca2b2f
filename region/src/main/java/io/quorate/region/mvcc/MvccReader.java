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
import io.quorate.region.skip.KeyCursor;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads single keys of a region from one snapshot. Its cursor is made at the first need and used for
/// all keys. Close it before the snapshot. Not safe for several threads.
public final class MvccReader implements AutoCloseable {
    private final EngineSnapshot snapshot;
    private final KeyRange range;
    private final Retention retention;
    private final @Nullable HeldLocks held;
    private @Nullable KeyCursor writes;
    private @Nullable Newest lastNewest;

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
        boolean isExpected = expectedAt < expected.size() && expected.get(expectedAt).equals(key);
        return isExpected ? expectedLocks.get(expectedAt++) : snapshot.get(Family.LOCK, key);
    }

    /// Where the leader keeps pessimistic locks; only for who may write.
    public HeldLocks held() {
        return Check.present(held, "who writes knows all locks");
    }

    /// The lock whose transaction's fate the reader must learn before it can read the key.
    public @Nullable LockInfo blockingLock(ByteSlice key, ReadView view) {
        LockRecord lock = lock(key);
        return lock != null && view.isBlockedBy(lock) ? lock.info(key) : null;
    }

    /// What a reader sees of a key: a lock in his way, or else the value, if there is one.
    ///
    /// @param isLocked whether there is a lock at all
    public record Seen(@Nullable LockInfo blocking, @Nullable ByteSlice value, boolean isLocked) {}

    public Seen look(ByteSlice key, ReadView view) {
        LockRecord lock = lock(key);
        if (lock != null && view.isBlockedBy(lock)) {
            return new Seen(lock.info(key), null, true);
        }
        return new Seen(
                null,
                lock != null && view.seesThrough(lock)
                        ? value(snapshot, VersionKey.prefix(key), lock)
                        : valueAt(key, view.read()),
                lock != null);
    }

    /// The value visible at `read`, locks aside.
    public @Nullable ByteSlice valueAt(ByteSlice key, Timestamp read) {
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = writes(prefix);
        cursor.seek(VersionKey.withTimestamp(prefix, read));
        WriteRecord record = firstChange(cursor, prefix);
        return record == null ? null : value(snapshot, prefix, record);
    }

    /// The newest value, locks aside.
    public @Nullable ByteSlice newestValue(ByteSlice key) {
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
        Newest newest = newest(key);
        if (newest.version() == null || !newest.version().at().isAfter(floor)) {
            return null;
        }
        Version put = null;
        Cursor cursor = writes(newest.prefix());
        for (cursor.seek(newest.prefix()); standsOn(cursor, newest.prefix()); cursor.next()) {
            Version version = version(cursor);
            if (!version.at().isAfter(floor)) {
                break;
            }
            if (!version.isRollback() && version.record().mode().conflictsWith(mode)) {
                return version;
            }
            if (put == null && version.record().changesValue()) {
                put = version;
            }
        }
        return put != null && valueAt(key, floor) == null ? put : null;
    }

    /// The record that stands at exactly that timestamp.
    public @Nullable WriteRecord recordAt(ByteSlice key, Timestamp at) {
        Version newest = newest(key).version();
        if (newest == null || newest.at().isBefore(at)) {
            return null;
        }
        ByteSlice bytes = snapshot.get(Family.WRITE, VersionKey.encode(key, at));
        return bytes == null ? null : WriteRecord.decode(bytes);
    }

    /// When the key's value last changed up to `at`; zero if never.
    public Timestamp lastChange(ByteSlice key, Timestamp at) {
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = writes(prefix);
        cursor.seek(VersionKey.withTimestamp(prefix, at));
        return firstChange(cursor, prefix) == null
                ? Timestamp.ZERO
                : VersionKey.timestamp(cursor.key());
    }

    /// What the transaction that started at `start` left on the key: its commit or its rollback.
    public @Nullable Version recordOf(ByteSlice key, Timestamp start) {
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
            Cursor cursor = writes(prefix);
            cursor.seek(prefix);
            known = new Newest(key, prefix, standsOn(cursor, prefix) ? version(cursor) : null);
            lastNewest = known;
        }
        return known;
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
