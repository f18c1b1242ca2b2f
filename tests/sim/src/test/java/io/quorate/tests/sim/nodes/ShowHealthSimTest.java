package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimDisk;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// SHOW HEALTH on three nodes, of which 1 and 3 share a zone.
final class ShowHealthSimTest extends SqlOnNodes {
    ShowHealthSimTest() {
        super(new Cluster.Layout(PlacementConfig.STANDARD, 2, SplitConfig.STANDARD));
    }

    @Test
    void itSaysWhichLossesAreSurvivedAndWhichNodesMayStop() {
        awaitRow("health null healthy");
        assertThat(health())
                .isEqualTo(
                        """
                        health null healthy 3 of 3 members live, 0 under-replicated and 0 unavailable regions
                        spare nodes null 1 null
                        node loss 1 survived null
                        node loss 2 survived null
                        node loss 3 survived null
                        zone loss zone0 survived null
                        zone loss zone1 not survived 2 regions could not commit
                        node stop 1 safe null
                        node stop 2 safe null
                        node stop 3 safe null\
                        """);

        SimDisk disk = world.machine(new NodeId(2)).disk();
        disk.limitBytes(disk.usedBytes() * 11 / 10);
        awaitRow("the disk of node 2 is full");
        run(1, "INSERT INTO t VALUES (0)");
        awaitRow(
                "node stop 3 unsafe 2 regions could not commit, because the disk of node 2 is full");
        assertThat(health()).contains("health null degraded", "node stop 2 safe");
        assertThat(sql(3, "SHOW NODES")).contains("the disk of node 2 is full");

        world.machine(new NodeId(3)).kill();
        world.runFor(Duration.ofSeconds(10));
        assertThat(sql(1, "INSERT INTO t VALUES (-1)")).startsWith("53100");
        assertThat(health()).contains("node 3 is not answering", "full disks stop the writes");

        world.machine(new NodeId(2)).kill();
        awaitRow("health null unavailable");
    }

    /// Only a recovery or an upgrade leaves such a rule.
    @Test
    void aClusterWithFewerNodesThanARuleHasReplicasStaysHealthy() {
        PlacementRules five =
                new PlacementRules(
                        List.of(), PlacementRule.DEFAULT.withReplicas(5), Map.of(), List.of());
        List<RaftStore> stores =
                Stream.of(1, 2, 3).map(id -> cluster.node(new NodeId(id)).raft()).toList();
        stores.forEach(store -> store.regionPlacement().follow(() -> five));
        world.runFor(Duration.ofSeconds(30));
        assertThat(stores.stream().flatMap(store -> store.unmetRules().values().stream()))
                .containsOnly("has 3 of 5 replicas");
        assertThat(health()).contains("health null healthy");
    }

    private void awaitRow(String text) {
        await(text, () -> health().contains(text));
    }

    private String health() {
        return sql(1, "SHOW HEALTH");
    }
}
