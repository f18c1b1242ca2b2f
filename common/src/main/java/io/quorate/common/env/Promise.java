package io.quorate.common.env;

import io.quorate.common.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A value that one thread will give and others wait for. It is completed once; later tries are
/// ignored and answered with false. Values are never null.
public final class Promise<T> {
    // Written under this object's monitor. Each list is made for its first element, and is taken by
    // the thread that gives the value.
    private volatile @Nullable T value;
    private @Nullable List<Thread> waiters;
    private @Nullable List<Consumer<? super T>> listeners;

    public static <T> Promise<T> completed(T value) {
        Promise<T> promise = new Promise<>();
        promise.complete(value);
        return promise;
    }

    /// Gives the value; true if this call was the first.
    public boolean complete(T newValue) {
        List<Thread> toWake;
        List<Consumer<? super T>> toTell;
        synchronized (this) {
            if (value != null) {
                return false;
            }
            value = newValue;
            toWake = waiters;
            toTell = listeners;
            waiters = null;
            listeners = null;
        }
        if (toWake != null) {
            toWake.forEach(LockSupport::unpark);
        }
        if (toTell != null) {
            toTell.forEach(listener -> listener.accept(newValue));
        }
        return true;
    }

    /// The value, or null if it was not given yet.
    public @Nullable T peek() {
        return value;
    }

    public boolean isDone() {
        return value != null;
    }

    /// Waits at most `timeoutNanos`; null if the time passed first, or the caller's work was [cancelled][Cancellation].
    public @Nullable T await(Env env, long timeoutNanos) {
        T now = value;
        if (now != null) {
            return now;
        }
        long deadline = env.clock().nanos() + timeoutNanos;
        enlist();
        Cancellation.beginWait();
        try {
            while (true) {
                now = value;
                if (now != null) {
                    return now;
                }
                long left = deadline - env.clock().nanos();
                if (left <= 0 || Cancellation.isWanted()) {
                    return null;
                }
                env.tasks().parkNanos(left);
            }
        } finally {
            Cancellation.endWait();
            delist();
        }
    }

    /// Waits without a limit; null if the caller's work was [cancelled][Cancellation] first.
    public @Nullable T awaitUnlessCancelled() {
        if (value == null) {
            enlist();
            Cancellation.beginWait();
            while (value == null && !Cancellation.isWanted()) {
                park();
            }
            Cancellation.endWait();
            delist();
        }
        return value;
    }

    /// Waits without end, whatever is cancelled.
    public T await() {
        enlist();
        try {
            while (true) {
                T now = value;
                if (now != null) {
                    return now;
                }
                park();
            }
        } finally {
            delist();
        }
    }

    /// Calls `listener` with the value: at once if it is there, otherwise on the thread that gives
    /// it. The listener must be short and never block.
    public void whenDone(Consumer<? super T> listener) {
        T now;
        synchronized (this) {
            now = value;
            if (now == null) {
                if (listeners == null) {
                    listeners = new ArrayList<>(1);
                }
                listeners.add(listener);
                return;
            }
        }
        listener.accept(now);
    }

    synchronized void removeListener(Consumer<? super T> listener) {
        if (listeners != null) {
            listeners.remove(listener);
        }
    }

    private void park() {
        LockSupport.park(this);
        Check.that(
                !Thread.currentThread().isInterrupted(), "a waiting thread is never interrupted");
    }

    /// From now until [#delist], the value unparks the calling thread.
    synchronized void enlist() {
        if (value == null) {
            if (waiters == null) {
                waiters = new ArrayList<>(1);
            }
            waiters.add(Thread.currentThread());
        }
    }

    synchronized void delist() {
        if (waiters != null) {
            waiters.remove(Thread.currentThread());
        }
    }
}
