package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.engine.CacheUse;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/// Searches regions on RocksDB, whose sizes are estimates.
class SplitSearchTest {
    private static final int ROW_BYTES = 4 << 10;
    private static final int ROWS_PER_PART = 16_384;
    private static final long REGION_BYTES = 2L * ROWS_PER_PART * ROW_BYTES;

    /// A table is the keys with one first byte.
    private static final KeyGroups TABLES = key -> key.slice(0, 1);

    private RocksEngine rocks;
    private VersionEngine engine;

    /// Includes the most that each estimate reads.
    private int valuesRead;

    @BeforeEach
    void open(@TempDir Path directory) {
        rocks = RocksEngine.open(directory, 512 << 20);
        engine = Converted.withGenerations(counting(StorageEngine.class, rocks));
    }

    @AfterEach
    void close() {
        rocks.close();
    }

    /// Half of the keys lie close together, and the others far apart.
    @Test
    void aLargeRegionIsCutEvenlyWithoutBeingRead() throws RocksDBException {
        List<ByteSlice> rows = new ArrayList<>(keys("t00000000", 2 * ROWS_PER_PART));
        rows.addAll(keys("t", 2 * ROWS_PER_PART));
        load(rows);
        List<ByteSlice> cuts = new ArrayList<>();

        long cachedBytes = CacheUse.bytesAddedBy(rocks, () -> cuts.addAll(splitKeys()));

        assertThat(cuts).hasSize(3);
        int before = 0;
        for (ByteSlice cut : cuts) {
            int at = rows.indexOf(cut);
            assertThat(at - before).isBetween(ROWS_PER_PART * 9 / 10, ROWS_PER_PART * 5 / 4);
            before = at;
        }
        assertThat(valuesRead).as("of %d", rows.size()).isLessThan(rows.size() / 6);
        assertThat(cachedBytes).isLessThan(2 * REGION_BYTES / 10);
    }

    @Test
    void aCutPrefersTheBoundaryOfATable() {
        for (String table : List.of("p", "q", "r")) {
            load(keys(table, ROWS_PER_PART * 7 / 10));
        }

        assertThat(splitKeys()).containsExactly(ByteSlice.utf8("r"));
    }

    @Test
    void aDroppedTableDoesNotCount() {
        load(keys("p", 1_000));
        load(keys("q", 3 * ROWS_PER_PART));
        load(keys("r", 1_000));
        KeyRange dropped = FamilyRanges.of(Family.WRITE, KeyRange.prefix(ByteSlice.utf8("q")));
        engine.discardRange(Family.WRITE, dropped.start(), dropped.end());

        assertThat(splitKeys()).isEmpty();
    }

    @Test
    void oldVersionsCountAQuarter() {
        List<ByteSlice> rows = keys("t", ROWS_PER_PART / 2);
        load(rows, 8);
        assertThat(splitKeys()).as("twice the limit, nearly all of it history").isEmpty();

        load(keys("u", ROWS_PER_PART / 2), 8);
        assertThat(splitKeys()).isNotEmpty();
    }

    private List<ByteSlice> splitKeys() {
        return new RegionSize(engine).splitKeys(() -> KeyRange.ALL, REGION_BYTES, TABLES);
    }

    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    Object result = method.invoke(target, arguments);
                    if (method.getName().equals("value")) {
                        valuesRead++;
                    } else if (method.getName().equals("estimateBytes")
                            && result instanceof Long bytes) {
                        valuesRead += (int) (Math.min(bytes, 256 << 10) / ROW_BYTES);
                    }
                    return switch (result) {
                        case EngineSnapshot snapshot -> counting(EngineSnapshot.class, snapshot);
                        case Cursor cursor -> counting(Cursor.class, cursor);
                        case null, default -> result;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static List<ByteSlice> keys(String prefix, int rows) {
        return IntStream.range(0, rows)
                .mapToObj(row -> ByteSlice.utf8(prefix + (1_000_000 + 23 * row)))
                .toList();
    }

    private void load(List<ByteSlice> keys) {
        load(keys, 1);
    }

    private void load(List<ByteSlice> keys, int versions) {
        Timestamp start = new Timestamp(2);
        ByteSlice value = ByteSlice.wrap(new byte[ROW_BYTES]);
        LockRecord lock =
                new LockRecord(
                        LockKind.PUT,
                        start,
                        value,
                        1,
                        start,
                        start,
                        value,
                        RowLock.of(LockKind.PUT),
                        CommitProtocol.TWO_PHASE,
                        List.of());
        ByteSlice record = WriteRecord.committing(lock).encode();
        try (BulkLoad load = engine.bulkLoad()) {
            for (ByteSlice key : keys) {
                for (int version = versions; version > 0; version--) {
                    Timestamp commit = new Timestamp(3L + version);
                    load.put(Family.WRITE, VersionKey.encode(key, commit), record);
                }
            }
            load.finish();
        }
    }
}
