package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The part of a key's stored state that answers nearly all reads and commands. It is what the row cache holds; its
/// encoding never leaves the process.
///
/// @param locks the key's value in LOCK
/// @param newest its first record in WRITE
/// @param change its first PUT or DELETE there
/// @param longValue one of its entries in DEFAULT, by start timestamp; usually the last one written
record KeyHead(
        @Nullable ByteSlice locks,
        @Nullable Stored newest,
        @Nullable Stored change,
        @Nullable Stored longValue) {
    static final KeyHead NONE = new KeyHead(null, null, null, null);

    /// A longer value is read from the engine.
    private static final int LONG_VALUE_BYTES_MAX = 3 << 10;

    private static final int HAS_LOCKS = 1;
    private static final int HAS_CHANGE = 2;
    private static final int HAS_OTHER_NEWEST = 4;
    private static final int HAS_LONG_VALUE = 8;

    /// An entry of the engine, with the timestamp that ends its key.
    record Stored(Timestamp at, ByteSlice bytes) {}

    /// Reads the records of a key.
    ///
    /// @param writes stands on the key's first record, or behind the key; left at its first change
    static KeyHead read(Cursor writes, ByteSlice prefix, @Nullable ByteSlice locks) {
        if (!MvccReader.standsOn(writes, prefix)) {
            return new KeyHead(locks, null, null, null);
        }
        Stored newest = stored(writes);
        if (WriteRecord.decode(newest.bytes()).changesValue()) {
            return new KeyHead(locks, newest, newest, null);
        }
        boolean hasChange = MvccReader.firstChange(writes, prefix) != null;
        return new KeyHead(locks, newest, hasChange ? stored(writes) : null, null);
    }

    private static Stored stored(Cursor writes) {
        return new Stored(VersionKey.timestamp(writes.key()), writes.value());
    }

    /// With the value of its newest change, where that stands in DEFAULT.
    KeyHead withValueFrom(EngineSnapshot snapshot, ByteSlice prefix) {
        WriteRecord record = change == null ? null : WriteRecord.decode(change.bytes());
        if (record == null
                || record.kind() != WriteRecord.Kind.PUT
                || record.shortValue() != null) {
            return this;
        }
        ByteSlice value =
                snapshot.get(Family.DEFAULT, VersionKey.withTimestamp(prefix, record.start()));
        // Whatever its length: the caller is about to need it. It is left out of the encoding.
        return value == null
                ? this
                : new KeyHead(locks, newest, change, new Stored(record.start(), value));
    }

    boolean hasRow() {
        return change != null && WriteRecord.decode(change.bytes()).kind() == WriteRecord.Kind.PUT;
    }

    boolean hasRecordAt(Timestamp at) {
        return (newest != null && newest.at().equals(at))
                || (change != null && change.at().equals(at));
    }

    KeyHead withLocks(@Nullable ByteSlice newLocks) {
        return new KeyHead(newLocks, newest, change, longValue);
    }

    KeyHead withLongValue(Timestamp start, ByteSlice value) {
        return new KeyHead(locks, newest, change, new Stored(start, value));
    }

    KeyHead withRecord(Timestamp at, ByteSlice bytes) {
        Stored record = new Stored(at, bytes);
        boolean isNewestChange = isLatest(at, change) && WriteRecord.decode(bytes).changesValue();
        return new KeyHead(
                locks,
                isLatest(at, newest) ? record : newest,
                isNewestChange ? record : change,
                longValue);
    }

    private static boolean isLatest(Timestamp at, @Nullable Stored known) {
        return known == null || !at.isBefore(known.at());
    }

    /// What a reader sees of the key; null if that takes an older version, or a value that is not here.
    MvccReader.@Nullable Seen seenBy(ByteSlice key, ReadView view) {
        if (locks != null) {
            LockRecord lock = LockRecord.decode(locks);
            if (view.isBlockedBy(lock)) {
                return new MvccReader.Seen(lock.info(key), null);
            }
            if (view.seesThrough(lock)) {
                return seen(WriteRecord.committing(lock));
            }
        }
        return versionAt(view.read());
    }

    /// As [#seenBy], locks aside.
    MvccReader.@Nullable Seen versionAt(Timestamp read) {
        if (change == null) {
            return new MvccReader.Seen(null, null);
        }
        return change.at().isAfter(read) ? null : seen(WriteRecord.decode(change.bytes()));
    }

    private MvccReader.@Nullable Seen seen(WriteRecord record) {
        if (record.kind() != WriteRecord.Kind.PUT || record.shortValue() != null) {
            return new MvccReader.Seen(null, record.shortValue());
        }
        return longValue != null && longValue.at().equals(record.start())
                ? new MvccReader.Seen(null, longValue.bytes())
                : null;
    }

    ByteSlice encode() {
        Stored other =
                newest == null || (change != null && change.at().equals(newest.at()))
                        ? null
                        : newest;
        Stored value =
                longValue == null || longValue.bytes().length() > LONG_VALUE_BYTES_MAX
                        ? null
                        : longValue;
        ByteWriter out =
                new ByteWriter(
                        8
                                + (locks == null ? 0 : locks.length())
                                + length(change)
                                + length(other)
                                + length(value));
        out.putByte(
                (locks == null ? 0 : HAS_LOCKS)
                        | (change == null ? 0 : HAS_CHANGE)
                        | (other == null ? 0 : HAS_OTHER_NEWEST)
                        | (value == null ? 0 : HAS_LONG_VALUE));
        if (locks != null) {
            out.putBytes(locks);
        }
        write(change, out);
        write(other, out);
        write(value, out);
        return out.intoSlice();
    }

    static KeyHead decode(ByteSlice bytes) {
        if (bytes.isEmpty()) {
            return NONE;
        }
        ByteReader in = new ByteReader(bytes);
        int flags = in.getByte();
        ByteSlice locks = (flags & HAS_LOCKS) == 0 ? null : in.getBytes();
        Stored change = (flags & HAS_CHANGE) == 0 ? null : readStored(in);
        Stored newest = (flags & HAS_OTHER_NEWEST) == 0 ? change : readStored(in);
        return new KeyHead(
                locks, newest, change, (flags & HAS_LONG_VALUE) == 0 ? null : readStored(in));
    }

    private static int length(@Nullable Stored stored) {
        return stored == null ? 0 : Long.BYTES + Integer.BYTES + stored.bytes().length();
    }

    private static void write(@Nullable Stored stored, ByteWriter out) {
        if (stored != null) {
            out.putLong(stored.at().value());
            out.putBytes(stored.bytes());
        }
    }

    private static Stored readStored(ByteReader in) {
        return new Stored(new Timestamp(in.getLong()), in.getBytes());
    }
}
