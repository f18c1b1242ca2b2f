package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.StorageEngine.Health;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

final class CompactionHoldTest {
    /// More files in level 0 than leaders admit writes beside.
    private static final int FLUSHES = 70;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void onlyTheFamiliesThatFitAreCompactedWhileRoomIsShort(@TempDir Path directory)
            throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            flush(engine, 256 << 10);
            engine.limitCompactions(512 << 10);

            for (int flush = 1; flush < FLUSHES; flush++) {
                flush(engine, 1);
            }

            assertThat(level0Files(engine, ColumnFamily.WRITE)).isEqualTo(FLUSHES);
            awaitCompacted(engine, ColumnFamily.LOCK);
            assertThat(engine.health()).isEqualTo(Health.OK);
            engine.limitCompactions(Long.MAX_VALUE);
            awaitCompacted(engine, ColumnFamily.WRITE);
        }
    }

    private void flush(RocksEngine engine, int rowBytes) {
        byte[] row = new byte[rowBytes];
        random.nextBytes(row);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, ByteSlice.utf8("row"), ByteSlice.wrap(row));
        batch.put(Family.LOCK, ByteSlice.utf8("row"), ByteSlice.utf8("lock"));
        engine.write(batch);
        engine.flush();
    }

    private static void awaitCompacted(RocksEngine engine, ColumnFamily family)
            throws RocksDBException {
        while (level0Files(engine, family) >= RocksTuning.LEVEL0_FILES) {
            Thread.yield();
        }
    }

    private static int level0Files(RocksEngine engine, ColumnFamily family)
            throws RocksDBException {
        return Integer.parseInt(
                engine.db().getProperty(engine.handle(family), "rocksdb.num-files-at-level0"));
    }
}
