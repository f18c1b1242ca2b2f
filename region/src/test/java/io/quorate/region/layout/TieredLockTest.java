package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TieredLockTest {
    @Test
    void aWriterThatWaitsForBulkWorkLetsShortReadersPass() {
        try (SimWorld world = new SimWorld(1)) {
            TieredLock lock = new TieredLock();
            List<String> entered = new ArrayList<>();
            Promise<Boolean> bulk =
                    hold(world, lock.shared(), Priority.BULK, () -> entered.add("bulk"));
            hold(world, lock.exclusive(), Priority.FOREGROUND, () -> entered.add("writer"));
            Promise<Boolean> reader =
                    hold(world, lock.shared(), Priority.FOREGROUND, () -> entered.add("reader"));
            bulk.complete(true);
            world.runFor(Duration.ofSeconds(1));
            assertThat(entered).containsExactly("bulk", "reader");
            reader.complete(true);
            hold(world, lock.shared(), Priority.FOREGROUND, () -> entered.add("late reader"));
            assertThat(entered).containsExactly("bulk", "reader", "writer");
        }
    }

    /// Holds the lock on a new thread until the result is completed.
    private static Promise<Boolean> hold(
            SimWorld world, TieredLock.Mode mode, Priority priority, Runnable entered) {
        Promise<Boolean> release = new Promise<>();
        priority.start(
                world.env().tasks(),
                "holder",
                () -> {
                    mode.lock();
                    try {
                        entered.run();
                        release.await();
                    } finally {
                        mode.unlock();
                    }
                });
        world.runFor(Duration.ofSeconds(1));
        return release;
    }
}
