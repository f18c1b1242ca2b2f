package io.quorate.common.env;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.scheduler.CpuMeter;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.env.usage.ThreadTimes;
import io.quorate.common.env.usage.ThreadTimesMeter;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Threads of the JVM.
public final class MachineTasks implements Tasks {
    private static final Logger log = LoggerFactory.getLogger(MachineTasks.class);

    /// Ten years.
    private static final long FOREVER_NANOS = 10L * 365 * 24 * 3600 * 1_000_000_000;

    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    /// When each loop's failure was last logged: a lasting failure repeats every round.
    private final Map<String, Long> loggedNanos = new ConcurrentHashMap<>();

    private final Map<String, CpuMeter> loops = new ConcurrentHashMap<>();
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final LongWaits longWaits = new LongWaits();
    private final ThreadTimesMeter threadTimes = new ThreadTimesMeter();
    private final Turns turns;
    private final @Nullable Scheduler scheduler;
    private final Consumer<Throwable> halt;

    /// `halt` is told of a broken invariant that ended a thread.
    public MachineTasks(Turns turns, Consumer<Throwable> halt) {
        this.turns = turns;
        scheduler = turns.scheduler();
        this.halt = halt;
        if (scheduler != null) {
            loops.putAll(scheduler.eventLoops());
        }
    }

    @Override
    public Task start(String name, Runnable body) {
        Runnable guarded = () -> run(name, body);
        return new JvmTask(
                scheduler == null
                        ? Thread.ofVirtual().name(name).start(guarded)
                        : scheduler.start(name, guarded));
    }

    @Override
    public Task startUrgentLoop(String name, Runnable body) {
        if (scheduler == null) {
            return startLoop(name, body);
        }
        CpuMeter meter = scheduler.metersLoops() ? meter(name) : null;
        return new JvmTask(scheduler.startUrgent(name, meter, () -> run(name, body)));
    }

    @Override
    public @Nullable Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public Task startLoop(String name, Runnable body) {
        Runnable metered =
                () -> {
                    CpuMeter.Span span = meter(name).begin();
                    run(name, body);
                    span.end();
                };
        return new JvmTask(Thread.ofPlatform().daemon().name(name).start(metered));
    }

    private CpuMeter meter(String loop) {
        return loops.computeIfAbsent(loop, _ -> new CpuMeter());
    }

    @Override
    public ThreadTimes threadTimes() {
        return threadTimes.read();
    }

    @Override
    public int processors() {
        return processors;
    }

    @Override
    public Map<String, Long> loopCpuNanos() {
        Map<String, Long> nanos = new TreeMap<>();
        loops.forEach((name, meter) -> nanos.put(name, meter.nanos()));
        return nanos;
    }

    @Override
    public boolean attempt(String name, Runnable round) {
        try {
            round.run();
            return true;
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException | Error failure) {
            long now = System.nanoTime();
            Long last = loggedNanos.get(name);
            if (last == null || now - last >= LOG_INTERVAL_NANOS) {
                loggedNanos.put(name, now);
                log.error("background work failed name={}", name, failure);
            }
            return false;
        }
    }

    @Override
    public void parkNanos(long nanos) {
        turns.end();
        if (scheduler != null && nanos < FOREVER_NANOS && scheduler.parkIfUrgent(nanos)) {
            return;
        }
        if (nanos >= FOREVER_NANOS) {
            // A time limit costs a virtual thread a timer, and another thread a waking up for it.
            LockSupport.park();
        } else if (nanos > LongWaits.NEAR_NANOS && Thread.currentThread().isVirtual()) {
            longWaits.park(nanos);
        } else {
            LockSupport.parkNanos(nanos);
        }
    }

    @Override
    public void sleepNanos(long nanos) {
        turns.end();
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = deadline - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    @Override
    public void letOthersRun() {
        if (Thread.currentThread().isVirtual()) {
            turns.next();
        }
    }

    @Override
    public void noteStatement() {
        if (scheduler != null) {
            scheduler.maintenance().noteStatement();
        }
    }

    @Override
    public long chargeMaintenance(long stepNanos) {
        return scheduler == null ? 0 : scheduler.maintenance().charge(stepNanos, System.nanoTime());
    }

    @Override
    public void lookOut(BooleanSupplier hasCome, long nanos) {
        turns.lookOut(hasCome, nanos);
    }

    private void run(String name, Runnable body) {
        try {
            body.run();
        } catch (InvariantBroken broken) {
            halt.accept(broken);
        } catch (Throwable failure) {
            log.error("task failed name={}", name, failure);
        } finally {
            turns.end();
        }
    }

    private record JvmTask(Thread thread) implements Task {
        @Override
        public void join() {
            boolean interrupted = false;
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
