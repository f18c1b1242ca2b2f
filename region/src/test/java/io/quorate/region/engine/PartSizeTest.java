package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.split.RegionSize;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartSizeTest {
    private static final KeyRange SMALL = KeyRange.prefix(ByteSlice.utf8("small"));

    @TempDir private Path directory;

    @Test
    void aSmallTableBesideWideCompressibleRowsHasItsOwnSize() {
        try (RocksEngine engine = RocksEngine.open(directory, 256 << 20)) {
            Random random = new Random(1);
            EngineBatch batch = new EngineBatch();
            long bytes = 0;
            for (int i = 0; i < 5_000; i++) {
                byte[] value = new byte[100];
                random.nextBytes(value);
                batch.put(Family.WRITE, key("small" + i), ByteSlice.wrap(value));
                batch.put(Family.WRITE, key("large" + i), ByteSlice.wrap(new byte[2_000]));
                bytes += key("small" + i).length() + value.length;
            }
            engine.write(batch);
            assertThat(RegionSize.ofPart(engine, SMALL)).as("in the memtable").isEqualTo(bytes);
            engine.flush();
            assertThat(RegionSize.ofPart(engine, SMALL)).as("in a file").isEqualTo(bytes);
        }
    }

    @Test
    void aRowHasItsSizeBeforeItsLockIsResolved() {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            ByteSlice row = ByteSlice.utf8("small1");
            Timestamp start = new Timestamp(2);
            LockRecord lock =
                    new LockRecord(
                            LockKind.PUT,
                            start,
                            row,
                            1,
                            start,
                            start,
                            ByteSlice.utf8("value"),
                            RowLock.of(LockKind.PUT),
                            CommitProtocol.TWO_PHASE,
                            List.of());
            EngineBatch prewrite = new EngineBatch();
            prewrite.put(Family.LOCK, row, lock.encode());
            engine.write(prewrite);
            long locked = RegionSize.ofPart(engine, SMALL);

            EngineBatch commit = new EngineBatch();
            commit.delete(Family.LOCK, row);
            commit.put(Family.WRITE, key("small1"), WriteRecord.committing(lock).encode());
            engine.write(commit);
            assertThat(locked).isPositive().isEqualTo(RegionSize.ofPart(engine, SMALL));
        }
    }

    private static ByteSlice key(String text) {
        return VersionKey.encode(ByteSlice.utf8(text), new Timestamp(2));
    }
}
