package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which regions merge, as seen through SQL.
class MergeSimTest extends SqlOnNodes {
    MergeSimTest() {
        super(new SplitConfig(100_000, 0, 200_000_000L, 2_000_000_000L));
    }

    @Test
    void deletedRowsTakeTheirRegionsAlongButNotAManualBoundary() {
        run(1, "CREATE TABLE wide (id INT PRIMARY KEY, filler TEXT)");
        run(1, "INSERT INTO wide SELECT i, repeat('x', 1000) FROM generate_series(1, 400) i");
        run(2, "ALTER TABLE wide SPLIT AT (300)");
        world.runFor(Duration.ofSeconds(5));
        assertThat(startKeys("wide")).hasSizeGreaterThan(6);

        run(3, "DELETE FROM wide");

        await("two regions are left", () -> startKeys("wide").size() == 2);
        world.runFor(Duration.ofSeconds(5));
        assertThat(startKeys("wide")).hasSize(2).last().isEqualTo("wide/300");
    }

    @Test
    void theRegionsOfADroppedTableMergeFromWhereverTheyAre() {
        join(new NodeId(4), new NodeId(5));
        run(1, "ALTER TABLE t SPLIT AT (10), (20), (30), (40), (50), (60), (70), (80), (90)");
        await("the new nodes have their share", () -> status(new NodeId(5)).replicas() >= 5);
        assertThat(voters()).hasSize(12);

        run(1, "DROP TABLE t");

        await(
                "one region is left",
                () ->
                        groups().filter(group -> !group.members().isEmpty()).count() == 6
                                && voters().equals(List.of(3, 3)));
    }

    @Test
    void tablesWithDifferentReplicasStayApartUntilTheyAgree() {
        join(new NodeId(4));
        run(1, "CREATE TABLE gone (id INT PRIMARY KEY)", "ALTER TABLE gone SPLIT AT (1)");
        run(1, "ALTER TABLE t SET (replicas = 4)", "DROP TABLE gone");
        await("the dropped table's regions are one", () -> voters().equals(List.of(4, 4, 3)));
        world.runFor(Duration.ofSeconds(5));
        assertThat(voters()).containsExactly(4, 4, 3);

        run(1, "ALTER TABLE t RESET (replicas)");

        await("one region is left", () -> voters().equals(List.of(3, 3)));
        assertThat(sql(4, "SELECT count(*) FROM t")).isEqualTo("100");
    }

    private List<String> startKeys(String table) {
        return sql(1, "SHOW REGIONS FROM TABLE " + table)
                .lines()
                .map(row -> row.split(" ", -1)[1])
                .toList();
    }
}
