package io.quorate.region.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Turns;
import io.quorate.common.error.QuorateException;
import io.quorate.region.disk.DiskReads.Totals;
import io.quorate.sim.SimWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReadsTest {
    private static final int CLIENTS = 32;
    private static final long HANG_SECONDS = 60;

    @TempDir private Path directory;

    /// The threads are real. A read spins without parking, and so keeps its carrier as a system call does.
    @Test
    void aSuddenStallLeavesCarriersForOtherThreads() throws InterruptedException {
        try (SimWorld world = new SimWorld(1)) {
            Env env =
                    MachineEnv.of(
                            world.env().node(),
                            directory,
                            world.env().network(),
                            Turns.withScheduler(),
                            (_, reason, cause) -> Assertions.fail(reason, cause));
            int inline = env.tasks().processors();
            DiskReads reads = new DiskReads(env);
            CountDownLatch inFlight = new CountDownLatch(inline + CLIENTS);
            CountDownLatch cancelled = new CountDownLatch(CLIENTS);
            CountDownLatch ended = new CountDownLatch(CLIENTS);
            CountDownLatch recovered = new CountDownLatch(1);
            Runnable read =
                    () -> {
                        inFlight.countDown();
                        blockCarrier(recovered);
                    };
            Runnable client =
                    () -> {
                        if (!reads.tryInline(read)) {
                            assertThatThrownBy(() ->
                                            reads.await(
                                                    List.of(1), _ -> read.run(), ended::countDown))
                                    .isInstanceOf(QuorateException.class);
                            cancelled.countDown();
                        }
                    };
            Cancellation cancellation = new Cancellation();
            try {
                for (int i = 0; i < inline + CLIENTS; i++) {
                    env.tasks().start("client", () -> cancellation.run(env, client));
                }
                assertThat(inFlight.await(HANG_SECONDS, TimeUnit.SECONDS)).isTrue();
                reads.sample(new Totals(0, 0, 0, 0));
                reads.sample(new Totals(0, 0, 0, 0));
                assertThat(reads.areSlow()).isTrue();

                cancellation.cancel("by the test");
                assertThat(cancelled.await(HANG_SECONDS, TimeUnit.SECONDS)).isTrue();
                assertThat(ended.getCount()).isEqualTo(CLIENTS);
            } finally {
                recovered.countDown();
            }
            assertThat(ended.await(HANG_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void readsAreSlowOnlyWhileTheyWaitLong() {
        try (SimWorld world = new SimWorld(1)) {
            assertThat(isSlow(world, new Totals(10_000, 60_000, 160_000_000, 0)))
                    .as("the page cache")
                    .isFalse();
            assertThat(isSlow(world, new Totals(100, 50_000, 200_000_000, 0)))
                    .as("its long reads")
                    .isFalse();
            assertThat(isSlow(world, new Totals(1, 1_000, 16_000, 0))).as("a rare miss").isFalse();
            assertThat(isSlow(world, new Totals(200, 200_000, 3_200_000, 0)))
                    .as("a cloud volume")
                    .isTrue();

            DiskReads reads = new DiskReads(world.env());
            int samples = 0;
            do {
                reads.sample(new Totals(200, 200_000, 3_200_000, 0));
            } while (reads.areSlow() && ++samples < 100);
            assertThat(samples).isEqualTo(8);
        }
    }

    @Test
    void threadsAreBoundedAndBulkWorkGetsAQuarter() {
        try (SimWorld world = new SimWorld(1)) {
            Env env = world.env();
            DiskReads reads = new DiskReads(env);
            AtomicInteger begun = new AtomicInteger();
            Runnable client =
                    () ->
                            reads.await(
                                    List.of(1),
                                    _ -> {
                                        begun.incrementAndGet();
                                        env.tasks().sleepNanos(Duration.ofSeconds(3).toNanos());
                                    },
                                    () -> {});
            for (Priority priority : List.of(Priority.BULK, Priority.FOREGROUND)) {
                for (int i = 0; i < 200; i++) {
                    priority.start(env.tasks(), "client", client);
                }
                world.runFor(Duration.ofSeconds(1));
                assertThat(begun).hasValue(priority == Priority.BULK ? 32 : 128);
            }
            world.runFor(Duration.ofMinutes(1));
            assertThat(begun).hasValue(400);
            // All threads have ended by now.
            world.run(env, client);
            assertThat(begun).hasValue(401);
        }
    }

    private static boolean isSlow(SimWorld world, Totals totals) {
        DiskReads reads = new DiskReads(world.env());
        reads.sample(totals);
        return reads.areSlow();
    }

    /// Waits for a latch on a platform thread, and on a virtual one without leaving its carrier.
    private static void blockCarrier(CountDownLatch latch) {
        while (Thread.currentThread().isVirtual() && latch.getCount() > 0) {
            Thread.onSpinWait();
        }
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }
}
