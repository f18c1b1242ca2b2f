package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PointReads;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the calls of a replica to its engine, from the commit of a version to its collection.
final class HistoryBudgetsTest {
    private static final int ROWS = 100;

    private final MemoryEngine memory = new MemoryEngine(new MemoryStorage());
    private VersionEngine engine = Converted.withGenerations(counting(StorageEngine.class, memory));
    private long time = 10;

    /// The puts and deletions outside STATE.
    private int records;

    private int gets;
    private int seeks;

    @ParameterizedTest
    @ValueSource(ints = {100, 700})
    void anUpdateIsTwoRecordsAndNoGetUntilItIsCollected(int rowBytes) {
        commit(ROWS, rowBytes);
        records = 0;
        gets = 0;

        commit(ROWS, rowBytes);
        collectAll();

        assertThat(records).isEqualTo(2 * ROWS);
        assertThat(gets).isZero();
        assertThat(engine.historyBytes()).isZero();
    }

    /// The marker, its copy in the history, the moved version, and the deletion of the marker.
    @Test
    void aDeletedKeyIsFourRecords() {
        commit(ROWS, 100);
        records = 0;

        commit(ROWS, -1);
        collectAll();

        assertThat(records).isEqualTo(4 * ROWS);
        assertThat(memory.estimateBytes(Family.WRITE, ByteSlice.EMPTY, null)).isZero();
    }

    /// Seven entries of live rows lie between two markers, as younger markers do under steady deletes.
    /// The engine is RocksDB, because the cursors of the memory engine give up on purpose.
    @Test
    void scatteredDeletionMarkersAreCollectedWithoutGets(@TempDir Path directory) {
        try (RocksEngine rocks = RocksEngine.open(directory, 64 << 20)) {
            engine = Converted.withGenerations(counting(StorageEngine.class, rocks));
            commit(ROWS, 100);
            EngineBatch deletions = new EngineBatch();
            time += 4;
            for (int row = 0; row < ROWS; row += 8) {
                deletions.put(
                        Family.WRITE,
                        VersionKey.encode(key(row), new Timestamp(time - 1)),
                        new WriteRecord(
                                        WriteRecord.Kind.DELETE,
                                        new Timestamp(time - 2),
                                        false,
                                        null)
                                .encode());
            }
            engine.write(deletions);
            gets = 0;

            collectAll();

            assertThat(gets).isZero();
            for (int row = 0; row < ROWS; row++) {
                assertThat(rocks.get(Family.WRITE, NewestSection.key(key(row))) == null)
                        .as("row %d is gone", row)
                        .isEqualTo(row % 8 == 0);
            }
        }
    }

    @Test
    void aReadTenThousandVersionsBackSeeksOnce() {
        commit(1, 1);
        Timestamp oldest = new Timestamp(time);
        for (int generation = 0; generation < 4; generation++) {
            if (generation > 0) {
                engine.beginGeneration(Timestamp.ZERO);
            }
            for (int i = 0; i < 2_500; i++) {
                commit(1, 2);
            }
        }
        Timestamp recent = new Timestamp(time);
        commit(1, 3);

        assertThat(seeksToRead(oldest, 1)).isEqualTo(1);
        assertThat(seeksToRead(recent, 2)).isEqualTo(1);
    }

    @Test
    void aReadOfARowThatChangedOnceSinceSeeksOnce() {
        commit(1, 1);
        Timestamp before = new Timestamp(time);
        for (int generation = 0; generation < 3; generation++) {
            time += 1_000;
            if (generation == 1) {
                commit(1, 2);
                time += 10_000;
            }
            engine.beginGeneration(new Timestamp(time));
        }
        EngineBatch other = new EngineBatch();
        other.put(
                Family.WRITE,
                VersionKey.encode(key(1), new Timestamp(time + 2)),
                WriteRecord.rollback(new Timestamp(time + 2), false).encode());
        engine.write(other);

        assertThat(seeksToRead(before, 1)).isEqualTo(1);
    }

    /// The age of the newest commit misleads for both: it suggests one change for rows that changed
    /// often and have been idle since, and many for rows that changed once just now.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadOfManyRowsLearnsWhichGenerationHasTheirVersions(boolean changedOften) {
        commit(ROWS, 1);
        Timestamp before = new Timestamp(time);
        for (int generation = 0; generation < 3; generation++) {
            time += 1_000;
            engine.beginGeneration(new Timestamp(time));
            if (changedOften || generation == 2) {
                commit(ROWS, 2);
            }
        }
        Timestamp read = changedOften ? new Timestamp(before.value() + 1_002) : before;
        if (changedOften) {
            time += 100_000;
            commit(1, 2);
        }
        seeks = 0;

        try (VersionSnapshot now = engine.snapshot();
                MvccReader reader = new MvccReader(now, KeyRange.ALL)) {
            for (int row = 0; row < ROWS; row++) {
                assertThat(reader.valueAt(key(row), read).length()).isEqualTo(1);
            }
        }

        assertThat(seeks).isBetween(ROWS, ROWS + 3);
    }

    @Test
    void aPointReadOfThePastGetsTheLockAndTheNewestVersionOnce() {
        commit(1, 1);
        ReadView before = new ReadView(new Timestamp(time), List.of());
        commit(1, 2);
        CachedRows.Reader cache =
                new ReplicaCache(new ColumnCache(null, 0, 0), new RowCache(0)).rows().reader();
        gets = 0;
        seeks = 0;

        try (VersionSnapshot now = engine.snapshot()) {
            assertThat(
                            PointReads.read(now, KeyRange.ALL, List.of(key(0)), 1, before, cache)
                                    .values())
                    .containsExactly(ByteSlice.of(0));
        }

        assertThat(gets).isEqualTo(2);
        assertThat(seeks).isEqualTo(1);
    }

    private int seeksToRead(Timestamp at, int expectedBytes) {
        seeks = 0;
        try (VersionSnapshot now = engine.snapshot();
                MvccReader reader = new MvccReader(now, KeyRange.ALL)) {
            assertThat(reader.valueAt(key(0), at).length()).isEqualTo(expectedBytes);
        }
        return seeks;
    }

    /// Applies a one-phase commit, and leaves the leader's own reads uncounted.
    ///
    /// @param rowBytes negative to delete the rows
    private void commit(int rows, int rowBytes) {
        time += 4;
        Timestamp start = new Timestamp(time - 2);
        EngineBatch batch = new EngineBatch();
        for (int row = 0; row < rows; row++) {
            ByteSlice value = rowBytes < 0 ? null : ByteSlice.wrap(new byte[rowBytes]);
            WriteRecord.Kind kind = value == null ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
            if (value != null && !ShortValue.fits(value)) {
                batch.put(Family.DEFAULT, VersionKey.encode(key(row), start), value);
                value = null;
            }
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(key(row), new Timestamp(time - 1)),
                    new WriteRecord(kind, start, false, value).encode());
        }
        int getsBefore = gets;
        LoggedWrites logged;
        try (VersionSnapshot now = engine.snapshot();
                MvccReader leader = new MvccReader(now, KeyRange.ALL)) {
            logged = new LoggedWrites(batch, leader);
        }
        gets = getsBefore;
        engine.write(List.of(new KeyedWrites(logged.writes(), logged.replaced())));
    }

    private void collectAll() {
        engine.beginGeneration(Timestamp.ZERO);
        assertThat(engine.purgePage(KeyRange.ALL).resumeAt()).isNull();
        engine.dropOldestGeneration();
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("row " + (1_000 + row));
    }

    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    switch (method.getName()) {
                        case "get" -> gets++;
                        case "getAll" -> gets += ((List<?>) arguments[1]).size();
                        case "seek" -> seeks++;
                        case "write" ->
                                ((EngineBatch) arguments[0])
                                        .writes()
                                        .forEach(write ->
                                                records += write.family() == Family.STATE ? 0 : 1);
                        default -> {}
                    }
                    Object result = method.invoke(target, arguments);
                    return switch (result) {
                        case EngineSnapshot snapshot -> counting(EngineSnapshot.class, snapshot);
                        case EngineSnapshot.Cursor cursor ->
                                counting(EngineSnapshot.Cursor.class, cursor);
                        case null, default -> result;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
