package io.quorate.sql.exec.spill;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.concurrent.atomic.AtomicLong;

/// Enforces `temp_file_limit` on the temporary files that exist at one time. For any thread.
public final class FileQuota {
    public static final long UNLIMITED = -1;

    private final long bytesMax;
    private final AtomicLong usedBytes;

    /// @param bytesMax or [#UNLIMITED]
    public FileQuota(long bytesMax) {
        this(bytesMax, new AtomicLong());
    }

    private FileQuota(long bytesMax, AtomicLong usedBytes) {
        this.bytesMax = bytesMax;
        this.usedBytes = usedBytes;
    }

    /// A quota that shares its count with this one.
    public FileQuota withLimit(long otherBytesMax) {
        return otherBytesMax == bytesMax ? this : new FileQuota(otherBytesMax, usedBytes);
    }

    public long bytesMax() {
        return bytesMax;
    }

    /// Counts bytes before they are written, or throws 53400.
    void take(long bytes) {
        if (usedBytes.addAndGet(bytes) > bytesMax && bytesMax != UNLIMITED) {
            release(bytes);
            throw new QuorateException(
                    ErrorCode.CONFIGURATION_LIMIT_EXCEEDED,
                    "temporary file size exceeds temp_file_limit (" + bytesMax / 1024 + "kB)");
        }
    }

    void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
