package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Transactions start at spare timestamps while the oracle fails over and garbage is collected.
@Scaled
class SpareStartsSimTest {
    private static final ByteSlice KEY = ByteSlice.utf8("counter");
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);

    @Test
    void startsStayUniqueAndNoIncrementIsLost() {
        new SeedRunner(1, 50)
                .run(seed -> {
                    try (SimWorld world = new SimWorld(seed)) {
                        new CounterRun(world).run();
                    }
                });
    }

    @Test
    void aSpareHoldsCollectionBackUntilItExpires() {
        try (SimWorld world = new SimWorld(1)) {
            Cluster cluster = Cluster.withoutCollector(world, SplitConfig.STANDARD, _ -> {});
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            world.runFor(Duration.ofSeconds(2));
            Cluster.Node oracle = cluster.node(oracleOf(world, cluster));
            Cluster.Node gateway = cluster.node(new NodeId(oracle.id().value() % 3 + 1));
            TimestampOracle contact = gateway.tso().oracle();
            Timestamp spare =
                    world.call(
                            gateway.env(),
                            () -> {
                                assertThat(contact.takeSpare()).isNull();
                                gateway.tso().oracle().next();
                                return contact.oldestSpare();
                            });
            SafePoints safePoints = new SafePoints(new ArrayList<>());
            world.run(
                    oracle.env(),
                    () ->
                            oracle.transactions()
                                    .collectGarbage(
                                            () -> Cluster.NODES,
                                            new GarbageConfig(0, 10_000_000),
                                            safePoints));

            world.runFor(Duration.ofMillis(80));
            assertThat(safePoints.seen()).containsOnly(spare);
            world.runFor(Duration.ofMillis(80));
            assertThat(safePoints.seen().getLast()).isGreaterThan(spare);
            world.run(gateway.env(), () -> assertThat(contact.takeSpare()).isNull());
        }
    }

    private static NodeId oracleOf(SimWorld world, Cluster cluster) {
        Cluster.Node any = cluster.running().getFirst();
        world.run(any.env(), () -> any.tso().oracle().next());
        return any.tso().leader();
    }

    private record SafePoints(List<Timestamp> seen) implements Graveyard {
        @Override
        public List<KeyRange> deadSince(Timestamp safePoint) {
            seen.add(safePoint);
            return List.of();
        }

        @Override
        public void buried(List<KeyRange> ranges) {}
    }

    /// All nodes increment one counter, while the oracle's node is paused, cut off and killed in turn.
    private static final class CounterRun {
        private final SimWorld world;
        private final Cluster cluster;
        private final Set<Timestamp> starts = new TreeSet<>();
        private final SortedMap<Long, Timestamp> commitsByCount = new TreeMap<>();
        private int spareCommits;
        private int lives;

        CounterRun(SimWorld world) {
            this.world = world;
            cluster = new Cluster(world, this::startWorker);
        }

        private void startWorker(Cluster.Node node) {
            var _ =
                    new Worker(
                            world,
                            node.env(),
                            "counting " + lives++,
                            60_000_000,
                            () -> increment(node));
        }

        void run() {
            SimMachine paused = oracleAfterSpareCommits();
            paused.pause();
            awaitSpareCommits();
            paused.resume();

            NodeId cut = oracleAfterSpareCommits().node();
            world.network()
                    .partition(
                            List.of(cut),
                            Cluster.NODES.stream().filter(node -> !node.equals(cut)).toList());
            awaitSpareCommits();
            world.network().heal();

            SimMachine killed = oracleAfterSpareCommits();
            killed.kill();
            awaitSpareCommits();
            killed.start();
            awaitSpareCommits();

            assertThat(List.copyOf(commitsByCount.values())).isSorted();
            assertThat(cluster.everCounted("quorate_region_swept_versions_total")).isPositive();
            assertThat(world.halts()).isEmpty();
        }

        private SimMachine oracleAfterSpareCommits() {
            world.runFor(Duration.ofSeconds(3));
            awaitSpareCommits();
            return world.machine(oracleOf(world, cluster));
        }

        private void awaitSpareCommits() {
            int wanted = spareCommits + 10;
            assertThat(world.runUntil(() -> spareCommits >= wanted, Duration.ofMinutes(1)))
                    .as("transactions with spare starts commit")
                    .isTrue();
        }

        private boolean increment(Cluster.Node node) {
            Transaction transaction = node.transactions().begin(OPTIONS);
            transaction.acceptSpareStart();
            Timestamp seen = node.tso().oracle().lastSeen();
            try {
                ByteSlice value = transaction.statement().lockNewest(KEY, RowLock.NO_KEY_UPDATE);
                assertThat(transaction.start()).isGreaterThan(seen);
                assertThat(starts.add(transaction.start())).as("the start is unique").isTrue();
                if (value == null) {
                    // An absent key is not locked, so the first write needs a snapshot.
                    value = transaction.statement().get(KEY);
                }
                long count = value == null ? 1 : Long.parseLong(value.toUtf8()) + 1;
                transaction.statement().put(KEY, ByteSlice.utf8(Long.toString(count)));
                assertThat(commitsByCount.put(count, transaction.commit(Timestamp.MAX)))
                        .as("another commit of count %d", count)
                        .isNull();
                spareCommits += transaction.hasSpareStart() ? 1 : 0;
                return true;
            } catch (QuorateException error) {
                transaction.rollback();
                if (!Statements.isUnknown(error)) {
                    Statements.checkAborted(error);
                }
                return false;
            }
        }
    }
}
