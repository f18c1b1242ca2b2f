package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A timer that is cheap to set and clear. Thread-safe.
public final class Alarm {
    /// How long a watch outlives the last deadline at most.
    private static final long WATCH_NANOS_MAX = 1_000_000_000L;

    private final Env env;
    private final String name;
    private final Runnable action;
    private final ReentrantLock lock = new ReentrantLock();

    /// Whether `deadlineNanos` holds. Written under `lock`.
    private volatile boolean isSet;

    /// Guarded by `lock`, as all below.
    private long deadlineNanos;

    /// One thread serves many deadlines: to start one for each would cost as much as a read by key.
    private @Nullable Watch watch;

    /// @param look completed to have it look before `untilNanos`
    private record Watch(long untilNanos, Promise<Boolean> look) {}

    /// @param name of the watching thread
    /// @param action must not block. It never runs for a deadline that [#set] has replaced
    public Alarm(Env env, String name, Runnable action) {
        this.env = env;
        this.name = name;
        this.action = action;
    }

    /// Runs the action after so much time from now; 0 for never.
    public void set(long nanos) {
        if (nanos <= 0 && !isSet) {
            return;
        }
        lock.lock();
        try {
            isSet = nanos > 0;
            if (!isSet) {
                return;
            }
            long now = env.clock().nanos();
            deadlineNanos = now + nanos;
            if (watch == null) {
                Watch first = watchFrom(now);
                watch = first;
                env.tasks().start(name, () -> keep(first));
            } else if (deadlineNanos - watch.untilNanos() < 0) {
                watch.look().complete(true);
            }
        } finally {
            lock.unlock();
        }
    }

    private void keep(Watch first) {
        for (Watch next = first; next != null; next = look()) {
            next.look().await(env, next.untilNanos() - env.clock().nanos());
        }
    }

    private Watch watchFrom(long now) {
        return new Watch(now + Math.min(deadlineNanos - now, WATCH_NANOS_MAX), new Promise<>());
    }

    /// Null where there is nothing to watch.
    private @Nullable Watch look() {
        lock.lock();
        try {
            long now = env.clock().nanos();
            long left = deadlineNanos - now;
            if (isSet && left <= 0) {
                action.run();
            }
            watch = isSet && left > 0 ? watchFrom(now) : null;
            return watch;
        } finally {
            lock.unlock();
        }
    }
}
