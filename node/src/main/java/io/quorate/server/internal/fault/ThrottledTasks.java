package io.quorate.server.internal.fault;

import io.quorate.common.env.Env;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.env.usage.ThreadTimes;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The threads of a slow node, which stops and runs in turns as under a CPU quota. A thread stops when it wakes from a timed
/// wait, yields, or takes part in a call.
record ThrottledTasks(Env env, FaultInjector faults) implements Tasks {
    private static final int PAUSE_TO_RUN_RATIO = 10;

    /// The rest of the current pause; 0 while the node runs.
    long stoppedNanos() {
        long pauseNanos = faults.pauseNanos(env.node());
        if (pauseNanos == 0) {
            return 0;
        }
        long periodNanos = pauseNanos + pauseNanos / PAUSE_TO_RUN_RATIO;
        return Math.max(0, pauseNanos - Math.floorMod(env.clock().nanos(), periodNanos));
    }

    /// Waits for the end of the current pause, or for a repair.
    void awaitRunning() {
        long leftNanos = stoppedNanos();
        if (leftNanos == 0) {
            return;
        }
        long endNanos = env.clock().nanos() + leftNanos;
        while (leftNanos > 0 && faults.pauseNanos(env.node()) > 0) {
            env.tasks().sleepNanos(Math.min(leftNanos, FaultInjector.POLL_NANOS));
            leftNanos = endNanos - env.clock().nanos();
        }
    }

    @Override
    public void parkNanos(long nanos) {
        env.tasks().parkNanos(nanos);
        awaitRunning();
    }

    @Override
    public void sleepNanos(long nanos) {
        env.tasks().sleepNanos(nanos);
        awaitRunning();
    }

    @Override
    public void noteStatement() {
        env.tasks().noteStatement();
    }

    @Override
    public long chargeMaintenance(long stepNanos) {
        return env.tasks().chargeMaintenance(stepNanos);
    }

    @Override
    public void letOthersRun() {
        env.tasks().letOthersRun();
        awaitRunning();
    }

    @Override
    public void lookOut(BooleanSupplier hasCome, long nanos) {
        env.tasks().lookOut(hasCome, nanos);
    }

    @Override
    public Task start(String name, Runnable body) {
        return env.tasks().start(name, body);
    }

    @Override
    public Task startLoop(String name, Runnable body) {
        return env.tasks().startLoop(name, body);
    }

    @Override
    public Task startUrgentLoop(String name, Runnable body) {
        return env.tasks().startUrgentLoop(name, body);
    }

    @Override
    public boolean attempt(String name, Runnable round) {
        return env.tasks().attempt(name, round);
    }

    @Override
    public @Nullable Scheduler scheduler() {
        return env.tasks().scheduler();
    }

    @Override
    public ThreadTimes threadTimes() {
        return env.tasks().threadTimes();
    }

    @Override
    public int processors() {
        return env.tasks().processors();
    }

    @Override
    public Map<String, Long> loopCpuNanos() {
        return env.tasks().loopCpuNanos();
    }
}
