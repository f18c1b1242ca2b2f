package io.quorate.sql.exec.spill;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Metrics;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The folder in which the queries of a node keep what does not fit into memory.
public final class TemporaryFiles {
    public static final String FOLDER = "temporary";

    /// So much of the disk is left to the data itself: a query ends before the node has to refuse
    /// writes.
    private static final long FREE_BYTES_MIN = 256L << 20;

    private final Disk disk;
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicLong openFiles = new AtomicLong();
    private final AtomicLong heldBytesMax = new AtomicLong();
    private final LongAdder writtenBytes;
    private final Map<String, Long> bytesByPath = new ConcurrentHashMap<>();

    public TemporaryFiles(Disk disk, Metrics metrics) {
        this.disk = disk;
        this.writtenBytes = metrics.counter("quorate_sql_temporary_written_bytes");
        metrics.gauge("quorate_sql_temporary_files", openFiles::get);
        metrics.gauge("quorate_sql_query_memory_max_bytes", heldBytesMax::get);
    }

    /// Deletes what an earlier process left.
    public void clear() {
        try {
            for (String name : disk.list(FOLDER)) {
                disk.delete(FOLDER + "/" + name);
            }
        } catch (IOException failure) {
            throw failed("could not delete old temporary files", failure);
        }
    }

    /// The bytes in each file, by its name.
    public SortedMap<String, Long> sizes() {
        SortedMap<String, Long> sizes = new TreeMap<>();
        bytesByPath.forEach((path, bytes) -> sizes.put(path.substring(FOLDER.length() + 1), bytes));
        return sizes;
    }

    /// A file for one query; [#delete] it.
    String newPath() {
        openFiles.incrementAndGet();
        return FOLDER + "/" + lastNumber.incrementAndGet();
    }

    DiskFile open(String path) {
        try {
            return disk.open(path);
        } catch (IOException failure) {
            throw failed("could not create a temporary file", failure);
        }
    }

    void closeFile(@Nullable DiskFile file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException failure) {
            throw failed("could not close a temporary file", failure);
        }
    }

    /// @param wasOpened whether there may be a file at all
    void delete(String path, boolean wasOpened) {
        openFiles.decrementAndGet();
        bytesByPath.remove(path);
        try {
            if (wasOpened) {
                disk.delete(path);
            }
        } catch (IOException failure) {
            throw failed("could not delete a temporary file", failure);
        }
    }

    /// Before so many more bytes are written. Throws 53100 where they would take the data's room.
    void wantRoom(long bytes) {
        if (disk.freeBytes() - bytes < FREE_BYTES_MIN) {
            throw full(null);
        }
    }

    void wrote(String path, long bytes) {
        bytesByPath.merge(path, bytes, Long::sum);
        writtenBytes.add(bytes);
    }

    void noteHeld(long bytes) {
        if (bytes > heldBytesMax.get()) {
            heldBytesMax.accumulateAndGet(bytes, Math::max);
        }
    }

    /// What a failure of the disk means to the query.
    QuorateException failed(String what, IOException failure) {
        return disk.freeBytes() < FREE_BYTES_MIN
                ? full(failure)
                : new QuorateException(
                        ErrorCode.IO_ERROR, what + ": " + failure.getMessage(), failure);
    }

    /// Returns the error for a block with a wrong checksum.
    static QuorateException corrupted(String path, long position) {
        return new QuorateException(
                        ErrorCode.DATA_CORRUPTED,
                        "the temporary file "
                                + path
                                + " is not as it was written, from byte "
                                + position)
                .withHint("Look after the disk; the database itself is not concerned.");
    }

    private static QuorateException full(@Nullable IOException cause) {
        String message = "the disk has no room for the temporary files of this query";
        QuorateException error =
                cause == null
                        ? new QuorateException(ErrorCode.DISK_FULL, message)
                        : new QuorateException(ErrorCode.DISK_FULL, message, cause);
        return error.withHint("Ask for fewer rows at once, or increase work_mem.");
    }
}
