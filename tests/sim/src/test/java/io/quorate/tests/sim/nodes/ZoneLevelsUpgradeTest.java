package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.SplitConfig;
import io.quorate.sql.UncheckedSettings;
import io.quorate.tests.sim.Cluster;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The setting `zone_levels`, by which the previous release decides whether zones are paths.
final class ZoneLevelsUpgradeTest extends SqlOnNodes {
    private static final String SETTING = "zone_levels";
    private static final NodeId NODE = new NodeId(1);

    ZoneLevelsUpgradeTest() {
        super(SplitConfig.STANDARD);
        int before = ClusterFeature.ZONE_PATHS.since() - 1;
        cluster.nameZones(node -> "eu/" + node.value());
        cluster.startAs(new VersionRange(before, before));
    }

    @Test
    void theSettingIsOnWhileOlderNodesMayRunAndIsRemovedAfterwards() {
        await("it is set", () -> "on".equals(stored()));
        world.run(
                cluster.node(NODE).env(),
                () -> UncheckedSettings.put(engines.of(NODE), SETTING, "off"));
        await("it is set again", () -> "on".equals(stored()));

        Cluster.NODES.forEach(node -> cluster.restartAs(node, VersionRange.SUPPORTED));

        await("the nodes open", cluster::isOpen);
        await("it is removed", () -> stored() == null);
        assertThat(sql(1, "ALTER SYSTEM SET zone_levels = off")).startsWith("42704");
    }

    private @Nullable String stored() {
        return world.call(
                        cluster.node(NODE).env(),
                        () -> Optional.ofNullable(UncheckedSettings.get(engines.of(NODE), SETTING)))
                .orElse(null);
    }
}
