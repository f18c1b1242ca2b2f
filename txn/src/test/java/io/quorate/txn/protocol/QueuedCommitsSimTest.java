package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Disturbs a leader while long queues stand on the keys of its regions. Each transaction adds one to
/// a total and to one of its parts, and some store a row of their own.
@Scaled
class QueuedCommitsSimTest {
    private static final int REGIONS = 3;
    private static final int CLIENTS = 12;
    private static final int ROUNDS = 3;
    private static final ByteSlice TOTAL = key(0, "warm");

    /// The first is in the total's region.
    private static final List<ByteSlice> PARTS =
            List.of(key(0, "part"), key(1, "warm"), key(2, "warm"));

    static LongStream seeds() {
        return Seeds.from(1, 4, 400).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyOutcomeIsTrueAndEverySnapshotAddsUp(long seed) {
        run(seed, Set.of());
    }

    /// A split voids the entry of one region, and so fails the successors in the others.
    @Test
    void aReleaseBeforeTheLastAppendIsNoticed() {
        assertThatThrownBy(() ->
                        LongStream.rangeClosed(1, 40)
                                .forEach(seed ->
                                        run(
                                                seed,
                                                Set.of(
                                                        RegionFaults.Rule
                                                                .RELEASE_WAITS_FOR_ALL_APPENDS))))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("40001");
    }

    private static void run(long seed, Set<RegionFaults.Rule> disabled) {
        try (OneLeader cluster =
                new OneLeader(seed, 1 + (int) seed % 2, 1 + (int) seed % 3, true, REGIONS)) {
            cluster.replaceFollower(1, FOLLOWER);
            cluster.replaceFollower(2, RegionCluster.NODES.getLast());
            cluster.disabledInRegions.addAll(disabled);
            Run run = new Run(cluster);
            cluster.run(() -> cluster.put(1, "part", "0"));
            for (int round = 0; round < ROUNDS; round++) {
                run.round(round);
            }
            assertThat(run.queuedPrewrites).isPositive();
        }
    }

    private static final class Run {
        private final OneLeader cluster;
        private final SimRandom random;
        private final List<Cancellation> statements = new ArrayList<>();

        /// The outcomes of the round's transactions, by the keys of their own rows.
        private final Map<ByteSlice, String> outcomes = new TreeMap<>();

        private final List<String> allOutcomes = new ArrayList<>();
        private int transactions;
        private long queuedPrewrites;
        private boolean isOver;

        Run(OneLeader cluster) {
            this.cluster = cluster;
            random = cluster.world.random("queues");
        }

        void round(int round) {
            cluster.delayReplication(Duration.ofMillis(20));
            int before = cluster.world.call(cluster.env, this::checkedTotal);
            isOver = false;
            outcomes.clear();
            allOutcomes.clear();
            List<Promise<Boolean>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(repeat(this::add));
            }
            clients.add(repeat(this::read));
            cluster.world.runFor(Duration.ofMillis(30 + random.nextInt(40)));
            queuedPrewrites =
                    Math.max(
                            queuedPrewrites,
                            cluster.metric(LEADER, "quorate_region_queued_commits_total"));
            boolean isOutage = disturb(round);
            cluster.world.runFor(Duration.ofMillis(60));
            isOver = true;
            cluster.run(() -> {
                clients.forEach(Promise::await);
                check(before, isOutage);
                cluster.world.network().heal();
                gatherLeaders();
            });
        }

        /// Returns whether a region has lost its leader without a plan.
        private boolean disturb(int round) {
            int region = random.nextInt(REGIONS);
            switch (random.nextInt(7)) {
                case 0 -> cluster.run(() -> cluster.split(key(region, "z" + (ROUNDS - round))));
                case 1 ->
                        cluster.run(() ->
                                cluster.moveLeader(
                                        cluster.router,
                                        region,
                                        cluster.followersOf(key(region, "")).getFirst()));
                case 2 -> cancelSome();
                case 3 -> {
                    cluster.stores.losePower(LEADER);
                    cluster.stores.restart(LEADER);
                    return true;
                }
                default -> {
                    cluster.cutLeaderOf(key(region, ""));
                    cluster.world.runFor(Duration.ofMillis(random.nextInt(300)));
                    if (random.chance(0.5)) {
                        cancelSome();
                    }
                    cluster.world.runUntil(
                            () -> !LEADER.equals(cluster.stores.leaderOf(key(region, ""))),
                            Duration.ofSeconds(5));
                    return true;
                }
            }
            return false;
        }

        private void cancelSome() {
            for (Cancellation statement : List.copyOf(statements)) {
                if (random.chance(0.4)) {
                    statement.cancel("by the test");
                }
            }
        }

        private Promise<Boolean> repeat(Runnable work) {
            return cluster.start(() -> {
                while (!isOver) {
                    work.run();
                }
                return true;
            });
        }

        private void add() {
            int part = random.nextInt(PARTS.size());
            ByteSlice own =
                    random.chance(0.7)
                            ? key(random.nextInt(REGIONS), "own" + transactions++)
                            : null;
            Transaction transaction = Counters.begin(cluster);
            transaction.acceptPendingVersions(random.chance(0.95));
            Cancellation statement = new Cancellation();
            statements.add(statement);
            String outcome;
            try {
                outcome =
                        statement.call(
                                cluster.env,
                                () -> {
                                    Counters.increment(transaction, TOTAL, PARTS.get(part));
                                    if (own != null) {
                                        transaction.beginStatement();
                                        transaction.statement().put(own, own);
                                        transaction.statement().checkWrites();
                                    }
                                    return Counters.commit(transaction);
                                });
            } catch (QuorateException error) {
                transaction.rollback();
                outcome = error.sqlState();
            }
            statements.remove(statement);
            allOutcomes.add(outcome);
            if (own != null) {
                outcomes.put(own, outcome);
            }
        }

        private void read() {
            checkedTotal();
            cluster.sleep(5);
        }

        private int checkedTotal() {
            Transaction snapshot = cluster.begin(ProtocolWorld.SNAPSHOT, _ -> {});
            int total = Counters.valueOf(snapshot.statement().get(TOTAL));
            assertThat(
                            PARTS.stream()
                                    .mapToInt(part ->
                                            Counters.valueOf(snapshot.statement().get(part)))
                                    .sum())
                    .isEqualTo(total);
            snapshot.rollback();
            return total;
        }

        private void check(int totalBefore, boolean isOutage) {
            assertThat(allOutcomes).doesNotContain("08007");
            if (!isOutage) {
                assertThat(allOutcomes).isSubsetOf(Counters.COMMITTED, "57014");
            }
            assertThat(checkedTotal() - totalBefore)
                    .isEqualTo(allOutcomes.stream().filter(Counters.COMMITTED::equals).count());
            Transaction snapshot = cluster.begin(ProtocolWorld.SNAPSHOT, _ -> {});
            outcomes.forEach((own, outcome) ->
                    assertThat(snapshot.statement().get(own) != null)
                            .as("the row of a transaction that ended with %s", outcome)
                            .isEqualTo(outcome.equals(Counters.COMMITTED)));
            snapshot.rollback();
        }

        /// Also waits until the leaders keep row locks in memory again.
        private void gatherLeaders() {
            for (int region = 0; region < REGIONS; region++) {
                cluster.moveLeader(cluster.router, region, LEADER);
            }
            cluster.sleep(4_000);
        }
    }
}
