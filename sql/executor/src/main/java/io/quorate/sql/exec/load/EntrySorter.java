package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.spill.KeyMerge;
import io.quorate.sql.exec.spill.KeySorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import org.jspecify.annotations.Nullable;

/// Sorts the keys of one index with their values, on disk if need be. Equal keys stay in the order they came.
///
/// A [block][PostingBlocks] is sorted as its first entry, with the notes NULL and its other keys.
public final class EntrySorter implements AutoCloseable {
    private static final @Nullable Object[] NO_NOTES = new Object[0];

    private final KeySorter sorter;
    private final PostingBlocks blocks;
    private boolean hasBlocks;
    private @Nullable KeyMerge sorted;
    private boolean hasSorted;

    /// Whether the current entry is that of `sorted`. Otherwise that one is still to come.
    private boolean isTaken = true;

    /// The block that is being read. Single entries may lie between its keys.
    private PostingBlocks.@Nullable Cursor block;

    private @Nullable ByteSlice blockKey;
    private ByteSlice blockValue = ByteSlice.EMPTY;

    private ByteSlice key = ByteSlice.EMPTY;
    private ByteSlice value = ByteSlice.EMPTY;
    private boolean isOfBlock;
    private boolean isRepeated;

    public EntrySorter(Workspace workspace) {
        sorter = new KeySorter(workspace, Keys.INDEX_PREFIX_BYTES);
        blocks = new PostingBlocks(workspace, this::addBlock);
    }

    public void add(TableRows.IndexEntry entry) {
        if (!blocks.tryAdd(entry)) {
            add(entry.key(), entry.value(), NO_NOTES);
        }
    }

    /// @param notes SQL values that stay with the entry; the first is not NULL
    public void add(ByteSlice key, ByteSlice value, @Nullable Object[] notes) {
        sorter.add(key, value, notes);
    }

    private void addBlock(ByteSlice firstKey, ByteSlice value, @Nullable ByteSlice rest) {
        hasBlocks = true;
        sorter.add(firstKey, value, rest == null ? NO_NOTES : new @Nullable Object[] {null, rest});
    }

    /// Moves to the next entry in key order; false at the end. Nothing is added after the first call.
    public boolean next() {
        if (sorted == null) {
            blocks.flush();
            blocks.close();
            sorted = sorter.sorted();
        }
        Cancellation.step();
        if (isTaken) {
            hasSorted = sorted.next();
            isTaken = false;
        }
        ByteSlice previous = key;
        if (block != null
                && blockKey != null
                && (!hasSorted || blockKey.compareTo(sorted.key()) <= 0)) {
            key = blockKey;
            value = blockValue;
            isOfBlock = true;
            blockKey = block.next();
        } else if (hasSorted) {
            take(sorted);
        } else {
            return false;
        }
        isRepeated = key.equals(previous);
        return true;
    }

    private void take(KeyMerge entry) {
        isTaken = true;
        key = entry.key();
        value = entry.value();
        @Nullable Object[] notes = hasBlocks ? sorter.notesOf(entry) : NO_NOTES;
        isOfBlock = notes.length > 0 && notes[0] == null;
        if (isOfBlock) {
            Check.that(blockKey == null, "blocks do not overlap");
            blockValue = value;
            block =
                    new PostingBlocks.Cursor(
                            key, (ByteSlice) Check.present(notes[1], "a block has keys"));
            blockKey = block.next();
        }
    }

    public ByteSlice key() {
        return key;
    }

    public ByteSlice value() {
        return value;
    }

    public @Nullable Object[] notes() {
        return sorted == null || isOfBlock ? NO_NOTES : sorter.notesOf(sorted);
    }

    /// Whether the entry before this one had the same key.
    public boolean isRepeated() {
        return isRepeated;
    }

    @Override
    public void close() {
        sorted = null;
        blocks.close();
        sorter.close();
    }
}
