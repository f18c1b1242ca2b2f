package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;
import org.junit.jupiter.api.Test;

/// A page of a sweep reads only a few megabytes of long values, and the pages together remove all old ones.
final class GarbageScanTest {
    private static final ByteSlice VALUE = ByteSlice.wrap(new byte[1 << 20]);
    private static final Timestamp SAFE_POINT = new Timestamp(1_000);

    private final VersionEngine engine = new VersionEngine(new MemoryEngine(new MemoryStorage()));

    @Test
    void aPageEndsAmongManyLargeRows() {
        write(20, 2);

        assertThat(sweep()).isEqualTo(20);
    }

    @Test
    void aPageEndsAmongTheVersionsOfOneLargeRow() {
        write(1, 21);

        assertThat(sweep()).isEqualTo(20);
    }

    private void write(int rows, int versions) {
        for (int version = 1; version <= versions; version++) {
            Timestamp start = new Timestamp(4L * version);
            Timestamp commit = new Timestamp(start.value() + 2);
            ByteSlice record = new WriteRecord(WriteRecord.Kind.PUT, start, false, null).encode();
            for (int row = 0; row < rows; row++) {
                ByteSlice key = ByteSlice.utf8("row" + row);
                EngineBatch batch = new EngineBatch();
                batch.put(Family.DEFAULT, VersionKey.encode(key, start), VALUE);
                batch.put(Family.WRITE, VersionKey.encode(key, commit), record);
                engine.write(batch);
            }
        }
    }

    /// Returns how many values were removed.
    private long sweep() {
        long removed = 0;
        ByteSlice unjudged = null;
        for (ByteSlice from = ByteSlice.EMPTY; from != null; ) {
            try (EngineSnapshot snapshot = engine.snapshot()) {
                GarbageScan.Page page =
                        GarbageScan.page(
                                snapshot, new KeyRange(from, null), SAFE_POINT, 512, unjudged);
                long values = page.sizes().values() / VALUE.length();
                assertThat(values).isLessThanOrEqualTo(5);
                removed += values;
                engine.write(page.garbage());
                from = page.resumeAt();
                unjudged = page.unjudged();
            }
        }
        return removed;
    }
}
