package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import io.quorate.tso.internal.HoldFile;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An upgrade from cluster version 7 that waits for the operator.
final class HeldUpgradeTest {
    private static final VersionRange OLD = new VersionRange(6, 7);
    private static final VersionRange NEW = VersionRange.SUPPORTED;
    private static final String CONFIRM = "ADMIN UPGRADE CLUSTER";

    private final Scenario scenario = new Scenario();
    private final Cluster cluster = scenario.cluster();

    @BeforeEach
    void start() {
        scenario.startAs(OLD);
        scenario.connect(1)
                .run("CREATE TABLE t (id int); INSERT INTO t VALUES (1); CREATE ROLE ann");
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void oneHoldKeepsTheVersionUntilItIsConfirmed() {
        hold(2);
        restart(NEW, 2, 1);
        assertThat(scenario.connect(1).query(CONFIRM)).as("node 3 is old").isEqualTo("ERROR 55000");
        restart(NEW, 3);
        assertHeld();
        Cluster.NODES.forEach(cluster::losePowerAndRestart);
        assertHeld();
        restart(OLD, 1, 2, 3);
        restart(NEW, 3, 2, 1);
        assertHeld();

        assertThat(scenario.connect(1).query("SET ROLE ann; " + CONFIRM)).isEqualTo("ERROR 42501");
        assertThat(scenario.connect(1).query("BEGIN; " + CONFIRM)).isEqualTo("ERROR 25001");
        assertThat(scenario.connect(1).query("DO $$BEGIN " + CONFIRM + ";END$$"))
                .isEqualTo("ERROR 25001");
        Connection operator = scenario.connect(3);
        operator.run(CONFIRM);
        assertThat(versions()).containsOnly(NEW.newest());
        operator.run(CONFIRM);
        assertThat(operator.takeNotices())
                .singleElement()
                .asString()
                .contains("already at version");

        restart(NEW, 2);
        assertThat(scenario.connect(2).query("SELECT count(*) FROM t")).isEqualTo("4");
    }

    @Test
    void aRefusedConfirmationEndsNoHold() {
        hold(1);
        restart(NEW, 1, 2, 3);
        Connection operator = scenario.connect(2);
        scenario.machine(3).kill();
        assertThat(operator.query(CONFIRM)).isEqualTo("ERROR 55000");
        assertThat(operator.lastError().message()).contains("node 3");
        restart(NEW, 3);
        assertHeld();
    }

    @Test
    @LongTier
    void aNodeThatMissesTheRiseDropsItsHold() {
        List.of(1, 2, 3).forEach(this::hold);
        restart(NEW, 1, 2, 3);
        // The oracle's leader learns of the rise first.
        NodeId late = new NodeId(cluster.node(new NodeId(1)).tso().leader().value() % 3 + 1);
        Promise<String> confirmed = scenario.connect(late.value() % 3 + 1).start(CONFIRM);
        assertThat(
                        scenario.world.runUntil(
                                () -> versions().contains(NEW.newest()), Duration.ofSeconds(10)))
                .isTrue();
        assertThat(cluster.node(late).env().clusterVersion()).isEqualTo(OLD.newest());
        cluster.losePowerAndRestart(late);

        assertThat(scenario.within(Duration.ofMinutes(1), confirmed)).isEmpty();
        scenario.connect(late.value()).run("INSERT INTO t VALUES (2)");
        assertThat(versions()).containsOnly(NEW.newest());
    }

    private void hold(int node) {
        Env env = cluster.node(new NodeId(node)).env();
        scenario.world.run(env, () -> HoldFile.write(env.disk(), OLD.newest()));
    }

    private void restart(VersionRange release, int... nodes) {
        for (int node : nodes) {
            cluster.restartAs(new NodeId(node), release);
            scenario.connect(node).run("SELECT count(*) FROM t");
        }
    }

    private void assertHeld() {
        Connection client = scenario.connect(1);
        client.run("INSERT INTO t VALUES (2)");
        scenario.world.runFor(Duration.ofSeconds(15));
        assertThat(versions()).containsOnly(OLD.newest());
        assertThat(client.query("SHOW NODES")).as("upgrade_held").containsOnlyOnce("|true|");
    }

    private List<Integer> versions() {
        return cluster.running().stream().map(node -> node.env().clusterVersion()).toList();
    }
}
