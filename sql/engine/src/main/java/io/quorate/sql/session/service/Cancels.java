package io.quorate.sql.session.service;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What ends a session's work early: its user, `statement_timeout`, or that its client is gone.
public final class Cancels {
    private static final String BY_USER = "canceling statement due to user request";
    private static final String BY_TIMEOUT = "canceling statement due to statement timeout";

    /// How long a watch outlives the last statement at most.
    private static final long WATCH_NANOS_MAX = 1_000_000_000L;

    private final Env env;
    private final ReentrantLock lock = new ReentrantLock();

    /// Serves one request after the other until it is used. Guarded by `lock`, as all below.
    private Cancellation cancellation = new Cancellation();

    private boolean isAbandoned;

    /// Whether `deadlineNanos` holds.
    private boolean isLimited;

    private long deadlineNanos;

    /// One thread watches over many statements: to start one for each would cost as much as a read by key.
    private @Nullable Watch watch;

    /// @param look completed to have it look before `untilNanos`
    private record Watch(long untilNanos, Promise<Boolean> look) {}

    public Cancels(Env env) {
        this.env = env;
    }

    /// Carries out a request, which cancels that came before it do not concern.
    public <T> T attend(Supplier<T> request) {
        try {
            return Demotion.watch(() -> fresh().call(env, request));
        } finally {
            limit(0);
        }
    }

    private Cancellation fresh() {
        lock.lock();
        try {
            if (cancellation.isCancelled() && !isAbandoned) {
                cancellation = new Cancellation();
            }
            return cancellation;
        } finally {
            lock.unlock();
        }
    }

    /// From any thread.
    ///
    /// @param forGood whether all requests that may still come are meant, too
    public void cancel(boolean forGood) {
        lock.lock();
        try {
            isAbandoned |= forGood;
            cancellation.cancel(BY_USER);
        } finally {
            lock.unlock();
        }
    }

    /// Gives the request so much time from now on; 0 for as much as it takes.
    public void limit(long nanos) {
        lock.lock();
        try {
            isLimited = nanos > 0;
            if (!isLimited) {
                return;
            }
            long now = env.clock().nanos();
            deadlineNanos = now + nanos;
            if (watch == null) {
                Watch first = watchFrom(now);
                watch = first;
                env.tasks().start("statement-timeout", () -> keep(first));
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
            if (isLimited && left <= 0) {
                cancellation.cancel(BY_TIMEOUT);
            }
            watch = isLimited && left > 0 ? watchFrom(now) : null;
            return watch;
        } finally {
            lock.unlock();
        }
    }
}
