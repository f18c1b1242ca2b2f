package io.quorate.sql.session.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.type.tid.RowPositions;
import io.quorate.sql.type.value.Tids;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The positions that a session has shown for values of `ctid`. Block numbers are unique in the cluster, so a position never
/// stands for two row versions. A transaction's positions last until it ends, and the newest ones longer.
public final class SessionPositions implements RowPositions, TransactionListener {
    private static final int BLOCKS_MAX = 32;
    private static final int BLOCKS_KEPT = 2;

    /// For each row: its end and its slots in the hash table.
    private static final int ROW_BYTES = 8;

    private final LongSupplier ids;
    private final Runnable requireGateway;
    private final Predicate<ByteSlice> isOutdated;
    private final Reservation memory;
    private final long bytesMax;

    /// The newest first.
    private final Deque<Block> blocks = new ArrayDeque<>(0);

    /// Whether a row of this transaction got no position.
    private boolean isFull;

    private boolean keepsAll;

    /// @param ids gives numbers that are unique in the cluster
    /// @param requireGateway throws unless the session is a client's own
    public SessionPositions(
            LongSupplier ids,
            MemoryAccount account,
            Runnable requireGateway,
            Predicate<ByteSlice> isOutdated) {
        this.isOutdated = isOutdated;
        this.ids = ids;
        this.requireGateway = requireGateway;
        memory = account.open("the positions of rows");
        bytesMax = account.bytesMax() / 2;
    }

    @Override
    public @Nullable Position positionOf(ByteSlice tid) {
        requireGateway.run();
        int hash = (int) Tids.checksum(tid);
        for (Block block : blocks) {
            int offset = block.slots[block.slotOf(tid, hash)];
            if (offset > 0) {
                return new Position(block.number, offset);
            }
        }
        boolean needsBlock = blocks.isEmpty() || blocks.getFirst().count == Position.OFFSET_MAX;
        long bytes = memory.bytes() + bytesOf(1, tid.length());
        isFull =
                isFull
                        || (needsBlock && blocks.size() == BLOCKS_MAX)
                        || bytes > bytesMax
                        || !memory.tryResize(bytes);
        if (isFull) {
            return null;
        }
        if (needsBlock) {
            blocks.addFirst(new Block(Position.RESERVED_START + ids.getAsLong()));
        }
        return blocks.getFirst().add(tid);
    }

    @Override
    public @Nullable ByteSlice rowAt(Position position) {
        requireGateway.run();
        for (Block block : blocks) {
            if (block.number == position.block() && position.offset() <= block.count) {
                return ByteSlice.wrap(block.get(position.offset()).toByteArray());
            }
        }
        return null;
    }

    @Override
    public boolean isOutdated(ByteSlice tid) {
        return isOutdated.test(tid);
    }

    @Override
    public void keepAll() {
        keepsAll = true;
    }

    @Override
    public void endTransaction(boolean committed) {
        if (keepsAll) {
            return;
        }
        isFull = false;
        while (blocks.size() > BLOCKS_KEPT
                || (!blocks.isEmpty() && memory.bytes() > bytesMax / 2)) {
            Block oldest = blocks.removeLast();
            memory.force(memory.bytes() - bytesOf(oldest.count, oldest.tids.length()));
        }
    }

    @Override
    public void beforeCommit() {
        // Positions are not stored.
    }

    @Override
    public void release(int savepointsLeft) {
        // Positions do not belong to a savepoint.
    }

    @Override
    public void rollbackTo(int savepointsBefore) {
        // A row version that was rolled back matches nothing.
    }

    /// A block's buffer may be half empty.
    private static long bytesOf(long rows, long tidBytes) {
        return rows * ROW_BYTES + 2 * tidBytes;
    }

    /// Values by their offset, from 1, with a hash table for the reverse.
    private static final class Block {
        private final long number;
        private final ByteWriter tids = new ByteWriter(64);
        private int[] ends = new int[8];

        /// Offsets by linear probing; 0 is free.
        private char[] slots = new char[16];

        private int count;

        Block(long number) {
            this.number = number;
        }

        ByteSlice get(int offset) {
            return ByteSlice.wrap(
                    tids.backingArray(), ends[offset - 1], ends[offset] - ends[offset - 1]);
        }

        /// The slot that has the value, or would take it.
        int slotOf(ByteSlice tid, int hash) {
            int slot = hash & (slots.length - 1);
            while (slots[slot] != 0 && !get(slots[slot]).equals(tid)) {
                slot = (slot + 1) & (slots.length - 1);
            }
            return slot;
        }

        Position add(ByteSlice tid) {
            if (++count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count);
                slots = new char[4 * count];
                IntStream.range(1, count).forEach(this::index);
            }
            tids.putRaw(tid);
            ends[count] = tids.length();
            index(count);
            return new Position(number, count);
        }

        private void index(int offset) {
            ByteSlice tid = get(offset);
            slots[slotOf(tid, (int) Tids.checksum(tid))] = (char) offset;
        }
    }
}
