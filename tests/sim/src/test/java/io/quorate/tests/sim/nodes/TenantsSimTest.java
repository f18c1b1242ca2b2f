package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.slices.GroupLayout;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A multi-tenant database, and a hash-sharded table, as their load comes and goes, without placement by hand.
@Scaled
class TenantsSimTest extends SqlOnNodes {
    private static final int TENANTS = 12;
    private static final long THINK_NANOS = 40_000_000L;

    /// A region is idle up to a tenth of this. Garbage collection alone brings the catalog to 44 in every other round.
    private static final int REQUESTS_PER_SECOND_MAX = 500;

    /// Too much for one node, and so much that the shares of two cannot be gathered.
    private static final double PEAK_DEMAND = 1.5;

    /// The processors that the tenants need.
    private double demand;

    private boolean isLoaded = true;
    private int orders;
    private int committed;

    TenantsSimTest() {
        super(
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(50, 600_000),
                        1,
                        new SplitConfig(
                                1 << 20, REQUESTS_PER_SECOND_MAX, 500_000_000L, 1_000_000_000L)));
    }

    @Test
    void oneRegionIsSpreadInWholeTenantsUnderLoadAndComesBack() {
        if (Tier.isLong()) {
            join(new NodeId(4));
        }
        run(
                1,
                "CREATE TABLE tenants (id int PRIMARY KEY, orders int)",
                "CREATE TABLE orders (tenant int REFERENCES tenants, id int, total int,"
                        + " PRIMARY KEY (tenant, id))",
                "CREATE INDEX ON orders (tenant, total)",
                "INSERT INTO tenants SELECT generate_series(1, " + TENANTS + "), 0");
        Cluster.Node gateway = cluster.node(new NodeId(2));
        gateway.env().tasks().start("orders", () -> order(gateway));
        world.runFor(Duration.ofSeconds(2));
        GroupLayout small = Check.present(GroupLayout.of(cluster), "every key has a leader");
        assertThat(small.regionCount()).as("while the node has capacity").isEqualTo(1);

        demand = PEAK_DEMAND;
        awaitLayout("whole tenants are spread", TenantsSimTest::isSpread);

        isLoaded = false;
        demand = 0;
        awaitLayout("one region is left", layout -> layout.regionCount() == 1);
        assertThat(committed).isPositive();
        assertThat(sql(3, "SELECT sum(orders), (SELECT count(*) FROM orders) FROM tenants"))
                .isEqualTo(committed + " " + committed);
    }

    /// Every commit has a row and an index entry, so no single split would keep commits whole.
    @Test
    void ascendingKeysSpreadByTheirBuckets() {
        run(
                1,
                "CREATE TABLE events (id int PRIMARY KEY WITH (hash_buckets = 8), at int)",
                "CREATE INDEX ON events (at) WITH (hash_buckets = 8)");
        Cluster.Node gateway = cluster.node(new NodeId(2));
        gateway.env().tasks().start("events", () -> insertEvents(gateway));
        world.runFor(Duration.ofSeconds(1));
        world.machine(new NodeId(Integer.parseInt(leadersOfEvents()))).processor().occupy(1);

        await(
                "the buckets have several leaders",
                Duration.ofSeconds(20),
                () -> leadersOfEvents().length() > 1);
        assertThat(sql(3, "SELECT count(*) = max(id) + 1 FROM events")).isEqualTo("true");
    }

    private String leadersOfEvents() {
        return sql(
                1,
                "SELECT DISTINCT leader FROM quorate_internal.table_regions WHERE table_name = 'events' AND leader > 0");
    }

    private void insertEvents(Cluster.Node node) {
        SqlConversation session = engines.converse(node);
        for (int id = 0; isLoaded; id++) {
            session.execute("INSERT INTO events VALUES (%d, %d)".formatted(id, id));
            node.env().tasks().sleepNanos(THINK_NANOS / 4);
        }
    }

    private void awaitLayout(String what, Predicate<GroupLayout> condition) {
        await(
                what,
                () -> {
                    GroupLayout layout = GroupLayout.of(cluster);
                    if (layout == null) {
                        return false;
                    }
                    shareDemand(layout.leaders());
                    return condition.test(layout);
                });
    }

    /// The use of processors follows the leaders. If it stayed behind, placement would rightly gather all tenants on another node.
    private void shareDemand(Set<NodeId> leaders) {
        double share = Math.min(1, demand / leaders.size());
        for (Cluster.Node node : cluster.running()) {
            world.machine(node.id()).processor().occupy(leaders.contains(node.id()) ? share : 0);
        }
    }

    private static boolean isSpread(GroupLayout layout) {
        return layout.leaders().size() > 1 && !layout.cuts().isEmpty() && layout.isTogether();
    }

    private void order(Cluster.Node node) {
        SqlConversation session = engines.converse(node);
        SimRandom random = world.random("orders");
        while (isLoaded) {
            int tenant = 1 + random.nextInt(TENANTS);
            try {
                session.execute("BEGIN");
                session.execute("UPDATE tenants SET orders = orders + 1 WHERE id = " + tenant);
                session.execute(
                        "INSERT INTO orders VALUES (%d, %d, 1)".formatted(tenant, orders++));
                session.execute("COMMIT");
                committed++;
            } catch (QuorateException error) {
                Statements.checkAborted(error);
                session.rollback();
            }
            node.env().tasks().sleepNanos(THINK_NANOS);
        }
    }
}
