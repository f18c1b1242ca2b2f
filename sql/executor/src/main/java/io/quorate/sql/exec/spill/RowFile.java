package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Rows in a temporary file: written one after the other, then, after [#finish], read any number of
/// times, from the start or by block. Gone when closed.
///
/// A block is a header of 12 bytes, [RowCodec#VERSION], the length of the rest, its CRC-32C, and then
/// whole rows.
final class RowFile implements AutoCloseable {
    private static final int HEADER_BYTES = 12;

    /// A longer block has a wide row.
    private static final int WIDE_BLOCK_BYTES = 128 << 10;

    /// How often the disk is asked for room.
    private static final long ROOM_BYTES = 16L << 20;

    private final Account account;
    private final TemporaryFiles files;
    private final RowCodec codec;
    private final int blockBytes;
    private final String path;
    private @Nullable ByteWriter block;
    private @Nullable DiskFile file;
    private boolean wasOpened;
    private long position;
    private long roomUntil;

    /// What counts against the [FileQuota].
    private long chargedBytes;

    private long rows;

    /// Where each block begins, and which row it begins with; then the ends of both.
    private long[] blockStarts = new long[4];

    private long[] firstRows = new long[4];
    private int blocks;

    /// @param codec that wrote what [#add(ByteSlice)] is given
    RowFile(Account account, RowCodec codec) {
        this.account = account;
        this.codec = codec;
        this.files = account.workspace().files();
        this.blockBytes = account.blockBytes();
        this.path = files.newPath();
        account.take(blockBytes);
        block = new ByteWriter(bufferBytes());
        block.putRaw(new byte[HEADER_BYTES]);
    }

    void add(@Nullable Object[] row) {
        ByteWriter out = unfinished();
        codec.write(row, out);
        added(out);
    }

    /// A row as the codec wrote it.
    void add(ByteSlice row) {
        ByteWriter out = unfinished();
        out.putRaw(row);
        added(out);
    }

    /// An entry as [KeyMerge] reads it, in place of a row.
    void addEntry(ByteSlice key, ByteSlice value, ByteSlice notes) {
        ByteWriter out = unfinished();
        KeyMerge.write(key, value, notes, out);
        added(out);
    }

    private ByteWriter unfinished() {
        return Check.present(block, "a finished file takes no more rows");
    }

    private void added(ByteWriter out) {
        rows++;
        if (out.length() >= blockBytes) {
            flush(out);
        }
    }

    /// Ends the current block early, so that reading it decodes fewer rows.
    void endBlock() {
        flush(unfinished());
    }

    /// No more rows come.
    void finish() {
        ByteWriter out = Check.present(block, "a file is finished once");
        flush(out);
        block = null;
        account.release(blockBytes);
        // Many files may wait for their turn, but the machine opens only so many at a time.
        rest();
    }

    private DiskFile opened() {
        DiskFile open = file;
        if (open == null) {
            wasOpened = true;
            open = files.open(path);
            file = open;
        }
        return open;
    }

    private void flush(ByteWriter out) {
        int length = out.length() - HEADER_BYTES;
        if (length == 0) {
            return;
        }
        Cancellation.check();
        CRC32C sum = new CRC32C();
        sum.update(out.backingArray(), HEADER_BYTES, length);
        out.setInt(0, RowCodec.VERSION);
        out.setInt(4, length);
        out.setInt(8, (int) sum.getValue());
        if (position + out.length() > roomUntil) {
            files.wantRoom(ROOM_BYTES);
            roomUntil = position + ROOM_BYTES;
        }
        account.workspace().fileQuota().take(out.length());
        chargedBytes += out.length();
        DiskFile target = opened();
        try {
            target.write(ByteBuffer.wrap(out.backingArray(), 0, out.length()), position);
        } catch (IOException failure) {
            throw files.failed("could not write to a temporary file", failure);
        }
        position += out.length();
        account.wrote(out.length());
        files.wrote(path, out.length());
        noteBlock();
        if (out.length() > bufferBytes()) {
            // Many files are written at once, and each would keep a buffer for its widest row.
            out.reset(bufferBytes());
            out.putRaw(new byte[HEADER_BYTES]);
        } else {
            out.truncate(HEADER_BYTES);
        }
    }

    /// Returns the size of a block with room for its last row, which would otherwise double the buffer.
    private int bufferBytes() {
        return HEADER_BYTES + blockBytes + blockBytes / 8;
    }

    private void noteBlock() {
        blocks++;
        if (blocks == blockStarts.length) {
            blockStarts = Arrays.copyOf(blockStarts, 2 * blocks);
            firstRows = Arrays.copyOf(firstRows, 2 * blocks);
        }
        blockStarts[blocks] = position;
        firstRows[blocks] = rows;
    }

    long size() {
        return rows;
    }

    int blocks() {
        return blocks;
    }

    /// The number of the block with that row.
    int blockOf(long row) {
        int found = Arrays.binarySearch(firstRows, 0, blocks + 1, row);
        return found >= 0 ? found : -found - 2;
    }

    boolean isWide(int number) {
        return blockStarts[number + 1] - blockStarts[number] > WIDE_BLOCK_BYTES;
    }

    long firstRowOf(int number) {
        return firstRows[number];
    }

    List<@Nullable Object[]> rowsOf(int number) {
        ByteReader in = open(number);
        List<@Nullable Object[]> found = new ArrayList<>();
        while (in.remaining() > 0) {
            found.add(codec.read(in));
        }
        return found;
    }

    private ByteReader open(int number) {
        return new ByteReader(block(number));
    }

    /// Whole rows, as [RowCodec] writes them.
    ByteSlice block(int number) {
        Cancellation.check();
        byte[] bytes = new byte[(int) (blockStarts[number + 1] - blockStarts[number])];
        DiskFile source = opened();
        int count;
        try {
            count = source.read(ByteBuffer.wrap(bytes), blockStarts[number]);
        } catch (IOException failure) {
            throw files.failed("could not read a temporary file", failure);
        }
        ByteReader header = new ByteReader(ByteSlice.wrap(bytes, 0, HEADER_BYTES));
        boolean right =
                count == bytes.length
                        && header.getInt() == RowCodec.VERSION
                        && header.getInt() == bytes.length - HEADER_BYTES;
        CRC32C sum = new CRC32C();
        sum.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        if (!right || header.getInt() != (int) sum.getValue()) {
            throw TemporaryFiles.corrupted(path, blockStarts[number]);
        }
        return ByteSlice.wrap(bytes).slice(HEADER_BYTES);
    }

    /// Closes it until it is read again.
    void rest() {
        files.closeFile(file);
        file = null;
    }

    /// All rows from the first.
    RowSource read() {
        Check.that(block == null, "a file is read once it is finished");
        return new Reader();
    }

    private final class Reader implements RowSource {
        private final ByteReader nothing = new ByteReader(ByteSlice.EMPTY);
        private ByteReader in = nothing;
        private int next;
        private boolean isOpen = true;

        Reader() {
            account.take(blockBytes);
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (in.remaining() == 0) {
                if (next == blocks) {
                    return null;
                }
                in = open(next++);
            }
            return codec.read(in);
        }

        @Override
        public void close() {
            if (isOpen) {
                isOpen = false;
                in = nothing;
                account.release(blockBytes);
            }
        }
    }

    /// Deletes it.
    @Override
    public void close() {
        account.closed(this);
        account.workspace().fileQuota().release(chargedBytes);
        chargedBytes = 0;
        if (block != null) {
            block = null;
            account.release(blockBytes);
        }
        rest();
        files.delete(path, wasOpened);
    }
}
