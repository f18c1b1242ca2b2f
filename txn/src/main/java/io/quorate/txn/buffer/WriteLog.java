package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.call.ListView;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes in the order in which they came, numbered from 0 and packed into few arrays: the collector
/// would be busy for hundreds of milliseconds with the objects of a million writes.
///
/// ```
/// write := floor (8 bytes) replaced, errors, length of key, length of value (4 bytes each) key value
/// ```
///
/// A spilled value has the length -2, and its position in the file (8 bytes) and length (4 bytes) in its place.
///
/// *errors* is four times the number of errors kept so far, plus 1 if the last of them is this write's, and plus 2 if its key is new.
///
/// Bytes are never written to again, whatever is taken back: slices of them are handed out.
final class WriteLog {
    static final int NONE = -1;

    /// What stands in the place of a spilled value.
    static final int SPILLED_BYTES = 12;

    private static final int SPILLED = -2;
    private static final int REPLACED = 8;
    private static final int ERRORS = 12;
    private static final int KEY_LENGTH = 16;
    private static final int VALUE_LENGTH = 20;
    private static final int HEADER_BYTES = 24;

    // The lowest bits of the field ERRORS.
    private static final int HAS_ERROR = 1;
    private static final int IS_NEW = 2;
    private static final int FLAG_BITS = 2;
    private static final int FIRST_CHUNK_BYTES = 256;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int FIRST_PLACES = 4;
    private static final long[] NO_PLACES = {};

    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final List<byte[]> chunks = new ArrayList<>(0);

    /// Of the last chunk.
    private int usedBytes;

    /// Where each write is: its chunk, and its first byte there.
    private long[] places = NO_PLACES;

    private int size;

    /// The errors of writes whose keys must not exist.
    private final List<DuplicateError> duplicates = new ArrayList<>(0);

    private final @Nullable Supplier<SpillFile> files;
    private @Nullable SpillFile file;

    /// Gives the value that is read, for a key and the value that was added.
    private @Nullable BinaryOperator<ByteSlice> mapping;

    /// @param files makes the file for spilled values; null where none spill
    WriteLog(@Nullable Supplier<SpillFile> files) {
        this.files = files;
    }

    int size() {
        return size;
    }

    boolean canSpill() {
        return files != null;
    }

    /// Writes a value to the file. Returns what is to be added in its place, followed by [#markSpilled].
    ByteSlice spill(ByteSlice value) {
        if (file == null) {
            file = Check.present(files, "this log can spill").get();
        }
        byte[] place = new byte[SPILLED_BYTES];
        LONGS.set(place, 0, file.append(value));
        INTS.set(place, Long.BYTES, value.length());
        return ByteSlice.wrap(place);
    }

    /// The value of the last write came from [#spill].
    void markSpilled() {
        INTS.set(chunkOf(size - 1), offsetOf(size - 1) + VALUE_LENGTH, SPILLED);
    }

    /// The last write is [new][Write#isNew].
    void markNew() {
        INTS.set(chunkOf(size - 1), offsetOf(size - 1) + ERRORS, header(size - 1, ERRORS) | IS_NEW);
    }

    /// Spilled values cannot be read afterwards.
    void deleteFile() {
        if (file != null) {
            file.delete();
        }
    }

    /// Adds a write.
    ///
    /// @param replaced the number of the key's write before; [#NONE] if there was none
    void add(
            ByteSlice key,
            @Nullable ByteSlice value,
            @Nullable DuplicateError duplicate,
            Timestamp floor,
            int replaced) {
        int valueLength = value == null ? 0 : value.length();
        int length = HEADER_BYTES + key.length() + valueLength;
        if (chunks.isEmpty() || chunks.getLast().length - usedBytes < length) {
            int usual =
                    chunks.isEmpty()
                            ? FIRST_CHUNK_BYTES
                            : (int) Math.min(CHUNK_BYTES, 2L * chunks.getLast().length);
            chunks.add(new byte[Math.max(usual, length)]);
            usedBytes = 0;
        }
        byte[] chunk = chunks.getLast();
        int at = usedBytes;
        LONGS.set(chunk, at, floor.value());
        INTS.set(chunk, at + REPLACED, replaced);
        if (duplicate != null
                && (duplicates.isEmpty() || !duplicates.getLast().equals(duplicate))) {
            duplicates.add(duplicate);
        }
        int errors = duplicates.size() << FLAG_BITS | (duplicate == null ? 0 : HAS_ERROR);
        INTS.set(chunk, at + ERRORS, errors);
        INTS.set(chunk, at + KEY_LENGTH, key.length());
        INTS.set(chunk, at + VALUE_LENGTH, value == null ? NONE : valueLength);
        key.copyTo(chunk, at + HEADER_BYTES);
        if (value != null) {
            value.copyTo(chunk, at + HEADER_BYTES + key.length());
        }
        usedBytes += length;
        if (size == places.length) {
            places = Arrays.copyOf(places, Math.max(FIRST_PLACES, 2 * size));
        }
        places[size++] = (long) (chunks.size() - 1) << Integer.SIZE | at;
    }

    /// Takes back all writes from a number on.
    void cut(int newSize) {
        int errorsKept = newSize == 0 ? 0 : header(newSize - 1, ERRORS) >>> FLAG_BITS;
        duplicates.subList(errorsKept, duplicates.size()).clear();
        int chunksKept = newSize == 0 ? 0 : (int) (places[newSize - 1] >>> Integer.SIZE) + 1;
        if (newSize < size) {
            chunks.subList(chunksKept, chunks.size()).clear();
            usedBytes = chunks.isEmpty() ? 0 : chunks.getLast().length;
        }
        size = newSize;
    }

    Write get(int write) {
        return new Write(key(write), value(write), duplicate(write), floor(write), isNew(write));
    }

    /// These writes, made anew whenever one is asked for. Only until some are taken back.
    List<Write> view(int[] writes) {
        return new ListView<>(writes.length, index -> get(writes[index]));
    }

    /// As [#view], the keys alone.
    List<ByteSlice> keys(int[] writes) {
        return new ListView<>(writes.length, index -> key(writes[index]));
    }

    ByteSlice key(int write) {
        return ByteSlice.wrap(
                chunkOf(write), offsetOf(write) + HEADER_BYTES, header(write, KEY_LENGTH));
    }

    /// Compares the key of a write with another key.
    int compareKey(int write, ByteSlice key) {
        byte[] chunk = chunkOf(write);
        int at = offsetOf(write);
        return -key.compareToRange(
                chunk, at + HEADER_BYTES, (int) INTS.get(chunk, at + KEY_LENGTH));
    }

    void mapValues(BinaryOperator<ByteSlice> newMapping) {
        mapping = newMapping;
    }

    /// Null if the key is deleted.
    @Nullable ByteSlice value(int write) {
        ByteSlice added = addedValue(write);
        return added == null || mapping == null ? added : mapping.apply(key(write), added);
    }

    private @Nullable ByteSlice addedValue(int write) {
        int length = header(write, VALUE_LENGTH);
        int at = offsetOf(write) + HEADER_BYTES + header(write, KEY_LENGTH);
        if (length == SPILLED) {
            return Check.present(file, "a spilled value has a file")
                    .read((long) LONGS.get(chunkOf(write), at), valueLength(write));
        }
        return length == NONE ? null : ByteSlice.wrap(chunkOf(write), at, length);
    }

    /// Zero if the key is deleted.
    int valueLength(int write) {
        int length = header(write, VALUE_LENGTH);
        int at = offsetOf(write) + HEADER_BYTES + header(write, KEY_LENGTH);
        return length == SPILLED
                ? (int) INTS.get(chunkOf(write), at + Long.BYTES)
                : Math.max(0, length);
    }

    /// How much of its value is in memory.
    int residentLength(int write) {
        return header(write, VALUE_LENGTH) == SPILLED ? SPILLED_BYTES : valueLength(write);
    }

    Timestamp floor(int write) {
        return new Timestamp((long) LONGS.get(chunkOf(write), offsetOf(write)));
    }

    /// Null if the key may exist.
    @Nullable DuplicateError duplicate(int write) {
        int errors = header(write, ERRORS);
        return (errors & HAS_ERROR) == 0 ? null : duplicates.get((errors >>> FLAG_BITS) - 1);
    }

    boolean isNew(int write) {
        return (header(write, ERRORS) & IS_NEW) != 0;
    }

    int replaced(int write) {
        return header(write, REPLACED);
    }

    private int header(int write, int field) {
        return (int) INTS.get(chunkOf(write), offsetOf(write) + field);
    }

    private byte[] chunkOf(int write) {
        return chunks.get((int) (places[write] >>> Integer.SIZE));
    }

    private int offsetOf(int write) {
        return (int) places[write];
    }
}
