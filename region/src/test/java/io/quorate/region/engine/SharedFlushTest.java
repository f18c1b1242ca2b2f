package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedFlushTest {
    private final AtomicInteger flushes = new AtomicInteger();

    @Test
    void callersThatArriveDuringAFlushShareTheNext() throws InterruptedException {
        Semaphore disk = new Semaphore(0);
        SharedFlush shared =
                new SharedFlush(() -> {
                    flushes.incrementAndGet();
                    disk.acquireUninterruptibly();
                });
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Thread caller = Thread.ofPlatform().start(shared::await);
            callers.add(caller);
            while (caller.getState() != Thread.State.WAITING) {
                Thread.yield();
            }
        }
        disk.release(callers.size());
        for (Thread caller : callers) {
            caller.join();
        }

        assertThat(flushes).hasValue(2);
    }

    @Test
    void aFlushThatFailedIsRepeated() {
        SharedFlush shared =
                new SharedFlush(() -> {
                    if (flushes.incrementAndGet() == 1) {
                        throw new IllegalStateException("no room");
                    }
                });

        assertThatIllegalStateException().isThrownBy(shared::await);
        shared.await();
        assertThat(flushes).hasValue(2);
    }
}
