package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LevelMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.TableProperties;

/// Estimates the uncompressed size of a range of one family without reading data: its size on disk, times the
/// compression ratio of the files that it touches, plus its part of the memtables.
final class RangeSizes {
    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private volatile Listing listing = new Listing(-1, List.of());

    /// The files at one version of RocksDB's state. Its own lookup of properties by range is broken in Java.
    private record Listing(long version, List<Sst> files) {}

    private record Sst(ByteSlice first, ByteSlice last, long rawBytes, long storedBytes) {}

    RangeSizes(RocksDB db, ColumnFamilyHandle family) {
        this.db = db;
        this.family = family;
    }

    long estimate(ByteSlice lower, ByteSlice upper) throws RocksDBException {
        long raw = 0;
        long stored = 0;
        for (Sst file : files()) {
            if (file.first().compareTo(upper) < 0 && file.last().compareTo(lower) >= 0) {
                raw += file.rawBytes();
                stored += file.storedBytes();
            }
        }
        try (Slice from = new Slice(lower.asReadOnlyArray());
                Slice to = new Slice(upper.asReadOnlyArray())) {
            Range range = new Range(from, to);
            long inFiles =
                    db.getApproximateSizes(
                                    family, List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
            long inMemory = db.getApproximateMemTableStats(family, range).size;
            return inMemory + (stored == 0 ? inFiles : (long) ((double) inFiles * raw / stored));
        }
    }

    private List<Sst> files() throws RocksDBException {
        long version = db.getLongProperty(family, "rocksdb.current-super-version-number");
        Listing known = listing;
        if (known.version() == version) {
            return known.files();
        }
        Map<String, TableProperties> properties = db.getPropertiesOfAllTables(family);
        List<Sst> files = new ArrayList<>();
        for (LevelMetaData level : db.getColumnFamilyMetaData(family).levels()) {
            for (SstFileMetaData file : level.files()) {
                TableProperties table =
                        properties.get(Path.of(file.path(), file.fileName()).toString());
                if (table != null) {
                    // Each key has eight bytes of RocksDB's own.
                    long raw =
                            table.getRawKeySize()
                                    - Long.BYTES * table.getNumEntries()
                                    + table.getRawValueSize();
                    files.add(
                            new Sst(
                                    ByteSlice.wrap(file.smallestKey()),
                                    ByteSlice.wrap(file.largestKey()),
                                    raw,
                                    file.size()));
                }
            }
        }
        listing = new Listing(version, files);
        return files;
    }
}
