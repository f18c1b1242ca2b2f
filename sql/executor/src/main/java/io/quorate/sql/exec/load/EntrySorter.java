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
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Sorts the keys of one index with their values, on disk if need be. Equal keys stay in the order they came.
///
/// A row of the sort is a key, a value and notes. Or it is a [block][PostingBlocks]: its first key, NULL, the value and the
/// other keys.
public final class EntrySorter implements AutoCloseable {
    private static final @Nullable Object[] NO_NOTES = new Object[0];
    private static final int NOTES = 2;
    private static final int BLOCK_VALUE = 2;
    private static final int BLOCK = 3;

    private final Sorter sorter;
    private final PostingBlocks blocks;
    private @Nullable RowSource sorted;

    /// The sort's next row.
    private @Nullable Object @Nullable [] ahead;

    /// The block that is being read. Single entries may lie between its keys.
    private PostingBlocks.@Nullable Cursor block;

    private @Nullable ByteSlice blockKey;
    private ByteSlice blockValue = ByteSlice.EMPTY;

    private ByteSlice key = ByteSlice.EMPTY;
    private ByteSlice value = ByteSlice.EMPTY;

    /// The row of the current entry; null for an entry of a block.
    private @Nullable Object @Nullable [] single;

    private boolean isRepeated;

    public EntrySorter(Workspace workspace) {
        sorter = new Sorter(workspace, new KeyOrder());
        blocks = new PostingBlocks(workspace, this::addBlock);
    }

    public void add(IndexEntry entry) {
        if (!blocks.tryAdd(entry)) {
            add(entry.key(), entry.value(), NO_NOTES);
        }
    }

    /// @param notes SQL values that stay with the entry
    public void add(ByteSlice key, ByteSlice value, @Nullable Object[] notes) {
        @Nullable Object[] row = new Object[NOTES + notes.length];
        row[0] = key;
        row[1] = value;
        System.arraycopy(notes, 0, row, NOTES, notes.length);
        sorter.add(row);
    }

    private void addBlock(ByteSlice firstKey, ByteSlice value, @Nullable ByteSlice rest) {
        if (rest == null) {
            add(firstKey, value, NO_NOTES);
        } else {
            sorter.add(new @Nullable Object[] {firstKey, null, value, rest});
        }
    }

    /// Moves to the next entry in key order; false at the end. Nothing is added after the first call.
    public boolean next() {
        if (sorted == null) {
            blocks.flush();
            blocks.close();
            sorted = sorter.sorted();
            ahead = sorted.next();
        }
        Cancellation.step();
        ByteSlice previous = key;
        @Nullable Object[] row = ahead;
        if (block != null
                && blockKey != null
                && (row == null || blockKey.compareTo(bytesAt(row, 0)) <= 0)) {
            key = blockKey;
            value = blockValue;
            single = null;
            blockKey = block.next();
        } else if (row != null) {
            moveTo(row);
            ahead = sorted.next();
        } else {
            return false;
        }
        isRepeated = key.equals(previous);
        return true;
    }

    private void moveTo(@Nullable Object[] row) {
        key = bytesAt(row, 0);
        if (row[1] != null) {
            value = bytesAt(row, 1);
            single = row;
            return;
        }
        Check.that(blockKey == null, "blocks do not overlap");
        value = bytesAt(row, BLOCK_VALUE);
        single = null;
        blockValue = value;
        block = new PostingBlocks.Cursor(key, bytesAt(row, BLOCK));
        blockKey = block.next();
    }

    public ByteSlice key() {
        return key;
    }

    public ByteSlice value() {
        return value;
    }

    public @Nullable Object[] notes() {
        return single == null ? NO_NOTES : Arrays.copyOfRange(single, NOTES, single.length);
    }

    /// Whether the entry before this one had the same key.
    public boolean isRepeated() {
        return isRepeated;
    }

    @Override
    public void close() {
        blocks.close();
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
