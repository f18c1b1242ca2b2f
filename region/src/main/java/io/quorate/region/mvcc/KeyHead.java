package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The part of a key's stored state that answers nearly all reads and commands. It is what the row cache holds; its
/// encoding never leaves the process.
///
/// @param locks the key's value in LOCK
/// @param change the [entry][NewestSection] of its newest PUT or DELETE
/// @param prewritten the value that was last put into DEFAULT, until a change takes it
record KeyHead(
        @Nullable ByteSlice locks, @Nullable ByteSlice change, @Nullable Prewritten prewritten) {
    static final KeyHead NONE = new KeyHead(null, null, null);

    private static final int HAS_LOCKS = 1;
    private static final int HAS_CHANGE = 2;
    private static final int HAS_PREWRITTEN = 4;

    /// @param start of its transaction
    record Prewritten(Timestamp start, ByteSlice value) {}

    boolean hasRow() {
        return change != null && WriteRecord.isPut(NewestSection.record(change));
    }

    /// Whether its change refers to DEFAULT. The stored record has to be read then, since it may have the value inline.
    boolean lacksValue() {
        return change != null && WriteRecord.refersToValue(NewestSection.record(change));
    }

    boolean hasRecordAt(Timestamp at) {
        return change != null && NewestSection.commit(change).equals(at);
    }

    KeyHead withLocks(@Nullable ByteSlice newLocks) {
        return new KeyHead(newLocks, change, prewritten);
    }

    KeyHead withLongValue(Timestamp start, ByteSlice value) {
        return value.length() > ShortValue.STORED_BYTES_MAX
                ? this
                : new KeyHead(locks, change, new Prewritten(start, value));
    }

    /// @param record a PUT or DELETE
    KeyHead withChange(Timestamp at, ByteSlice record) {
        if (change != null && at.isBefore(NewestSection.commit(change))) {
            return this;
        }
        ByteSlice whole =
                WriteRecord.refersToValue(record)
                        ? completed(WriteRecord.decode(record)).encode()
                        : record;
        return new KeyHead(locks, NewestSection.entry(at, whole), null);
    }

    /// What a reader sees of the key; null if that takes an older version, or a value that is not here.
    MvccReader.@Nullable Seen seenBy(ByteSlice key, ReadView view) {
        if (locks != null) {
            LockRecord lock = view.lockToJudge(key, locks);
            if (view.isBlockedBy(key, lock)) {
                return new MvccReader.Seen(lock.info(key), null);
            }
            if (view.seesThrough(key, lock)) {
                WriteRecord record = completed(WriteRecord.committing(lock));
                return record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null
                        ? null
                        : new MvccReader.Seen(null, record.shortValue());
            }
        }
        if (change != null && NewestSection.commit(change).isAfter(view.read())) {
            return null;
        }
        ByteSlice value = change == null ? null : NewestSection.inlineValue(change);
        return value == null && hasRow() ? null : new MvccReader.Seen(null, value);
    }

    private WriteRecord completed(WriteRecord record) {
        return prewritten != null
                        && prewritten.start().equals(record.start())
                        && record.kind() == WriteRecord.Kind.PUT
                        && record.shortValue() == null
                ? record.withValue(prewritten.value())
                : record;
    }

    ByteSlice encode() {
        ByteWriter out =
                new ByteWriter(
                        1
                                + (locks == null ? 0 : ByteWriter.sizeOf(locks))
                                + (prewritten == null
                                        ? 0
                                        : Long.BYTES + ByteWriter.sizeOf(prewritten.value()))
                                + (change == null ? 0 : change.length()));
        out.putByte(
                (locks == null ? 0 : HAS_LOCKS)
                        | (change == null ? 0 : HAS_CHANGE)
                        | (prewritten == null ? 0 : HAS_PREWRITTEN));
        if (locks != null) {
            out.putBytes(locks);
        }
        if (prewritten != null) {
            out.putLong(prewritten.start().value());
            out.putBytes(prewritten.value());
        }
        if (change != null) {
            out.putRaw(change);
        }
        return out.intoSlice();
    }

    static KeyHead decode(ByteSlice bytes) {
        if (bytes.isEmpty()) {
            return NONE;
        }
        int flags = bytes.get(0);
        if (flags == HAS_CHANGE) {
            return new KeyHead(null, bytes.slice(1), null);
        }
        ByteReader in = new ByteReader(bytes.slice(1));
        ByteSlice locks = (flags & HAS_LOCKS) == 0 ? null : in.getBytes();
        Prewritten prewritten =
                (flags & HAS_PREWRITTEN) == 0
                        ? null
                        : new Prewritten(new Timestamp(in.getLong()), in.getBytes());
        return new KeyHead(
                locks,
                (flags & HAS_CHANGE) == 0 ? null : bytes.slice(bytes.length() - in.remaining()),
                prewritten);
    }
}
