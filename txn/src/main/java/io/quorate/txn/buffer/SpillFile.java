package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The values of a large transaction, appended to a temporary file that is created at the first need. One thread
/// appends; several may read while it does not. Nothing is synced: a node clears the folder when it starts.
public final class SpillFile {
    private static final Logger log = LoggerFactory.getLogger(SpillFile.class);

    /// The unit of writes, reads and checksums.
    private static final int BLOCK_BYTES = 16 << 10;

    private static final int CACHED_BLOCKS = 128;

    /// So much of the disk is left to the regions.
    private static final long FREE_BYTES_MIN = 256L << 20;

    private static final int BLOCKS_PER_SPACE_CHECK = 256;

    private final Disk disk;
    private final String path;
    private final AtomicReferenceArray<@Nullable Block> cache =
            new AtomicReferenceArray<>(CACHED_BLOCKS);

    private @Nullable DiskFile file;
    private int[] checksums = new int[64];
    private int blocks;

    /// The block after those in the file.
    private final byte[] tail = new byte[BLOCK_BYTES];

    private int tailBytes;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Block(int number, byte[] bytes) {}

    /// @param start of the transaction
    public SpillFile(Disk disk, Timestamp start) {
        this.disk = disk;
        this.path = "temporary/writes-" + start.value();
    }

    /// Returns the position of the value. Throws 53100 if the disk has no room.
    long append(ByteSlice value) {
        long position = (long) blocks * BLOCK_BYTES + tailBytes;
        for (int at = 0; at < value.length(); ) {
            if (tailBytes == BLOCK_BYTES) {
                writeTail();
            }
            int count = Math.min(value.length() - at, BLOCK_BYTES - tailBytes);
            value.slice(at, at + count).copyTo(tail, tailBytes);
            tailBytes += count;
            at += count;
        }
        return position;
    }

    ByteSlice read(long position, int length) {
        byte[] value = new byte[length];
        for (int at = 0; at < length; ) {
            int number = (int) ((position + at) / BLOCK_BYTES);
            int offset = (int) ((position + at) % BLOCK_BYTES);
            int count = Math.min(length - at, BLOCK_BYTES - offset);
            System.arraycopy(number == blocks ? tail : block(number), offset, value, at, count);
            at += count;
        }
        return ByteSlice.wrap(value);
    }

    /// A failure is only logged: the transaction has its outcome already.
    void delete() {
        DiskFile open = file;
        file = null;
        if (open != null) {
            try {
                open.close();
                disk.delete(path);
            } catch (IOException failure) {
                log.warn("a temporary file is left until the next start path={}", path, failure);
            }
        }
    }

    private void writeTail() {
        if (blocks % BLOCKS_PER_SPACE_CHECK == 0 && disk.freeBytes() < FREE_BYTES_MIN) {
            throw new QuorateException(
                            ErrorCode.DISK_FULL,
                            "the disk has no room for the writes of this transaction")
                    .withHint("Free some space on the gateway's disk, or split the transaction.");
        }
        try {
            if (file == null) {
                file = disk.open(path);
            }
            file.write(ByteBuffer.wrap(tail), (long) blocks * BLOCK_BYTES);
        } catch (IOException failure) {
            throw failed("write", failure);
        }
        if (blocks == checksums.length) {
            checksums = Arrays.copyOf(checksums, 2 * blocks);
        }
        checksums[blocks++] = checksum(tail);
        tailBytes = 0;
    }

    private byte[] block(int number) {
        Block cached = cache.get(number % CACHED_BLOCKS);
        if (cached != null && cached.number() == number) {
            return cached.bytes();
        }
        byte[] bytes = new byte[BLOCK_BYTES];
        try {
            Check.present(file, "values are read before the transaction ends")
                    .read(ByteBuffer.wrap(bytes), (long) number * BLOCK_BYTES);
        } catch (IOException failure) {
            throw failed("read", failure);
        }
        if (checksum(bytes) != checksums[number]) {
            throw new QuorateException(
                    ErrorCode.DATA_CORRUPTED, "wrong checksum in block " + number + " of " + path);
        }
        cache.set(number % CACHED_BLOCKS, new Block(number, bytes));
        return bytes;
    }

    private static int checksum(byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return (int) sum.getValue();
    }

    private QuorateException failed(String verb, IOException failure) {
        return new QuorateException(
                ErrorCode.IO_ERROR,
                "could not " + verb + " " + path + ": " + failure.getMessage(),
                failure);
    }
}
