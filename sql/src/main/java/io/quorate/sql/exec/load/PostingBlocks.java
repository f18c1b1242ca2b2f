package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Groups the entries of each term into blocks, so that a sort handles a block where it would handle each entry.
///
/// It takes entries only while their references ascend. So the keys of a block ascend, and no two blocks overlap.
final class PostingBlocks implements AutoCloseable {
    private static final int BLOCK_BYTES_MAX = 4 << 10;

    /// Of all open blocks. The rest of the quota is left to the sort.
    private static final long HELD_BYTES_MAX = 32 << 20;

    private static final int QUOTA_PARTS = 2;

    /// What an open block takes besides its first key and its references.
    private static final int OPEN_BYTES = 224;

    /// Takes the finished blocks, in no order.
    interface Sink {
        /// @param block for a [Cursor]; null if the entry is alone
        void add(ByteSlice firstKey, ByteSlice value, @Nullable ByteSlice block);
    }

    private final Sink sink;
    private final Account memory;
    private final long heldBytesMax;
    private Map<ByteSlice, Open> byTerm = new HashMap<>();
    private long usedBytes;
    private ByteSlice lastReference = ByteSlice.EMPTY;

    /// A block is the length of the keys' common start, and the references after the first.
    private static final class Open {
        final IndexEntry first;
        final int firstBytes;
        @Nullable ByteWriter block;

        Open(IndexEntry first) {
            this.first = first;
            firstBytes = OPEN_BYTES + first.key().length();
        }

        long bytes() {
            return (long) firstBytes + (block == null ? 0 : block.backingArray().length);
        }
    }

    PostingBlocks(Workspace workspace, Sink sink) {
        this.sink = sink;
        memory = workspace.spillable();
        heldBytesMax = Math.min(HELD_BYTES_MAX, workspace.quotaBytes() / QUOTA_PARTS);
    }

    /// False if the entry has no term, or comes out of order.
    boolean tryAdd(IndexEntry entry) {
        int termEnd = entry.termEnd();
        if (termEnd == 0) {
            return false;
        }
        ByteSlice reference = entry.key().slice(termEnd);
        if (reference.compareTo(lastReference) < 0) {
            return false;
        }
        lastReference = reference;
        ByteSlice term = entry.key().slice(0, termEnd);
        Open open = byTerm.get(term);
        if (open == null) {
            open = new Open(entry);
            byTerm.put(term, open);
        } else {
            usedBytes -= open.bytes();
            ByteWriter block = open.block;
            if (block == null) {
                block = new ByteWriter(64);
                block.putVarInt(termEnd);
                open.block = block;
            }
            block.putBytes(reference);
            if (block.length() + ByteWriter.sizeOf(reference) > BLOCK_BYTES_MAX) {
                byTerm.remove(term);
                finish(open);
                return true;
            }
        }
        usedBytes += open.bytes();
        // The memory stays taken across flushes, or the sort would get it and blocks would shrink.
        long missing = usedBytes - memory.heldBytes();
        if (missing > 0 && (usedBytes > heldBytesMax || !memory.tryTake(missing))) {
            flush();
        }
        return true;
    }

    /// Finishes all open blocks.
    void flush() {
        Map<ByteSlice, Open> all = byTerm;
        byTerm = new HashMap<>();
        usedBytes = 0;
        all.values().forEach(this::finish);
    }

    private void finish(Open open) {
        Cancellation.step();
        ByteWriter block = open.block;
        sink.add(open.first.key(), open.first.value(), block == null ? null : block.toSlice());
    }

    @Override
    public void close() {
        byTerm = new HashMap<>();
        memory.close();
    }

    /// The keys of a block after its first.
    static final class Cursor {
        private final ByteReader in;
        private final ByteSlice term;

        Cursor(ByteSlice firstKey, ByteSlice block) {
            in = new ByteReader(block);
            term = firstKey.slice(0, in.getVarInt());
        }

        /// Null after the last.
        @Nullable ByteSlice next() {
            return in.remaining() == 0 ? null : term.concat(in.getBytes());
        }
    }
}
