package io.quorate.sql.session.service;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.Env;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// What ends a session's work early: its user, `statement_timeout`, or that its client is gone.
public final class Cancels {
    private static final String BY_USER = "canceling statement due to user request";
    private static final String BY_TIMEOUT = "canceling statement due to statement timeout";

    private final Env env;
    private final Alarm timeout;
    private final ReentrantLock lock = new ReentrantLock();

    /// Serves one request after the other until it is used. Replaced and cancelled under `lock`.
    private volatile Cancellation cancellation = new Cancellation();

    /// Guarded by `lock`.
    private boolean isAbandoned;

    public Cancels(Env env) {
        this.env = env;
        timeout = new Alarm(env, "statement-timeout", this::expire);
    }

    /// Carries out a request, which cancels that came before it do not concern.
    ///
    /// @param bindings the other scoped values of the request
    public <T> T attend(ScopedValue.Carrier bindings, Supplier<T> request) {
        env.tasks().noteStatement();
        try {
            return Demotion.watch(() -> fresh().callWith(env, bindings, request));
        } finally {
            limit(0);
        }
    }

    private Cancellation fresh() {
        Cancellation last = cancellation;
        if (!last.isCancelled()) {
            return last;
        }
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
        timeout.set(nanos);
    }

    private void expire() {
        lock.lock();
        try {
            cancellation.cancel(BY_TIMEOUT);
        } finally {
            lock.unlock();
        }
    }
}
