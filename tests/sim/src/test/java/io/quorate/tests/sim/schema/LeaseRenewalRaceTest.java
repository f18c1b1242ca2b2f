package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.ClusterMeta.SchemaLease;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Before cluster version 3, a schema lease is transferred in two writes: a renewal and a release.
class LeaseRenewalRaceTest {
    private static final Duration ONE_WAY = Duration.ofMillis(5);

    @Test
    void aRenewalBetweenThemPromisesNoMoreThanTheOracleKeeps() {
        try (SimWorld world = new SimWorld(1)) {
            Cluster cluster = new Cluster(world, _ -> {});
            cluster.startAs(new VersionRange(1, 2));
            world.network()
                    .quality(new LinkQuality(ONE_WAY.toNanos(), ONE_WAY.toNanos(), 0, 0, 0, 0));
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
            world.run(any.env(), () -> any.tso().oracle().next());
            Cluster.Node node = cluster.node(new NodeId(any.tso().leader().value() % 3 + 1));
            ClusterMeta meta = node.tso().meta();
            world.run(node.env(), () -> meta.renewSchemaLease(1));

            node.env().tasks().start("transfer", () -> meta.transferSchemaLeases(2));
            world.runFor(ONE_WAY.multipliedBy(2));
            SchemaLease.Granted granted =
                    (SchemaLease.Granted) world.call(node.env(), () -> meta.renewSchemaLease(1));
            world.runFor(Duration.ofMillis(100));

            List<OldLease> kept = world.call(node.env(), () -> meta.raiseMinimumSchemaVersion(3));
            assertThat(kept).singleElement().extracting(OldLease::until).isEqualTo(granted.until());
        }
    }
}
