package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A node that is cut off stops relying on its schema lease before the oracle can drop it.
class LeaseGraceTest {
    private static final long SCHEMA_VERSION = 1;

    private final SimWorld world = new SimWorld(1);
    private final Cluster cluster = new Cluster(world, _ -> {});

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aLeaseIsKeptWhileItsNodeTrustsItAlthoughTimeJumps() {
        Cluster.Node oracle = awaitOracle();
        Cluster.Node holder = other(oracle);
        world.machine(oracle.id()).clock().runAtRate(1.1);
        world.machine(holder.id()).clock().runAtRate(0.9);
        world.run(holder.env(), () -> holder.tso().meta().renewSchemaLease(SCHEMA_VERSION));
        Timestamp last = drawAndCutOff(holder);

        world.run(
                oracle.env(),
                () -> {
                    ClusterMeta meta = oracle.tso().meta();
                    meta.advancePast(Timestamp.of(last.millis() + 60_000, 0));
                    while (!meta.raiseMinimumSchemaVersion(SCHEMA_VERSION + 1).isEmpty()) {
                        oracle.env().tasks().sleepNanos(10_000_000);
                    }
                });

        assertThat(leaseTimeOnceHealed(holder)).isGreaterThan(last);
    }

    @Test
    void anAnswerIsTrustedForHalfOfTheGrace() {
        Cluster.Node holder = other(awaitOracle());
        Timestamp last = drawAndCutOff(holder);

        world.runFor(Duration.ofMillis(500));

        assertThat(leaseTimeOnceHealed(holder)).isLessThanOrEqualTo(last);
    }

    private Cluster.Node awaitOracle() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        world.runFor(Duration.ofSeconds(2));
        return cluster.node(cluster.running().getFirst().tso().leader());
    }

    private Cluster.Node other(Cluster.Node node) {
        return cluster.running().get(node.id().value() % Cluster.NODES.size());
    }

    private Timestamp drawAndCutOff(Cluster.Node node) {
        Timestamp drawn = world.call(node.env(), node.tso().oracle()::next);
        world.network()
                .partition(List.of(node.id()), List.of(other(node).id(), other(other(node)).id()));
        return drawn;
    }

    private Timestamp leaseTimeOnceHealed(Cluster.Node node) {
        world.network().heal();
        return world.call(node.env(), node.tso().oracle()::leaseTime);
    }
}
