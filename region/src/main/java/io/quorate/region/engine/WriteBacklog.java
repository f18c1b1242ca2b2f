package io.quorate.region.engine;

import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// How far flushes and compactions are behind the writes.
///
/// RocksDB's own remedy is to block the writing thread. That is the Raft applier, whose store would lose its
/// leaderships. So RocksDB's limits are set far above the point at which the leaders admit no more writes.
///
/// @param memoryBytes the engine's budget
/// @param diskBytes the size of its disk; 0 if unknown
record WriteBacklog(long memoryBytes, long diskBytes) {
    private static final long FILE_BYTES_MAX = 32 << 20;
    private static final long FILE_BYTES_MIN = 1 << 20;
    private static final long MEMTABLE_BYTES_MAX = 256 << 20;

    /// From this size of the disk, memtables may exceed two files, and files double in size with each level.
    private static final long LARGE_DISK_BYTES = 64L << 30;

    private static final int LEVEL0_FILES_FROM = 20;
    private static final int LEVEL0_FILES_FULL = 60;
    private static final long PENDING_BYTES_FROM = 32L << 30;
    private static final long PENDING_BYTES_FULL = 128L << 30;

    /// Immutable memtables of any size. Flushes for splits and snapshots overlap without there being a backlog.
    private static final int FLUSHING_FROM = 2;

    private static final int FLUSHING_FULL = 4;

    ColumnFamilyOptions limit(ColumnFamilyOptions options) {
        return options.setWriteBufferSize(memtableBytes())
                .setMaxWriteBufferNumber(FLUSHING_FULL + 2)
                .setMaxBytesForLevelBase(baseLevelBytes())
                .setTargetFileSizeBase(fileBytes())
                .setTargetFileSizeMultiplier(hasLargeDisk() ? 2 : 1)
                .setLevel0SlowdownWritesTrigger(4 * LEVEL0_FILES_FULL)
                .setLevel0StopWritesTrigger(5 * LEVEL0_FILES_FULL)
                .setSoftPendingCompactionBytesLimit(4 * PENDING_BYTES_FULL)
                .setHardPendingCompactionBytesLimit(5 * PENDING_BYTES_FULL);
    }

    /// From 0 to 1, for the family that is furthest behind.
    double of(RocksDB db, List<ColumnFamilyHandle> families) throws RocksDBException {
        double worst = 0;
        for (ColumnFamilyHandle family : families) {
            // One memtable being flushed while the next one fills is normal.
            double memtables =
                    (double) db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables")
                            / memtableBytes();
            long flushing = db.getLongProperty(family, "rocksdb.num-immutable-mem-table");
            long files = Long.parseLong(db.getProperty(family, "rocksdb.num-files-at-level0"));
            long pending = db.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes");
            worst = Math.max(worst, share(memtables, 1.5, 2));
            worst = Math.max(worst, share((double) flushing, FLUSHING_FROM, FLUSHING_FULL));
            worst = Math.max(worst, share((double) files, LEVEL0_FILES_FROM, LEVEL0_FILES_FULL));
            worst =
                    Math.max(
                            worst,
                            share(
                                    (double) pending,
                                    (double) PENDING_BYTES_FROM,
                                    (double) PENDING_BYTES_FULL));
        }
        return worst;
    }

    /// The usual size of a file. On a small disk it is smaller, so that flushes and compactions fit into the store's reserve.
    long fileBytes() {
        return diskBytes == 0
                ? FILE_BYTES_MAX
                : Math.clamp(diskBytes / 128, FILE_BYTES_MIN, FILE_BYTES_MAX);
    }

    /// Returns the size of the base level, unless [LevelShape] has widened it.
    long baseLevelBytes() {
        return Math.max(2 * fileBytes(), memtableBytes());
    }

    long memtableBytes() {
        return Math.min(hasLargeDisk() ? MEMTABLE_BYTES_MAX : 2 * fileBytes(), memoryBytes / 8);
    }

    private boolean hasLargeDisk() {
        return diskBytes >= LARGE_DISK_BYTES;
    }

    private static double share(double value, double from, double full) {
        return Math.clamp((value - from) / (full - from), 0, 1);
    }
}
