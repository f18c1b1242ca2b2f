package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.internal.HoldFile;
import io.quorate.tso.internal.VersionMigration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// A cluster leaves a retired version only with all nodes stopped, and keeps its hold.
final class RetiredVersionTest {
    private static final VersionRange OLD = new VersionRange(5, 6);
    private static final VersionRange PREVIOUS = new VersionRange(6, 7);
    private static final VersionRange NEW = VersionRange.SUPPORTED;

    private final Scenario scenario = new Scenario();
    private final Cluster cluster = scenario.cluster();
    private final List<String> refusals = new ArrayList<>();

    @BeforeEach
    void start() {
        scenario.startAs(OLD);
        cluster.onRefusal(error -> refusals.add(error.message() + " " + error.hint()));
        scenario.connect(1).run("CREATE TABLE t AS SELECT 7 AS n");
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aNewNodeBesideOldOnesIsRefusedAndCanGoBack() {
        restart(NEW, 1);
        assertRefused("Stop all nodes");
        restart(OLD, 1);
        assertServesAt(6);
    }

    @Test
    void aMajorityWaitsForTheLastMemberAndChangesNothing() {
        scenario.machine(3).kill();
        restart(NEW, 1, 2);
        scenario.world.runFor(Duration.ofSeconds(10));
        restart(OLD, 1, 2, 3);
        assertServesAt(6);
    }

    @Test
    void aHoldMovesToTheOldestSupportedVersion() {
        hold(2, 6);
        restart(NEW, 1, 2, 3);
        assertServesAt(7);
        restart(NEW, 1, 2, 3);
        scenario.world.runFor(Duration.ofSeconds(10));
        assertServesAt(7);
        scenario.connect(1).run("ADMIN UPGRADE CLUSTER");
        assertServesAt(NEW.newest());
    }

    @Test
    void aClusterThatThePreviousReleaseHoldsUpgradesOnceAllNodesRunTheNewOne() {
        hold(2, 6);
        restart(PREVIOUS, 1, 2, 3);
        assertServesAt(6);
        restart(NEW, 2);
        assertRefused("other nodes run at cluster version 6");
        restart(PREVIOUS, 2);
        scenario.world.runFor(Duration.ofSeconds(10));
        assertServesAt(6);

        restart(NEW, 1, 2, 3);
        assertServesAt(7);
        restart(PREVIOUS, 2);
        assertServesAt(7);
    }

    @Test
    void aHeldClusterOfThePreviousReleaseUpgradesNodeByNodeOnceItIsConfirmed() {
        hold(2, 6);
        restart(PREVIOUS, 1, 2, 3);
        assertServesAt(6);
        restart(NEW, 1);
        assertRefused("ADMIN UPGRADE CLUSTER");

        restart(PREVIOUS, 1);
        scenario.world.runFor(Duration.ofSeconds(10));
        scenario.connect(2).run("ADMIN UPGRADE CLUSTER");
        for (int node = 1; node <= 3; node++) {
            assertServesAt(7);
            restart(NEW, node);
        }
        assertServesAt(NEW.newest());
    }

    @Test
    void theConsentOfThePreviousReleaseDoesNotCount() {
        scenario.machine(3).kill();
        restart(NEW, 1, 2);
        // Release 0.7.0 serves this while it starts, and cannot describe its cluster yet.
        Codec<Boolean> empty = Codecs.versioned(1, Codecs.NOTHING);
        Service<Boolean, Boolean> consent = new Service<>("migration-consent-6", empty, empty);
        scenario.machine(3).start(env -> env.network().serve(consent, (_, _) -> true));
        scenario.world.runFor(Duration.ofSeconds(10));
        restart(OLD, 1, 2);
        assertThat(scenario.connect(1).query("TABLE t")).isEqualTo("7");
        assertThat(cluster.running()).allMatch(node -> node.env().clusterVersion() == 6);
    }

    @Test
    void aMajorityGoesOnWhenToldToAndTheLateMemberFollows() {
        hold(1, 7);
        hold(3, 6);
        scenario.machine(3).kill();
        restart(NEW, 1, 2);
        await(() ->
                cluster.running().stream().filter(node -> node.env().clusterVersion() == 7).count()
                        == 2);
        scenario.world.runFor(Duration.ofSeconds(5));
        restart(NEW, 3);
        assertServesAt(7);
        restart(OLD, 3);
        assertRefused("the cluster runs at version 7");
    }

    @Test
    void aNodeThatKnowsTheNewVersionReportsItsEndedHold() {
        scenario.upgrade();
        hold(3, 6);
        Logger logger = (Logger) LoggerFactory.getLogger(VersionMigration.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            restart(NEW, 3);
            assertServesAt(NEW.newest());
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("held=6"));
    }

    @Test
    void theMigrationGoesOnAfterEachLossOfPower() {
        restart(NEW, 1, 2, 3);
        for (int millis = 1; millis < 4_000; millis *= 2) {
            scenario.world.runFor(Duration.ofMillis(millis));
            Cluster.NODES.forEach(cluster::losePowerAndRestart);
        }
        assertServesAt(NEW.newest());
    }

    private void hold(int node, int version) {
        Env env = scenario.machine(node).env();
        scenario.world.run(env, () -> HoldFile.write(env.disk(), version));
    }

    private void restart(VersionRange release, int... nodes) {
        for (int node : nodes) {
            cluster.restartAs(new NodeId(node), release);
        }
    }

    private void assertRefused(String remedy) {
        await(() -> !refusals.isEmpty());
        assertThat(refusals.removeFirst()).contains(remedy);
    }

    private void assertServesAt(int version) {
        assertThat(scenario.connect(3).query("TABLE t")).isEqualTo("7");
        await(() ->
                cluster.running().stream()
                        .allMatch(node -> node.env().clusterVersion() == version));
        assertThat(refusals).isEmpty();
    }

    private void await(BooleanSupplier condition) {
        assertThat(scenario.world.runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }
}
