package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A lost wake-up shows as a test that never ends.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SocketSelectorTest {
    private final SocketSelector selector = new SocketSelector();

    @AfterEach
    void close() {
        selector.close();
    }

    @Test
    void workThatRacesWithAWaitEndsIt() throws InterruptedException {
        int rounds = 2_000;
        AtomicBoolean hasWork = new AtomicBoolean();
        Semaphore done = new Semaphore(0);
        Runnable waking =
                () -> {
                    for (int i = 0; i < rounds; i++) {
                        hasWork.set(true);
                        selector.wakeUp();
                        done.acquireUninterruptibly();
                    }
                };
        Thread waker = Thread.ofPlatform().daemon().start(waking);
        int selects = 0;
        for (int i = 0; i < rounds; i++) {
            while (!hasWork.getAndSet(false)) {
                selector.select(() -> hasWork.get() ? 0 : TimeUnit.HOURS.toNanos(1));
                selects++;
            }
            done.release();
        }
        waker.join();
        assertThat(selects)
                .as("one for the work, one for a late wake-up")
                .isLessThanOrEqualTo(2 * rounds);
    }
}
