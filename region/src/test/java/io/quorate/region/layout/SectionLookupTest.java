package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.RocksEngine;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SectionLookupTest {
    private static final int KEYS = 2_000;

    @Test
    void agreesWithPointLookupsAcrossGapsTombstonesOverwritesAndJumps(@TempDir Path directory) {
        Random random = new Random(1);
        EngineBatch batch = new EngineBatch();
        for (int i = 0; i < KEYS; i += 1 + random.nextInt(2)) {
            batch.put(Family.WRITE, key(i), key(i));
            for (int again = i % 400 > 380 ? i % 20 : 0; again > 0; again--) {
                batch.put(Family.WRITE, key(i), key(again));
            }
            if (i % 500 > 480 || random.nextInt(20) == 0) {
                batch.delete(Family.WRITE, key(i));
            }
        }
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            engine.write(batch);
            for (int stride = 2; stride < 12; stride++) {
                try (EngineSnapshot snapshot = engine.snapshot();
                        SectionLookup lookup = new SectionLookup(snapshot)) {
                    for (int i = 0; i < KEYS + 50; i += random.nextInt(stride)) {
                        ByteSlice key = key(random.nextInt(300) == 0 ? random.nextInt(KEYS) : i);
                        assertThat(lookup.entry(key)).isEqualTo(snapshot.get(Family.WRITE, key));
                    }
                }
            }
        }
    }

    private static ByteSlice key(int number) {
        return NewestSection.key(ByteSlice.utf8("%06d".formatted(number)));
    }
}
