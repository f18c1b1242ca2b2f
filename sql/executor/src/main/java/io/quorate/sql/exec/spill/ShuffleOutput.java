package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.sql.row.LongValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Rows in parts by the hash of a key, on disk for whoever asks for them, also from other nodes. Written
/// by one thread, then, after [#finish], read by any.
///
/// No value may be an array or a record: their types would be known here only (see [RowCodec]).
public final class ShuffleOutput implements AutoCloseable {
    private final Account account;
    private final RowFile[] parts;
    private final ReentrantLock lock = new ReentrantLock();
    private long rows;

    /// Guarded by `lock`, as all reading.
    private boolean isClosed;

    /// @param account for these rows alone
    public ShuffleOutput(Account account, int count) {
        this.account = account;
        parts = new RowFile[count];
        for (int i = 0; i < count; i++) {
            parts[i] = account.newFile(RowCodec.sending());
        }
    }

    /// Rows of equal hashes come into the same part, here and on every other node.
    public void add(int hash, @Nullable Object[] row) {
        parts[partOf(hash, parts.length)].add(row);
        rows++;
    }

    /// By other bits than [Partitions] looks at, which may have to divide a part further.
    private static int partOf(int hash, int count) {
        int mixed = (hash ^ hash >>> 15) * 0x2C1B_3C6D;
        mixed = (mixed ^ mixed >>> 12) * 0x297A_2D39;
        return Math.floorMod(mixed ^ mixed >>> 15, count);
    }

    /// No more rows come.
    public void finish() {
        for (RowFile part : parts) {
            part.finish();
        }
    }

    public long rows() {
        return rows;
    }

    public long bytes() {
        return account.writtenBytes();
    }

    /// Some blocks of a part, for [BlockRows].
    public record Piece(List<ByteSlice> blocks, boolean isLast) {}

    /// Blocks from some number on, about so many bytes; null once all is deleted.
    public @Nullable Piece read(int part, int from, long bytesMax) {
        lock.lock();
        try {
            if (isClosed) {
                return null;
            }
            RowFile file = parts[part];
            List<ByteSlice> blocks = new ArrayList<>();
            long bytes = 0;
            int next = from;
            while (next < file.blocks() && bytes < bytesMax) {
                ByteSlice block = file.block(next++);
                blocks.add(block);
                bytes += block.length();
            }
            // Many parts wait to be asked for, but the machine opens only so many files at a time.
            file.rest();
            return new Piece(blocks, next == file.blocks());
        } finally {
            lock.unlock();
        }
    }

    /// Deletes them.
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            account.close();
        } finally {
            lock.unlock();
        }
    }

    /// The rows of a block, one after the other.
    public static final class BlockRows {
        private final RowCodec codec;
        private final ByteReader in;

        /// @param reader for the long values that the rows have left unread
        public BlockRows(ByteSlice block, LongValueReader reader) {
            codec = RowCodec.receiving(reader);
            in = new ByteReader(block);
        }

        /// Null after the last.
        public @Nullable Object @Nullable [] next() {
            return in.remaining() == 0 ? null : codec.read(in);
        }
    }
}
