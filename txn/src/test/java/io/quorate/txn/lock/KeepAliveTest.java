package io.quorate.txn.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineClock;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Tasks;
import io.quorate.common.metrics.Metrics;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class KeepAliveTest {
    /// Each transaction expires when the task first visits it, so the next one arrives while the task decides to end.
    @Test
    void aTransactionThatArrivesAsTheTaskEndsIsStillVisited() {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            AtomicInteger running = new AtomicInteger();
            Env env =
                    new MachineEnv(
                            null,
                            new MachineClock(),
                            null,
                            null,
                            null,
                            new SleeplessTasks(threads, running),
                            new Metrics(),
                            null);
            KeepAlive keepAlive = new KeepAlive(new RegionCalls(env, null));
            for (int start = 1; start <= 2_000; start++) {
                AtomicBoolean isVisited = new AtomicBoolean();
                BooleanSupplier hasExpired =
                        () -> {
                            isVisited.set(true);
                            return true;
                        };
                keepAlive.watch(
                        new TransactionAge(null, env.clock(), new Timestamp(start), 0, hasExpired),
                        ByteSlice.EMPTY);
                while (!isVisited.get() && running.get() > 0) {
                    Thread.yield();
                }
                assertThat(isVisited).as("transaction %d", start).isTrue();
            }
        }
    }

    /// Real threads that are counted, and whose sleeps take no time.
    private record SleeplessTasks(ExecutorService threads, AtomicInteger running) implements Tasks {
        @Override
        public Task start(String name, Runnable body) {
            running.incrementAndGet();
            return CompletableFuture.runAsync(body, threads)
                            .whenComplete((_, _) -> running.decrementAndGet())
                    ::join;
        }

        @Override
        public Task startLoop(String name, Runnable body) {
            return start(name, body);
        }

        @Override
        public void parkNanos(long nanos) {}

        @Override
        public void sleepNanos(long nanos) {}

        @Override
        public void letOthersRun() {}

        @Override
        public void lookOut(BooleanSupplier hasCome, long nanos) {}
    }
}
