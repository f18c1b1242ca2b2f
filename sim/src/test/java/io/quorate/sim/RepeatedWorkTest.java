package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Backoff;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// [Periodic] and [Backoff] in virtual time.
final class RepeatedWorkTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void aStopWaitsForTheRound() {
        assertThat(roundEnds()).containsExactly(12L, 24L);
    }

    @Test
    void theFirstRoundMayStartAtOnce() {
        assertThat(roundEnds(Option.STARTS_AT_ONCE)).containsExactly(10L, 22L);
    }

    @Test
    void aStopEndsTheWaitOfACancellableRound() {
        assertThat(roundEnds(Option.CANCELLABLE)).containsExactly(12L, 15L);
    }

    @Test
    void aSlowFollowerMissesRoundsWithoutDelayingThemAndAStopWaitsForIt() {
        List<Long> quick = new ArrayList<>();
        List<Long> slowEnds =
                simulate(env -> {
                    List<Long> ends = new ArrayList<>();
                    long beganNanos = env.clock().nanos();
                    Runnable slow =
                            () -> {
                                Cancellation.sleep(env, 5 * SECOND);
                                ends.add(secondsOf(env.clock().nanos() - beganNanos));
                            };
                    Periodic loop =
                            new Periodic(env, "rounds")
                                    .followedBy("slow", slow)
                                    .followedBy(
                                            "quick",
                                            () ->
                                                    quick.add(
                                                            secondsOf(
                                                                    env.clock().nanos()
                                                                            - beganNanos)))
                                    .start(2 * SECOND, () -> {});
                    Cancellation.sleep(env, 9 * SECOND);
                    loop.stop();
                    return List.copyOf(ends);
                });
        assertThat(quick).containsExactly(2L, 4L, 6L, 8L);
        assertThat(slowEnds).containsExactly(7L, 13L);
    }

    @Test
    void pausesDoubleAndEndWithTheTimeout() {
        List<Long> ends =
                simulate(env -> {
                    Backoff backoff = new Backoff(env, 2 * SECOND, 8 * SECOND, 30 * SECOND);
                    List<Long> seconds = new ArrayList<>();
                    while (backoff.tryPause()) {
                        seconds.add(secondsOf(backoff.spentNanos()));
                    }
                    assertThat(secondsOf(backoff.spentNanos())).isEqualTo(30);
                    return seconds;
                });
        assertThat(ends).hasSizeBetween(4, 8);
        assertThat(ends.get(0)).isBetween(1L, 2L);
        assertThat(ends.get(2)).isBetween(7L, 14L);
    }

    /// The seconds at which rounds of 10 s end, with pauses of 2 s and a stop after 15 s.
    private static List<Long> roundEnds(Option... options) {
        return simulate(env -> {
            List<Long> ends = new ArrayList<>();
            long beganNanos = env.clock().nanos();
            Periodic loop = new Periodic(env, "rounds", options);
            loop.start(
                    2 * SECOND,
                    () -> {
                        Cancellation.sleep(env, 10 * SECOND);
                        ends.add(secondsOf(env.clock().nanos() - beganNanos));
                    });
            Cancellation.sleep(env, 15 * SECOND);
            loop.stop();
            return List.copyOf(ends);
        });
    }

    private static long secondsOf(long nanos) {
        return Math.round((double) nanos / SECOND);
    }

    private static List<Long> simulate(Function<Env, List<Long>> body) {
        try (SimWorld world = new SimWorld(1)) {
            NodeId node = new NodeId(1);
            world.machine(node).start();
            Env env = world.machine(node).env();
            return world.call(env, () -> body.apply(env));
        }
    }
}
