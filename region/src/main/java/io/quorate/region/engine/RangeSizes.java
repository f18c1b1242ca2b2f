package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.TableProperties;

/// Estimates the uncompressed size of a range from RocksDB's indexes and table properties, without reading data.
final class RangeSizes {
    private RangeSizes() {}

    static long estimate(RocksDB db, ColumnFamilyHandle family, ByteSlice lower, ByteSlice upper)
            throws RocksDBException {
        try (Slice from = new Slice(lower.asReadOnlyArray());
                Slice to = new Slice(upper.asReadOnlyArray())) {
            Range range = new Range(from, to);
            long raw = 0;
            long stored = 0;
            for (TableProperties table :
                    db.getPropertiesOfTablesInRange(family, List.of(range)).values()) {
                // Each key has eight bytes of RocksDB's own.
                raw +=
                        table.getRawKeySize()
                                - Long.BYTES * table.getNumEntries()
                                + table.getRawValueSize();
                stored += table.getDataSize();
            }
            long inFiles =
                    db.getApproximateSizes(
                                    family, List.of(range), SizeApproximationFlag.INCLUDE_FILES)[0];
            long inMemory = db.getApproximateMemTableStats(family, range).size;
            return inMemory + (stored == 0 ? 0 : (long) ((double) inFiles * raw / stored));
        }
    }
}
