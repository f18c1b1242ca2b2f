package io.quorate.region.engine;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Widens the top of a large column family's tree, so that compactions write less.
///
/// A family begins narrow, with a base level of one memtable. Each compaction of level 0 overfills
/// that level, so the data is rewritten once more than it need be. A wide family collects more
/// files in level 0, and has a base level that holds them. That has two costs:
///
/// - A seek visits every file of level 0. A small family therefore stays narrow.
/// - A compaction of level 0 needs room for about 16 memtables. A family therefore narrows again
///   when the disk fills.
///
/// For one thread at a time.
final class LevelShape {
    /// The size of a wide family's base level, in memtables.
    private static final int WIDE_BASE_MEMTABLES = 8;

    /// How many more files a wide family collects in level 0.
    private static final int WIDE_EXTRA_FILES = 4;

    private static final int WIDE_STORED_MEMTABLES_MIN = 4;
    private static final int WIDE_FREE_MEMTABLES_MIN = 64;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final WriteBacklog sizes;
    private final int narrowLevel0Files;
    private boolean isWide;

    LevelShape(RocksDB db, ColumnFamilyHandle family, WriteBacklog sizes, RocksTuning tuning) {
        this.db = db;
        this.family = family;
        this.sizes = sizes;
        narrowLevel0Files = tuning.level0Files();
    }

    /// Gives the family the shape that suits its size and the free space of the disk.
    void adjust(long freeBytes) throws RocksDBException {
        long memtableBytes = sizes.memtableBytes();
        long storedBytes = db.getLongProperty(family, "rocksdb.live-sst-files-size");
        boolean widens =
                storedBytes >= WIDE_STORED_MEMTABLES_MIN * memtableBytes
                        && freeBytes >= WIDE_FREE_MEMTABLES_MIN * memtableBytes;
        if (widens == isWide) {
            return;
        }
        long baseBytes =
                Math.max(sizes.baseLevelBytes(), widens ? WIDE_BASE_MEMTABLES * memtableBytes : 0);
        // RocksDB applies the options even if it then finds no room to record them.
        isWide = widens;
        db.setOptions(
                family,
                MutableColumnFamilyOptions.builder()
                        .setMaxBytesForLevelBase(baseBytes)
                        .setLevel0FileNumCompactionTrigger(
                                narrowLevel0Files + (widens ? WIDE_EXTRA_FILES : 0))
                        .build());
    }
}
