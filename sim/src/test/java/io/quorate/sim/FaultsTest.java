package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@DefaultTier
@Scaled
class FaultsTest {
    @Test
    void afterThePlanEveryMachineIsUpAndEveryLinkWorks() {
        for (long seed : Seeds.of(4, 200)) {
            try (SimWorld world = new SimWorld(seed)) {
                SmallWorld.NODES.forEach(node -> world.machine(node).start(SmallWorld::runNode));
                FaultPlan plan = FaultPlan.drawn(world.random("plan"), Duration.ofSeconds(10));
                Faults faults = new Faults(world, SmallWorld.NODES, plan);
                faults.start();
                assertThat(world.runUntil(faults::over, Duration.ofMinutes(5))).isTrue();
                world.runFor(Duration.ofSeconds(5));
                SmallWorld.NODES.forEach(from -> assertHearsAll(world, world.machine(from)));
            }
        }
    }

    @Test
    void everyKindOfFaultHappensWhenAskedFor() {
        Set<GrayFailure> drawn = EnumSet.noneOf(GrayFailure.class);
        for (FaultKind kind : FaultKind.values()) {
            try (SimWorld world = new SimWorld(1)) {
                SmallWorld.NODES.forEach(node -> world.machine(node).start(SmallWorld::runNode));
                FaultPlan plan =
                        new FaultPlan(
                                List.of(kind),
                                Duration.ofSeconds(10),
                                Duration.ofSeconds(1),
                                Duration.ofSeconds(2));
                Faults faults = new Faults(world, SmallWorld.NODES, plan);
                faults.start();
                assertThat(world.runUntil(faults::over, Duration.ofMinutes(5))).isTrue();
                assertThat(faults.begun()).as("%s", kind).isGreaterThan(5);
                drawn.addAll(faults.grayFailures());
            }
        }
        assertThat(drawn).containsExactly(GrayFailure.values());
    }

    @Test
    void aThrottleNeitherEndsAPauseNorEndsWithIt() {
        try (SimWorld world = new SimWorld(1)) {
            SimMachine machine = world.machine(new NodeId(1));
            AtomicInteger millisRun = new AtomicInteger();
            machine.start(env -> {
                while (true) {
                    env.tasks().sleepNanos(1_000_000);
                    millisRun.incrementAndGet();
                }
            });
            machine.throttle(Duration.ofMillis(90), Duration.ofMillis(10));
            machine.pause();
            world.runFor(Duration.ofSeconds(1));
            assertThat(millisRun).hasValue(0);
            machine.resume();
            world.runFor(Duration.ofSeconds(1));
            assertThat(millisRun.getAndSet(0)).isBetween(90, 110);
            machine.unthrottle();
            world.runFor(Duration.ofSeconds(1));
            assertThat(millisRun).hasValueGreaterThan(990);
        }
    }

    private static void assertHearsAll(SimWorld world, SimMachine from) {
        assertThat(from.up()).isTrue();
        for (NodeId to : SmallWorld.NODES) {
            CallResult<?> result =
                    world.call(
                            from.env(),
                            () ->
                                    from.env()
                                            .network()
                                            .call(
                                                    to,
                                                    SmallWorld.ECHO,
                                                    ByteSlice.utf8("?"),
                                                    1_000_000_000));
            assertThat(result).isInstanceOf(CallResult.Answered.class);
        }
    }
}
