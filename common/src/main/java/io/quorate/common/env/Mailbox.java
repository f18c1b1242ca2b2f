package io.quorate.common.env;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A queue with many senders and one receiver, which waits in it.
public final class Mailbox<T> {
    private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread receiver;

    /// How long the receiver's last wait was to be. Written before he looks into the queue.
    private volatile long lastWaitNanos;

    public void post(T message) {
        queue.add(message);
        wake();
    }

    /// Posts what may lie for `nanos`: a receiver who does not wait for longer than that is not woken.
    public void postWithin(long nanos, T message) {
        queue.add(message);
        if (lastWaitNanos > nanos) {
            wake();
        }
    }

    /// Has the receiver look at what was [left][#leave] for it.
    public void wake() {
        Thread waiting = receiver;
        if (waiting != null) {
            receiver = null;
            LockSupport.unpark(waiting);
        }
    }

    /// Posts without waking the receiver, who finds the message when it looks for another reason.
    public void leave(T message) {
        queue.add(message);
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /// Moves up to `most` messages to `target`, waiting for a first one at most `waitNanos` (0: not
    /// at all). Returns how many.
    public int drain(Env env, List<? super T> target, int most, long waitNanos) {
        int taken = takeNow(target, most);
        if (taken > 0 || waitNanos <= 0) {
            return taken;
        }
        lastWaitNanos = waitNanos;
        long deadline = env.clock().nanos() + waitNanos;
        while (true) {
            receiver = Thread.currentThread();
            taken = takeNow(target, most);
            long left = deadline - env.clock().nanos();
            if (taken > 0 || left <= 0) {
                receiver = null;
                return taken;
            }
            env.tasks().parkNanos(left);
        }
    }

    private int takeNow(List<? super T> target, int most) {
        int taken = 0;
        while (taken < most) {
            T message = queue.poll();
            if (message == null) {
                break;
            }
            target.add(message);
            taken++;
        }
        return taken;
    }
}
