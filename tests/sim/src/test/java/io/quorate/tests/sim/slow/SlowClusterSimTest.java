package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// When all nodes are slow, the cluster is slow and stays up. The seed selects the length of a sync.
@Scaled
class SlowClusterSimTest {
    private static final List<Integer> SYNC_MILLIS = List.of(700, 1_500, 5_000, 15_000);
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration FAST_READ = Duration.ofMillis(50);

    @Test
    void slowDisksDelayOnlyWrites() {
        forSeeds((cluster, sync) -> {
            long term = cluster.oracleTerm();
            assertServes(cluster, () -> cluster.slowDisks(Cluster.NODES, sync), sync, FAST_READ);
            assertThat(cluster.oracleTerm()).isEqualTo(term);

            cluster.slowDisks(Cluster.NODES, Duration.ofMillis(1));
            cluster.world.runFor(sync.plusSeconds(7));
            assertThat(Slack.nanos(cluster.world.machine(cluster.leader()).env())).isZero();
        });
    }

    @Test
    @LongTier
    void slowMajorityDelaysOnlyWrites() {
        forSeeds((cluster, sync) -> {
            List<NodeId> slow = new ArrayList<>(Cluster.NODES);
            slow.remove((int) (cluster.world.seed() % slow.size()));
            assertServes(cluster, () -> cluster.slowDisks(slow, sync), sync, FAST_READ);
        });
    }

    @Test
    @LongTier
    void slowLinksFailNoStatement() {
        forSeeds((cluster, _) -> {
            Duration eachWay = Duration.ofMillis(cluster.world.seed() % 2 == 0 ? 400 : 200);
            Runnable fault =
                    () -> {
                        for (int i = 0; i < 3; i++) {
                            cluster.world
                                    .network()
                                    .delay(
                                            Cluster.NODES.get(i),
                                            Cluster.NODES.get((i + 1) % 3),
                                            eachWay);
                        }
                    };
            assertServes(cluster, fault, eachWay.multipliedBy(4), eachWay.multipliedBy(40));
        });
    }

    @Test
    @LongTier
    void timeoutsOfSessionsAreNotStretched() {
        try (TimedCluster cluster = new TimedCluster(1)) {
            String update = "UPDATE t SET n = 1 WHERE id = 1";
            cluster.slowDisks(Cluster.NODES, Duration.ofSeconds(2));
            cluster.world.runFor(Duration.ofSeconds(20));
            cluster.start(cluster.leader(), Duration.ofHours(1), "BEGIN", update);
            cluster.world.runFor(Duration.ofSeconds(10));
            List<Duration> waits = new ArrayList<>();
            for (NodeId node : List.of(cluster.leader(), cluster.followers().getFirst())) {
                for (String statement : List.of(update, "TRUNCATE t")) {
                    waits.add(
                            cluster.timeToFail(
                                    node,
                                    ErrorCode.LOCK_NOT_AVAILABLE,
                                    "SET lock_timeout = 300",
                                    statement));
                    waits.add(
                            cluster.timeToFail(
                                    node,
                                    ErrorCode.QUERY_CANCELED,
                                    "SET statement_timeout = 300",
                                    statement));
                }
            }
            assertThat(waits).allMatch(wait -> wait.toMillis() < 500);
        }
    }

    @Test
    void electionsFinishOnSlowDisks() {
        forSeeds((cluster, sync) -> {
            NodeId survivor = cluster.followers().getFirst();
            String update = "UPDATE t SET n = n + 1 WHERE id IN (1, 51)";
            cluster.slowDisks(Cluster.NODES, sync);
            cluster.world.runFor(sync.multipliedBy(6));
            cluster.world.machine(cluster.leader()).kill();
            cluster.start(survivor, PAUSE, update)
                    .finishWithin(sync.multipliedBy(20).plusSeconds(2));

            for (NodeId node : Cluster.NODES) {
                if (cluster.world.machine(node).up()) {
                    cluster.world.machine(node).losePower();
                }
                cluster.world.machine(node).restart();
            }
            cluster.awaitOpen();
            cluster.start(survivor, PAUSE, update).finishWithin(sync.multipliedBy(40));
            assertThat(cluster.sum(survivor)).isEqualTo(4);
        });
    }

    @Test
    @LongTier
    void clusterBootstrapsOnSlowDisks() {
        new SeedRunner(1, 8)
                .run(seed -> {
                    try (TimedCluster cluster =
                            new TimedCluster(
                                    seed, blank -> blank.slowDisks(Cluster.NODES, syncOf(seed)))) {
                        assertThat(cluster.sum(cluster.leader())).isZero();
                    }
                });
    }

    /// Writers run from before the fault on. Readers begin once the oracle's window and the leases have grown.
    private static void assertServes(
            TimedCluster cluster, Runnable fault, Duration step, Duration readMax) {
        List<TimedCluster.Client> writers = new ArrayList<>();
        for (NodeId node : Cluster.NODES) {
            int id = node.value();
            writers.add(cluster.start(node, PAUSE, "UPDATE t SET n = n + 2 WHERE id = " + id));
            writers.add(
                    cluster.start(
                            node,
                            PAUSE,
                            "UPDATE t SET n = n + 1 WHERE id IN (%d, %d)"
                                    .formatted(10 + id, 60 + id)));
            writers.add(
                    cluster.start(
                            node,
                            PAUSE,
                            "BEGIN",
                            "UPDATE t SET n = n + 1 WHERE id = 20",
                            "UPDATE t SET n = n + 1 WHERE id = 70",
                            "COMMIT"));
        }
        cluster.world.runFor(Duration.ofSeconds(1));
        fault.run();
        cluster.world.runFor(step.multipliedBy(10));
        List<TimedCluster.Client> readers =
                Cluster.NODES.stream()
                        .map(node ->
                                cluster.start(
                                        node,
                                        PAUSE,
                                        "SELECT n FROM t WHERE id = 99",
                                        "SELECT sum(n) FROM t WHERE id BETWEEN 80 AND 90"))
                        .toList();
        cluster.world.runFor(step.multipliedBy(10));
        readers.forEach(reader -> reader.finishWithin(readMax));
        cluster.world.runFor(step.multipliedBy(25));
        writers.forEach(TimedCluster.Client::stop);
        long commits =
                writers.stream()
                        .mapToLong(writer -> writer.finishWithin(step.multipliedBy(40)))
                        .sum();
        assertThat(cluster.sum(cluster.leader())).isEqualTo(2 * commits);

        cluster.run(
                cluster.followers().getFirst(),
                "CREATE TABLE u (id serial PRIMARY KEY, v int)",
                "INSERT INTO u (v) VALUES (1)",
                "CREATE INDEX ON u (v)",
                "ALTER TABLE u ADD w int DEFAULT 1",
                "SELECT pg_advisory_lock(1)",
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "UPDATE t SET n = (SELECT count(*) FROM u) WHERE id IN (1, 51)",
                "NOTIFY done",
                "COMMIT");
        Cluster.NODES.stream()
                .map(node -> cluster.start(node, PAUSE, "INSERT INTO u (v) VALUES (2)"))
                .toList()
                .forEach(client -> client.finishWithin(step.multipliedBy(40)));
    }

    private static void forSeeds(BiConsumer<TimedCluster, Duration> body) {
        new SeedRunner(1, 12)
                .run(seed -> {
                    try (TimedCluster cluster = new TimedCluster(seed)) {
                        body.accept(cluster, syncOf(seed));
                    }
                });
    }

    private static Duration syncOf(long seed) {
        return Duration.ofMillis(SYNC_MILLIS.get((int) (seed % SYNC_MILLIS.size())));
    }
}
