package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// The generations of history in RocksDB's files.
final class GenerationFilesTest {
    private static final int ROWS = 4_000;
    private static final int ROW_BYTES = 250;

    @TempDir Path directory;

    @Test
    void anExpiredGenerationGoesWithoutRewritingTheOthers() {
        try (RocksEngine rocks = open("store")) {
            VersionEngine engine = Converted.withGenerations(rocks);
            commit(engine, 10);
            commit(engine, 20);
            engine.beginGeneration(Timestamp.ZERO);
            commit(engine, 30);
            engine.compact(Family.WRITE, ByteSlice.EMPTY, null, new Promise<>());
            List<String> rows = files(rocks, ColumnFamily.WRITE);
            List<String> history = files(rocks, ColumnFamily.HISTORY);
            assertThat(history).hasSize(2);

            expireOldest(engine);
            engine.reclaimSpace();

            assertThat(files(rocks, ColumnFamily.WRITE)).isEqualTo(rows);
            assertThat(files(rocks, ColumnFamily.HISTORY)).containsExactly(history.getLast());
            assertThat(valueAt(engine, 25)).isEqualTo(value(20, 7));
        }
    }

    @Test
    void aStoreWithoutTheFamilyOfTheHistoryGainsIt() throws IOException, RocksDBException {
        RocksEngine old = open("store");
        try (VersionEngine engine = new VersionEngine(old)) {
            commit(engine, 10);
            commit(engine, 20);
            engine.flush();
            old.db().dropColumnFamily(old.handle(ColumnFamily.HISTORY));
        }
        Files.writeString(directory.resolve("store/QUORATE-FORMAT"), "1\n");
        assertFormat("1", 4);

        try (VersionEngine engine = new VersionEngine(open("store"))) {
            engine.beginGeneration(new Timestamp(21));
            commit(engine, 30);
            engine.flush();
        }
        assertFormat("2", 5);

        try (VersionEngine engine = new VersionEngine(open("store"))) {
            for (int time : List.of(10, 20, 30)) {
                assertThat(valueAt(engine, time + 5)).isEqualTo(value(time, 7));
            }
            expireOldest(engine);
            assertThat(valueAt(engine, 25)).isEqualTo(value(20, 7));
            assertThat(engine.historyBytes())
                    .isBetween(1L * ROWS * ROW_BYTES, 3L * ROWS * ROW_BYTES / 2);
        }
    }

    /// The first write of this store's history is an ingested file.
    @Test
    void aSnapshotBringsAllGenerationsIntoOne() {
        try (VersionEngine source = Converted.withGenerations(open("source"));
                VersionEngine target = Converted.withGenerations(open("target"))) {
            for (int time : List.of(10, 20, 30)) {
                commit(source, time);
                source.beginGeneration(Timestamp.ZERO);
            }

            try (VersionSnapshot all = source.snapshot();
                    BulkLoad load = target.bulkLoad()) {
                FamilyRanges.forEach(
                        all,
                        Family.WRITE,
                        KeyRange.ALL,
                        (key, value) -> load.put(Family.WRITE, key, value));
                load.finish();
            }

            for (int time : List.of(10, 20, 30)) {
                assertThat(valueAt(target, time + 5)).isEqualTo(value(time, 7));
            }
        }
    }

    private RocksEngine open(String name) {
        return RocksEngine.open(directory.resolve(name), 256 << 20);
    }

    private void assertFormat(String format, int columnFamilies)
            throws IOException, RocksDBException {
        Path store = directory.resolve("store");
        assertThat(Files.readString(store.resolve("QUORATE-FORMAT")).strip()).isEqualTo(format);
        try (Options options = new Options()) {
            assertThat(RocksDB.listColumnFamilies(options, store.toString()))
                    .hasSize(columnFamilies);
        }
    }

    private static void expireOldest(VersionEngine engine) {
        for (ByteSlice from = ByteSlice.EMPTY; from != null; ) {
            from = engine.purgePage(new KeyRange(from, null)).resumeAt();
        }
        engine.dropOldestGeneration();
    }

    private static List<String> files(RocksEngine rocks, ColumnFamily family) {
        return rocks.db().getColumnFamilyMetaData(rocks.handle(family)).levels().stream()
                .flatMap(level -> level.files().stream())
                .map(SstFileMetaData::fileName)
                .toList();
    }

    private static void commit(VersionEngine engine, int start) {
        EngineBatch batch = new EngineBatch();
        for (int row = 0; row < ROWS; row++) {
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(key(row), new Timestamp(start + 1L)),
                    new WriteRecord(
                                    WriteRecord.Kind.PUT,
                                    new Timestamp(start),
                                    false,
                                    value(start, row))
                            .encode());
        }
        engine.write(batch);
    }

    private static ByteSlice valueAt(VersionEngine engine, int time) {
        try (VersionSnapshot now = engine.snapshot();
                MvccReader reader = new MvccReader(now, KeyRange.ALL)) {
            return reader.valueAt(key(7), new Timestamp(time));
        }
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("row " + (10_000 + row));
    }

    private static ByteSlice value(int start, int row) {
        byte[] bytes = new byte[ROW_BYTES];
        new Random((long) start * ROWS + row).nextBytes(bytes);
        return ByteSlice.wrap(bytes);
    }
}
