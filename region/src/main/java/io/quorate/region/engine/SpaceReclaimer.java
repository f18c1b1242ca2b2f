package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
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
///
/// A compaction rewrites whole files. It is deferred until enough garbage has accumulated in them, so that its work is
/// proportional to what was deleted.
final class SpaceReclaimer implements AutoCloseable {
    /// Less is not worth rewriting the files around it.
    private static final long GARBAGE_BYTES_MIN = 256 << 10;

    /// A large store has more levels and larger files to rewrite, so the minimum grows to this part of it.
    private static final long STORE_SHARE = 1 << 17;

    /// A compaction may read this many bytes for each byte of garbage.
    private static final int READ_PER_GARBAGE_BYTE = 4;

    /// With less free space, nothing is deferred. It is twice the most at which a disk counts as full.
    private static final long AMPLE_FREE_BYTES = 1L << 30;

    /// Beyond this many deferred ranges, those with the least garbage are left to RocksDB.
    private static final int DEFERRED_MAX = 256;

    /// After a restart, a file's deletions are compacted if they are this part of the records that they overlap.
    private static final int DELETED_SHARE = 8;

    private final RocksEngine engine;
    private final RocksDB db;
    private final long fileBytes;
    private final LongSupplier freeBytes;
    private final CompactRangeOptions options;

    /// Any thread adds; the reclaiming thread removes what is done.
    private final Queue<Deletion> pending = new ConcurrentLinkedQueue<>();

    /// What was not worth a compaction yet. Replaced by the reclaiming thread.
    private volatile List<Garbage> deferred = List.of();

    /// Whether the files that were there at the start have been looked at. Owned by the reclaiming thread.
    private boolean hasRecovered;

    /// @param sequence snapshots before it still see the data
    /// @param isDiscarded whether nobody asks for any key of the range again
    private record Deletion(Garbage garbage, long sequence, boolean isDiscarded) {}

    /// @param bytes how much of the range is deleted, before compression
    private record Garbage(ColumnFamily family, ByteSlice lower, ByteSlice upper, long bytes) {
        /// @param next does not begin before this one
        Garbage joinedWith(Garbage next) {
            ByteSlice end = next.upper.compareTo(upper) > 0 ? next.upper : upper;
            return new Garbage(family, lower, end, bytes + next.bytes);
        }

        boolean contains(Garbage other) {
            return family == other.family
                    && lower.compareTo(other.lower) <= 0
                    && other.upper.compareTo(upper) <= 0;
        }
    }

    /// @param fileBytes the usual size of a file
    /// @param freeBytes of the disk
    SpaceReclaimer(RocksEngine engine, RocksDB db, long fileBytes, LongSupplier freeBytes) {
        this.engine = engine;
        this.db = db;
        this.fileBytes = fileBytes;
        this.freeBytes = freeBytes;
        options =
                new CompactRangeOptions()
                        .setExclusiveManualCompaction(false)
                        .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
                        // Allocates the flag that a running compaction watches.
                        .setCanceled(false);
    }

    /// Reports that about all keys of a range were just deleted.
    void addRange(ColumnFamily family, ByteSlice lower, ByteSlice upper, boolean isDiscarded) {
        add(new Garbage(family, lower, upper, Long.MAX_VALUE), isDiscarded);
    }

    /// Reports that keys and values of so many bytes were just deleted in a range.
    void addKeys(ColumnFamily family, ByteSlice lower, ByteSlice upper, long bytes) {
        add(new Garbage(family, lower, upper, bytes), false);
    }

    private void add(Garbage garbage, boolean isDiscarded) {
        pending.add(new Deletion(garbage, db.getLatestSequenceNumber(), isDiscarded));
    }

    /// Whether [#run] has anything to look at.
    boolean hasGarbage() {
        return !pending.isEmpty() || (!deferred.isEmpty() && isShortOfSpace());
    }

    private boolean isShortOfSpace() {
        return freeBytes.getAsLong() < AMPLE_FREE_BYTES;
    }

    /// Reclaims what no open snapshot sees. After a failure the next call tries again.
    void run() throws RocksDBException {
        if (!hasRecovered) {
            for (ColumnFamily family : ColumnFamily.values()) {
                findTombstones(family);
            }
            hasRecovered = true;
        }
        if (!hasGarbage()) {
            return;
        }
        List<Deletion> known = List.copyOf(pending);
        long oldest =
                db.getLongProperty("rocksdb.num-snapshots") == 0
                        ? Long.MAX_VALUE
                        : db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        List<Deletion> due = known.stream().filter(each -> each.sequence() <= oldest).toList();
        reclaim(due);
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

    private void reclaim(List<Deletion> due) throws RocksDBException {
        List<Garbage> all = new ArrayList<>(deferred);
        List<Garbage> discarded = new ArrayList<>();
        for (Deletion deletion : due) {
            all.add(stillStored(deletion.garbage()));
            if (deletion.isDiscarded()) {
                discarded.add(all.getLast());
            }
        }
        List<Garbage> ranges = new ArrayList<>();
        for (Garbage range : joined(all, 0)) {
            ranges.add(stillStored(range));
        }
        long storeBytes = db.getAggregatedLongProperty("rocksdb.live-sst-files-size");
        long bytesMin = Math.max(GARBAGE_BYTES_MIN, storeBytes / STORE_SHARE);
        boolean isUrgent = isShortOfSpace();
        List<Garbage> worthwhile = worthCompacting(ranges, bytesMin, isUrgent);
        free(
                joined(discarded, 0).stream().filter(range -> range.bytes() >= bytesMin).toList(),
                worthwhile);
        deferred = isUrgent ? List.of() : largestOutside(ranges, worthwhile);
    }

    /// Limits the garbage to the size of its range. RocksDB's own compactions may have removed some of it.
    private Garbage stillStored(Garbage range) throws RocksDBException {
        long stored = engine.storedBytes(range.family(), range.lower(), range.upper());
        return new Garbage(
                range.family(), range.lower(), range.upper(), Math.min(range.bytes(), stored));
    }

    /// Ranges that share files are compacted together if that pays. Otherwise each is judged by itself.
    private List<Garbage> worthCompacting(List<Garbage> ranges, long bytesMin, boolean isUrgent)
            throws RocksDBException {
        List<Garbage> worthwhile = new ArrayList<>();
        for (Garbage group : joined(ranges, fileBytes)) {
            if (group.bytes() >= bytesMin && (isUrgent || paysForCompaction(group))) {
                worthwhile.add(group);
                continue;
            }
            for (Garbage range : ranges) {
                if (group.contains(range)
                        && range.bytes() >= bytesMin
                        && paysForCompaction(range)) {
                    worthwhile.add(range);
                }
            }
        }
        return worthwhile;
    }

    private boolean paysForCompaction(Garbage range) throws RocksDBException {
        return range.bytes() * READ_PER_GARBAGE_BYTE
                >= engine.compactionBytes(range.family(), range.lower(), range.upper());
    }

    private void free(List<Garbage> discarded, List<Garbage> compacted) throws RocksDBException {
        if (discarded.isEmpty() && compacted.isEmpty()) {
            return;
        }
        // No file goes before its deletion is durable.
        engine.flush();
        // Deleting files takes no room, and makes some for the compactions.
        for (Garbage range : discarded) {
            engine.deleteFilesIfEmpty(range.family(), range.lower(), range.upper());
        }
        for (Garbage range : compacted) {
            db.compactRange(
                    engine.handle(range.family()),
                    range.lower().asReadOnlyArray(),
                    range.upper().asReadOnlyArray(),
                    options);
        }
    }

    private static List<Garbage> largestOutside(List<Garbage> ranges, List<Garbage> compacted) {
        return ranges.stream()
                .filter(range -> range.bytes() > 0)
                .filter(range -> compacted.stream().noneMatch(done -> done.contains(range)))
                .sorted(Comparator.comparingLong(Garbage::bytes).reversed())
                .limit(DEFERRED_MAX)
                .toList();
    }

    /// Joins the ranges that touch, and those with less than `gapBytes` of data between them, which share files.
    private List<Garbage> joined(List<Garbage> ranges, long gapBytes) throws RocksDBException {
        List<Garbage> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(Garbage::family).thenComparing(Garbage::lower));
        List<Garbage> joined = new ArrayList<>();
        for (Garbage next : sorted) {
            if (!joined.isEmpty() && isNear(joined.getLast(), next, gapBytes)) {
                joined.add(joined.removeLast().joinedWith(next));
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
    private void findTombstones(ColumnFamily family) throws RocksDBException {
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
                addRange(family, range.start(), endOf(file), false);
            }
        }
        for (LevelMetaData level : levels) {
            boolean isBottom = level.level() > 0 && level.level() == levels.getLast().level();
            findDeletedFiles(family, level.files(), withDeletedRanges, isBottom ? 1 : 0);
        }
    }

    /// @param neighbours so many files on either side are taken along: a deleted range ends in them
    private void findDeletedFiles(
            ColumnFamily family,
            List<SstFileMetaData> level,
            List<KeyRange> suspected,
            int neighbours) {
        try (EngineSnapshot now = engine.snapshot()) {
            for (int i = 0; i < level.size(); i++) {
                KeyRange range = rangeOf(level.get(i));
                if (suspected.stream().anyMatch(each -> !each.intersect(range).isEmpty())
                        && now.countBytes(family.family(), range.start(), range.end(), 1) == 0) {
                    SstFileMetaData first = level.get(Math.max(0, i - neighbours));
                    SstFileMetaData last = level.get(Math.min(level.size() - 1, i + neighbours));
                    addRange(family, ByteSlice.wrap(first.smallestKey()), endOf(last), false);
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
