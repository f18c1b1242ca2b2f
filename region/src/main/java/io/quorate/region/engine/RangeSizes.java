package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LevelMetaData;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

/// Estimates the uncompressed size of a range of one family without reading data: its size on disk, times the
/// compression ratio of a sample of the files that it touches, plus its part of the memtables. A file's ratio is read once.
final class RangeSizes {
    private static final int SAMPLES_MAX = 16;

    /// Listing takes time per file, so a listing outlives one flush or compaction for so many of its files.
    private static final int FILES_PER_MISSED_VERSION = 256;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final Options readerOptions;
    private final Map<String, Double> ratiosByName = new ConcurrentHashMap<>();
    private volatile Listing listing = new Listing(-1, List.of());

    /// The files at one version of RocksDB's state, level by level. Its own lookup of properties by range is broken in Java.
    private record Listing(long version, List<Sst> files) {
        List<Sst> overlapping(ByteSlice lower, ByteSlice upper) {
            return files.stream()
                    .filter(file ->
                            file.first().compareTo(upper) < 0 && file.last().compareTo(lower) >= 0)
                    .toList();
        }
    }

    private record Sst(
            String directory,
            String name,
            int level,
            ByteSlice first,
            ByteSlice last,
            long bytes) {}

    /// @param readerOptions without a cache or a filter
    RangeSizes(RocksDB db, ColumnFamilyHandle family, Options readerOptions) {
        this.db = db;
        this.family = family;
        this.readerOptions = readerOptions;
    }

    long estimate(ByteSlice lower, ByteSlice upper) throws RocksDBException {
        try (Slice from = new Slice(lower.asReadOnlyArray());
                Slice to = new Slice(upper.asReadOnlyArray())) {
            Range range = new Range(from, to);
            long inFiles =
                    db.getApproximateSizes(
                                    family, List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
            long inMemory = db.getApproximateMemTableStats(family, range).size;
            return inMemory + (inFiles == 0 ? 0 : (long) (inFiles * ratio(lower, upper, inFiles)));
        }
    }

    /// About how many bytes, before compression, a compaction of a range reads: the files that overlap it, and for each of those
    /// the files of the next level that it overlaps. The latter are left out for level 0, which RocksDB soon merges anyway.
    long compactionBytes(ByteSlice lower, ByteSlice upper) throws RocksDBException {
        Listing current = currentListing();
        Set<Sst> inputs = new LinkedHashSet<>();
        for (Sst file : current.overlapping(lower, upper)) {
            inputs.add(file);
            if (file.level() > 0 && file.level() < current.files().getLast().level()) {
                current.overlapping(file.first(), file.last().successor()).stream()
                        .filter(below -> below.level() == file.level() + 1)
                        .forEach(inputs::add);
            }
        }
        List<Sst> files = List.copyOf(inputs);
        return (long) (bytesOf(files) * meanRatio(files).orElse(1));
    }

    /// Returns the last keys of those files in a range at which the files so far complete another part.
    List<ByteSlice> cutKeys(KeyRange range, long partBytes) throws RocksDBException {
        List<Sst> files =
                currentListing().files().stream()
                        .filter(file -> range.contains(file.last()))
                        .sorted(Comparator.comparing(Sst::last))
                        .toList();
        List<ByteSlice> keys = new ArrayList<>();
        long leftBytes = bytesOf(files);
        long bytes = 0;
        for (Sst file : files) {
            bytes += file.bytes();
            leftBytes -= file.bytes();
            if (bytes >= partBytes && leftBytes >= partBytes / 2) {
                keys.add(file.last());
                bytes = 0;
            }
        }
        return keys;
    }

    private Listing currentListing() throws RocksDBException {
        long version = version();
        Listing known = listing;
        return known.version() == version ? known : list(version);
    }

    private long version() throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.current-super-version-number");
    }

    private double ratio(ByteSlice lower, ByteSlice upper, long storedBytes)
            throws RocksDBException {
        long version = version();
        Listing known = listing;
        List<Sst> files = known.overlapping(lower, upper);
        boolean isUsable =
                version - known.version() <= known.files().size() / FILES_PER_MISSED_VERSION
                        && bytesOf(files) >= storedBytes;
        OptionalDouble ratio = isUsable ? meanRatio(files) : OptionalDouble.empty();
        return ratio.isPresent()
                ? ratio.getAsDouble()
                : meanRatio(list(version).overlapping(lower, upper)).orElse(1);
    }

    /// Weighted by size. Of many files, one in each equal share of their bytes stands for that share. Empty if all sampled files
    /// are gone.
    private OptionalDouble meanRatio(List<Sst> files) throws RocksDBException {
        long stepBytes = files.size() <= SAMPLES_MAX ? 1 : bytesOf(files) / SAMPLES_MAX;
        long position = stepBytes / 2;
        long weights = 0;
        double sum = 0;
        for (Sst file : files) {
            long weight = (position + file.bytes()) / stepBytes - position / stepBytes;
            position += file.bytes();
            Double ratio = weight == 0 ? null : ratioOf(file);
            if (ratio != null) {
                sum += ratio * weight;
                weights += weight;
            }
        }
        return weights == 0 ? OptionalDouble.empty() : OptionalDouble.of(sum / weights);
    }

    /// Null if a compaction has deleted the file.
    private @Nullable Double ratioOf(Sst file) throws RocksDBException {
        Double known = ratiosByName.get(file.name());
        if (known != null) {
            return known;
        }
        Path path = Path.of(file.directory(), file.name());
        try (SstFileReader reader = new SstFileReader(readerOptions)) {
            reader.open(path.toString());
            TableProperties table = reader.getTableProperties();
            // Each key has eight bytes of RocksDB's own.
            long rawBytes =
                    table.getRawKeySize()
                            - Long.BYTES * table.getNumEntries()
                            + table.getRawValueSize();
            double ratio = (double) rawBytes / file.bytes();
            ratiosByName.put(file.name(), ratio);
            return ratio;
        } catch (RocksDBException e) {
            if (Files.notExists(path)) {
                return null;
            }
            throw e;
        }
    }

    private Listing list(long version) {
        List<Sst> files = new ArrayList<>();
        for (LevelMetaData level : db.getColumnFamilyMetaData(family).levels()) {
            for (SstFileMetaData file : level.files()) {
                files.add(
                        new Sst(
                                file.path(),
                                file.fileName(),
                                level.level(),
                                ByteSlice.wrap(file.smallestKey()),
                                ByteSlice.wrap(file.largestKey()),
                                file.size()));
            }
        }
        ratiosByName.keySet().retainAll(files.stream().map(Sst::name).collect(Collectors.toSet()));
        Listing fresh = new Listing(version, files);
        listing = fresh;
        return fresh;
    }

    private static long bytesOf(List<Sst> files) {
        return files.stream().mapToLong(Sst::bytes).sum();
    }
}
