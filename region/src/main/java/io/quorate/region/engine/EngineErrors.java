package io.quorate.region.engine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Turns RocksDB's errors into ones that tell an operator what to do.
record EngineErrors(EngineDirectory home) {
    /// Corruption is also noted in the directory.
    QuorateException of(String action, RocksDBException cause) {
        Path directory = home.path();
        String message = String.valueOf(cause.getMessage());
        if (hasCode(cause, Status.Code.Corruption)) {
            home.markCorrupt(message);
            return new QuorateException(
                            ErrorCode.DATA_CORRUPTED,
                            "the data in " + directory + " is corrupt: " + message,
                            cause)
                    .withHint(
                            "Check the disk and start the node again: it sets that directory aside and is"
                                    + " rebuilt from the other nodes, which must be intact. To replace the disk, move"
                                    + " the whole data directory, "
                                    + directory.toAbsolutePath().getParent()
                                    + ", aside first. A single node must be restored from a backup.");
        }
        if (isDiskFull(cause)) {
            return new QuorateException(
                            ErrorCode.DISK_FULL,
                            "disk full at " + directory + ": " + message,
                            cause)
                    .withHint("Free space on that disk.");
        }
        // A held LOCK file has no status code of its own.
        if (hasCode(cause, Status.Code.IOError)
                && (message.startsWith("While lock file") || message.startsWith("lock hold by"))) {
            return new QuorateException(
                            ErrorCode.OBJECT_IN_USE,
                            "the data in " + directory + " is in use by another process",
                            cause)
                    .withDetail(message)
                    .withHint("Stop that process, or give this node a directory of its own.");
        }
        return new QuorateException(
                        ErrorCode.IO_ERROR,
                        "cannot " + action + " the data in " + directory + ": " + message,
                        cause)
                .withHint(
                        "Check the disk, permissions and open-file limit, then restart the node.");
    }

    static boolean isDiskFull(RocksDBException error) {
        return error.getStatus() != null
                && error.getStatus().getSubCode() == Status.SubCode.NoSpace;
    }

    static boolean hasCode(RocksDBException error, Status.Code code) {
        return error.getStatus() != null && error.getStatus().getCode() == code;
    }
}
