package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.DiskSpeed;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimMachine;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// What leases promise, on whole stores in simulated worlds: nothing stale is ever read, and a leader that
/// cannot serve is replaced soon.
@Scaled
@DefaultTier
class LeaseSimTest {

    /// Short troubles: stores that are back while others still count on what they promised.
    private static final FaultPlan TROUBLE =
            new FaultPlan(
                    List.of(
                            FaultKind.KILL,
                            FaultKind.POWER_LOSS,
                            FaultKind.PAUSE,
                            FaultKind.PARTITION,
                            FaultKind.ONE_WAY_CUT,
                            FaultKind.BROKEN_LINK,
                            FaultKind.BAD_NETWORK,
                            FaultKind.SLOW_DISK,
                            FaultKind.CLOCK_JUMP,
                            FaultKind.CLOCK_RATE),
                    Duration.ofSeconds(30),
                    Duration.ofMillis(1_500),
                    Duration.ofMillis(2_500));

    private static final DiskSpeed HANGING =
            new DiskSpeed(30_000_000_000L, 30_000_000_000L, DiskSpeed.FAST.yieldProbability());

    @Test
    void whoeverMayBeReadHoldsEveryAcknowledgedWrite() {
        long looks = 0;
        Seeds seeds = Seeds.of(5, 200);
        for (long seed : seeds) {
            try (SimulatedCluster cluster =
                    new SimulatedCluster(seed, FaultSwitches.NONE).withWatchedLeases()) {
                cluster.run(TROUBLE);
                looks += cluster.readAtOnceCount();
            } catch (AssertionError e) {
                throw new AssertionError(
                        "seed " + seed + ", repeat with -Dquorate.seed=" + seed, e);
            }
        }
        System.out.println(looks + " reads by leases, none of them stale");
        assertThat(looks).isGreaterThan(5_000L * seeds.drawn());
    }

    @Test
    void anotherLeadsSoonAfterALeaderDied() {
        assertFailover("killed", SimMachine::kill);
    }

    @Test
    void storeWhoseDiskHangsLosesItsLeaders() {
        assertFailover("hanging", machine -> machine.diskSpeed(HANGING));
    }

    @Test
    void storeThatStandsStillLosesItsLeaders() {
        assertFailover("paused", SimMachine::pause);
    }

    private static void assertFailover(String what, Consumer<SimMachine> trouble) {
        Duration longest = Duration.ZERO;
        Seeds seeds = Seeds.of(5, 200);
        for (long seed : seeds) {
            try (SimulatedCluster cluster = new SimulatedCluster(seed, FaultSwitches.NONE)) {
                Duration taken = cluster.failover(trouble);
                longest = longest.compareTo(taken) < 0 ? taken : longest;
            }
        }
        System.out.printf(
                "leader %s: %d ms at most until another one serves%n", what, longest.toMillis());
        assertThat(longest).isLessThanOrEqualTo(Duration.ofSeconds(3));
    }
}
