package io.quorate.region.engine;

import org.rocksdb.ColumnFamilyHandle;

/// An open column family of RocksDB, and what the engine keeps for it.
record OpenFamily(ColumnFamilyHandle handle, int id, RangeSizes sizes, SmallFileMerger merger) {}
