package io.quorate.txn.leaf;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.LockLog.Entry;
import io.quorate.txn.buffer.MutationBuffer.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The encoding of what [Seed] and [Delta] have in common (docs/internals/rpc.md).
final class Entries {
    /// Numbered by position.
    private static final List<RowLock> MODES =
            List.of(RowLock.KEY_SHARE, RowLock.SHARE, RowLock.NO_KEY_UPDATE, RowLock.UPDATE);

    /// Precedes the value of a [new][Write#isNew] write, in place of the byte that says whether there is a value.
    private static final int NEW_VALUE = 2;

    private Entries() {}

    static void putWrites(
            List<Write> writes, Function<DuplicateError, ByteSlice> duplicates, ByteWriter out) {
        putList(
                writes,
                out,
                write -> {
                    DuplicateError duplicate = write.duplicate();
                    out.putBytes(write.key());
                    if (write.isNew()) {
                        out.putByte(NEW_VALUE);
                        out.putBytes(Check.present(write.value(), "a new key gets a value"));
                    } else {
                        putOptional(write.value(), out);
                    }
                    putOptional(duplicate == null ? null : duplicates.apply(duplicate), out);
                    out.putLong(write.floor().value());
                });
    }

    static List<Write> getWrites(Function<ByteSlice, DuplicateError> duplicates, ByteReader in) {
        return getList(
                in,
                () -> {
                    ByteSlice key = in.getBytes();
                    boolean isNew = in.skipIf(NEW_VALUE);
                    ByteSlice value = isNew ? in.getBytes() : getOptional(in);
                    ByteSlice duplicate = getOptional(in);
                    return new Write(
                            key,
                            value,
                            duplicate == null ? null : duplicates.apply(copyOf(duplicate)),
                            new Timestamp(in.getLong()),
                            isNew);
                });
    }

    static void putLocks(List<Entry> locks, ByteWriter out) {
        putList(
                locks,
                out,
                entry -> {
                    out.putBytes(entry.key());
                    out.putByte(MODES.indexOf(entry.lock().mode()));
                    out.putLong(entry.lock().since().value());
                });
    }

    static List<Entry> getLocks(ByteReader in) {
        return getList(
                in,
                () ->
                        new Entry(
                                in.getBytes(),
                                new HeldLock(getOneOf(MODES, in), new Timestamp(in.getLong()))));
    }

    static void putDependencies(List<Dependency> dependencies, ByteWriter out) {
        putList(
                dependencies,
                out,
                dependency -> {
                    out.putBytes(dependency.key());
                    out.putLong(dependency.start().value());
                    out.putLong(dependency.commit().value());
                    out.putBoolean(dependency.isQueued());
                });
    }

    static List<Dependency> getDependencies(ByteReader in) {
        return getList(
                in,
                () ->
                        new Dependency(
                                copyOf(in.getBytes()),
                                new Timestamp(in.getLong()),
                                new Timestamp(in.getLong()),
                                in.getBoolean()));
    }

    static void putRanges(List<KeyRange> ranges, ByteWriter out) {
        putList(
                ranges,
                out,
                range -> {
                    out.putBytes(range.start());
                    putOptional(range.end(), out);
                });
    }

    static List<KeyRange> getRanges(ByteReader in) {
        return getList(in, () -> new KeyRange(in.getBytes(), getOptional(in)));
    }

    static void putTimestamp(@Nullable Timestamp timestamp, ByteWriter out) {
        out.putLong(timestamp == null ? 0 : timestamp.value());
    }

    static @Nullable Timestamp getTimestamp(ByteReader in) {
        long value = in.getLong();
        return value == 0 ? null : new Timestamp(value);
    }

    static void putOptional(@Nullable ByteSlice bytes, ByteWriter out) {
        out.putBoolean(bytes != null);
        if (bytes != null) {
            out.putBytes(bytes);
        }
    }

    static @Nullable ByteSlice getOptional(ByteReader in) {
        return in.getBoolean() ? in.getBytes() : null;
    }

    static <T> T getOneOf(List<T> values, ByteReader in) {
        int number = in.getByte();
        if (number >= values.size()) {
            throw new CorruptBytes("no value of " + values + " has the number " + number);
        }
        return values.get(number);
    }

    static <T> void putList(List<T> items, ByteWriter out, Consumer<T> put) {
        out.putVarInt(items.size());
        items.forEach(put);
    }

    static <T> List<T> getList(ByteReader in, Supplier<T> get) {
        int count = in.getCount();
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(get.get());
        }
        return items;
    }

    /// For bytes that outlive their message.
    static ByteSlice copyOf(ByteSlice bytes) {
        return ByteSlice.wrap(bytes.toByteArray());
    }
}
