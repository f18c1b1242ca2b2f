package io.quorate.region.engine;

import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.BlockReads;
import io.quorate.region.disk.DiskReads;
import java.util.EnumSet;
import java.util.List;
import org.rocksdb.HistogramData;
import org.rocksdb.HistogramType;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TickerType;

/// RocksDB's counts of what it reads, for the whole store and for single calls.
final class ReadStatistics {
    private static final List<HistogramType> ALL_READS =
            List.of(HistogramType.SST_READ_MICROS, HistogramType.BLOB_DB_BLOB_FILE_READ_MICROS);

    private static final List<HistogramType> BACKGROUND_READS =
            List.of(
                    HistogramType.FILE_READ_COMPACTION_MICROS,
                    HistogramType.FILE_READ_FLUSH_MICROS,
                    HistogramType.FILE_READ_DB_OPEN_MICROS);

    private ReadStatistics() {}

    /// Returns statistics that time only the reads of files, so that a cache hit reads no clock.
    static Statistics create() {
        EnumSet<HistogramType> ignored = EnumSet.allOf(HistogramType.class);
        ALL_READS.forEach(ignored::remove);
        BACKGROUND_READS.forEach(ignored::remove);
        Statistics statistics = new Statistics(ignored);
        statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
        return statistics;
    }

    /// A background read that ends meanwhile is subtracted early, so the result is never too high.
    /// Histograms are costly to read, so they are read only if a file has been read since `last`.
    static DiskReads.Totals totals(Statistics statistics, DiskReads.Totals last) {
        long bytes =
                statistics.getTickerCount(TickerType.LAST_LEVEL_READ_BYTES)
                        + statistics.getTickerCount(TickerType.NON_LAST_LEVEL_READ_BYTES);
        long cacheHits = statistics.getTickerCount(TickerType.BLOCK_CACHE_HIT);
        if (bytes == last.bytes()) {
            return new DiskReads.Totals(last.reads(), last.micros(), bytes, cacheHits);
        }
        long reads = 0;
        long micros = 0;
        for (HistogramType type : ALL_READS) {
            HistogramData data = statistics.getHistogramData(type);
            reads += data.getCount();
            micros += data.getSum();
        }
        for (HistogramType type : BACKGROUND_READS) {
            HistogramData data = statistics.getHistogramData(type);
            reads -= data.getCount();
            micros -= data.getSum();
        }
        return new DiskReads.Totals(reads, micros, bytes, cacheHits);
    }

    /// Runs a read, and counts its blocks. RocksDB counts for each platform thread, so the read must not park.
    /// A read that consists of counted reads adds nothing itself.
    static void count(RocksDB db, BlockCounter counter, Runnable read) {
        db.setPerfLevel(PerfLevel.ENABLE_TIME_EXCEPT_FOR_MUTEX);
        PerfContext counts = db.getPerfContext();
        counts.reset();
        try {
            read.run();
        } finally {
            db.setPerfLevel(PerfLevel.DISABLE);
        }
        long reads = counts.getBlockReadCount() + counts.getBlobReadCount();
        long nanos = counts.getBlockReadTime() + counts.getBlobReadTime();
        // RocksDB counts no read for a block that it reads ahead, but verifies its checksum.
        if (counts.getBlockReadCount() == 0 && counts.getBlockChecksumTime() > 0) {
            reads++;
            nanos += counts.getNewTableBlockIterNanos();
        }
        counter.add(new BlockReads(reads, nanos, counts.getBlockCacheHitCount()));
        counts.reset();
    }
}
