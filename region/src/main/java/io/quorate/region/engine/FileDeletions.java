package io.quorate.region.engine;

import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/// Deletes the obsolete files of a large store in small steps. A file system that discards freed
/// blocks stalls all other writes meanwhile, so the end of a large compaction would delay the log's
/// syncs by hundreds of milliseconds.
final class FileDeletions implements AutoCloseable {
    /// A smaller store deletes too little at once to delay anything.
    private static final long STORE_BYTES_MIN = 256 << 20;

    private static final long STEP_BYTES = 8 << 20;

    /// About twice what a compaction writes.
    private static final long JOB_BYTES_PER_SECOND = 128 << 20;

    /// RocksDB's rate for deleting at once.
    private static final long UNPACED = 0;

    private final SstFileManager files;
    private final long bytesPerSecond;

    FileDeletions(RocksTuning tuning) throws RocksDBException {
        // RocksDB deletes at once when the waiting files exceed this share of the store.
        double waitingShareMax = SstFileManager.MAX_TRASH_DB_RATION_DEFAULT;
        files = new SstFileManager(Env.getDefault(), null, UNPACED, waitingShareMax, STEP_BYTES);
        bytesPerSecond = JOB_BYTES_PER_SECOND * tuning.backgroundJobs();
    }

    SstFileManager manager() {
        return files;
    }

    /// Turns the pacing on or off. A disk that is low needs its space at once.
    void adjust(boolean isDiskLow) {
        boolean isPaced = !isDiskLow && files.getTotalSize() >= STORE_BYTES_MIN;
        files.setDeleteRateBytesPerSecond(isPaced ? bytesPerSecond : UNPACED);
    }

    @Override
    public void close() {
        files.close();
    }
}
