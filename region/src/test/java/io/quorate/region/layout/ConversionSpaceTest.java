package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tso.api.Timestamp;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The size of RocksDB's files during the conversion.
@Scaled
class ConversionSpaceTest {
    private static final int DATA_BYTES = Tier.isLong() ? 640 << 20 : 8 << 20;
    private static final int FILES = 20;
    private static final int PORTIONS = Tier.isLong() ? 16 : 10;

    /// A compaction rewrites the files around a portion, of 32 MiB each.
    private static final long COMPACTION_BYTES_MAX = 256 << 20;

    @TempDir Path directory;

    /// In the long tier a portion has its real size.
    @ParameterizedTest
    @ValueSource(ints = {250, 4_000})
    void theOldCopyIsFreedAndLittleRoomIsNeeded(int rowBytes) {
        long before;
        try (RocksEngine engine = RocksEngine.open(directory, 256 << 20)) {
            fill(engine, rowBytes);
            before = bytesOf(files());
            LayoutConversion conversion = new LayoutConversion(engine);
            long peak = 0;
            while (!conversion.isDone()) {
                conversion.convertPortion(DATA_BYTES / PORTIONS);
                engine.flush();
                // A compaction deletes its inputs only after it has written its outputs.
                Map<File, Long> together = files();
                engine.reclaimSpace();
                together.putAll(files());
                peak = Math.max(peak, bytesOf(together));
            }
            assertThat(peak - before).isBetween(1L, COMPACTION_BYTES_MAX);
        }
        // No background compaction runs now.
        assertThat(bytesOf(files())).isBetween((long) DATA_BYTES, before + (3 << 20));
    }

    private static void fill(RocksEngine engine, int rowBytes) {
        SplittableRandom random = new SplittableRandom(1);
        Timestamp start = new Timestamp(10);
        int row = 10_000_000;
        for (int file = 0; file < FILES; file++) {
            EngineBatch batch = new EngineBatch();
            for (int bytes = 0; bytes < DATA_BYTES / FILES; bytes += rowBytes) {
                ByteSlice key = ByteSlice.utf8("row" + row++);
                byte[] noise = new byte[rowBytes];
                random.nextBytes(noise);
                ByteSlice value = ByteSlice.wrap(noise);
                boolean isShort = ShortValue.fits(value);
                if (!isShort) {
                    batch.put(Family.DEFAULT, VersionKey.encode(key, start), value);
                }
                batch.put(
                        Family.WRITE,
                        VersionKey.encode(key, new Timestamp(11)),
                        new WriteRecord(WriteRecord.Kind.PUT, start, false, isShort ? value : null)
                                .encode());
            }
            engine.write(batch);
            engine.flush();
        }
    }

    private Map<File, Long> files() {
        Map<File, Long> sizes = new HashMap<>();
        for (File file : directory.toFile().listFiles((_, name) -> name.endsWith(".sst"))) {
            sizes.put(file, file.length());
        }
        return sizes;
    }

    private static long bytesOf(Map<File, Long> files) {
        return files.values().stream().mapToLong(Long::longValue).sum();
    }
}
