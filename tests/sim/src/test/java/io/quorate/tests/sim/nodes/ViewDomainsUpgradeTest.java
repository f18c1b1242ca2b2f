package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Cluster;
import org.junit.jupiter.api.Test;

/// Views that were stored without the domains of their columns.
final class ViewDomainsUpgradeTest extends SqlOnNodes {
    ViewDomainsUpgradeTest() {
        super(SplitConfig.STANDARD);
        int before = ClusterFeature.VIEW_DOMAINS.since() - 1;
        cluster.startAs(new VersionRange(before, before));
    }

    @Test
    void theRowTypeOfAnOlderViewChecksItsDomainsAfterTheUpgrade() {
        String cast = "SELECT (ROW(-1)::v)::text";
        sql(1, "CREATE DOMAIN positive AS int CHECK (VALUE > 0)");
        sql(1, "CREATE VIEW v AS SELECT 1::positive AS n");
        assertThat(sql(1, cast)).contains("(-1)");

        Cluster.NODES.forEach(node -> cluster.restartAs(node, VersionRange.SUPPORTED));

        await("the nodes open", cluster::isOpen);
        await("the domain is checked", () -> sql(2, cast).startsWith("23514"));
    }
}
