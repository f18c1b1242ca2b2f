package io.quorate.region.engine;

import java.util.ArrayList;
import java.util.Arrays;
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
/// In the end at most three small files with the same first byte lie between two large ones.
/// For one thread, which calls it every few seconds.
final class SmallFileMerger {
    private static final Logger log = LoggerFactory.getLogger(SmallFileMerger.class);
    private static final int RUN_FILES_MIN = 4;
    private static final int RUN_FILES_MAX = 64;

    /// With no more small files than half of those that may be open, within these bounds, merging yields to loads and queries.
    private static final int TOLERATED_FILES_MIN = 128;

    private static final int TOLERATED_FILES_MAX = 1_024;

    /// Merged files grow with their level: by one step for so many usual files in it.
    private static final int FILES_PER_GROWTH = 512;

    private static final int GROWTH_MAX = 4;

    /// About five minutes. A load is often followed by another one, an index build or a DROP.
    static final int CALLS_AFTER_LOAD = 30;

    /// How many entries a call merges per thread on average, unless there are too many files. They take about 0.2 s of CPU time.
    private static final long ENTRIES_PER_CALL = 200_000;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final long fileBytes;
    private final int threads;
    private final int toleratedFiles;
    private final LongSupplier freeBytes;
    private final BooleanSupplier isStopped;

    /// By how many entries the calls so far have exceeded their share.
    private long excessEntries;

    private int callsToWait;

    private record Run(int level, List<SstFileMetaData> files, long outputBytes) {}

    /// @param fileBytes the usual size of a file; one of less than half of it is small
    /// @param freeBytes of the disk
    SmallFileMerger(
            RocksDB db,
            ColumnFamilyHandle family,
            long fileBytes,
            RocksTuning tuning,
            LongSupplier freeBytes,
            BooleanSupplier isStopped) {
        this.db = db;
        this.family = family;
        this.fileBytes = fileBytes;
        threads = tuning.subcompactions();
        toleratedFiles =
                Math.clamp(tuning.openFilesMax() / 2, TOLERATED_FILES_MIN, TOLERATED_FILES_MAX);
        this.freeBytes = freeBytes;
        this.isStopped = isStopped;
    }

    /// Merges until few enough small files are left. Unless files were ingested lately, it then merges one more run, after a
    /// pause in proportion to the size of the last one.
    void merge(boolean isLoading) throws RocksDBException {
        callsToWait = isLoading ? CALLS_AFTER_LOAD : Math.max(0, callsToWait - 1);
        List<Run> runs = runs();
        int files = runs.stream().mapToInt(run -> run.files().size()).sum();
        excessEntries = Math.max(0, excessEntries - threads * ENTRIES_PER_CALL);
        for (Run run : runs) {
            boolean isUrgent = files > toleratedFiles;
            if (!(isUrgent || (callsToWait == 0 && excessEntries == 0))
                    || isStopped.getAsBoolean()
                    || freeBytes.getAsLong() < (3 + threads) * run.outputBytes()) {
                return;
            }
            merge(run, isUrgent);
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
        int growth = Math.clamp(level.size() / fileBytes / FILES_PER_GROWTH, 1, GROWTH_MAX);
        long outputBytes = 2 * fileBytes * growth;
        for (SstFileMetaData file : level.files()) {
            boolean isSmall = file.size() < fileBytes / 2 && !file.beingCompacted();
            if (!isSmall
                    || (!small.isEmpty() && !canShareFile(small.getLast(), file))
                    || bytes + file.size() > threads * outputBytes
                    || small.size() == threads * growth * RUN_FILES_MAX) {
                runs.add(new Run(level.level(), small, outputBytes));
                small = new ArrayList<>();
                bytes = 0;
            }
            if (isSmall) {
                small.add(file);
                bytes += file.size();
            }
        }
        runs.add(new Run(level.level(), small, outputBytes));
    }

    /// A compaction may end its output where the first byte changes; see [RocksTuning].
    private static boolean canShareFile(SstFileMetaData first, SstFileMetaData next) {
        return Arrays.mismatch(first.smallestKey(), next.smallestKey()) != 0;
    }

    /// An urgent merge competes with a load, and takes the cheaper compression instead of the level's.
    private void merge(Run run, boolean isUrgent) throws RocksDBException {
        try (CompactionOptions options =
                new CompactionOptions()
                        .setCompression(
                                isUrgent
                                        ? CompressionType.LZ4_COMPRESSION
                                        : CompressionType.DISABLE_COMPRESSION_OPTION)
                        .setMaxSubcompactions(threads)
                        .setOutputFileSizeLimit(run.outputBytes())) {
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
