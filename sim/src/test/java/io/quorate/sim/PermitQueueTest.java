package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.limit.PermitQueue;
import io.quorate.common.limit.Permits;
import io.quorate.common.metrics.Limiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PermitQueueTest {
    private static final long SECOND = 1_000_000_000L;

    private final SimWorld world = new SimWorld(1);
    private final Env env = world.env();
    private final List<String> events = new ArrayList<>();

    private record Request(String lane, int bytes) {}

    /// Ten bytes for all lanes.
    private static final class Bytes implements PermitQueue.Resource<Request> {
        private int free = 10;

        @Override
        public boolean isExhausted() {
            return free == 0;
        }

        @Override
        public boolean hasRoom(Request request) {
            return request.bytes() <= free;
        }

        @Override
        public Object laneOf(Request request) {
            return request.lane();
        }

        @Override
        public void take(Request request) {
            free -= request.bytes();
            assertThat(free).isNotNegative();
        }

        @Override
        public void giveBack(Request request) {
            free += request.bytes();
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void urgentRequestsComeFirstAndOthersByArrival() {
        Permits permits = takenPermit();
        for (String name : List.of("a", "b", "urgent c", "d", "urgent e")) {
            start(() -> {
                assertThat(permits.acquire(name.startsWith("urgent"), 60 * SECOND)).isTrue();
                events.add(name);
                permits.release();
            });
        }
        start(permits::release);
        assertThat(events).containsExactly("urgent c", "urgent e", "a", "b", "d");
    }

    @Test
    void aSmallRequestPassesALargeOneOnlyInAnotherLane() {
        PermitQueue<Request> queue = newQueue(new Bytes());
        Request first = new Request("a", 5);
        assertThat(queue.tryAcquire(first)).isTrue();
        for (Request request :
                List.of(new Request("a", 8), new Request("a", 1), new Request("b", 1))) {
            start(() -> {
                queue.acquire(request);
                events.add(request.lane() + request.bytes());
            });
        }
        assertThat(events).containsExactly("b1");
        assertThat(queue.tryAcquire(new Request("a", 1))).isFalse();
        start(() -> queue.release(first));
        assertThat(events).containsExactlyInAnyOrder("b1", "a8", "a1");
    }

    @Test
    void aCancelledRequestLeavesAndLetsThoseBehindItIn() {
        PermitQueue<Request> queue = newQueue(new Bytes());
        assertThat(queue.tryAcquire(new Request("a", 5))).isTrue();
        Cancellation cancellation = new Cancellation();
        start(() -> {
            try {
                cancellation.run(env, () -> queue.acquire(new Request("a", 8)));
            } catch (QuorateException error) {
                events.add(error.message());
            }
        });
        start(() -> {
            queue.acquire(new Request("a", 5));
            events.add("granted");
        });
        assertThat(events).isEmpty();
        start(() -> cancellation.cancel("cancelled"));
        assertThat(events).containsExactlyInAnyOrder("cancelled", "granted");
    }

    @Test
    void theMetricCountsWaitsThatAreUnderWay() {
        Permits permits = takenPermit();
        start(() -> permits.acquire(false, 2 * SECOND));
        start(() -> permits.acquire(false, 60 * SECOND));
        world.runFor(Duration.ofSeconds(4));
        long nanos = env.metrics().waitTime(Limiter.STAGE_TASKS, env.clock()::nanos).totalNanos();
        assertThat((double) nanos / SECOND).isBetween(6.9, 7.1);
    }

    @Test
    void timeoutsAndCancelsLoseNoPermit() {
        Bytes bytes = new Bytes();
        PermitQueue<Request> queue = newQueue(bytes);
        for (int i = 0; i < 500; i++) {
            Request request = new Request("lane " + i % 3, 1 + env.random().nextInt(10));
            Cancellation cancellation = new Cancellation();
            Runnable use =
                    () -> {
                        boolean isGranted = queue.acquire(request, someTime());
                        events.add(isGranted ? "granted" : "refused");
                        if (isGranted) {
                            env.tasks().sleepNanos(SECOND);
                            queue.release(request);
                        }
                    };
            env.tasks().start("user", () -> cancellation.run(env, use));
            env.tasks()
                    .start(
                            "canceller",
                            () -> {
                                env.tasks().sleepNanos(someTime());
                                cancellation.cancel("cancelled");
                            });
        }
        world.runFor(Duration.ofSeconds(100));
        assertThat(events).hasSize(500).contains("granted", "refused");
        assertThat(bytes.free).isEqualTo(10);
    }

    /// Returns whole seconds, so that grants, timeouts and cancels coincide.
    private long someTime() {
        return env.random().nextInt(60) * SECOND;
    }

    private PermitQueue<Request> newQueue(Bytes bytes) {
        return new PermitQueue<>(env, Limiter.BULK_WRITES, bytes, (_, _) -> 0);
    }

    private Permits takenPermit() {
        Permits permits = new Permits(env, Limiter.STAGE_TASKS, 1);
        assertThat(permits.tryAcquire()).isTrue();
        return permits;
    }

    /// Starts a thread, and lets a second pass.
    private void start(Runnable body) {
        env.tasks().start("user", body);
        world.runFor(Duration.ofSeconds(1));
    }
}
