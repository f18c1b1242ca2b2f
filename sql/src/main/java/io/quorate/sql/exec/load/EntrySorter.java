package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.SortOrder;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.Keys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Sorts the keys of one index with their values, on disk if need be. Equal keys stay in the order they came.
public final class EntrySorter implements AutoCloseable {
    private static final @Nullable Object[] NO_NOTES = new Object[0];
    private static final int NOTES = 2;

    private final Sorter sorter;
    private @Nullable RowSource sorted;
    private @Nullable Object[] current = NO_NOTES;
    private boolean isRepeated;

    public EntrySorter(Workspace workspace) {
        sorter = new Sorter(workspace, new KeyOrder());
    }

    public void add(ByteSlice key, ByteSlice value) {
        add(key, value, NO_NOTES);
    }

    /// @param notes SQL values that stay with the entry
    public void add(ByteSlice key, ByteSlice value, @Nullable Object[] notes) {
        @Nullable Object[] row = new Object[NOTES + notes.length];
        row[0] = key;
        row[1] = value;
        System.arraycopy(notes, 0, row, NOTES, notes.length);
        sorter.add(row);
    }

    /// Moves to the next entry in key order; false at the end. Nothing is added after the first call.
    public boolean next() {
        if (sorted == null) {
            sorted = sorter.sorted();
        }
        Cancellation.step();
        @Nullable Object[] row = sorted.next();
        if (row == null) {
            return false;
        }
        isRepeated = current.length > 0 && key().equals(row[0]);
        current = row;
        return true;
    }

    public ByteSlice key() {
        return bytesAt(current, 0);
    }

    public ByteSlice value() {
        return bytesAt(current, 1);
    }

    public @Nullable Object[] notes() {
        return Arrays.copyOfRange(current, NOTES, current.length);
    }

    /// Whether the entry before this one had the same key.
    public boolean isRepeated() {
        return isRepeated;
    }

    @Override
    public void close() {
        sorter.close();
    }

    private static ByteSlice bytesAt(@Nullable Object[] row, int position) {
        return (ByteSlice) Check.present(row[position], "an entry has a key and a value");
    }

    private static final class KeyOrder implements SortOrder {
        @Override
        public int compare(@Nullable Object[] left, @Nullable Object[] right) {
            return bytesAt(left, 0).compareTo(bytesAt(right, 0));
        }

        @Override
        public boolean hasKeys() {
            return true;
        }

        /// Without the prefix that all share: the sort decides most comparisons by the first eight bytes.
        @Override
        public void writeKey(@Nullable Object[] row, ByteWriter out) {
            out.putRaw(bytesAt(row, 0).slice(Keys.INDEX_PREFIX_BYTES));
        }
    }
}
