package io.quorate.common.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
final class TurnsTest {
    private static final int THREADS = 6;
    private static final int TURNS = 200;
    private static final int PASSES = 20_000;

    @Test
    void oneSeatIsForOneAtATimeAndAllGetTheirTurns() throws InterruptedException {
        Turns turns = new Turns(1);
        AtomicInteger computing = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            threads.add(
                    Thread.startVirtualThread(() -> {
                        for (int turn = 0; turn < TURNS; turn++) {
                            turns.next();
                            int now = computing.incrementAndGet();
                            most.accumulateAndGet(now, Math::max);
                            Thread.yield();
                            computing.decrementAndGet();
                        }
                    }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(most).hasValue(1);
    }

    @Test
    void bulkWorkGetsEveryFourthTurnUnlessItsLatchIsAwaited() throws InterruptedException {
        assertThat(orderOfTurns(false)).contains("FFFB".repeat(10));
        assertThat(orderOfTurns(true)).contains("FB".repeat(10));
    }

    private static String orderOfTurns(boolean isAwaited) throws InterruptedException {
        Turns turns = new Turns(1);
        List<String> order = new CopyOnWriteArrayList<>();
        AtomicInteger changes = new AtomicInteger();
        Function<String, Boolean> compute =
                name -> {
                    while (changes.get() < TURNS) {
                        turns.next();
                        if (order.isEmpty() || !order.getLast().equals(name)) {
                            changes.incrementAndGet();
                        }
                        order.add(name);
                    }
                    turns.end();
                    return true;
                };
        Thread bulk =
                Thread.startVirtualThread(() ->
                        Priority.BULK.run(() ->
                                Priority.inheriting(() -> isAwaited, () -> compute.apply("B"))));
        Thread.startVirtualThread(() -> assertThat(compute.apply("F")).isTrue()).join();
        bulk.join();
        return String.join("", order);
    }

    @Test
    void whoeverWaitsForSomethingElseKeepsNoSeat() throws InterruptedException {
        Turns turns = new Turns(1);
        CountDownLatch seated = new CountDownLatch(1);
        CountDownLatch awaited = new CountDownLatch(1);
        Thread holder =
                Thread.startVirtualThread(() -> {
                    turns.next();
                    seated.countDown();
                    try {
                        awaited.await();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                });
        seated.await();
        Thread next =
                Thread.startVirtualThread(() -> {
                    turns.next();
                    awaited.countDown();
                });
        next.join();
        holder.join();
        assertThat(awaited.getCount()).isZero();
    }

    /// The test's thread spins, because it keeps the seat only while it is runnable.
    @Test
    void aCancelEndsTheWaitForASeat() {
        Turns turns = new Turns(1);
        Env onlyClock =
                (Env)
                        Proxy.newProxyInstance(
                                Env.class.getClassLoader(),
                                new Class<?>[] {Env.class},
                                (_, _, _) -> new MachineClock());
        Cancellation statement = new Cancellation();
        Thread waiter = Thread.ofVirtual().unstarted(() -> statement.run(onlyClock, turns::next));
        turns.next();
        waiter.start();
        while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        assertThat(waiter.isAlive()).isTrue();
        statement.cancel("by the test");
        while (waiter.isAlive()) {
            Thread.onSpinWait();
        }
    }

    /// A thread that waits for the disk in native code is runnable, as these spinning ones are.
    @Test
    void threadsThatNeverEndTheirTurnsLoseTheirSeats() throws InterruptedException {
        Turns turns = Turns.ofThisProcess();
        int moreThanSeats = 1 + Runtime.getRuntime().availableProcessors();
        CountDownLatch seated = new CountDownLatch(moreThanSeats);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < moreThanSeats; i++) {
            Runnable blocked =
                    () -> {
                        turns.next();
                        seated.countDown();
                        while (seated.getCount() > 0) {
                            Thread.onSpinWait();
                        }
                    };
            threads.add(Thread.ofPlatform().daemon().start(blocked));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(seated.getCount()).isZero();
    }

    /// Each of several pairs wakes its other half, at the moment at which that is about to park.
    @Test
    void noWakingUpIsLost() {
        Tasks tasks = new MachineTasks(new Turns(2), _ -> {});
        List<Tasks.Task> all = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            AtomicInteger passed = new AtomicInteger();
            AtomicReferenceArray<Thread> players = new AtomicReferenceArray<>(2);
            for (int player = 0; player < 2; player++) {
                int self = player;
                all.add(tasks.start("player", () -> play(tasks, passed, players, self)));
            }
        }
        all.forEach(Tasks.Task::join);
    }

    private static void play(
            Tasks tasks, AtomicInteger passed, AtomicReferenceArray<Thread> players, int self) {
        players.set(self, Thread.currentThread());
        for (int turn = self; turn < PASSES; turn += 2) {
            if (turn % 8 == self) {
                tasks.letOthersRun();
            }
            while (passed.get() < turn) {
                tasks.parkNanos(Long.MAX_VALUE);
            }
            passed.incrementAndGet();
            LockSupport.unpark(players.get(1 - self));
        }
    }

    @Test
    void onlyWhoIsAloneLooksOutInsteadOfSleeping() throws InterruptedException {
        Turns turns = new Turns(1);
        AtomicInteger looks = new AtomicInteger();
        BooleanSupplier comesAtTheThirdLook = () -> looks.incrementAndGet() == 3;
        for (int i = 0; i < 32; i++) {
            turns.lookOut(comesAtTheThirdLook, Long.MAX_VALUE);
        }
        assertThat(looks).as("not known to be alone yet").hasValue(0);
        turns.lookOut(comesAtTheThirdLook, Long.MAX_VALUE);
        assertThat(looks).hasValue(3);
        Thread other = Thread.startVirtualThread(() -> turns.lookOut(() -> false, Long.MAX_VALUE));
        other.join();
        turns.lookOut(comesAtTheThirdLook, Long.MAX_VALUE);
        assertThat(looks).as("another one is there, too").hasValue(3);
    }
}
