package io.quorate.common.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/// A lost wake-up shows as a test that does not end.
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
final class PromiseTest {
    private static final int ROUNDS = 2_000;
    private static final int WAITERS = 3;

    @Test
    void listenersHearTheFirstValueOnceAndInOrder() {
        Promise<String> promise = new Promise<>();
        List<String> heard = new ArrayList<>();
        Consumer<String> removed = value -> heard.add("removed " + value);
        promise.removeListener(removed);
        promise.whenDone(value -> heard.add("early " + value));
        promise.whenDone(removed);
        promise.whenDone(value -> heard.add("next " + value));
        promise.removeListener(removed);

        assertThat(promise.complete("a")).isTrue();
        assertThat(promise.complete("b")).isFalse();
        promise.whenDone(value -> heard.add("late " + value));

        assertThat(heard).containsExactly("early a", "next a", "late a");
    }

    @Test
    void waitersThatRaceWithTheValueAllGetIt() throws InterruptedException {
        AtomicInteger sum = new AtomicInteger();
        for (int round = 0; round < ROUNDS; round++) {
            Promise<Integer> promise = new Promise<>();
            List<Thread> waiters = new ArrayList<>();
            for (int i = 0; i < WAITERS; i++) {
                waiters.add(Thread.startVirtualThread(() -> sum.addAndGet(promise.await())));
            }
            promise.complete(1);
            for (Thread waiter : waiters) {
                waiter.join();
            }
        }

        assertThat(sum).hasValue(ROUNDS * WAITERS);
    }
}
