package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Two-phase commits of many new keys, whose locks and versions regions replicate as files.
@Scaled
class IngestedCommitTest {
    private static final String FILES = "quorate_region_ingested_pages_total";

    /// In each of two regions: too many for an async commit, and enough for the simulated engine's files.
    private static final int ROWS = 150;

    private static final DuplicateError DUPLICATE =
            (_, _) -> new QuorateException(ErrorCode.UNIQUE_VIOLATION, "exists");

    @Test
    void bothPhasesOfNewKeysTravelAsFilesAndThePrewritesOfExistingKeys() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                assertThat(insert(gateway, AUTOCOMMIT, 0).commits()).isTrue();
                world.sleep(200);
                assertThat(world.stores.counted(FILES)).isEqualTo(3);
                assertThat(world.locks()).isEmpty();

                assertThat(Session.text(insert(gateway, AUTOCOMMIT, 0).commit()))
                        .isEqualTo("23505");
                Session update =
                        gateway.begin(
                                AUTOCOMMIT,
                                t -> keys(0).forEach(key -> t.statement().put(key, key)));
                assertThat(update.commits()).isTrue();
                world.sleep(200);
                assertThat(world.stores.counted(FILES)).isEqualTo(5);
            });
        }
    }

    @Test
    void aTransactionThatOnlyInsertsSendsLongBatches() {
        List<Integer> inForeground = new ArrayList<>();
        List<Integer> prewritten = new ArrayList<>();
        List<Integer> committed = new ArrayList<>();
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                gateway.tap =
                        (request, onward) -> {
                            if (request instanceof RegionRequest.Prewrite prewrite) {
                                prewritten.add(prewrite.mutations().size());
                                if (Priority.current() != Priority.BULK) {
                                    inForeground.add(prewritten.getLast());
                                }
                            } else if (request instanceof RegionRequest.Commit commit) {
                                committed.add(commit.keys().size());
                                if (Priority.current() != Priority.BULK) {
                                    inForeground.add(committed.getLast());
                                }
                            }
                            return onward.apply(request);
                        };
                Session load =
                        gateway.begin(
                                AUTOCOMMIT,
                                transaction -> {
                                    for (int row = 100_000; row < 133_000; row++) {
                                        transaction
                                                .statement()
                                                .insert(key("b" + row), key("v"), DUPLICATE);
                                    }
                                });
                assertThat(load.commits()).isTrue();
                world.sleep(500);
            });
        }
        assertThat(prewritten).containsExactlyInAnyOrder(16_384, 16_384, 232);
        assertThat(committed).containsExactly(4_096, 12_288, 16_384, 232);
        assertThat(inForeground)
                .as("only the requests with the primary")
                .containsExactly(16_384, 4_096);
    }

    /// Each replica moves the values of a commit into their records, and holds them in memory meanwhile.
    @Test
    void wideRowsAreCommittedAFewMebibytesAtATime() {
        List<Integer> committed = new ArrayList<>();
        ByteSlice wide = ByteSlice.wrap(new byte[8 << 10]);
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                gateway.tap =
                        (request, onward) -> {
                            if (request instanceof RegionRequest.Commit commit) {
                                committed.add(commit.keys().size());
                            }
                            return onward.apply(request);
                        };
                Session update =
                        gateway.begin(
                                AUTOCOMMIT,
                                transaction -> {
                                    for (int row = 1_000; row < 2_000; row++) {
                                        transaction.statement().put(key("b" + row), wide);
                                    }
                                });
                assertThat(update.commits()).isTrue();
                world.sleep(500);
                assertThat(world.locks()).isEmpty();
            });
        }
        assertThat(committed).isNotEmpty().allMatch(keys -> keys <= 512);
    }

    @Test
    void aWriterThatWaitsForALockIsWokenByTheFileThatRemovesIt() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                Promise<Boolean> mayCommit = new Promise<>();
                gateway.tap = Tap.before(RegionRequest.Commit.class::isInstance, mayCommit::await);
                Promise<Object> load = insert(gateway, AUTOCOMMIT, 0).startCommit();
                world.sleep(100);
                Promise<Object> waiter =
                        world.gateway()
                                .begin(SNAPSHOT, _ -> {})
                                .start(t ->
                                        t.statement()
                                                .insert(keys(0).getFirst(), key("v"), DUPLICATE));
                world.sleep(700);
                assertThat(waiter.isDone()).isFalse();

                mayCommit.complete(true);
                assertThat(Session.text(load.await())).isEqualTo("ok");
                world.sleep(10);
                assertThat(waiter.isDone()).isTrue();
                assertThat(Session.text(waiter.await())).isEqualTo("23505");
            });
        }
    }

    /// A follower that catches up applies the logged row locks and the files that replace them in one batch.
    @Test
    void filesDoNotOvertakeEarlierEntries() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            NodeId late = world.followerNodeOf("b");
            world.stores.losePower(late);
            world.run(() -> {
                world.split("c");
                assertThat(insert(world.gateway(), SNAPSHOT, 0).commits()).isTrue();
                world.sleep(200);
                assertThat(world.stores.counted(FILES)).isEqualTo(3);
            });
            world.stores.restart(late);

            world.stores.awaitSameEverywhere();
        }
    }

    @Test
    void regionsMergeBetweenThePhasesAndReplicasReplayThat() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                gateway.tap =
                        Tap.before(RegionRequest.Commit.class::isInstance, () -> world.merge("m"));

                assertThat(insert(gateway, AUTOCOMMIT, 0).commits()).isTrue();
                world.sleep(200);
                assertThat(world.stores.counted(FILES)).isEqualTo(3);
                assertThat(world.locks()).isEmpty();
                RegionCluster.NODES.forEach(world.stores::losePower);
                RegionCluster.NODES.forEach(world.stores::restart);
                assertThat(count(world.gateway(), 0)).isEqualTo(2 * ROWS);
            });
            world.stores.awaitSameEverywhere();
        }
    }

    static LongStream seeds() {
        return Seeds.from(1, 2, 200).longs();
    }

    /// A crash keeps the files and loses the batches before them. Just after a split, pessimistic locks are such batches.
    @ParameterizedTest
    @MethodSource("seeds")
    void readersSeeAllOrNothingAndReplicasAgreeAfterCrashes(long seed) {
        Random random = new Random(seed);
        try (ProtocolWorld world = new ProtocolWorld(seed)) {
            for (int round = 0; round < 3; round++) {
                int table = round;
                NodeId victim = RegionCluster.NODES.get(random.nextInt(3));
                world.run(() -> {
                    Gateway gateway = world.gateway();
                    Gateway reader = world.gateway();
                    assertThat(count(reader, table)).isZero();
                    Promise<Object> commit =
                            insert(gateway, table == 0 ? SNAPSHOT : AUTOCOMMIT, table)
                                    .startCommit();
                    world.world.env().tasks().sleepNanos(random.nextLong(15 * MILLI));
                    world.stores.losePower(victim);
                    world.stores.restart(victim);
                    assertThat(count(reader, table)).isIn(0, 2 * ROWS);
                    String outcome = Session.text(commit.await());
                    assertThat(outcome).isIn("ok", "40001");
                    assertThat(count(reader, table)).isEqualTo(outcome.equals("ok") ? 2 * ROWS : 0);
                    world.sleep(3_000);
                });
                world.stores.awaitSameEverywhere();
            }
        }
    }

    /// The locks of an update are files, and its commit is a batch that a crash can lose.
    @ParameterizedTest
    @MethodSource("seeds")
    void repeatedUpdatesSurviveCrashes(long seed) {
        Random random = new Random(seed);
        try (ProtocolWorld world = new ProtocolWorld(seed)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                assertThat(insert(gateway, AUTOCOMMIT, 0).commits()).isTrue();
                int rows = 2 * ROWS;
                for (int round = 0; round < 6; round++) {
                    boolean deletes = random.nextBoolean();
                    world.sleep(100);
                    Promise<Object> commit =
                            gateway.begin(
                                            AUTOCOMMIT,
                                            t ->
                                                    keys(0).forEach(
                                                                    deletes
                                                                            ? t.statement()::delete
                                                                            : key ->
                                                                                    t.statement()
                                                                                            .put(
                                                                                                    key,
                                                                                                    valueOf(
                                                                                                            key))))
                                    .startCommit();
                    if (round % 2 == 1) {
                        NodeId victim = RegionCluster.NODES.get(random.nextInt(3));
                        world.world.env().tasks().sleepNanos(random.nextLong(15 * MILLI));
                        world.stores.losePower(victim);
                        world.stores.restart(victim);
                    }
                    String outcome = Session.text(commit.await());
                    assertThat(outcome).isIn("ok", "40001");
                    if (outcome.equals("ok")) {
                        rows = deletes ? 0 : 2 * ROWS;
                    }
                    assertThat(count(gateway, 0)).isEqualTo(rows);
                }
                world.sleep(3_000);
            });
            world.stores.awaitSameEverywhere();
        }
    }

    private static List<ByteSlice> keys(int table) {
        List<ByteSlice> keys = new ArrayList<>();
        for (String region : List.of("b", "n")) {
            for (int row = 0; row < ROWS; row++) {
                keys.add(key(region + table + (1_000 + row)));
            }
        }
        return keys;
    }

    /// Only a long prewrite keeps these values in its locks, and in the second region every tenth is too long even for that.
    /// Those are committed by a batch, which moves them
    /// into their records.
    private static ByteSlice valueOf(ByteSlice key) {
        return key(key.toUtf8().repeat(key.toUtf8().matches("n.*0") ? 200 : 50));
    }

    private static Session insert(Gateway gateway, TransactionOptions options, int table) {
        return gateway.begin(
                options,
                t ->
                        keys(table)
                                .forEach(
                                        key -> t.statement().insert(key, valueOf(key), DUPLICATE)));
    }

    /// By scans and by keys, in one snapshot.
    private static int count(Gateway reader, int table) {
        List<ByteSlice> scanned = new ArrayList<>();
        Session session =
                reader.begin(
                        SNAPSHOT,
                        transaction -> {
                            scan(transaction, "b" + table, scanned);
                            scan(transaction, "n" + table, scanned);
                            assertThat(
                                            List.copyOf(
                                                    transaction
                                                            .statement()
                                                            .get(keys(table))
                                                            .keySet()))
                                    .isEqualTo(scanned);
                        });
        session.commit();
        return scanned.size();
    }

    private static void scan(Transaction transaction, String prefix, List<ByteSlice> found) {
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(key(prefix)), false, 0)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                assertThat(row.value()).isEqualTo(valueOf(row.key()));
                found.add(row.key());
            }
        }
    }
}
