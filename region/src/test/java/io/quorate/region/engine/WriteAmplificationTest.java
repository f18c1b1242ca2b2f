package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.testing.LongTier;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.MutableColumnFamilyOptions.MutableColumnFamilyOptionsBuilder;
import org.rocksdb.RocksDBException;

/// Counts the bytes that RocksDB writes for a load with random keys. Memtables, files and levels
/// are a 32nd of those of a node with 512 MB of storage memory, so 50 MB have the tree of 1.6 GB.
class WriteAmplificationTest {
    private static final int MEMTABLE_BYTES = 2 << 20;
    private static final int ROW_BYTES = 1_500;

    /// The Raft log writes each byte once more.
    private static final double LOG_SHARE = 1;

    @TempDir Path directory;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void aLoadOf25MemtablesStaysWithinItsBudget() throws RocksDBException {
        assertThat(LOG_SHARE + writtenPerByte(25)).isBetween(2.0, 4.7);
    }

    @Test
    @LongTier
    void aLoadOf160MemtablesStaysWithinItsBudget() throws RocksDBException {
        assertThat(LOG_SHARE + writtenPerByte(160)).isBetween(2.0, 9.0);
    }

    @Test
    void onlyALargeFamilyOnADiskWithRoomIsWide() throws RocksDBException {
        List<Long> narrow = List.of(3L, (long) MEMTABLE_BYTES);
        List<Long> wide = List.of(7L, 8L * MEMTABLE_BYTES);
        try (RocksEngine engine = open(directory, 3)) {
            load(engine, 3);
            assertThat(shapeOf(engine)).isEqualTo(narrow);
            load(engine, 2);
            assertThat(shapeOf(engine)).isEqualTo(wide);
        }
        try (RocksEngine engine = open(directory, 3)) {
            assertThat(shapeOf(engine)).as("after a restart").isEqualTo(wide);

            LevelShape shape =
                    new LevelShape(
                            engine.db(),
                            engine.handle(ColumnFamily.WRITE),
                            new WriteBacklog(8 * MEMTABLE_BYTES, 64 * MEMTABLE_BYTES),
                            new RocksTuning(2, 1_000, 3));
            shape.adjust(64 * MEMTABLE_BYTES);
            assertThat(shapeOf(engine)).isEqualTo(wide);
            shape.adjust(63 * MEMTABLE_BYTES);
            assertThat(shapeOf(engine)).as("on a disk that fills").isEqualTo(narrow);
        }
    }

    /// Returns the mean of a cluster's three nodes in the second half of the load.
    private double writtenPerByte(int memtables) throws RocksDBException {
        double sum = 0;
        for (int level0Files = 3; level0Files <= 5; level0Files++) {
            try (RocksEngine engine = open(directory.resolve("n" + level0Files), level0Files)) {
                load(engine, memtables - memtables / 2);
                long before = engine.compactedBytes();
                long loaded = load(engine, memtables / 2);
                sum += (double) (engine.compactedBytes() - before) / loaded;
            }
        }
        return sum / 3;
    }

    private static RocksEngine open(Path directory, int level0Files) {
        return RocksEngine.open(
                directory,
                8 * MEMTABLE_BYTES,
                new RocksTuning(2, 1_000, level0Files),
                () -> 64 * MEMTABLE_BYTES);
    }

    /// Writes rows with two index entries each, and lets the compactions of each flush end. Returns
    /// the bytes of the keys and values.
    private long load(RocksEngine engine, int memtables) throws RocksDBException {
        long bytes = 0;
        for (int flush = 1; flush <= memtables; flush++) {
            EngineBatch batch = new EngineBatch();
            while (bytes < (long) flush * MEMTABLE_BYTES * 9 / 10) {
                bytes += put(batch, 1, ROW_BYTES) + put(batch, 2, 16) + put(batch, 3, 16);
            }
            engine.write(batch);
            engine.flush();
            engine.reclaimSpace();
            while (isCompacting(engine)) {
                Thread.yield();
            }
        }
        return bytes;
    }

    private static boolean isCompacting(RocksEngine engine) throws RocksDBException {
        return engine.db().getAggregatedLongProperty("rocksdb.compaction-pending") > 0
                || engine.db().getLongProperty("rocksdb.num-running-compactions") > 0;
    }

    private int put(EngineBatch batch, int index, int valueBytes) {
        byte[] key = new byte[32];
        byte[] value = new byte[valueBytes];
        random.nextBytes(key);
        random.nextBytes(value);
        key[0] = 1;
        key[1] = (byte) index;
        batch.put(Family.WRITE, ByteSlice.wrap(key), ByteSlice.wrap(value));
        return key.length + value.length;
    }

    /// Returns the files of level 0 that start a compaction, and the bytes of the base level.
    private static List<Long> shapeOf(RocksEngine engine) throws RocksDBException {
        MutableColumnFamilyOptionsBuilder options =
                engine.db().getOptions(engine.handle(ColumnFamily.WRITE));
        return List.of(
                (long) options.level0FileNumCompactionTrigger(), options.maxBytesForLevelBase());
    }
}
