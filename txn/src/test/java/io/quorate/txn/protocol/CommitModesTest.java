package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.Commit;
import io.quorate.region.api.RegionRequest.PessimisticLock;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.api.RegionRequest.ResolveLock;
import io.quorate.region.api.RegionRequest.ResolveRange;
import io.quorate.region.api.RegionRequest.Rollback;
import io.quorate.region.api.RegionRequest.TxnHeartbeat;
import io.quorate.region.api.RegionRequest.Validate;
import io.quorate.region.api.RowLock;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The four ways to commit: how many rounds of consensus each waits for, and what becomes of it when its coordinator
/// dies. `-Dquorate.seeds=N` repeats the deaths with other schedules and disturbances.
@Scaled
class CommitModesTest {
    private static final Predicate<RegionRequest> NONE =
            Predicate.not(RegionRequest.class::isInstance);
    private static final Predicate<RegionRequest> PREWRITES = Prewrite.class::isInstance;
    private static final Predicate<RegionRequest> COMMITS = Commit.class::isInstance;
    private static final Predicate<RegionRequest> CLEAN_UP =
            COMMITS.or(Rollback.class::isInstance)
                    .or(ResolveLock.class::isInstance)
                    .or(ResolveRange.class::isInstance);

    enum Mode {
        ONE_PHASE("a", "b", "c"),
        ASYNC("a", "m", "t"),
        /// Its keys are too long for the primary to list.
        TWO_PHASE("a", "m", "t" + "x".repeat(4_096)),
        VALIDATED("a", "m", "t");

        private final String primary;
        private final String second;
        private final String third;

        Mode(String primary, String second, String third) {
            this.primary = primary;
            this.second = second;
            this.third = third;
        }

        List<String> keys(String suffix) {
            return List.of(primary + suffix, second + suffix, third + suffix);
        }

        boolean computesCommit() {
            return this == ONE_PHASE || this == ASYNC;
        }
    }

    /// A moment of death, by the requests that never arrive and those whose answers do not.
    private record Death(
            String name,
            Predicate<RegionRequest> unsent,
            Predicate<RegionRequest> unanswered,
            boolean commits) {}

    private static List<Death> deaths(Mode mode) {
        boolean fast = mode.computesCommit();
        Predicate<RegionRequest> primary = at('a');
        List<Death> all = new ArrayList<>();
        all.add(new Death("K1 after reads", PessimisticLock.class::isInstance, NONE, false));
        all.add(new Death("K2 with pessimistic locks", PREWRITES, NONE, false));
        all.add(new Death("K5, K12, K13 all prewritten", NONE, PREWRITES, fast));
        all.add(
                new Death(
                        "K16 during a heartbeat",
                        PREWRITES,
                        TxnHeartbeat.class::isInstance,
                        false));
        if (mode == Mode.ONE_PHASE) {
            return all;
        }
        all.add(new Death("K3 no primary", PREWRITES.and(primary), NONE, false));
        all.add(new Death("K4 primary only", PREWRITES.and(primary.negate()), NONE, false));
        all.add(
                new Death(
                        "K6 timestamp drawn", COMMITS.or(Validate.class::isInstance), NONE, fast));
        all.add(new Death("K7 validated", COMMITS, Validate.class::isInstance, fast));
        all.add(new Death("K8, K12 commit lost", COMMITS, NONE, fast));
        all.add(new Death("K9 primary committed", COMMITS.and(primary.negate()), COMMITS, true));
        all.add(new Death("K10 among secondaries", COMMITS.and(at('t')), NONE, true));
        all.add(new Death("K11 one key missing", PREWRITES.and(at('t')), NONE, false));
        all.add(new Death("K14 before the rollback", Rollback.class::isInstance, NONE, false));
        all.add(
                new Death(
                        "K14 during the rollback",
                        primary.negate().and(Rollback.class::isInstance),
                        NONE,
                        false));
        return all;
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_PHASE, 1, 0, at_once",
        "ASYNC, 1, 0, async",
        "TWO_PHASE, 2, 0, ",
        "VALIDATED, 2, 1, validated"
    })
    void aCommitWaitsForSoManyRounds(
            Mode mode, int rounds, int validations, @Nullable String counter) {
        long syncMillis = 40;
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                Session session = gateway.begin(options(mode), change(mode, "1"));
                // Row locks are answered before their entries are on disk.
                world.sleep(10);
                List<RegionRequest> sent = new ArrayList<>();
                gateway.tap =
                        (request, onward) -> {
                            sent.add(request);
                            return onward.apply(request);
                        };
                DiskSpeed slow =
                        new DiskSpeed(
                                syncMillis * ProtocolWorld.MILLI,
                                syncMillis * ProtocolWorld.MILLI,
                                0);
                RegionCluster.NODES.forEach(node -> world.world.machine(node).diskSpeed(slow));
                long began = world.world.nowNanos();
                assertThat(session.commits()).isTrue();
                long tookMillis = (world.world.nowNanos() - began) / ProtocolWorld.MILLI;
                assertThat(gateway.metric("quorate_txn_commit_rounds_total")).isEqualTo(rounds);
                // Prewrites that reach one log together may take two of its syncs.
                assertThat(tookMillis)
                        .isBetween(
                                rounds * syncMillis,
                                (rounds + (mode == Mode.ONE_PHASE ? 1 : 2)) * syncMillis - 1);
                assertThat(sent).filteredOn(Validate.class::isInstance).hasSize(validations);
                assertThat(sent).filteredOn(PREWRITES).hasSize(mode == Mode.ONE_PHASE ? 1 : 3);
                for (String each : List.of("at_once", "async", "validated")) {
                    assertThat(gateway.metric("quorate_txn_committed_" + each + "_total"))
                            .isEqualTo(each.equals(counter) ? 1 : 0);
                }
            });
        }
    }

    @Test
    void anAsyncCommitIsAnsweredWithoutAnyCommitRequestAndIsVisibleAtOnce() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                gateway.tap =
                        (request, onward) ->
                                request instanceof Commit
                                        ? new Promise<SendResult>().await()
                                        : onward.apply(request);
                assertThat(gateway.begin(SNAPSHOT, change(Mode.ASYNC, "1")).commits()).isTrue();
                long began = world.world.nowNanos();
                assertThat(world.observer.read("t1")).containsExactly("1");
                world.gateway()
                        .begin(
                                SNAPSHOT,
                                transaction ->
                                        transaction
                                                .statement()
                                                .lock(
                                                        List.of(key("m1")),
                                                        RowLock.UPDATE,
                                                        WaitPolicy.NOWAIT));
                assertThat(world.world.nowNanos() - began).isLessThan(100 * ProtocolWorld.MILLI);
            });
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void noCommitLiesAfterItsLimit(Mode mode) {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                Session session = gateway.begin(options(mode), change(mode, "1"));
                Timestamp limit = new Timestamp(world.stores.oracle().next().value() + 1_000);
                // Only the last key's region learns of a later time.
                gateway.tap =
                        Tap.before(
                                PREWRITES.and(at(mode == Mode.ONE_PHASE ? 'a' : 't')),
                                () -> {
                                    world.sleep(50);
                                    world.observer.read(mode == Mode.ONE_PHASE ? "a0" : "t0");
                                });
                assertThat(
                                Session.text(
                                        gateway.start(() -> session.transaction().commit(limit))
                                                .await()))
                        .isEqualTo("40001");
                world.sleep(100);
                assertThat(world.locks()).isEmpty();
                assertThat(world.observer.read(mode.keys("1").toArray(String[]::new)))
                        .containsOnly("-");
            });
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aDeadCoordinatorsTransactionEndsAsItsStepDemands(Mode mode) {
        for (int seed : Seeds.of(1, 100)) {
            try (ProtocolWorld world = new ProtocolWorld(seed)) {
                List<Death> deaths = deaths(mode);
                for (int i = 0; i < deaths.size(); i++) {
                    int number = i;
                    world.run(() ->
                            die(world, mode, deaths.get(number), "-" + (char) ('a' + number)));
                }
            }
        }
    }

    private static void die(ProtocolWorld world, Mode mode, Death death, String suffix) {
        String where = mode + ", " + death.name() + ", seed " + world.world.seed();
        SimRandom random = world.world.random(where);
        String[] keys = mode.keys(suffix).toArray(String[]::new);
        Gateway gateway = world.gateway();
        List<RegionRequest> late = new ArrayList<>();
        Tap refusal =
                (request, onward) ->
                        death.name().startsWith("K14") && PREWRITES.and(at('t')).test(request)
                                ? new SendResult.Unavailable("no leader")
                                : onward.apply(request);
        gateway.tap = refusal.then(cut(death.unsent(), death.unanswered(), late));
        Session session = gateway.begin(options(mode), _ -> {});
        Timestamp start = session.transaction().start();
        Promise<Object> told =
                gateway.start(() -> {
                    change(mode, suffix).accept(session.transaction());
                    return session.transaction().commit(Timestamp.MAX);
                });
        world.sleep(death.name().startsWith("K16") ? 2_000 : 200);
        kill(world, gateway);
        assertThat(told.peek() instanceof Timestamp && !death.commits())
                .as("acknowledged: " + where)
                .isFalse();
        disturb(world, random, keys[random.nextInt(2)]);
        world.sleep(death.name().startsWith("K16") ? 21_000 : 3_000);
        if (random.chance(0.5)) {
            dieResolving(world, random, keys);
        }

        String expected = death.commits() ? "1" : "-";
        String token = HexFormat.of().toHexDigits(start.value()) + key(keys[0]);
        if (random.chance(0.5)) {
            assertThat(world.observer.read(keys)).as(where).containsOnly(expected);
        }
        assertThat(
                        world.observer.call(
                                () -> world.observer.transactions.outcome(token, _ -> false)))
                .as(where)
                .isEqualTo(
                        death.commits()
                                ? TransactionManager.Outcome.COMMITTED
                                : TransactionManager.Outcome.ABORTED);
        late.forEach(request -> world.deliver(firstKey(request), request));
        assertThat(world.observer.read(keys)).as(where).containsOnly(expected);
        Session next =
                world.observer.begin(
                        SNAPSHOT,
                        transaction ->
                                transaction
                                        .statement()
                                        .lock(
                                                Arrays.stream(keys)
                                                        .map(ProtocolWorld::key)
                                                        .toList(),
                                                RowLock.UPDATE,
                                                WaitPolicy.NOWAIT));
        assertThat(next.commits()).isTrue();
        assertThat(world.locks()).as(where).isEmpty();
    }

    /// K15: a resolver dies among its own requests.
    private static void dieResolving(ProtocolWorld world, SimRandom random, String[] keys) {
        Gateway resolver = world.gateway();
        boolean arrives = random.chance(0.5);
        resolver.tap = cut(arrives ? NONE : CLEAN_UP, CLEAN_UP, new ArrayList<>());
        resolver.start(() ->
                String.valueOf(
                        resolver.transactions
                                .begin(SNAPSHOT)
                                .statement()
                                .get(key(keys[random.nextInt(keys.length)]))));
        world.sleep(100);
        kill(world, resolver);
    }

    private static void disturb(ProtocolWorld world, SimRandom random, String key) {
        switch (random.nextInt(5)) {
            case 0 -> world.moveLeader(key);
            case 1 -> world.split(key.startsWith("m") ? key : "n" + key);
            case 2 -> {
                NodeId leader = world.stores.leaderOf(key(key));
                world.stores.losePower(leader);
                world.stores.restart(leader);
            }
            case 3 -> {
                world.merge("m");
                world.split("m");
            }
            default -> {}
        }
    }

    private static void kill(ProtocolWorld world, Gateway gateway) {
        world.world.after(Duration.ZERO, () -> world.world.machine(gateway.env.node()).kill());
        world.sleep(1);
    }

    private static Tap cut(
            Predicate<RegionRequest> unsent,
            Predicate<RegionRequest> unanswered,
            List<RegionRequest> late) {
        return (request, onward) -> {
            if (unsent.test(request)) {
                late.add(request);
                return new Promise<SendResult>().await();
            }
            SendResult sent = onward.apply(request);
            return unanswered.test(request) ? new Promise<SendResult>().await() : sent;
        };
    }

    private static TransactionOptions options(Mode mode) {
        return mode == Mode.VALIDATED
                ? new TransactionOptions(
                        Isolation.SERIALIZABLE, LockMode.PESSIMISTIC, false, false, 0)
                : SNAPSHOT;
    }

    private static Consumer<Transaction> change(Mode mode, String suffix) {
        return transaction -> {
            transaction.statement().get(key("a0"));
            List<ByteSlice> keys = mode.keys(suffix).stream().map(ProtocolWorld::key).toList();
            transaction.statement().lock(keys, RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
            keys.forEach(key -> transaction.statement().put(key, key("1")));
        };
    }

    private static Predicate<RegionRequest> at(char first) {
        return request -> firstKey(request).get(0) == first;
    }

    private static ByteSlice firstKey(RegionRequest request) {
        return switch (request) {
            case Prewrite prewrite -> prewrite.mutations().getFirst().key();
            case Commit commit -> commit.keys().getFirst();
            case Rollback rollback -> rollback.keys().getFirst();
            case PessimisticLock lock -> lock.keys().getFirst();
            case Validate validate -> validate.spans().getFirst().start();
            default -> key("?");
        };
    }
}
