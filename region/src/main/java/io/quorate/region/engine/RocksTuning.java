package io.quorate.region.engine;

import io.quorate.common.env.NodeId;
import io.quorate.region.layout.Generation;
import io.quorate.region.layout.NewestSection;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.Options;

/// RocksDB's options for a machine with so many processors. [WriteBacklog] adds those that follow memory and disk.
///
/// @param level0Files the number of files in level 0 at which rows are compacted; see also [LevelShape]
record RocksTuning(int processors, int openFilesMax, int level0Files) {
    /// RocksDB's default.
    static final int LEVEL0_FILES = 4;

    /// The format of SST files. Raft entries carry such files, so every release that may run in the
    /// cluster must read it. Raise it only together with the cluster version.
    private static final int FORMAT_VERSION = 7;

    /// Four times RocksDB's default: scans cost a seventh less, and searches no more.
    private static final int BLOCK_BYTES = 16 << 10;

    /// Files are written back in steps of this size, so that the log's fsync never waits behind a whole file.
    static final long SYNC_BYTES = 1 << 20;

    /// RocksDB's diagnostic log and its manifest grow with every flush, and begin anew at this size. By default the log
    /// does so only at a restart. RocksDB raises the limit for a manifest that lists many files.
    private static final long OWN_FILE_BYTES_MAX = 4 << 20;

    /// Most keys that are looked up have no lock, and no version in the memtable.
    private static final double MEMTABLE_BLOOM_RATIO = 0.01;

    /// RocksDB rewrites a file that was ingested while a snapshot was open, only to reset its sequence numbers. After this
    /// long the load is over, and garbage collection has removed what a table rewrite replaced.
    private static final int REWRITE_DELAY_SECONDS = 3_600;

    /// The same for locks, which their commit is about to remove.
    private static final int LOCK_REWRITE_DELAY_SECONDS = 60;

    /// Ends a compaction's output file where the keys' first byte changes. A new table lies between the newest versions and the
    /// history. Files that span that gap would force its ingested files into level 0, and the load would wait for compactions.
    private static final String FIRST_BYTE_PARTITIONER =
            "{id=SstPartitionerFixedPrefixFactory;length=1}";

    /// Ends a compaction's output file with its generation, so that an expired one is whole files.
    private static final String GENERATION_PARTITIONER =
            "{id=SstPartitionerFixedPrefixFactory;length=" + Generation.PREFIX_BYTES + "}";

    /// A key of STATE begins with its kind and its region.
    private static final int STATE_PREFIX_BYTES = 1 + Long.BYTES;

    /// The user keys of one table or index begin with this many equal bytes.
    private static final int INDEX_PREFIX_BYTES = 7;

    /// Evicts the cached blocks of a file that a compaction has replaced. They would otherwise stay
    /// until the cache is full, so that memory grew under writes to a constant amount of data. With
    /// a low value RocksDB gives up on a file whose first blocks are not cached.
    private static final String UNCACHE_AGGRESSIVENESS = "100000";

    /// With fewer processors, ZSTD would take its CPU time from transactions.
    private static final int ZSTD_PROCESSORS_MIN = 8;

    RocksTuning(int processors, int openFilesMax) {
        this(processors, openFilesMax, LEVEL0_FILES);
    }

    /// Returns a node's number of files that starts a compaction: 3, 4 or 5. The replicas of a region
    /// flush at about the same times, and would otherwise all compact together.
    static int level0FilesOf(NodeId node) {
        return LEVEL0_FILES - 1 + Math.floorMod(node.value(), 3);
    }

    /// Flushes and compactions at once. RocksDB gives a quarter to flushes, and runs several compactions only when behind.
    /// At least two compactions may run, so that level 0 need not wait for a deep one.
    int backgroundJobs() {
        return Math.clamp(processors / 2, 3, 16);
    }

    /// The threads of one large compaction.
    int subcompactions() {
        return Math.clamp(processors / 4, 1, 4);
    }

    DBOptions newDatabaseOptions() {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setMaxBackgroundJobs(backgroundJobs())
                .setMaxSubcompactions(subcompactions())
                .setBytesPerSync(SYNC_BYTES)
                .setMaxOpenFiles(openFilesMax)
                // Each shard rounds its part of the limit up.
                .setTableCacheNumshardbits(openFilesMax < 1_024 ? 0 : 4)
                .setMaxLogFileSize(OWN_FILE_BYTES_MAX)
                .setMaxManifestFileSize(OWN_FILE_BYTES_MAX)
                .setKeepLogFileNum(4);
    }

    /// The indexes and filters of rows are partitioned, and only their top level is pinned. A cache miss then reads 4 KiB
    /// instead of the filter of a whole file.
    ColumnFamilyOptions newFamilyOptions(ColumnFamily family, Cache cache, BloomFilter bloom) {
        boolean hasRows = family != ColumnFamily.LOCK && family != ColumnFamily.STATE;
        // The history is read by cursors, which consult no filter.
        boolean hasFilter = family != ColumnFamily.HISTORY;
        boolean hasMisses = family == ColumnFamily.LOCK || family == ColumnFamily.WRITE;
        BlockBasedTableConfig table =
                newTableConfig()
                        .setBlockCache(cache)
                        .setCacheIndexAndFilterBlocks(true)
                        .setPinL0FilterAndIndexBlocksInCache(true)
                        .setPinTopLevelIndexAndFilter(true)
                        .setIndexType(
                                hasRows ? IndexType.kTwoLevelIndexSearch : IndexType.kBinarySearch);
        if (hasFilter) {
            table.setPartitionFilters(hasRows).setFilterPolicy(bloom);
        }
        Properties withoutSetter = new Properties();
        int rewriteDelay =
                switch (family) {
                    case WRITE, DEFAULT, HISTORY -> REWRITE_DELAY_SECONDS;
                    case LOCK -> LOCK_REWRITE_DELAY_SECONDS;
                    case STATE -> 0;
                };
        withoutSetter.setProperty("bottommost_file_compaction_delay", String.valueOf(rewriteDelay));
        withoutSetter.setProperty("uncache_aggressiveness", UNCACHE_AGGRESSIVENESS);
        if (family == ColumnFamily.WRITE) {
            withoutSetter.setProperty("sst_partitioner_factory", FIRST_BYTE_PARTITIONER);
        }
        if (family == ColumnFamily.HISTORY) {
            withoutSetter.setProperty("sst_partitioner_factory", GENERATION_PARTITIONER);
        }
        withoutSetter.setProperty(
                "memtable_insert_with_hint_prefix_extractor",
                "rocksdb.CappedPrefix." + insertHintBytes(family));
        if (hasRows && family != ColumnFamily.HISTORY && processors >= ZSTD_PROCESSORS_MIN) {
            withoutSetter.setProperty("bottommost_compression", "kZSTD");
            withoutSetter.setProperty("bottommost_compression_opts", "{level=1;enabled=true}");
        }
        return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(withoutSetter)
                .setMemtableWholeKeyFiltering(hasMisses)
                .setMemtablePrefixBloomSizeRatio(hasMisses ? MEMTABLE_BLOOM_RATIO : 0)
                .setLevel0FileNumCompactionTrigger(hasRows ? level0Files : LEVEL0_FILES)
                .setTableFormatConfig(table)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
    }

    /// Returns the options that all SST files share.
    static BlockBasedTableConfig newTableConfig() {
        return new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                .setBlockSize(BLOCK_BYTES);
    }

    /// Returns the length of the key prefixes for each of which a memtable remembers its last
    /// insertion, and searches from there. Without such a hint it searches from the top for every
    /// key that does not directly follow the previous one. RocksDB's hints for a batch apply only
    /// while several threads write together.
    ///
    /// The first generation lies in WRITE without a prefix, so it takes a hint for most of its rows.
    private static int insertHintBytes(ColumnFamily family) {
        return switch (family) {
            case DEFAULT, LOCK -> INDEX_PREFIX_BYTES;
            case WRITE -> NewestSection.PREFIX_BYTES + INDEX_PREFIX_BYTES;
            case HISTORY -> Generation.PREFIX_BYTES + INDEX_PREFIX_BYTES;
            case STATE -> STATE_PREFIX_BYTES;
        };
    }

    /// For files that are written to be ingested. They would otherwise get the last level's compression, and slow the load.
    static Options newFileOptions(DBOptions database, ColumnFamilyOptions family) {
        return new Options(database, family)
                .setBottommostCompressionType(CompressionType.DISABLE_COMPRESSION_OPTION);
    }
}
