package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// One compaction down to the last level, which any thread may cancel, also after it is closed.
final class ManualCompaction implements AutoCloseable {
    private final ReentrantLock lock = new ReentrantLock();
    private final CompactRangeOptions options =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                    // Allocates the flag that a running compaction watches.
                    .setCanceled(false);

    /// Without an upper bound it takes the whole family.
    void run(RocksDB db, ColumnFamilyHandle family, ByteSlice lower, @Nullable ByteSlice upper)
            throws RocksDBException {
        db.compactRange(
                family,
                upper == null ? null : lower.asReadOnlyArray(),
                upper == null ? null : upper.asReadOnlyArray(),
                options);
    }

    void cancel() {
        lock.lock();
        try {
            if (options.isOwningHandle()) {
                options.setCanceled(true);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            options.close();
        } finally {
            lock.unlock();
        }
    }
}
