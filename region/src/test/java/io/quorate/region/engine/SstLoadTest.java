package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class SstLoadTest {
    private static final int KEYS = 20_000;
    private static final ByteSlice VALUE = ByteSlice.wrap(new byte[200]);

    @TempDir private Path directory;

    @Test
    void aLargeLoadReplacesADeletedRangeWithoutTheMemtables() throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            EngineBatch old = new EngineBatch();
            old.put(Family.WRITE, key(1), VALUE);
            engine.write(old);
            engine.deleteRange(Family.WRITE, key(0), null);
            engine.snapshot().close();

            try (BulkLoad load = engine.bulkLoad()) {
                for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                    IntStream.range(0, KEYS).forEach(i -> load.put(family, key(2 * i), VALUE));
                }
                load.finish();
            }

            assertThat(
                            engine.db()
                                    .getLongProperty(
                                            engine.handle(ColumnFamily.WRITE),
                                            "rocksdb.num-entries-active-mem-table"))
                    .isZero();
            assertLoaded(engine);
        }
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            assertLoaded(engine);
            long half = KEYS / 2L * (VALUE.length() + key(0).length());
            assertThat(engine.estimateBytes(Family.WRITE, key(KEYS), null))
                    .as("before compression")
                    .isBetween(half * 9 / 10, half * 11 / 10);
        }
    }

    @Test
    void aLoadKeepsNoPartOfItsInput() {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20);
                BulkLoad load = engine.bulkLoad()) {
            byte[] chunk = ByteSlice.utf8("keyvalue").toByteArray();
            load.put(
                    Family.WRITE,
                    ByteSlice.wrap(chunk).slice(0, 3),
                    ByteSlice.wrap(chunk).slice(3));
            Arrays.fill(chunk, (byte) 0);
            load.finish();
            try (EngineSnapshot now = engine.snapshot()) {
                assertThat(now.get(Family.WRITE, ByteSlice.utf8("key")))
                        .isEqualTo(ByteSlice.utf8("value"));
            }
        }
    }

    @Test
    void memtablesStayWithinTheBudget() throws RocksDBException {
        long budget = 32 << 20;
        try (RocksEngine engine = RocksEngine.open(directory, budget)) {
            for (int i = 0; i < 600; i++) {
                EngineBatch batch = new EngineBatch();
                batch.put(Family.values()[i % 3], key(i), ByteSlice.wrap(new byte[100_000]));
                engine.write(batch);
                if (engine.health() == StorageEngine.Health.STALLED) {
                    engine.flush();
                }
                assertThat(engine.db().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"))
                        .isLessThan(budget);
            }
        }
    }

    private static void assertLoaded(RocksEngine engine) {
        try (EngineSnapshot now = engine.snapshot()) {
            assertThat(now.get(Family.WRITE, key(1))).isNull();
            for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                assertThat(now.countBytes(family, ByteSlice.EMPTY, null, Long.MAX_VALUE))
                        .isEqualTo((long) KEYS * (VALUE.length() + key(0).length()));
            }
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k%06d".formatted(number));
    }
}
