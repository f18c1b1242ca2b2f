package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.command.CommitCommand;
import io.quorate.region.command.LoadCommand;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.region.command.WriteCommand;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeScan;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.mvcc.VersionScan;
import io.quorate.region.replica.state.ChangeIndex;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.OldLayout;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;

/// Counts what RocksDB does for reads, unique checks, expiry and exports, by its own counters.
class StorageBudgetsTest {
    @TempDir Path directory;

    @ParameterizedTest
    @EnumSource(Origin.class)
    void aRowOfEightKibibytesIsOneRecord(Origin origin) {
        try (Table table = new Table("wide", origin != Origin.EARLIER_RELEASE)) {
            table.write(IntStream.range(0, 100), 8 << 10, origin);
            if (origin == Origin.EARLIER_RELEASE) {
                OldLayout.rewrite(table.rocks);
                assertThat(new VersionEngine(table.rocks).convertedBytes())
                        .isGreaterThan(800 << 10);
            }
            table.compact();

            Work scan = table.count(snapshot -> assertThat(rows(snapshot)).hasSize(100));
            Work lookup =
                    table.count(snapshot -> {
                        try (MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
                            assertThat(reader.newestValue(key(50)).length()).isEqualTo(8 << 10);
                        }
                    });

            assertThat(scan.gets()).isZero();
            assertThat(scan.steps()).isEqualTo(100);
            assertThat(lookup.operations()).isEqualTo(1);
        }
    }

    @Test
    void historyDoesNotSlowDownReadsOfTheNewestRows() {
        List<Work> scans = new ArrayList<>();
        List<Work> lookups = new ArrayList<>();
        for (int versions : List.of(1, 10)) {
            try (Table table = new Table("versions" + versions, true)) {
                for (int i = 0; i < versions; i++) {
                    table.write(IntStream.range(0, 1_000), 600, Origin.ONE_PHASE);
                }
                table.compact();
                scans.add(table.count(snapshot -> assertThat(rows(snapshot)).hasSize(1_000)));
                lookups.add(
                        table.count(snapshot -> {
                            try (MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
                                IntStream.range(0, 100)
                                        .forEach(i ->
                                                assertThat(reader.newestValue(key(i * 10)))
                                                        .isNotNull());
                            }
                        }));
            }
        }
        assertGrowsAtMost(scans, 1.5);
        assertGrowsAtMost(lookups, 1.5);
    }

    @Test
    void aUniqueCheckOfAnAbsentKeyReadsNoDataBlock() {
        try (Table table = new Table("unique", true)) {
            table.write(IntStream.range(0, 2_000).map(i -> 2 * i), 600, Origin.BULK_LOAD);
            for (int file = 0; file < 3; file++) {
                table.write(IntStream.range(0, 500).map(i -> 8 * i), 600, Origin.ONE_PHASE);
                table.engine.flush();
            }

            long withBlocks =
                    IntStream.range(0, 1_000)
                            .filter(i -> {
                                Mutation insert =
                                        new Mutation(
                                                LockKind.PUT,
                                                key(4 * i + 1),
                                                ByteSlice.EMPTY,
                                                true,
                                                false,
                                                table.now());
                                return table.count(snapshot ->
                                                table.evaluate(
                                                        table.prewrite(List.of(insert), true),
                                                        snapshot))
                                                .dataBlocks()
                                        > 0;
                            })
                            .count();

            assertThat(withBlocks).isLessThanOrEqualTo(50);
        }
    }

    @Test
    void aReplicaAppliesInsertsAndChangesOfShortRowsWithoutReading() {
        try (Table table = new Table("applied", true)) {
            table.write(IntStream.range(0, 100).map(i -> 2 * i), 100, Origin.ONE_PHASE);
            table.compact();
            List<Mutation> puts =
                    IntStream.range(0, 100)
                            .mapToObj(i ->
                                    new Mutation(
                                            LockKind.PUT,
                                            key(i),
                                            key(i),
                                            false,
                                            false,
                                            table.now()))
                            .toList();
            try (EngineSnapshot before = table.engine.snapshot();
                    MvccReader leader = new MvccReader(before, KeyRange.ALL)) {
                EngineBatch writes = table.evaluate(table.prewrite(puts, true), before).writes();
                LoggedWrites logged = new LoggedWrites(writes, leader);
                KeyedWrites keyed = new KeyedWrites(logged.writes(), logged.replaced());

                assertThat(table.count(_ -> table.engine.write(List.of(keyed))).operations())
                        .isZero();
            }
        }
    }

    @Test
    void expiryAndIncrementalExportsCostWhatChanged() {
        List<Work> exports = new ArrayList<>();
        List<Work> expiries = new ArrayList<>();
        for (int rows : List.of(2_000, 20_000)) {
            try (Table table = new Table("rows" + rows, true)) {
                table.write(IntStream.range(0, rows).map(i -> 2 * i), 400, Origin.ONE_PHASE);
                Timestamp since = table.now();
                // Updates and inserts in turn, all over the table.
                table.write(
                        IntStream.range(0, 40).map(i -> i * rows / 20 + i % 2),
                        400,
                        Origin.TWO_PHASES);
                table.compact();

                exports.add(
                        table.count(snapshot -> {
                            VersionQuery query =
                                    new VersionQuery(
                                            KeyRange.ALL, since, table.now(), false, 1 << 20);
                            VersionPage.Cursor page =
                                    VersionScan.scan(
                                                    snapshot,
                                                    query,
                                                    KeyRange.ALL,
                                                    new ReadView(table.now(), List.of()),
                                                    () ->
                                                            table.changes.read(
                                                                    snapshot,
                                                                    KeyRange.ALL,
                                                                    since,
                                                                    table.now(),
                                                                    1 << 20))
                                            .result()
                                            .page()
                                            .cursor();
                            assertThat(Stream.generate(page::next).takeWhile(more -> more).count())
                                    .isEqualTo(40);
                        }));
                table.engine.beginGeneration(Timestamp.ZERO);
                expiries.add(
                        table.count(_ ->
                                assertThat(table.engine.purgePage(KeyRange.ALL).records())
                                        .isEqualTo(20)));
            }
        }
        assertGrowsAtMost(exports, 2);
        assertGrowsAtMost(expiries, 2);
    }

    @Test
    void aPageAmongOtherKeysIsAFileUnlessOneOfItsOwnExists() {
        try (Table table = new Table("interleaved", true)) {
            table.write(IntStream.range(0, 1_000).map(i -> 2 * i), 600, Origin.BULK_LOAD);
            for (int last : List.of(1_998, 1_999)) {
                LoadPage.Builder page = new LoadPage.Builder();
                IntStream.range(0, 1_000)
                        .forEach(i ->
                                page.add(
                                        key(Math.min(2 * i + 1, last)),
                                        ByteSlice.wrap(new byte[600])));
                RegionRequest.Load load =
                        new RegionRequest.Load(null, page.take(), table.now(), false);
                LoadCommand command =
                        new LoadCommand(
                                load,
                                LoadCommand.keysOf(load),
                                table.now(),
                                table.engine.sstFormat());
                table.count(snapshot ->
                        assertThat(table.evaluate(command, snapshot).files() != null)
                                .isEqualTo(last == 1_999));
                table.apply(command);
                table.count(snapshot ->
                        assertThat(rows(snapshot)).hasSize(last == 1_999 ? 2_000 : 1_000));
            }
        }
    }

    private static void assertGrowsAtMost(List<Work> pair, double factor) {
        assertThat(pair.getLast().operations())
                .as("%s", pair)
                .isBetween(1L, (long) (factor * pair.getFirst().operations()));
        assertThat(pair.getLast().dataBlocks())
                .as("%s", pair)
                .isBetween(1L, (long) (factor * pair.getFirst().dataBlocks()));
    }

    private static List<RegionReply.KeyValue> rows(EngineSnapshot snapshot) {
        return RangeScan.scan(
                        SkippingSnapshot.plain(snapshot),
                        KeyRange.ALL,
                        false,
                        10_000,
                        1 << 30,
                        new ReadView(Timestamp.MAX, List.of()))
                .rows();
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("a long common prefix of all keys " + (100_000 + number));
    }

    enum Origin {
        ONE_PHASE,
        TWO_PHASES,
        BULK_LOAD,
        EARLIER_RELEASE
    }

    /// @param dataBlocks from the cache or the disk
    private record Work(long gets, long seeks, long steps, long dataBlocks) {
        long operations() {
            return gets + seeks + steps;
        }
    }

    private final class Table implements AutoCloseable {
        final RocksEngine rocks;
        final VersionEngine engine;
        final ChangeIndex changes;
        final RecordTimes times = new RecordTimes(new RecordTimes.Table());
        final ReplicaCache noCache = new ReplicaCache(new ColumnCache(null, 0, 0), new RowCache(0));
        final Random random = new Random(1);
        long time = 10;

        Table(String name, boolean hasGenerations) {
            rocks = RocksEngine.open(directory.resolve(name), 64 << 20);
            engine = hasGenerations ? Converted.withGenerations(rocks) : new VersionEngine(rocks);
            changes = new ChangeIndex(engine, new RegionId(2), Timestamp.ZERO);
        }

        Timestamp now() {
            return new Timestamp(time);
        }

        void write(IntStream rows, int bytes, Origin origin) {
            List<Mutation> puts =
                    rows.mapToObj(
                                    row -> {
                                        byte[] value = new byte[bytes];
                                        random.nextBytes(value);
                                        return new Mutation(
                                                LockKind.PUT,
                                                key(row),
                                                ByteSlice.wrap(value),
                                                false,
                                                false,
                                                now());
                                    })
                            .toList();
            if (origin == Origin.BULK_LOAD) {
                LoadPage.Builder page = new LoadPage.Builder();
                puts.forEach(put -> page.add(put.key(), put.value()));
                RegionRequest.Load load = new RegionRequest.Load(null, page.take(), now(), false);
                apply(new LoadCommand(load, LoadCommand.keysOf(load), now(), engine.sstFormat()));
            } else {
                apply(prewrite(puts, origin != Origin.TWO_PHASES));
            }
            if (origin == Origin.TWO_PHASES) {
                apply(
                        new CommitCommand(
                                new RegionRequest.Commit(
                                        null,
                                        puts.stream().map(Mutation::key).toList(),
                                        now(),
                                        new Timestamp(time + 2))));
            }
            times.addAll(new Timestamp(time + 2));
            time += 4;
        }

        WriteCommand prewrite(List<Mutation> mutations, boolean isOnePhase) {
            return new PrewriteCommand(
                    new RegionRequest.Prewrite(
                            null,
                            mutations,
                            mutations.getFirst().key(),
                            now(),
                            Timestamp.ZERO,
                            3_000,
                            isOnePhase,
                            Timestamp.MAX,
                            CommitProtocol.TWO_PHASE,
                            List.of(),
                            0),
                    new BitSet(),
                    now(),
                    false);
        }

        WriteCommand.Outcome evaluate(WriteCommand command, EngineSnapshot snapshot) {
            try (MvccReader reader =
                    new MvccReader(
                            snapshot, KeyRange.ALL, Retention.ALL, new HeldLocks(() -> 0, false))) {
                reader.expect(command.keys(), noCache.rows().reader(), times);
                WriteCommand.Outcome outcome = command.evaluate(reader);
                assertThat(outcome.reply().error()).isNull();
                return outcome;
            }
        }

        void apply(WriteCommand command) {
            try (EngineSnapshot snapshot = engine.snapshot()) {
                WriteCommand.Outcome outcome = evaluate(command, snapshot);
                if (outcome.files() != null) {
                    outcome.files().ingestInto(engine, KeyRange.ALL, () -> {});
                }
                changes.addKeysOf(outcome.writes(), time);
                engine.write(outcome.writes());
            }
        }

        void compact() {
            for (Family family : Family.values()) {
                engine.compact(family, ByteSlice.EMPTY, null, new Promise<>());
            }
        }

        Work count(Consumer<EngineSnapshot> read) {
            // A batch that is not empty ends the reuse of snapshots and their cursors.
            EngineBatch any = new EngineBatch();
            any.delete(Family.STATE, ByteSlice.EMPTY);
            rocks.write(any);
            rocks.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
            try (EngineSnapshot snapshot = engine.snapshot()) {
                PerfContext counters = rocks.db().getPerfContext();
                counters.reset();
                read.accept(snapshot);
                long metadata =
                        counters.getBlockCacheIndexHitCount()
                                + counters.getBlockCacheFilterHitCount()
                                + counters.getIndexBlockReadCount()
                                + counters.getFilterBlockReadCount();
                return new Work(
                        counters.getBloomSstHitCount() + counters.getBloomSstMissCount(),
                        counter(counters, "iter_seek_count"),
                        counter(counters, "iter_next_count"),
                        counters.getBlockCacheHitCount() + counters.getBlockReadCount() - metadata);
            } finally {
                rocks.db().setPerfLevel(PerfLevel.DISABLE);
            }
        }

        private static long counter(PerfContext counters, String name) {
            Matcher found = Pattern.compile(name + " = (\\d+)").matcher(counters.toString(false));
            assertThat(found.find()).isTrue();
            return Long.parseLong(found.group(1));
        }

        @Override
        public void close() {
            engine.close();
        }
    }
}
