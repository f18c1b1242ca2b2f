package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;

/// Counts the records and key comparisons of writes to RocksDB's memtables.
class MemtableCostTest {
    private static final int KEYS = 2_000;

    private final RocksEngine engine;

    MemtableCostTest(@TempDir Path directory) {
        engine = RocksEngine.open(directory, 64 << 20);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void onlyTheLastWriteToAKeyIsInserted() {
        ByteSlice removed = key(1, 1);
        ByteSlice kept = key(1, 2);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, kept, ByteSlice.of(1));
        batch.put(Family.LOCK, removed, ByteSlice.of(2));
        batch.delete(Family.LOCK, kept);
        batch.delete(Family.LOCK, removed);
        batch.put(Family.LOCK, kept, ByteSlice.of(3));
        long before = engine.db().getLatestSequenceNumber();

        engine.write(batch);

        assertThat(engine.get(Family.LOCK, removed)).isNull();
        assertThat(engine.get(Family.LOCK, kept)).isEqualTo(ByteSlice.of(3));
        assertThat(engine.get(Family.WRITE, kept)).isEqualTo(ByteSlice.of(1));
        assertThat(engine.db().getLatestSequenceNumber() - before).isEqualTo(3);
    }

    @Test
    void alternatingAppendsToSeveralTablesNeedFewSearches() {
        assertThat(comparisonsPerKey(Family.WRITE, 100)).isLessThan(6);
    }

    @Test
    void theRecordsOfAlternatingRegionsNeedFewSearches() {
        assertThat(comparisonsPerKey(Family.STATE, 1)).isLessThan(6);
    }

    /// Range tombstones have their own skip list, which must not share the hints.
    @Test
    void insertHintsSurviveRangeDeletions() {
        for (int i = 1; i < 100; i++) {
            EngineBatch batch = new EngineBatch();
            batch.put(Family.STATE, key(1, i), ByteSlice.of(i));
            engine.write(batch);
            engine.deleteRange(Family.STATE, key(1, i - 1), key(1, i));

            assertThat(engine.get(Family.STATE, key(1, i - 1))).isNull();
            assertThat(engine.get(Family.STATE, key(1, i))).isEqualTo(ByteSlice.of(i));
        }
    }

    /// Appends keys to four prefixes in turn.
    private double comparisonsPerKey(Family family, int keysPerBatch) {
        engine.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            PerfContext counters = engine.db().getPerfContext();
            counters.reset();
            for (int from = 0; from < KEYS; from += keysPerBatch) {
                EngineBatch batch = new EngineBatch();
                for (int i = from; i < from + keysPerBatch; i++) {
                    batch.put(family, key(i % 4, i), ByteSlice.EMPTY);
                }
                engine.write(batch);
            }
            return counters.getUserKeyComparisonCount() / (double) KEYS;
        } finally {
            engine.db().setPerfLevel(PerfLevel.DISABLE);
        }
    }

    private static ByteSlice key(int prefix, int number) {
        return ByteSlice.utf8("%09d%09d".formatted(prefix, number));
    }
}
