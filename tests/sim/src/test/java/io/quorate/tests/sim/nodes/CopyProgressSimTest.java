package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What SHOW HEALTH says while replicas are copied.
final class CopyProgressSimTest extends SqlOnNodes {
    private static final NodeId THIRD = new NodeId(3);
    private static final NodeId FOURTH = new NodeId(4);

    CopyProgressSimTest() {
        super(SplitConfig.STANDARD);
    }

    @BeforeEach
    void split() {
        for (int id = 2; id <= 100; id += 2) {
            run(1, "ALTER TABLE t SPLIT AT (" + id + ")");
        }
    }

    @Test
    void aJoinAndADecommissionShowTheirProgressUntilTheyEnd() {
        join(FOURTH);
        assertProgresses(4, "new replicas received");
        assertThat(status(FOURTH).replicas()).isGreaterThan(30);

        run(1, "ALTER NODE 3 DECOMMISSION");
        assertProgresses(3, "replicas moved away");
    }

    @Test
    void aRebuildShowsItsProgressUntilItEnds() {
        cluster.loseDisk(world.machine(THIRD));
        assertProgresses(3, "new replicas received");

        await("all groups are whole", Duration.ofSeconds(5), cluster::isWhole);
    }

    @Test
    void aRebuiltNodeIsNotLiveWithoutItsReplicaOfATableWithARule() {
        join(FOURTH, new NodeId(5));
        run(1, "CREATE TABLE wide (id int PRIMARY KEY, v text)");
        run(1, "ALTER TABLE wide SPLIT AT (0)");
        run(1, "INSERT INTO wide SELECT i, repeat('x', 1000) FROM generate_series(1, 100) i");
        run(1, "ALTER TABLE wide SET (replicas = 5)");
        await("five replicas", Duration.ofMinutes(5), () -> health().contains("null healthy"));
        long wideGroups = voters().stream().filter(count -> count == 5).count();
        cluster.running().forEach(node -> node.raft().limitSnapshots(() -> 2_000));
        cluster.sendSnapshotsBy(new SnapshotConfig(64 << 20, 600_000, 4 << 10, 2_000, 4, 600_000));

        cluster.loseDisk(world.machine(FOURTH));
        await("node 4 recovers", () -> health().contains("node 4 is recovering"));
        await("node 4 is live", Duration.ofMinutes(10), () -> !health().contains("node 4 is "));

        assertThat(voters()).filteredOn(count -> count == 5).hasSize((int) wideGroups);
    }

    private void assertProgresses(int node, String activity) {
        String progress = "progress " + node + " ";
        await("progress is shown", () -> health().contains(progress));
        List<Integer> percents = new ArrayList<>();
        await(
                "the copies end",
                Duration.ofMinutes(5),
                () -> {
                    String health = health();
                    for (String row :
                            health.lines().filter(each -> each.startsWith(progress)).toList()) {
                        assertThat(row).contains(activity);
                        assertThat(health).containsPattern("time left " + node + " [1-9]");
                        percents.add(Integer.valueOf(row.split(" ", -1)[2]));
                    }
                    return !health.contains(progress);
                });
        assertThat(percents).anyMatch(percent -> percent < 40).anyMatch(percent -> percent > 60);
    }

    private String health() {
        return sql(1, "SHOW HEALTH");
    }
}
