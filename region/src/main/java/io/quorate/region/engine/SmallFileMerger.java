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
/// In the end at most three small files lie between two large ones. For one thread, which calls it every few seconds.
final class SmallFileMerger {
    private static final Logger log = LoggerFactory.getLogger(SmallFileMerger.class);
    private static final int RUN_FILES_MIN = 4;
    private static final int RUN_FILES_MAX = 64;

    /// With no more small files than this, merging yields to loads and queries.
    private static final int TOLERATED_FILES = 1_024;

    /// How many entries a call merges on average, unless there are too many files. They take about 0.2 s of CPU time.
    private static final long ENTRIES_PER_CALL = 200_000;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final long fileBytes;
    private final LongSupplier freeBytes;
    private final BooleanSupplier isStopped;

    /// By how many entries the calls so far have exceeded their share.
    private long excessEntries;

    private record Run(int level, List<SstFileMetaData> files) {}

    /// @param fileBytes the usual size of a file; one of less than half of it is small
    /// @param freeBytes of the disk
    SmallFileMerger(
            RocksDB db,
            ColumnFamilyHandle family,
            long fileBytes,
            LongSupplier freeBytes,
            BooleanSupplier isStopped) {
        this.db = db;
        this.family = family;
        this.fileBytes = fileBytes;
        this.freeBytes = freeBytes;
        this.isStopped = isStopped;
    }

    /// Merges until few enough small files are left. Unless files are being ingested, it then merges one more run, after a
    /// pause in proportion to the size of the last one.
    void merge(boolean isLoading) throws RocksDBException {
        List<Run> runs = runs();
        int files = runs.stream().mapToInt(run -> run.files().size()).sum();
        excessEntries = Math.max(0, excessEntries - ENTRIES_PER_CALL);
        for (Run run : runs) {
            boolean isUrgent = files > TOLERATED_FILES;
            if (!(isUrgent || (!isLoading && excessEntries == 0))
                    || isStopped.getAsBoolean()
                    || freeBytes.getAsLong() < 8 * fileBytes) {
                return;
            }
            merge(run);
            excessEntries = run.files().stream().mapToLong(SstFileMetaData::numEntries).sum();
            files -= run.files().size();
        }
    }

    /// Level 0 is left out: RocksDB compacts it by the number of its files.
    private List<Run> runs() {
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
        List<SstFileMetaData> small = new ArrayList<>();
        long bytes = 0;
        for (SstFileMetaData file : level.files()) {
            boolean isSmall = file.size() < fileBytes / 2 && !file.beingCompacted();
            if (!isSmall || bytes + file.size() > 2 * fileBytes || small.size() == RUN_FILES_MAX) {
                runs.add(new Run(level.level(), small));
                small = new ArrayList<>();
                bytes = 0;
            }
            if (isSmall) {
                small.add(file);
                bytes += file.size();
            }
        }
        runs.add(new Run(level.level(), small));
    }

    private void merge(Run run) throws RocksDBException {
        try (CompactionOptions options =
                new CompactionOptions()
                        .setCompression(CompressionType.LZ4_COMPRESSION)
                        .setOutputFileSizeLimit(2 * fileBytes)) {
            List<String> names = run.files().stream().map(SstFileMetaData::fileName).toList();
            db.compactFiles(options, family, names, run.level(), 0, null);
        } catch (RocksDBException e) {
            if (!EngineErrors.hasCode(e, Status.Code.Aborted)
                    && !EngineErrors.hasCode(e, Status.Code.InvalidArgument)) {
                throw e;
            }
            log.debug("another compaction took the files first why={}", e.getMessage());
        }
    }
}
