package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Groups the entries of each term into blocks, so that a sort handles a block where it would handle each entry.
///
/// It takes entries only while their references ascend. So the keys of a block ascend, and no two blocks overlap.
///
/// A block is the start that its keys share, and then each reference after its length in one byte. The open blocks are in a
/// hash table of plain arrays, because cache misses are most of the cost of adding an entry.
final class PostingBlocks implements AutoCloseable {
    private static final int REFERENCES_BYTES_MAX = 4 << 10;
    private static final int REFERENCE_BYTES_MAX = 0xff;

    /// Of all open blocks. The rest of the quota is left to the sort.
    private static final long HELD_BYTES_MAX = 32 << 20;

    private static final int QUOTA_PARTS = 2;

    /// What an open block takes besides its bytes, with its share of the table.
    private static final int OPEN_BYTES = 96;

    private static final int FIRST_SLOTS = 64;
    private static final byte[] FREE = new byte[0];

    /// The fields of a slot in `fields`.
    private static final int HASH = 0;

    private static final int TERM_END = 1;
    private static final int LENGTH = 2;
    private static final int FIELDS = 3;

    /// Takes the finished blocks, in no order.
    interface Sink {
        /// @param block for a [Cursor]; null if the entry is alone
        void add(ByteSlice firstKey, ByteSlice value, @Nullable ByteSlice block);
    }

    private final Sink sink;
    private final Account memory;
    private final long heldBytesMax;
    private byte[][] blocks = freeSlots(FIRST_SLOTS);
    private int[] fields = new int[FIELDS * FIRST_SLOTS];

    /// All entries of a term have one value.
    private @Nullable ByteSlice[] values = new ByteSlice[FIRST_SLOTS];

    private int terms;
    private long usedBytes;
    private ByteSlice lastReference = ByteSlice.EMPTY;

    PostingBlocks(Workspace workspace, Sink sink) {
        this.sink = sink;
        memory = workspace.spillable();
        heldBytesMax = Math.min(HELD_BYTES_MAX, workspace.quotaBytes() / QUOTA_PARTS);
    }

    /// False if the entry has no term, comes out of order, or has a long reference.
    boolean tryAdd(IndexEntry entry) {
        int termEnd = entry.termEnd();
        if (termEnd == 0) {
            return false;
        }
        ByteSlice reference = entry.key().slice(termEnd);
        if (reference.length() > REFERENCE_BYTES_MAX || reference.compareTo(lastReference) < 0) {
            return false;
        }
        lastReference = reference;
        append(slotOf(entry.key().slice(0, termEnd), entry.value()), reference);
        // The memory stays taken across flushes, or the sort would get it and blocks would shrink.
        long missing = usedBytes - memory.heldBytes();
        if (missing > 0 && (usedBytes > heldBytesMax || !memory.tryTake(missing))) {
            flush();
        } else if (2 * terms > blocks.length) {
            growTable();
        }
        return true;
    }

    /// Opens a block if the term has none.
    private int slotOf(ByteSlice term, ByteSlice value) {
        int hash = term.hashCode();
        int slot = hash & (blocks.length - 1);
        for (; blocks[slot].length > 0; slot = (slot + 1) & (blocks.length - 1)) {
            if (fields[FIELDS * slot + HASH] == hash
                    && ByteSlice.wrap(blocks[slot], 0, fields[FIELDS * slot + TERM_END])
                            .equals(term)) {
                return slot;
            }
        }
        blocks[slot] = term.toByteArray();
        fields[FIELDS * slot + HASH] = hash;
        fields[FIELDS * slot + TERM_END] = term.length();
        fields[FIELDS * slot + LENGTH] = term.length();
        values[slot] = value;
        terms++;
        usedBytes += OPEN_BYTES + term.length();
        return slot;
    }

    private void append(int slot, ByteSlice reference) {
        int lengthMax = fields[FIELDS * slot + TERM_END] + REFERENCES_BYTES_MAX;
        if (fields[FIELDS * slot + LENGTH] + 1 + reference.length() > lengthMax) {
            finish(slot);
        }
        int start = fields[FIELDS * slot + LENGTH];
        int end = start + 1 + reference.length();
        byte[] block = blocks[slot];
        if (end > block.length) {
            int capacity = Math.clamp(2L * block.length, end, lengthMax);
            usedBytes += capacity - block.length;
            block = Arrays.copyOf(block, capacity);
            blocks[slot] = block;
        }
        block[start] = (byte) reference.length();
        reference.copyTo(block, start + 1);
        fields[FIELDS * slot + LENGTH] = end;
    }

    private void growTable() {
        byte[][] oldBlocks = blocks;
        int[] oldFields = fields;
        @Nullable ByteSlice[] oldValues = values;
        newTable(2 * oldBlocks.length);
        for (int old = 0; old < oldBlocks.length; old++) {
            if (oldBlocks[old].length > 0) {
                int slot = oldFields[FIELDS * old + HASH] & (blocks.length - 1);
                while (blocks[slot].length > 0) {
                    slot = (slot + 1) & (blocks.length - 1);
                }
                blocks[slot] = oldBlocks[old];
                values[slot] = oldValues[old];
                System.arraycopy(oldFields, FIELDS * old, fields, FIELDS * slot, FIELDS);
            }
        }
    }

    private void newTable(int slots) {
        blocks = freeSlots(slots);
        fields = new int[FIELDS * slots];
        values = new ByteSlice[slots];
    }

    private static byte[][] freeSlots(int count) {
        byte[][] slots = new byte[count][];
        Arrays.fill(slots, FREE);
        return slots;
    }

    /// Finishes all open blocks.
    void flush() {
        for (int slot = 0; slot < blocks.length; slot++) {
            if (blocks[slot].length > 0) {
                finish(slot);
                blocks[slot] = FREE;
            }
        }
        clear();
    }

    private void clear() {
        newTable(FIRST_SLOTS);
        terms = 0;
        usedBytes = 0;
    }

    /// Hands over the entries of a block, of which it has at least one, and leaves it open for its term.
    private void finish(int slot) {
        Cancellation.step();
        ByteSlice block = ByteSlice.wrap(blocks[slot], 0, fields[FIELDS * slot + LENGTH]);
        int termEnd = fields[FIELDS * slot + TERM_END];
        int firstLength = block.get(termEnd) & 0xff;
        int firstEnd = termEnd + 1 + firstLength;
        fields[FIELDS * slot + LENGTH] = termEnd;
        sink.add(
                block.slice(0, termEnd).concat(block.slice(termEnd + 1, firstEnd)),
                Check.present(values[slot], "an open block has a value"),
                firstEnd == block.length()
                        ? null
                        : ByteSlice.of(firstLength).concat(block.slice(firstEnd)));
    }

    @Override
    public void close() {
        clear();
        memory.close();
    }

    /// The keys of a block after its first.
    static final class Cursor {
        private final ByteReader in;
        private final ByteSlice term;

        /// @param block the length of the first key's reference, and the other references
        Cursor(ByteSlice firstKey, ByteSlice block) {
            in = new ByteReader(block);
            term = firstKey.slice(0, firstKey.length() - (in.getByte() & 0xff));
        }

        /// Null after the last.
        @Nullable ByteSlice next() {
            return in.remaining() == 0 ? null : term.concat(in.getRaw(in.getByte() & 0xff));
        }
    }
}
