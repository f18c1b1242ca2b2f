package io.quorate.region.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.CacheUse;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.replica.RegionReplica.Checkpoint;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

class ReplicaChecksumTest {
    private static final Timestamp START = new Timestamp(2);
    private static final Timestamp COMMIT = new Timestamp(4);

    @TempDir Path directory;

    /// The longer values lie in DEFAULT.
    @ParameterizedTest
    @ValueSource(ints = {1_500, 10_000})
    void aChecksumLeavesTheBlockCacheAlone(int valueBytes) throws RocksDBException {
        int dataBytes = 30_000_000;
        try (RocksEngine rocks = RocksEngine.open(directory, 512 << 20)) {
            StorageEngine engine = Converted.withGenerations(rocks);
            write(engine, dataBytes / valueBytes, valueBytes);
            engine.flush();
        }
        // Opened again, because the memtables count as cached until they are freed.
        try (RocksEngine rocks = RocksEngine.open(directory, 512 << 20)) {
            StorageEngine engine = new VersionEngine(rocks);
            assertThat(CacheUse.bytesAddedBy(rocks, () -> assertThat(checksum(engine)).isNotNull()))
                    .isLessThan(dataBytes / 10);
        }
    }

    @Test
    void aChecksumCoversEachLongValue() {
        try (RocksEngine rocks = RocksEngine.open(directory, 64 << 20)) {
            StorageEngine engine = Converted.withGenerations(rocks);
            write(engine, 300, 10_000);
            ByteSlice intact = checksum(engine);
            for (int row : new int[] {0, 200, 299}) {
                ByteSlice valueKey = VersionKey.encode(key(row), START);
                EngineBatch loss = new EngineBatch();
                loss.delete(Family.DEFAULT, valueKey);
                rocks.write(loss);
                assertThat(checksum(engine)).isNotEqualTo(intact);

                EngineBatch repair = new EngineBatch();
                repair.put(Family.DEFAULT, valueKey, ByteSlice.wrap(new byte[10_000]));
                rocks.write(repair);
                assertThat(checksum(engine)).isEqualTo(intact);
            }
        }
    }

    private static @Nullable ByteSlice checksum(StorageEngine engine) {
        try (EngineSnapshot snapshot = engine.snapshot()) {
            return ReplicaChecksum.compute(
                    new Checkpoint(snapshot, KeyRange.ALL, Timestamp.ZERO), () -> true);
        }
    }

    private static void write(StorageEngine engine, int rows, int valueBytes) {
        ByteSlice value = ByteSlice.wrap(new byte[valueBytes]);
        EngineBatch batch = new EngineBatch();
        for (int row = 0; row < rows; row++) {
            LockRecord lock =
                    new LockRecord(
                            LockKind.PUT,
                            START,
                            key(row),
                            1,
                            START,
                            START,
                            null,
                            RowLock.of(LockKind.PUT),
                            CommitProtocol.TWO_PHASE,
                            List.of());
            batch.put(Family.DEFAULT, VersionKey.encode(key(row), START), value);
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(key(row), COMMIT),
                    WriteRecord.committing(lock).encode());
        }
        engine.write(batch);
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("t" + (100_000 + row));
    }
}
