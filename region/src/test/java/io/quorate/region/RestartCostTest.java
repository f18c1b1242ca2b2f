package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Counts what the Raft loops do for each idle region after the leading node has failed and restarted.
class RestartCostTest {
    private static final int REGIONS = 200;
    private static final long STEP_NANOS = 20_000;

    /// The cluster's loops look at their logs five times a second.
    private static final int LOOKS = 20;

    private final RegionCluster cluster = new RegionCluster(1);
    private final List<RegionId> regions = RegionId.sequence(100, REGIONS);

    @AfterEach
    void close() {
        assertThat(cluster.world().halts()).isEmpty();
        cluster.close();
    }

    /// The failover leaves an entry in every log, which stays there until the engines flush.
    @Test
    void aLogThatWaitsForAFlushCostsNoRoundTripToTheApplier() {
        NODES.forEach(cluster::awaitRunning);
        NodeId home = cluster.awaitLeader(ByteSlice.EMPTY);
        split(home);
        awaitLeaders();
        cluster.node(home).engine().flush();
        cluster.losePower(home);
        cluster.world().runFor(Duration.ofSeconds(1));
        cluster.restart(home);
        cluster.awaitRunning(home);
        awaitLeaders();
        cluster.world().runFor(Duration.ofSeconds(4));

        // A look is one step, and a report of the applier would be three more. A follower's look
        // also ticks it, so that it sometimes reminds its leader of its promise.
        assertThat(stepsPerReplicaAndLook()).isBetween(1.0, 2.0);

        cluster.world().runFor(Duration.ofSeconds(15));
        assertThat(stepsPerReplicaAndLook()).as("once the logs are compacted").isLessThan(0.1);
    }

    private void split(NodeId gateway) {
        List<ByteSlice> keys =
                IntStream.range(0, REGIONS)
                        .mapToObj(number -> ByteSlice.utf8("k%04d".formatted(number)))
                        .toList();
        RegionCluster.Node node = cluster.node(gateway);
        cluster.world()
                .run(
                        node.env(),
                        () ->
                                node.router()
                                        .send(
                                                keys.getFirst(),
                                                5_000_000_000L,
                                                header ->
                                                        new RegionRequest.Split(
                                                                header, keys, regions)));
    }

    private void awaitLeaders() {
        for (int polls = 0; !NODES.stream().allMatch(this::followsAllLeaders); polls++) {
            assertThat(polls).as("all replicas know their leaders").isLessThan(100);
            cluster.world().runFor(Duration.ofMillis(100));
        }
    }

    private boolean followsAllLeaders(NodeId node) {
        return regions.stream()
                .map(region -> cluster.node(node).rafts().group(region.group()))
                .allMatch(group -> group != null && isCurrent(group.status()));
    }

    private static boolean isCurrent(GroupStatus status) {
        return status.leader() != null && status.commitIndex() == status.lastIndex();
    }

    private double stepsPerReplicaAndLook() {
        NODES.forEach(node -> cluster.world().machine(node).processor().chargeSteps(STEP_NANOS));
        long before = chargedNanos();
        cluster.world().runFor(Duration.ofMillis(200).multipliedBy(LOOKS));
        return (double) (chargedNanos() - before) / STEP_NANOS / NODES.size() / REGIONS / LOOKS;
    }

    private long chargedNanos() {
        return NODES.stream()
                .mapToLong(node -> cluster.node(node).env().resourceUse().cpuNanos())
                .sum();
    }
}
