package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `leader_zone` on three nodes, of which node N is in zone N modulo 3.
class LeaderZoneSimTest extends SqlOnNodes {
    LeaderZoneSimTest() {
        super(
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(200, 600_000),
                        3,
                        new SplitConfig(1 << 20, 0, 200_000_000L, 1_000_000_000L)));
    }

    @Test
    void leadersFollowTheNarrowestRuleLeaveALostZoneAndReturn() {
        run(1, "CREATE TABLE u (id int PRIMARY KEY)", "INSERT INTO u VALUES (1)");
        for (int node : List.of(2, 1)) {
            run(1, "ALTER SYSTEM SET leader_zone = 'zone" + node + "'");
            awaitLeaders(node, node, node);
        }
        run(1, "ALTER DATABASE quorate SET leader_zone = 'zone2'");
        awaitLeaders(1, 2, 2);
        run(1, "ALTER TABLE u SET (leader_zone = 'zone0')");
        awaitLeaders(1, 2, 3);

        loseZoneOf(3, 1);
        loseZoneOf(2, 1);
        loseZoneOf(1, 2);
        long transfers = cluster.everCounted("quorate_raftstore_placement_transfers_total");
        world.runFor(Duration.ofSeconds(10));
        assertThat(cluster.everCounted("quorate_raftstore_placement_transfers_total"))
                .isEqualTo(transfers);

        run(1, "ALTER TABLE u RESET (leader_zone)", "ALTER DATABASE quorate RESET leader_zone");
        awaitLeaders(1, 1, 1);
        await("one region is left", () -> voters().equals(List.of(3, 3)));
    }

    private void loseZoneOf(int node, int gateway) {
        NodeId lost = new NodeId(node);
        world.machine(lost).kill();
        assertThat(
                        sql(
                                gateway,
                                "UPDATE t SET id = id WHERE id = 1",
                                "UPDATE u SET id = id + 1 RETURNING id > 1"))
                .isEqualTo("true");
        cluster.restartAs(lost, VersionRange.SUPPORTED);
        await("the node opens", cluster::isOpen);
        awaitLeaders(1, 2, 3);
    }

    private void awaitLeaders(int ofOracle, int ofT, int ofU) {
        await(
                "the oracle, t and u are led by " + List.of(ofOracle, ofT, ofU),
                () ->
                        new NodeId(ofOracle)
                                        .equals(cluster.node(new NodeId(ofOracle)).tso().leader())
                                && isLedBy("t", ofT)
                                && isLedBy("u", ofU));
    }

    private boolean isLedBy(String table, int node) {
        return sql(
                        node,
                        "SELECT DISTINCT leader FROM quorate_internal.table_regions WHERE table_name = '"
                                + table
                                + "'")
                .equals(Integer.toString(node));
    }
}
