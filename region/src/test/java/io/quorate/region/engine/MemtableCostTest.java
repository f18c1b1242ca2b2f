package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.layout.VersionEngine;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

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
    void onlyTheLastWriteToALockIsInserted() {
        ByteSlice removed = key(1, 1);
        ByteSlice kept = key(1, 2);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.LOCK, removed, ByteSlice.of(2));
        batch.delete(Family.LOCK, kept);
        batch.delete(Family.LOCK, removed);
        batch.put(Family.LOCK, kept, ByteSlice.of(3));
        VersionEngine versions = new VersionEngine(engine);
        long before = engine.db().getLatestSequenceNumber();

        versions.write(batch);

        assertThat(engine.get(Family.LOCK, removed)).isNull();
        assertThat(engine.get(Family.LOCK, kept)).isEqualTo(ByteSlice.of(3));
        assertThat(engine.db().getLatestSequenceNumber() - before).isEqualTo(2);
    }

    @Test
    void alternatingAppendsToSeveralTablesNeedFewSearches() throws RocksDBException {
        assertThat(comparisonsPerKey(Family.WRITE, i -> NewestSection.key(key(i % 4, i))))
                .isBetween(1.0, 6.0);
        assertThat(comparisonsPerKey(Family.LOCK, i -> key(i % 4, i))).isBetween(1.0, 6.0);
    }

    @Test
    void ascendingKeysBetweenOlderOnesNeedFewSearches() throws RocksDBException {
        comparisonsPerKey(Family.WRITE, i -> NewestSection.key(key(1, 2 * i)));

        assertThat(comparisonsPerKey(Family.WRITE, i -> NewestSection.key(key(1, 2 * i + 1))))
                .isBetween(1.0, 14.0);
    }

    @Test
    void theRecordsOfAlternatingRegionsNeedFewSearches() throws RocksDBException {
        assertThat(comparisonsPerKey(Family.STATE, i -> key(i % 4, i))).isBetween(1.0, 6.0);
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

    /// Inserts keys directly into RocksDB, because the engine's writes switch its counters off.
    private double comparisonsPerKey(Family family, IntFunction<ByteSlice> keys)
            throws RocksDBException {
        engine.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            PerfContext counters = engine.db().getPerfContext();
            counters.reset();
            for (int i = 0; i < KEYS; i++) {
                ByteSlice key = keys.apply(i);
                engine.db()
                        .put(engine.handle(family, key), unlogged, key.toByteArray(), new byte[0]);
            }
            return counters.getUserKeyComparisonCount() / (double) KEYS;
        } finally {
            engine.db().setPerfLevel(PerfLevel.DISABLE);
        }
    }

    /// Returns a key whose first nine bytes depend only on `prefix`, and differ in the first.
    private static ByteSlice key(int prefix, int number) {
        return ByteSlice.utf8("%d%017d".formatted(prefix, number));
    }
}
