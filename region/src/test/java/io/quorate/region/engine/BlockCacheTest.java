package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class BlockCacheTest {
    private static final int KEYS = 4_000;
    private static final int VALUE_BYTES = 1_000;

    @TempDir Path directory;

    @Test
    void theBlocksOfReplacedFilesLeaveTheCache() throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 256 << 20)) {
            for (int round = 0; round < 8; round++) {
                rewrite(engine);
                for (int i = 0; i < KEYS; i++) {
                    assertThat(engine.get(Family.DEFAULT, key(i))).isNotNull();
                }
            }

            long liveBytes = KEYS * VALUE_BYTES;
            assertThat(engine.db().getLongProperty("rocksdb.block-cache-usage"))
                    .isBetween(liveBytes, 4 * liveBytes);
        }
    }

    @Test
    void theyAlsoLeaveIfOnlyTheEndOfTheFileWasRead() throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 256 << 20)) {
            rewrite(engine);
            for (int i = KEYS / 4; i < KEYS; i++) {
                assertThat(engine.get(Family.DEFAULT, key(i))).isNotNull();
            }

            assertThat(CacheUse.bytesAddedBy(engine, () -> rewrite(engine)))
                    .isLessThan(-KEYS * VALUE_BYTES / 2);
        }
    }

    private static void rewrite(RocksEngine engine) {
        EngineBatch batch = new EngineBatch();
        for (int i = 0; i < KEYS; i++) {
            batch.put(Family.DEFAULT, key(i), ByteSlice.wrap(new byte[VALUE_BYTES]));
        }
        engine.write(batch);
        engine.compact(Family.DEFAULT, ByteSlice.EMPTY, null, new Promise<>());
    }

    private static ByteSlice key(int number) {
        return ByteSlice.of(1, number >> 8, number & 0xff);
    }
}
