package io.quorate.common.env.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Priority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A lost wake-up shows as a test that never ends.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SchedulerTest {
    private final JdkInternals jdk = Objects.requireNonNull(JdkInternals.find());

    private Scheduler scheduler(int processors, int slots) {
        return new Scheduler(jdk, new Parallelism(processors, () -> -1, 0), slots, true);
    }

    /// Blocks without a time limit.
    private static final class TaskPoller implements Poller {
        private final Scheduler scheduler;
        private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        private final Selector selector;
        private final AtomicInteger pollers = new AtomicInteger();
        private volatile boolean overlapped;
        private volatile boolean isClosed;

        TaskPoller(Scheduler scheduler) {
            this.scheduler = scheduler;
            try {
                selector = Selector.open();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void execute(Runnable task) {
            tasks.add(task);
            scheduler.shards().getFirst().requestPoll();
        }

        @Override
        public boolean poll(BooleanSupplier mayBlock) {
            if (pollers.incrementAndGet() > 1) {
                overlapped = true;
            }
            try {
                if (!isClosed && mayBlock.getAsBoolean() && tasks.isEmpty()) {
                    selector.select();
                }
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
                return !isClosed;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                pollers.decrementAndGet();
            }
        }

        @Override
        public void wakeUp() {
            selector.wakeup();
        }

        @Override
        public boolean hasTasks() {
            return !tasks.isEmpty();
        }

        @Override
        public void close() {
            isClosed = true;
            wakeUp();
        }
    }

    private static TaskPoller pollerOf(Scheduler scheduler) {
        return (TaskPoller)
                scheduler.shards().getFirst().acquirePoller(() -> new TaskPoller(scheduler));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 32})
    void tokensPassBetweenEveryKindOfThreadAndThePoller(int processors)
            throws InterruptedException {
        Scheduler scheduler = scheduler(processors, processors);
        TaskPoller poller = pollerOf(scheduler);
        int stations = 9;
        int laps = 500;
        List<Semaphore> ring = new ArrayList<>();
        for (int i = 0; i < stations; i++) {
            ring.add(new Semaphore(i < processors ? 1 : 0));
        }
        AtomicLong passes = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < stations; i++) {
            Semaphore own = ring.get(i);
            Semaphore next = ring.get((i + 1) % stations);
            Random random = new Random(i);
            Runnable body =
                    () -> {
                        for (int lap = 0; lap < laps; lap++) {
                            own.acquireUninterruptibly();
                            passes.incrementAndGet();
                            switch (random.nextInt(4)) {
                                case 0 -> poller.execute(next::release);
                                case 1 -> {
                                    scheduler.beginLongTask();
                                    next.release();
                                }
                                case 2 -> {
                                    scheduler.noteDiskWait();
                                    next.release();
                                }
                                default -> next.release();
                            }
                        }
                    };
            threads.add(
                    switch (i % 3) {
                        case 0 -> scheduler.start("ordinary", body);
                        case 1 -> scheduler.startUrgent("urgent", null, body);
                        default -> Thread.ofPlatform().start(body);
                    });
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(passes).hasValue((long) stations * laps);
        assertThat(poller.overlapped).isFalse();
        scheduler.shards().getFirst().releasePoller();
    }

    @Test
    void threadsThatNeverYieldStopNeitherPollingNorOtherThreads() throws InterruptedException {
        Scheduler scheduler = scheduler(1, 1);
        TaskPoller poller = pollerOf(scheduler);
        AtomicBoolean isOver = new AtomicBoolean();
        CountDownLatch spinning = new CountDownLatch(1);
        Thread spinner =
                scheduler.start(
                        "spinner",
                        () -> {
                            spinning.countDown();
                            while (!isOver.get()) {
                                Thread.onSpinWait();
                            }
                        });
        spinning.await();
        poller.execute(() ->
                scheduler.startUrgent(
                        "urgent", null, () -> scheduler.start("ordinary", () -> isOver.set(true))));
        spinner.join();
        assertThat(isOver).isTrue();
        scheduler.shards().getFirst().releasePoller();
    }

    @Test
    void aHandlerMayWaitForAThreadThatItMadeReady() {
        Scheduler scheduler = scheduler(1, 1);
        TaskPoller poller = pollerOf(scheduler);
        CompletableFuture<String> inner = new CompletableFuture<>();
        CompletableFuture<String> outer = new CompletableFuture<>();
        poller.execute(() -> {
            scheduler.start("inner", () -> inner.complete("ran"));
            outer.complete(inner.join());
        });
        assertThat(outer.join()).isEqualTo("ran");
        scheduler.shards().getFirst().releasePoller();
    }

    @Test
    void aSystemThreadOvertakesABacklog() throws InterruptedException {
        Scheduler scheduler = scheduler(1, 0);
        AtomicBoolean hasRun = new AtomicBoolean();
        // Without slots, the backlog never moves.
        scheduler.start("ordinary", () -> hasRun.set(true));
        Priority.SYSTEM.call(() -> scheduler.start("system", () -> {})).join();
        assertThat(hasRun).isFalse();
    }

    /// Records the order of steps on a single carrier, beside sessions that wait for the disk. Each
    /// step of a session is a `D`, and fills a round of disk-bound threads.
    private final class Steps {
        private final Scheduler scheduler =
                new Scheduler(jdk, new Parallelism(1, () -> -1, 0), 1, false);
        private final TaskPoller poller = pollerOf(scheduler);
        private final StringBuilder order = new StringBuilder();
        private final List<Thread> sessions = new ArrayList<>();
        private CountDownLatch awaited = new CountDownLatch(0);
        private Runnable inFirstStep = () -> {};

        /// Runs a script on the carrier, once the sessions wait for the disk.
        String of(int sessionCount, int stepsEach, Runnable script) throws InterruptedException {
            Runnable session =
                    () -> {
                        scheduler.noteDiskWait();
                        awaited.countDown();
                        for (int i = 0; i < stepsEach; i++) {
                            LockSupport.park();
                            long began = System.nanoTime();
                            while (System.nanoTime() - began < Shard.DISK_BOUND_ROUND_NANOS) {
                                Thread.onSpinWait();
                            }
                            record('D');
                        }
                    };
            scheduler
                    .start(
                            "script",
                            () -> {
                                for (int i = 0; i < sessionCount; i++) {
                                    sessions.add(scheduler.start("session", session));
                                }
                                await(sessionCount);
                                script.run();
                            })
                    .join();
            scheduler.shards().getFirst().releasePoller();
            return order.toString();
        }

        void wakeSessions() {
            sessions.forEach(LockSupport::unpark);
        }

        /// Starts threads whose only step is an `s`.
        void startShort(int count) {
            for (int i = 0; i < count; i++) {
                scheduler.start("short", () -> record('s'));
            }
        }

        /// Parks the script until this many further steps have run.
        void await(int stepCount) {
            awaited = new CountDownLatch(stepCount);
            try {
                awaited.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private void record(char step) {
            if (order.isEmpty()) {
                inFirstStep.run();
            }
            order.append(step);
            awaited.countDown();
        }
    }

    @Test
    void shortThreadsOvertakeDiskBoundOnesExceptInEveryFourthStep() throws InterruptedException {
        Steps steps = new Steps();
        Runnable script =
                () -> {
                    steps.wakeSessions();
                    steps.startShort(8);
                    steps.await(13);
                };
        assertThat(steps.of(5, 1, script)).isEqualTo("sssDsssDssDDD");
    }

    @Test
    void aMessageIsSeenBetweenTheStepsOfDiskBoundThreads() throws InterruptedException {
        Steps steps = new Steps();
        Runnable script =
                () -> {
                    steps.inFirstStep = () -> steps.poller.execute(() -> steps.startShort(1));
                    steps.wakeSessions();
                    steps.await(17);
                };
        assertThat(steps.of(16, 1, script)).isEqualTo("Ds" + "D".repeat(15));
    }

    @Test
    void aSessionThatNoLongerReadsTheDiskIsOvertakenOnlyOnceMore() throws InterruptedException {
        Steps steps = new Steps();
        Runnable script =
                () -> {
                    for (int i = 0; i < 3; i++) {
                        steps.wakeSessions();
                        steps.startShort(1);
                        steps.await(2);
                    }
                };
        assertThat(steps.of(1, 3, script)).isEqualTo("sD" + "sD" + "Ds");
    }

    @Test
    void threadsThatOneEventLoopStartsSpreadOverAllShards() throws InterruptedException {
        Scheduler scheduler = scheduler(8, 16);
        Set<Shard> used = ConcurrentHashMap.newKeySet();
        CountDownLatch ended = new CountDownLatch(2_000);
        Runnable handler =
                () -> {
                    used.add(((Carrier) jdk.currentCarrier()).shard);
                    ended.countDown();
                };
        pollerOf(scheduler)
                .execute(() -> {
                    for (int i = 0; i < 2_000; i++) {
                        scheduler.start("handler", handler);
                    }
                });
        ended.await();
        assertThat(used).hasSize(6);
        scheduler.shards().getFirst().releasePoller();
    }

    @Test
    void aLoopIsMeteredAlsoIfItNeverParks() throws InterruptedException {
        CpuMeter meter = new CpuMeter();
        scheduler(4, 4)
                .startUrgent(
                        "loop",
                        meter,
                        () -> {
                            while (meter.nanos() < 1_000_000) {
                                Thread.onSpinWait();
                            }
                        })
                .join();
        assertThat(meter.nanos()).isGreaterThanOrEqualTo(1_000_000);
    }

    @Test
    void aThreadThatInheritsTheSchedulerRunsBesideItsCreator() {
        CompletableFuture<Priority> inner = new CompletableFuture<>();
        CompletableFuture<Priority> outer = new CompletableFuture<>();
        Runnable creator =
                () -> {
                    Thread.startVirtualThread(() -> inner.complete(Priority.current()));
                    inner.join();
                    outer.complete(Priority.current());
                };
        scheduler(4, 4).start("creator", () -> Priority.BULK.run(creator));
        assertThat(outer.join()).isEqualTo(Priority.BULK);
        assertThat(inner.join()).isEqualTo(Priority.FOREGROUND);
    }

    @Test
    void onlyAnUrgentThreadParksOnTheWatchdog() {
        Scheduler scheduler = scheduler(1, 1);
        CompletableFuture<Boolean> urgent = new CompletableFuture<>();
        CompletableFuture<Boolean> ordinary = new CompletableFuture<>();
        scheduler.startUrgent("urgent", null, () -> urgent.complete(scheduler.parkIfUrgent(1)));
        scheduler.start("ordinary", () -> ordinary.complete(scheduler.parkIfUrgent(1)));
        assertThat(urgent.join()).isTrue();
        assertThat(ordinary.join()).isFalse();
    }

    @Test
    void theLastUserClosesThePollerAndTheNextGetsANewOne() {
        Scheduler scheduler = scheduler(1, 1);
        TaskPoller first = pollerOf(scheduler);
        assertThat(pollerOf(scheduler)).isSameAs(first);
        scheduler.shards().getFirst().releasePoller();
        assertThat(first.isClosed).isFalse();
        scheduler.shards().getFirst().releasePoller();
        assertThat(first.isClosed).isTrue();

        TaskPoller second = pollerOf(scheduler);
        CompletableFuture<Boolean> polled = new CompletableFuture<>();
        second.execute(() -> polled.complete(true));
        assertThat(polled.join()).isTrue();
        scheduler.shards().getFirst().releasePoller();
    }

    @Test
    void aMachineWithShortIdleGapsIsSaturated() {
        long sample = 100_000_000;
        AtomicLong idle = new AtomicLong();
        Parallelism parallelism = new Parallelism(2, idle::get, 0);
        idle.addAndGet(sample / 5);
        parallelism.adjust(sample);
        assertThat(parallelism.isSaturated()).isTrue();
        idle.addAndGet(sample);
        parallelism.adjust(2 * sample);
        assertThat(parallelism.isSaturated()).isFalse();
    }

    @Test
    void parallelismNarrowsSlowlyOnASaturatedMachineAndWidensAtOnce() {
        long sample = 100_000_000;
        AtomicLong idle = new AtomicLong();
        Parallelism parallelism = new Parallelism(4, idle::get, 0);
        long now = 0;
        List<Integer> widths = new ArrayList<>();
        for (int i = 1; i <= 80; i++) {
            now += sample;
            parallelism.adjust(now);
            if (i % 20 == 19) {
                widths.add(parallelism.width());
            }
        }
        for (int i = 0; i < 3; i++) {
            now += sample;
            idle.addAndGet(sample);
            parallelism.adjust(now);
            widths.add(parallelism.width());
        }
        assertThat(widths).containsExactly(4, 3, 2, 1, 2, 4, 4);
    }
}
