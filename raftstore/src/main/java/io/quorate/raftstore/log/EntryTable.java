package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Where consecutive entries lie, in rings: 32 bytes an entry, side by side, and the data of those
/// that are held in memory.
final class EntryTable {
    /// Of each entry: its term, the segment, offset and length there, checksum and kind.
    private static final int FIELDS = 4;

    private static final int ENTRY_BYTES = FIELDS * Long.BYTES + Integer.BYTES;
    private static final int CAPACITY_MIN = 16;

    private static final int TERM = 0;
    private static final int SEQUENCE = 1;
    private static final int PLACE = 2;
    private static final int CHECK = 3;

    private long first = 1;
    private int size;
    private long bytes;
    private int head;
    private long[] fields = new long[0];
    private @Nullable ByteSlice[] cached = new @Nullable ByteSlice[0];

    long firstIndex() {
        return first;
    }

    /// One less than the first if empty.
    long lastIndex() {
        return first + size - 1;
    }

    /// The data of all entries together.
    long bytes() {
        return bytes;
    }

    /// The heap that the rings take, without the cached data.
    long heapBytes() {
        return (long) cached.length * ENTRY_BYTES;
    }

    boolean isEmpty() {
        return size == 0;
    }

    boolean contains(long index) {
        return index >= first && index <= lastIndex();
    }

    long term(long index) {
        return fields[slot(index) * FIELDS + TERM];
    }

    int kind(long index) {
        return (int) (fields[slot(index) * FIELDS + CHECK] >>> 32);
    }

    /// The entry's data if it is held in memory.
    @Nullable ByteSlice cached(long index) {
        return cached[slot(index)];
    }

    /// The segment that holds the entry.
    long sequence(long index) {
        return fields[slot(index) * FIELDS + SEQUENCE];
    }

    /// Where its data begins in the segment.
    int offset(long index) {
        return (int) (fields[slot(index) * FIELDS + PLACE] >>> 32);
    }

    /// How long its data is.
    int length(long index) {
        return lengthIn(slot(index));
    }

    /// CRC32C of its data.
    int checksum(long index) {
        return (int) fields[slot(index) * FIELDS + CHECK];
    }

    /// Adds the entry after the last one. Where it lies is told by [#locate].
    void append(long term, int kind, @Nullable ByteSlice data) {
        if (size == cached.length) {
            resize();
        }
        size++;
        int slot = slot(lastIndex());
        int at = slot * FIELDS;
        fields[at + TERM] = term;
        fields[at + PLACE] = 0;
        fields[at + CHECK] = (long) kind << 32;
        cached[slot] = data;
    }

    void locate(long index, long sequence, int offset, int length, int checksum) {
        int slot = slot(index);
        int at = slot * FIELDS;
        bytes += length - lengthIn(slot);
        fields[at + SEQUENCE] = sequence;
        fields[at + PLACE] = joined(offset, length);
        fields[at + CHECK] = joined((int) (fields[at + CHECK] >>> 32), checksum);
    }

    /// Lets go of the data in memory; it can still be read from its segment.
    void uncache(long index) {
        cached[slot(index)] = null;
    }

    /// Drops the entries from `index` on.
    void truncateFrom(long index) {
        Check.that(index >= first, "cannot cut at %d a table from %d", index, first);
        while (lastIndex() >= index) {
            int slot = slot(lastIndex());
            cached[slot] = null;
            bytes -= lengthIn(slot);
            size--;
        }
    }

    /// Drops the entries before `index`, which becomes the first one.
    void dropBefore(long index) {
        Check.that(index >= first, "a table's beginning %d does not go back to %d", first, index);
        while (size > 0 && first < index) {
            cached[head] = null;
            bytes -= lengthIn(head);
            head = head + 1 == cached.length ? 0 : head + 1;
            first++;
            size--;
        }
        first = index;
        shrinkIfSparse();
    }

    /// Empties the table; the next entry will have `index`.
    void restartAt(long index) {
        Arrays.fill(cached, null);
        size = 0;
        bytes = 0;
        head = 0;
        first = index;
        shrinkIfSparse();
    }

    private int lengthIn(int slot) {
        return (int) fields[slot * FIELDS + PLACE];
    }

    private static long joined(int high, int low) {
        return (long) high << 32 | (low & 0xffff_ffffL);
    }

    private int slot(long index) {
        long place = index - first;
        Check.that(
                place >= 0 && place < size, "entry %d is not in the table from %d", index, first);
        int slot = head + (int) place;
        return slot >= cached.length ? slot - cached.length : slot;
    }

    private void shrinkIfSparse() {
        if (cached.length > CAPACITY_MIN && size < cached.length / 4) {
            resize();
        }
    }

    private void resize() {
        int capacity = Math.max(CAPACITY_MIN, size + size / 2);
        fields = unrolled(fields, new long[capacity * FIELDS], FIELDS);
        cached = unrolled(cached, new @Nullable ByteSlice[capacity], 1);
        head = 0;
    }

    /// Copies a ring's entries to the beginning of another array of the same type.
    private <A> A unrolled(A ring, A target, int width) {
        int tail = Math.min(size, cached.length - head);
        System.arraycopy(ring, head * width, target, 0, tail * width);
        System.arraycopy(ring, 0, target, tail * width, (size - tail) * width);
        return target;
    }
}
