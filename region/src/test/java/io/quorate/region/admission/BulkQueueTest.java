package io.quorate.region.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.region.admission.BulkQueue.Write;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BulkQueueTest {
    private static final long MIB = 1 << 20;

    /// The small write has room in its region, but a stream of such writes would starve the large
    /// one. Its sender repeats it, as after any other throttled write.
    @Test
    void aFullQueueRefusesOnlyWritesThatWouldHaveToWait() {
        try (SimWorld world = new SimWorld(1)) {
            Env env = world.env();
            BulkQueue queue = new BulkQueue(env, 100 * MIB, MIB);
            Write running = write(env, 2, 8 * MIB);
            assertThat(queue.enter(running)).isTrue();
            AtomicBoolean hasEntered = new AtomicBoolean();
            env.tasks().start("large", () -> hasEntered.set(queue.enter(write(env, 2, 8 * MIB))));
            world.runFor(Duration.ofSeconds(1));

            world.run(
                    env,
                    () -> {
                        long beganNanos = env.clock().nanos();
                        assertThat(queue.enter(write(env, 2, MIB))).isFalse();
                        assertThat(queue.enter(write(env, 3, MIB))).isTrue();
                        assertThat(env.clock().nanos()).isEqualTo(beganNanos);
                        assertThat(hasEntered).isFalse();
                        queue.leave(running);
                        assertThat(queue.enter(write(env, 2, MIB))).isTrue();
                    });
            world.runFor(Duration.ofSeconds(1));
            assertThat(hasEntered).isTrue();
        }
    }

    private static Write write(Env env, long region, long bytes) {
        return new Write(
                new RegionDescriptor(
                        new RegionId(region), new RegionEpoch(1, 1), KeyRange.ALL, List.of()),
                bytes,
                env.clock().nanos() + Duration.ofMinutes(1).toNanos());
    }
}
