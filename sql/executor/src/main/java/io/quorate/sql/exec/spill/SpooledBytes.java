package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Bytes in a temporary file, which are appended in blocks and read from any position. For one thread
/// at a time.
public final class SpooledBytes implements AutoCloseable {
    private final TemporaryFiles files;
    private final String path;
    private final DiskFile file;

    /// By the position of each block's first byte.
    private final NavigableMap<Long, Block> blocks = new TreeMap<>();

    private long length;
    private boolean isClosed;

    /// The block that was read last, and its position.
    private ByteSlice cached = ByteSlice.EMPTY;

    private long cachedPosition;

    private record Block(int length, int checksum) {}

    public SpooledBytes(TemporaryFiles files) {
        this.files = files;
        path = files.newPath();
        try {
            file = files.open(path);
        } catch (QuorateException failure) {
            files.delete(path, false);
            throw failure;
        }
    }

    /// Throws 53100 if the disk has no room.
    public void append(ByteSlice block) {
        files.wantRoom(block.length());
        try {
            file.write(block.asByteBuffer(), length);
        } catch (IOException failure) {
            throw files.failed("could not write to a temporary file", failure);
        }
        files.wrote(path, block.length());
        blocks.put(length, new Block(block.length(), checksumOf(block)));
        length += block.length();
    }

    public long length() {
        return length;
    }

    /// Returns the bytes from a position to the end of its block.
    public ByteSlice from(long position) {
        Objects.checkIndex(position, length);
        if (position < cachedPosition || position >= cachedPosition + cached.length()) {
            Map.Entry<Long, Block> entry =
                    Check.present(blocks.floorEntry(position), "a block begins at 0");
            cached = read(entry.getKey(), entry.getValue());
            cachedPosition = entry.getKey();
        }
        return cached.slice((int) (position - cachedPosition));
    }

    private ByteSlice read(long position, Block block) {
        byte[] bytes = new byte[block.length()];
        int count;
        try {
            count = file.read(ByteBuffer.wrap(bytes), position);
        } catch (IOException failure) {
            throw files.failed("could not read a temporary file", failure);
        }
        if (count != bytes.length || checksumOf(ByteSlice.wrap(bytes)) != block.checksum()) {
            throw TemporaryFiles.corrupted(path, position);
        }
        return ByteSlice.wrap(bytes);
    }

    private static int checksumOf(ByteSlice bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.asByteBuffer());
        return (int) sum.getValue();
    }

    /// Deletes the file. Can be repeated.
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            try {
                files.closeFile(file);
            } finally {
                files.delete(path, true);
            }
        }
    }
}
