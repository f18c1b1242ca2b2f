package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/// A file is rewritten only once a quarter of it is garbage, or the disk is short of space.
final class DeferredReclaimTest {
    private static final int KEYS = 4_000;
    private static final int TENTH = KEYS / 10;
    private static final int VALUE_BYTES = 1_000;

    private RocksEngine engine;
    private SpaceReclaimer reclaimer;
    private long freeBytes = Long.MAX_VALUE;
    private List<String> loaded;

    @BeforeEach
    void load(@TempDir Path directory) {
        engine = RocksEngine.open(directory, 64 << 20);
        reclaimer = new SpaceReclaimer(engine, engine.db(), 32 << 20, () -> freeBytes);
        ingest(0, KEYS);
        loaded = files();
    }

    @AfterEach
    void close() {
        reclaimer.close();
        engine.close();
    }

    @Test
    void scatteredDeletionsAddUp() throws RocksDBException {
        for (int sweep = 0; sweep < 3; sweep++) {
            assertThat(files()).isEqualTo(loaded);
            EngineBatch batch = new EngineBatch();
            for (int number = sweep; number < KEYS; number += 10) {
                batch.delete(Family.WRITE, key(number));
            }
            engine.write(batch);
            reclaimer.addKeys(ColumnFamily.WRITE, key(0), key(KEYS), (long) TENTH * VALUE_BYTES);
            reclaimer.run();
        }
        assertStores(7 * TENTH);
    }

    @Test
    void rangesOfOneFileAddUp() throws RocksDBException {
        for (int first : List.of(0, 4 * TENTH, 8 * TENTH)) {
            assertThat(files()).containsAll(loaded);
            deleteRange(first, first + TENTH, false);
        }
        assertStores(7 * TENTH);
    }

    @Test
    void aRangeThatIsDeletedAgainCountsOnce() throws RocksDBException {
        for (int round = 0; round < 3; round++) {
            deleteRange(0, TENTH, false);
        }
        assertThat(files()).isEqualTo(loaded);
    }

    @Test
    void theOwnFilesOfADiscardedRangeGoAtOnce() throws RocksDBException {
        ingest(KEYS, KEYS + TENTH);
        deleteRange(KEYS - 1, KEYS + TENTH, true);
        assertThat(files()).containsAll(loaded);
        assertStores(KEYS);
    }

    @Test
    void aNearlyFullDiskGetsWhatWasDeferred() throws RocksDBException {
        deleteRange(0, TENTH, true);
        assertStores(KEYS);
        assertThat(reclaimer.hasGarbage()).isFalse();

        freeBytes = 600 << 20;
        assertThat(reclaimer.hasGarbage()).isTrue();
        reclaimer.run();

        assertStores(9 * TENTH);
        assertThat(reclaimer.hasGarbage()).isFalse();
    }

    private void deleteRange(int from, int to, boolean isDiscarded) throws RocksDBException {
        engine.deleteRange(Family.WRITE, key(from), key(to));
        reclaimer.addRange(ColumnFamily.WRITE, key(from), key(to), isDiscarded);
        reclaimer.run();
    }

    private void assertStores(long values) {
        assertThat(
                        engine.db().getLiveFilesMetaData().stream()
                                .mapToLong(LiveFileMetaData::size)
                                .sum())
                .isBetween(values * VALUE_BYTES, (values + TENTH / 2) * VALUE_BYTES);
    }

    private List<String> files() {
        return engine.db().getLiveFilesMetaData().stream().map(LiveFileMetaData::fileName).toList();
    }

    private void ingest(int from, int to) {
        SplittableRandom random = new SplittableRandom(from);
        try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
            for (int number = from; number < to; number++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                writer.put(key(number), ByteSlice.wrap(value));
            }
            engine.sstFormat().ingest(Family.WRITE, writer.finish());
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("t" + (100_000 + number));
    }
}
