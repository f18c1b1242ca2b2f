package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GateTest {
    @Test
    void nobodyIsInsideOnceItIsShut() throws InterruptedException {
        for (int round = 0; round < 100; round++) {
            Gate gate = new Gate();
            AtomicBoolean isFreed = new AtomicBoolean();
            AtomicInteger lateUses = new AtomicInteger();
            List<Thread> users = new ArrayList<>();
            for (int user = 0; user < 4; user++) {
                // The first exit is on another thread than its entry.
                assertThat(gate.enter()).isTrue();
                users.add(
                        Thread.ofPlatform()
                                .start(() -> {
                                    do {
                                        lateUses.addAndGet(isFreed.get() ? 1 : 0);
                                        gate.leave();
                                    } while (gate.enter());
                                }));
            }
            assertThat(gate.shut()).isTrue();
            isFreed.set(true);
            for (Thread user : users) {
                user.join();
            }
            assertThat(lateUses).hasValue(0);
            assertThat(gate.shut()).isFalse();
        }
    }
}
