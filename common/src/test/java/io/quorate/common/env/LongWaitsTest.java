package io.quorate.common.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/// A waiter who is forgotten shows as a test that does not end.
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
final class LongWaitsTest {
    private static final long HOUR_NANOS = 3_600_000_000_000L;

    private final Tasks tasks = new MachineTasks(new Turns(1), _ -> {});

    @Test
    void aFarLimitTakesNoTimer() throws InterruptedException {
        AtomicBoolean isOver = new AtomicBoolean();
        Thread waiter =
                Thread.startVirtualThread(() -> {
                    while (!isOver.get()) {
                        tasks.parkNanos(HOUR_NANOS);
                    }
                });
        Thread.State state = waiter.getState();
        while (state != Thread.State.WAITING && state != Thread.State.TIMED_WAITING) {
            Thread.yield();
            state = waiter.getState();
        }
        isOver.set(true);
        LockSupport.unpark(waiter);
        waiter.join();
        assertThat(state).isEqualTo(Thread.State.WAITING);
    }

    /// Each limit outlasts some looks, and the watch ends between two of them.
    @Test
    void everyLimitComes() {
        for (int round = 0; round < 2; round++) {
            tasks.start(
                            "waiter",
                            () -> {
                                long left = 2 * LongWaits.NEAR_NANOS;
                                for (long end = System.nanoTime() + left;
                                        left > 0;
                                        left = end - System.nanoTime()) {
                                    tasks.parkNanos(left);
                                }
                            })
                    .join();
        }
    }
}
