package io.quorate.region.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Merges small neighbouring files of a level. An ingested file overlaps no other, so RocksDB never has a reason to.
/// In the end at most three small files lie between two large ones.
///
/// @param fileBytes the usual size of a file; one of less than half of it is small
/// @param freeBytes of the disk
record SmallFileMerger(
        RocksDB db, long fileBytes, LongSupplier freeBytes, BooleanSupplier isStopped) {
    private static final Logger log = LoggerFactory.getLogger(SmallFileMerger.class);
    private static final int RUN_FILES_MIN = 4;
    private static final int RUN_FILES_MAX = 64;

    /// With no more small files than this, merging yields to loads and queries.
    private static final int TOLERATED_FILES = 256;

    private record Run(int level, List<String> files) {}

    /// Merges until few enough small files are left, and one more run unless files are being ingested.
    void merge(ColumnFamilyHandle family, boolean isLoading) throws RocksDBException {
        List<Run> runs = runs(family);
        int files = runs.stream().mapToInt(run -> run.files().size()).sum();
        boolean mergesOneMore = !isLoading;
        for (Run run : runs) {
            boolean isUrgent = files > TOLERATED_FILES;
            if (!(isUrgent || mergesOneMore)
                    || isStopped.getAsBoolean()
                    || freeBytes.getAsLong() < 8 * fileBytes) {
                return;
            }
            mergesOneMore &= isUrgent;
            merge(family, run);
            files -= run.files().size();
        }
    }

    /// Level 0 is left out: RocksDB compacts it by the number of its files.
    private List<Run> runs(ColumnFamilyHandle family) {
        List<Run> runs = new ArrayList<>();
        for (LevelMetaData level : db.getColumnFamilyMetaData(family).levels()) {
            if (level.level() > 0) {
                addRuns(level, runs);
            }
        }
        runs.removeIf(run -> run.files().size() < RUN_FILES_MIN);
        return runs;
    }

    private void addRuns(LevelMetaData level, List<Run> runs) {
        List<String> names = new ArrayList<>();
        long bytes = 0;
        for (SstFileMetaData file : level.files()) {
            boolean isSmall = file.size() < fileBytes / 2 && !file.beingCompacted();
            if (!isSmall || bytes + file.size() > 2 * fileBytes || names.size() == RUN_FILES_MAX) {
                runs.add(new Run(level.level(), names));
                names = new ArrayList<>();
                bytes = 0;
            }
            if (isSmall) {
                names.add(file.fileName());
                bytes += file.size();
            }
        }
        runs.add(new Run(level.level(), names));
    }

    private void merge(ColumnFamilyHandle family, Run run) throws RocksDBException {
        try (CompactionOptions options =
                new CompactionOptions()
                        .setCompression(CompressionType.LZ4_COMPRESSION)
                        .setOutputFileSizeLimit(2 * fileBytes)) {
            db.compactFiles(options, family, run.files(), run.level(), 0, null);
        } catch (RocksDBException e) {
            if (!EngineErrors.hasCode(e, Status.Code.Aborted)
                    && !EngineErrors.hasCode(e, Status.Code.InvalidArgument)) {
                throw e;
            }
            log.debug("another compaction took the files first why={}", e.getMessage());
        }
    }
}
