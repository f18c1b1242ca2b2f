package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.internal.RangeCuts;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.testing.RegionCluster.CountingOracle;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.testing.DefaultTier;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/// Counts what RocksDB reads for the requests of backups, on a store with one replica and 64 MB of memory.
@DefaultTier
class BackupBudgetsTest {
    private static final int ROWS = 150_000;
    private static final int ROW_BYTES = 1_500;
    private static final int PAGE_BYTES = 256 << 10;
    private static final long MB = 1_000_000;

    @TempDir private Path directory;

    private final SimWorld world = new SimWorld(1);
    private final CountingOracle oracle = new CountingOracle();
    private final Random random = new Random(1);
    private Env env;
    private RocksEngine rocks;
    private VersionEngine engine;
    private RegionStore store;

    /// The timestamp of the last backup.
    private Timestamp backedUp = Timestamp.ZERO;

    /// @param dataBlocks from the cache or the disk
    private record Cost(
            long versions, long requests, long readBytes, long dataBlocks, long cachedBlocks) {}

    @BeforeEach
    void open() {
        SimMachine machine = world.machine(new NodeId(1));
        machine.start(_ -> {});
        env = machine.env();
        rocks = RocksEngine.open(directory, 64 << 20);
        engine = Converted.withGenerations(rocks);
    }

    @AfterEach
    void close() {
        world.close();
        rocks.close();
    }

    @Test
    void aBackupReadsWhatHasChanged() throws RocksDBException {
        load(IntStream.range(0, ROWS).map(row -> 2 * row), ROW_BYTES, 2);
        compact();
        startStore();

        Cost full = backup(true, ROWS);
        assertThat(full.readBytes()).isBetween(225 * MB, 270 * MB);
        assertThat(full.requests() * 1e9 / (ROWS * ROW_BYTES)).isLessThanOrEqualTo(300);
        assertThat(RangeCuts.in(engine, KeyRange.ALL)).hasSizeBetween(2, 4).isSorted();

        assertThat(backup(false, 0)).isEqualTo(new Cost(0, 1, 0, 0, 0));
        update(randomRows(4_500), ROW_BYTES);
        assertThat(backup(false, 4_500).readBytes()).isBetween(6 * MB, 15 * MB);
        update(randomRows(1_500), ROW_BYTES);
        assertThat(backup(false, 1_500).readBytes()).isBetween(2 * MB, 6 * MB);
        update(randomRows(1), ROW_BYTES);
        assertThat(backup(false, 1).readBytes()).isLessThanOrEqualTo(MB);

        for (int times : List.of(300, 340)) {
            for (int i = 0; i < times; i++) {
                update(IntStream.range(2 * ROWS, 2 * ROWS + 100), 10);
            }
            assertThat(backup(false, 100L * times).readBytes()).isLessThanOrEqualTo(5 * MB);
        }

        update(IntStream.of(3 * ROWS / 2), ROW_BYTES);
        send(
                key(0),
                header ->
                        new RegionRequest.Split(
                                header, List.of(key(ROWS)), List.of(new RegionId(100))));
        assertThat(backup(false, 1).readBytes()).isLessThanOrEqualTo(MB);
    }

    @Test
    void aChangedKeyInTheLastLevelCostsOneDataBlock() throws RocksDBException {
        load(IntStream.range(0, 20_000).map(row -> 2 * row), ROW_BYTES, 2);
        startStore();
        backedUp = oracle.next();
        update(IntStream.range(0, 500).map(row -> 80 * row), ROW_BYTES);
        compact();
        // Files above the last level, with older rows of other keys all over the table.
        for (int file = 0; file < 2; file++) {
            int first = 1 + 2 * file;
            load(IntStream.range(0, 2_000).map(row -> first + 20 * row), ROW_BYTES, 2);
            rocks.flush();
        }

        assertThat(backup(false, 500).dataBlocks()).isBetween(500L, 510L);
    }

    @Test
    void aFullBackupSkipsTheOldVersions() throws RocksDBException {
        int rows = 40_000;
        load(IntStream.range(0, rows), ROW_BYTES, 2);
        load(IntStream.range(0, rows / 2).map(row -> 2 * row), ROW_BYTES, 4);
        compact();
        startStore();

        assertThat(backup(true, rows).readBytes()).isBetween(60 * MB, 72 * MB);
    }

    @Test
    void aFullBackupReadsEachBlockOfLongValuesOnce() throws RocksDBException {
        load(IntStream.range(0, 4_000), 10_000, 2);
        compact();
        startStore();

        assertThat(backup(true, 4_000).readBytes()).isBetween(40 * MB, 48 * MB);
    }

    /// Exports all rows, or the changes since the last backup. No backup may add a block to the cache.
    private Cost backup(boolean isFull, long expectedVersions) throws RocksDBException {
        rocks.flush();
        Timestamp until = oracle.next();
        List<VersionQuery> rest =
                List.of(
                        new VersionQuery(
                                KeyRange.ALL,
                                isFull ? until : backedUp,
                                until,
                                isFull,
                                PAGE_BYTES));
        backedUp = until;
        // The counters include the reads of compactions.
        rocks.db().pauseBackgroundWork();
        Cost before = costSoFar(0, 0);
        long versions = 0;
        long requests = 0;
        for (; !rest.isEmpty(); requests++) {
            VersionQuery query = rest.getFirst();
            int roomBytes = ExportedPages.FILE_PAGES * PAGE_BYTES;
            RegionReply reply =
                    send(
                            query.range().start(),
                            header ->
                                    new RegionRequest.ExportPages(
                                            header, query, List.of(), roomBytes));
            ExportedPages pages = ((RegionReply.Pages) reply).pages();
            versions += pages.pages().stream().mapToLong(CompressedPage::versions).sum();
            rest = pages.rest();
        }
        Cost after = costSoFar(versions, requests);
        rocks.db().continueBackgroundWork();
        Cost cost =
                new Cost(
                        versions,
                        requests,
                        after.readBytes() - before.readBytes(),
                        after.dataBlocks() - before.dataBlocks(),
                        after.cachedBlocks() - before.cachedBlocks());
        assertThat(cost.versions()).isEqualTo(expectedVersions);
        assertThat(cost.cachedBlocks()).isZero();
        return cost;
    }

    private Cost costSoFar(long versions, long requests) throws RocksDBException {
        return new Cost(
                versions,
                requests,
                rocks.readTotals().bytes(),
                counted("block.cache.data.miss") + counted("block.cache.data.hit"),
                counted("block.cache.add"));
    }

    private long counted(String ticker) throws RocksDBException {
        Matcher found =
                Pattern.compile(Pattern.quote("rocksdb." + ticker) + " COUNT : (\\d+)")
                        .matcher(rocks.db().getProperty("rocksdb.options-statistics"));
        assertThat(found.find()).as(ticker).isTrue();
        return Long.parseLong(found.group(1));
    }

    private void startStore() {
        store =
                world.call(
                        env,
                        () -> {
                            RegionStore started =
                                    new RegionStore(
                                            env,
                                            new RaftStore(env, RaftStoreConfig.standard(7)),
                                            rocks,
                                            oracle,
                                            RegionStoreOptions.of(1),
                                            RegionFaults.NONE,
                                            _ -> {
                                                throw new AssertionError(
                                                        "a backup runs no program");
                                            });
                            started.bootstrap(List.of(env.node()));
                            started.start();
                            return started;
                        });
        send(key(0), header -> new RegionRequest.ScanLocks(header, KeyRange.ALL, oracle.next(), 1));
    }

    /// Repeats a request until the region of a key has a leader.
    private RegionReply send(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return world.call(
                env,
                () -> {
                    for (int tries = 0; tries < 1_000; tries++) {
                        for (var location : store.locate(new KeyRange(key, key.successor()))) {
                            RegionDescriptor region = location.region();
                            RegionHeader header = new RegionHeader(region.id(), region.epoch());
                            if (store.handle(request.apply(header))
                                    instanceof RegionReply.Answer answer) {
                                assertThat(answer.error()).isNull();
                                return answer;
                            }
                        }
                        env.tasks().sleepNanos(10_000_000);
                    }
                    throw new AssertionError("the region does not answer");
                });
    }

    /// Commits new values through the region's log, a hundred rows at a time.
    private void update(IntStream rows, int bytes) {
        for (List<Integer> some : rows.boxed().gather(Gatherers.windowFixed(100)).toList()) {
            Timestamp start = oracle.next();
            List<Mutation> puts =
                    some.stream()
                            .sorted()
                            .map(row ->
                                    new Mutation(
                                            LockKind.PUT,
                                            key(row),
                                            randomBytes(bytes),
                                            false,
                                            false,
                                            start))
                            .toList();
            ByteSlice primary = puts.getFirst().key();
            send(
                    primary,
                    header ->
                            new RegionRequest.Prewrite(
                                    header,
                                    puts,
                                    primary,
                                    start,
                                    Timestamp.ZERO,
                                    3_000,
                                    true,
                                    Timestamp.MAX,
                                    CommitProtocol.TWO_PHASE,
                                    List.of(),
                                    0));
        }
    }

    /// Writes rows straight into the engine, at a timestamp before all backups.
    private void load(IntStream rows, int bytes, long commit) {
        Timestamp start = new Timestamp(commit - 1);
        for (List<Integer> some : rows.boxed().gather(Gatherers.windowFixed(500)).toList()) {
            EngineBatch batch = new EngineBatch();
            for (int row : some) {
                ByteSlice value = randomBytes(bytes);
                boolean isInline = bytes <= ShortValue.STORED_BYTES_MAX;
                if (!isInline) {
                    batch.put(Family.DEFAULT, VersionKey.encode(key(row), start), value);
                }
                WriteRecord put =
                        new WriteRecord(
                                WriteRecord.Kind.PUT, start, false, isInline ? value : null);
                batch.put(
                        Family.WRITE,
                        VersionKey.encode(key(row), new Timestamp(commit)),
                        put.encode());
            }
            engine.write(batch);
        }
    }

    private void compact() {
        for (Family family : Family.values()) {
            engine.compact(family, ByteSlice.EMPTY, null, new Promise<>());
        }
    }

    private IntStream randomRows(int count) {
        return random.ints(0, ROWS).distinct().limit(count).map(row -> 2 * row);
    }

    private ByteSlice randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteSlice.wrap(bytes);
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("t/1/a-long-prefix" + (1_000_000 + row));
    }
}
