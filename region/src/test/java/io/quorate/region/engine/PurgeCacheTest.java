package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/// The block cache of a follower, which reads only to purge expired history.
final class PurgeCacheTest {
    private static final int JOBS = 20_000;
    private static final int ROW_BYTES = 600;

    @TempDir Path directory;

    /// Each page also looks up deletion markers, with short scans that nobody continues.
    @Test
    void theExpiredHistoryOfAQueueIsNotCached() throws RocksDBException {
        try (RocksEngine rocks = RocksEngine.open(directory, 256 << 20)) {
            VersionEngine engine = Converted.withGenerations(rocks);
            commit(engine, 10, WriteRecord.Kind.PUT, ByteSlice.wrap(new byte[ROW_BYTES]));
            commit(engine, 20, WriteRecord.Kind.DELETE, null);
            engine.beginGeneration(Timestamp.ZERO);
            engine.compact(Family.WRITE, ByteSlice.EMPTY, null, new Promise<>());

            long cachedBytes =
                    CacheUse.bytesAddedBy(rocks, () -> Priority.BULK.run(() -> purge(engine)));

            assertThat(cachedBytes).isLessThan(JOBS * ROW_BYTES / 6);
        }
    }

    private static void purge(VersionEngine engine) {
        for (ByteSlice from = ByteSlice.EMPTY; from != null; ) {
            from = engine.purgePage(new KeyRange(from, null)).resumeAt();
        }
    }

    private static void commit(
            VersionEngine engine, long start, WriteRecord.Kind kind, ByteSlice value) {
        ByteSlice record = new WriteRecord(kind, new Timestamp(start), false, value).encode();
        EngineBatch batch = new EngineBatch();
        for (int job = 0; job < JOBS; job++) {
            ByteSlice key = ByteSlice.utf8("job " + (100_000 + job));
            batch.put(Family.WRITE, VersionKey.encode(key, new Timestamp(start + 1)), record);
        }
        engine.write(batch);
    }
}
