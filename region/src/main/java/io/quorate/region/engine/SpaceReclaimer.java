package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.TableProperties;

/// Compacts the key ranges in which much was deleted. RocksDB by itself frees their space only when later writes push
/// the tombstones down, which in a dropped table never happens.
final class SpaceReclaimer implements AutoCloseable {
    /// Less is not worth rewriting the files around it.
    private static final long GARBAGE_BYTES_MIN = 256 << 10;

    /// A large store has more levels and larger files to rewrite, so the minimum grows to this part of it.
    private static final long STORE_SHARE = 1 << 17;

    /// After a restart, a file's deletions are compacted if they are this part of the records that they overlap.
    private static final int DELETED_SHARE = 8;

    private final RocksEngine engine;
    private final RocksDB db;
    private final long fileBytes;
    private final CompactRangeOptions options;

    /// Any thread adds; the reclaiming thread removes what is done.
    private final Queue<Garbage> pending = new ConcurrentLinkedQueue<>();

    /// Whether the files that were there at the start have been looked at. Owned by the reclaiming thread.
    private boolean hasRecovered;

    /// @param sequence snapshots before it still see the data
    /// @param isDiscarded whether nobody asks for any key of the range again
    private record Garbage(
            Family family, ByteSlice lower, ByteSlice upper, long sequence, boolean isDiscarded) {
        Garbage extendedTo(ByteSlice end) {
            return end.compareTo(upper) <= 0
                    ? this
                    : new Garbage(family, lower, end, sequence, isDiscarded);
        }
    }

    /// @param fileBytes the usual size of a file
    SpaceReclaimer(RocksEngine engine, RocksDB db, long fileBytes) {
        this.engine = engine;
        this.db = db;
        this.fileBytes = fileBytes;
        options =
                new CompactRangeOptions()
                        .setExclusiveManualCompaction(false)
                        .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                        // Allocates the flag that a running compaction watches.
                        .setCanceled(false);
    }

    /// After the deletions were written.
    void add(Family family, ByteSlice lower, ByteSlice upper, boolean isDiscarded) {
        pending.add(new Garbage(family, lower, upper, db.getLatestSequenceNumber(), isDiscarded));
    }

    boolean hasGarbage() {
        return !pending.isEmpty();
    }

    /// Reclaims what no open snapshot sees. After a failure the next call tries again.
    void run() throws RocksDBException {
        if (!hasRecovered) {
            for (Family family : Family.values()) {
                findTombstones(family);
            }
            hasRecovered = true;
        }
        List<Garbage> known = List.copyOf(pending);
        long oldest =
                db.getLongProperty("rocksdb.num-snapshots") == 0
                        ? Long.MAX_VALUE
                        : db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        List<Garbage> due = known.stream().filter(each -> each.sequence() <= oldest).toList();
        List<Garbage> worthwhile = worthCompacting(due);
        if (!worthwhile.isEmpty()) {
            // No file goes before its deletion is durable.
            engine.flush();
            // Deleting files takes no room, and makes some for the compactions.
            for (Garbage range : joined(due.stream().filter(Garbage::isDiscarded).toList(), 0)) {
                engine.deleteFilesIfEmpty(range.family(), range.lower(), range.upper());
            }
            for (Garbage range : worthwhile) {
                db.compactRange(
                        engine.handle(range.family()),
                        range.lower().asReadOnlyArray(),
                        range.upper().asReadOnlyArray(),
                        options);
            }
        }
        due.forEach(pending::remove);
    }

    /// Ends a running compaction, and refuses later ones.
    void cancel() {
        options.setCanceled(true);
    }

    @Override
    public void close() {
        options.close();
    }

    private List<Garbage> worthCompacting(List<Garbage> ranges) throws RocksDBException {
        List<Garbage> worthwhile = new ArrayList<>();
        long storeBytes = db.getAggregatedLongProperty("rocksdb.live-sst-files-size");
        for (Garbage range : joined(ranges, fileBytes)) {
            if (engine.storedBytes(range.family(), range.lower(), range.upper())
                    >= Math.max(GARBAGE_BYTES_MIN, storeBytes / STORE_SHARE)) {
                worthwhile.add(range);
            }
        }
        return worthwhile;
    }

    /// Joins the ranges that touch, and those with less than `gapBytes` of data between them, which share files.
    private List<Garbage> joined(List<Garbage> ranges, long gapBytes) throws RocksDBException {
        List<Garbage> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(Garbage::family).thenComparing(Garbage::lower));
        List<Garbage> joined = new ArrayList<>();
        for (Garbage next : sorted) {
            if (!joined.isEmpty() && isNear(joined.getLast(), next, gapBytes)) {
                joined.add(joined.removeLast().extendedTo(next.upper()));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    private boolean isNear(Garbage first, Garbage next, long gapBytes) throws RocksDBException {
        ByteSlice gapStart = first.upper();
        ByteSlice gapEnd = next.lower();
        return first.family() == next.family()
                && (gapEnd.compareTo(gapStart) <= 0
                        || engine.storedBytes(first.family(), gapStart, gapEnd) < gapBytes);
    }

    /// What an earlier process did not get to shows as files with range tombstones, or with mostly deletions. A flushed
    /// file may span all keys, so its range alone does not say what is worth rewriting.
    private void findTombstones(Family family) throws RocksDBException {
        ColumnFamilyHandle handle = engine.handle(family);
        Map<String, TableProperties> properties = db.getPropertiesOfAllTables(handle);
        List<LevelMetaData> levels =
                db.getColumnFamilyMetaData(handle).levels().stream()
                        .filter(level -> !level.files().isEmpty())
                        .toList();
        List<SstFileMetaData> files =
                levels.stream().flatMap(level -> level.files().stream()).toList();
        List<KeyRange> withDeletedRanges = new ArrayList<>();
        for (SstFileMetaData file : files) {
            TableProperties table = propertiesOf(file, properties);
            if (table == null) {
                continue;
            }
            KeyRange range = rangeOf(file);
            if (table.getNumRangeDeletions() > 0) {
                withDeletedRanges.add(range);
            }
            long deletions = table.getNumDeletions() - table.getNumRangeDeletions();
            if (2 * deletions > table.getNumEntries()
                    && deletions * DELETED_SHARE >= entriesAround(range, files, properties)) {
                add(family, range.start(), endOf(file), false);
            }
        }
        for (LevelMetaData level : levels) {
            boolean isBottom = level.level() > 0 && level.level() == levels.getLast().level();
            findDeletedFiles(family, level.files(), withDeletedRanges, isBottom ? 1 : 0);
        }
    }

    /// @param neighbours so many files on either side are taken along: a deleted range ends in them
    private void findDeletedFiles(
            Family family, List<SstFileMetaData> level, List<KeyRange> suspected, int neighbours) {
        try (EngineSnapshot now = engine.snapshot()) {
            for (int i = 0; i < level.size(); i++) {
                KeyRange range = rangeOf(level.get(i));
                if (suspected.stream().anyMatch(each -> !each.intersect(range).isEmpty())
                        && now.countBytes(family, range.start(), range.end(), 1) == 0) {
                    SstFileMetaData first = level.get(Math.max(0, i - neighbours));
                    SstFileMetaData last = level.get(Math.min(level.size() - 1, i + neighbours));
                    add(family, ByteSlice.wrap(first.smallestKey()), endOf(last), false);
                }
            }
        }
    }

    private static long entriesAround(
            KeyRange range, List<SstFileMetaData> files, Map<String, TableProperties> properties) {
        return files.stream()
                .filter(file -> !rangeOf(file).intersect(range).isEmpty())
                .map(file -> propertiesOf(file, properties))
                .mapToLong(table -> table == null ? 0 : table.getNumEntries())
                .sum();
    }

    /// Null for a file that was written after the properties were read.
    private static @Nullable TableProperties propertiesOf(
            SstFileMetaData file, Map<String, TableProperties> properties) {
        return properties.get(Path.of(file.path(), file.fileName()).toString());
    }

    private static KeyRange rangeOf(SstFileMetaData file) {
        return new KeyRange(ByteSlice.wrap(file.smallestKey()), endOf(file));
    }

    private static ByteSlice endOf(SstFileMetaData file) {
        return ByteSlice.wrap(file.largestKey()).successor();
    }
}
