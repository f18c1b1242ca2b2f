package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Whoever knows that transactions are committed reads the same before their locks are settled as after.
@Scaled
class OverlaidScanTest {
    private static final int SEEDS = 2_000;
    private static final int KEYS = 24;
    private static final Timestamp READ = new Timestamp(100);
    private static final ReplicaCache EMPTY_CACHE =
            new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), new RowCache(0));

    /// Of the last two, the first commits later and the second is unknown.
    private static final List<CommittedTxn> TXNS =
            List.of(
                    new CommittedTxn(new Timestamp(40), new Timestamp(60)),
                    new CommittedTxn(new Timestamp(50), new Timestamp(100)),
                    new CommittedTxn(new Timestamp(52), new Timestamp(102)),
                    new CommittedTxn(new Timestamp(54), new Timestamp(70)));

    private static final List<CommittedTxn> COMMITTED = TXNS.subList(0, 2);
    private static final List<Timestamp> RESOLVED = List.of(TXNS.get(2).start());

    /// One region twice: with the locks of committed transactions, and with what became of them.
    private static final class World {
        private final StorageEngine before = Converted.inMemory();
        private final StorageEngine after = Converted.inMemory();
        private final Random random;

        World(long seed) {
            random = new Random(seed);
            EngineBatch unsettled = new EngineBatch();
            EngineBatch settled = new EngineBatch();
            int unknown = random.nextInt(3) == 0 ? TXNS.size() : TXNS.size() - 1;
            for (int i = 0; i < KEYS; i++) {
                ByteSlice key = key(i);
                for (int version = random.nextInt(4); version > 0; version--) {
                    WriteRecord record = record(random.nextInt(4), i, version);
                    ByteSlice at = VersionKey.encode(key, new Timestamp(10 + 2L * version));
                    unsettled.put(Family.WRITE, at, record.encode());
                    settled.put(Family.WRITE, at, record.encode());
                }
                if (random.nextInt(3) == 0) {
                    lock(key, TXNS.get(random.nextInt(unknown)), unsettled, settled);
                }
            }
            before.write(unsettled);
            after.write(settled);
        }

        private static WriteRecord record(int kind, int key, int version) {
            Timestamp start = new Timestamp(9 + 2L * version);
            return switch (kind) {
                case 0 -> new WriteRecord(WriteRecord.Kind.DELETE, start, false, null);
                case 1 -> new WriteRecord(WriteRecord.Kind.LOCK, start, false, null);
                default ->
                        new WriteRecord(
                                WriteRecord.Kind.PUT,
                                start,
                                false,
                                ByteSlice.utf8(key + "v" + version));
            };
        }

        private void lock(
                ByteSlice key, CommittedTxn txn, EngineBatch unsettled, EngineBatch settled) {
            LockKind kind =
                    List.of(LockKind.PUT, LockKind.PUT, LockKind.DELETE, LockKind.LOCK)
                            .get(random.nextInt(4));
            boolean isLong = kind == LockKind.PUT && random.nextBoolean();
            ByteSlice value = ByteSlice.utf8("t" + txn.start());
            LockRecord lock =
                    new LockRecord(
                            kind,
                            txn.start(),
                            key,
                            1,
                            Timestamp.ZERO,
                            txn.start(),
                            kind == LockKind.PUT && !isLong ? value : null,
                            RowLock.of(kind),
                            CommitProtocol.TWO_PHASE,
                            List.of());
            if (isLong) {
                unsettled.put(Family.DEFAULT, VersionKey.encode(key, txn.start()), value);
                settled.put(Family.DEFAULT, VersionKey.encode(key, txn.start()), value);
            }
            unsettled.put(Family.LOCK, key, lock.encode());
            if (COMMITTED.contains(txn)) {
                settled.put(
                        Family.WRITE,
                        VersionKey.encode(key, txn.commit()),
                        WriteRecord.committing(lock).encode());
            } else {
                settled.put(Family.LOCK, key, lock.encode());
            }
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8(Character.toString('a' + number));
    }

    private static ReadView view(boolean isSettled) {
        return new ReadView(READ, RESOLVED, isSettled ? List.of() : COMMITTED, false);
    }

    @Test
    void pagesAreThose() {
        for (long seed : Seeds.of(SEEDS, 10 * SEEDS)) {
            World world = new World(seed);
            int limit = 1 + world.random.nextInt(KEYS);
            assertThat(pages(world.before, limit, false))
                    .as("seed %d", seed)
                    .isEqualTo(pages(world.after, limit, true));
        }
    }

    /// All rows up to the first lock in the way.
    private static List<String> pages(StorageEngine engine, int limit, boolean isSettled) {
        List<String> rows = new ArrayList<>();
        ByteSlice at = key(1);
        while (at != null) {
            RangeScan.Page page;
            try (EngineSnapshot snapshot = engine.snapshot()) {
                KeyRange range = new KeyRange(at, key(KEYS - 1));
                page =
                        range.isEmpty()
                                ? new RangeScan.Page(null, List.of(), null)
                                : RangeScan.scan(
                                        SkippingSnapshot.plain(snapshot),
                                        range,
                                        false,
                                        limit,
                                        1 << 20,
                                        view(isSettled));
            }
            if (page.blocking() != null) {
                rows.add("blocked by " + page.blocking().key());
                return rows;
            }
            for (KeyValue row : page.rows()) {
                rows.add(row.key() + "=" + row.value());
            }
            at = page.resumeAt();
        }
        return rows;
    }

    @Test
    void programsAreGivenThose() {
        for (long seed : Seeds.of(SEEDS, 10 * SEEDS)) {
            World world = new World(seed);
            int keysMax = 1 + world.random.nextInt(KEYS);
            int wanted = 1 + world.random.nextInt(KEYS);
            assertThat(fed(world.before, keysMax, wanted, false))
                    .as("seed %d", seed)
                    .isEqualTo(fed(world.after, keysMax, wanted, true));
        }
    }

    private static List<String> fed(
            StorageEngine engine, int keysMax, int wanted, boolean isSettled) {
        List<String> rows = new ArrayList<>();
        RowPrograms.Run run =
                new RowPrograms.Run() {
                    @Override
                    public boolean take(ByteSlice key, ByteSlice value) {
                        rows.add(key + "=" + value);
                        return rows.size() % wanted != 0;
                    }

                    @Override
                    public ByteSlice result() {
                        return ByteSlice.EMPTY;
                    }
                };
        ByteSlice at = ByteSlice.EMPTY;
        while (at != null) {
            try (ReplicaCache.Fill look = EMPTY_CACHE.beginFill();
                    EngineSnapshot snapshot = engine.snapshot()) {
                ProgramFeed.Fed fed =
                        ProgramFeed.run(
                                SkippingSnapshot.plain(snapshot),
                                new KeyRange(at, null),
                                keysMax,
                                view(isSettled),
                                run,
                                () -> false,
                                look);
                if (fed.blocking() != null) {
                    return List.of("blocked by " + fed.blocking().key());
                }
                at = fed.resumeAt();
            }
        }
        return rows;
    }

    @Test
    void singleKeysAreThose() {
        for (long seed : Seeds.of(SEEDS, 10 * SEEDS)) {
            World world = new World(seed);
            assertThat(looks(world.before, false))
                    .as("seed %d", seed)
                    .isEqualTo(looks(world.after, true));
        }
    }

    private static List<String> looks(StorageEngine engine, boolean isSettled) {
        List<String> seen = new ArrayList<>();
        try (EngineSnapshot snapshot = engine.snapshot();
                MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
            for (int i = 0; i < KEYS; i++) {
                MvccReader.Seen one = reader.look(key(i), view(isSettled));
                seen.add(one.blocking() + " " + one.value());
            }
        }
        return seen;
    }
}
