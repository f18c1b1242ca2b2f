package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.SplitConfig;
import org.junit.jupiter.api.Test;

/// What SQL tells placement about co-location groups and zones, and how it places groups by hand.
class GroupStatementsTest extends SqlOnNodes {
    GroupStatementsTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void theRulesChangeOnlyWithTheGroups() {
        assertThat(rules()).isEqualTo(PlacementRules.NONE);
        createShop();
        PlacementRules rules = rules();
        assertThat(rules.colocations()).hasSize(1);
        assertThat(rules.colocations().getFirst().members()).hasSize(4);
        run(1, "CREATE TABLE other (id int PRIMARY KEY)", "ALTER TABLE lines ADD note text");
        assertThat(rules()).isSameAs(rules);
        run(1, "TRUNCATE lines");
        assertThat(rules()).isNotEqualTo(rules);
    }

    private void createShop() {
        run(
                1,
                "CREATE TABLE tenants (id bigint PRIMARY KEY)",
                "CREATE TABLE orders (tenant int REFERENCES tenants, id int, day date,"
                        + " PRIMARY KEY (tenant, id))",
                "CREATE INDEX by_day ON orders (tenant, day)",
                "CREATE INDEX by_id ON orders (id)",
                "CREATE TABLE lines (tenant smallint, id int, n int, PRIMARY KEY (tenant, id, n),"
                        + " FOREIGN KEY (id, tenant) REFERENCES orders (id, tenant))");
    }

    private PlacementRules rules() {
        return Check.present(engines.of(new NodeId(1)).placementRules(), "the node has a schema");
    }
}
