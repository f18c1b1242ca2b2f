package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.Wait;
import io.quorate.common.trace.WaitSpan;
import org.jspecify.annotations.Nullable;

/// Shows all slices of a wait for one row as one wait, in the trace and to the node's observer of
/// keys. For the waiting thread.
final class ObservedWait {
    private final Env env;
    private final ByteSlice key;
    private final Trace trace = Trace.current();
    private final @Nullable WaitSpan span;
    private final Runnable endObservation;

    /// @param holder the start timestamp of its transaction; 0 if it is unknown
    ObservedWait(Env env, ByteSlice key, long holder, long sinceNanos) {
        this.env = env;
        this.key = key;
        span = trace.openWait(env, Wait.forRow(key, holder, 0));
        endObservation = env.metrics().keys().waiting(key, sinceNanos);
    }

    boolean isFor(ByteSlice other) {
        return key.equals(other);
    }

    /// Notes that another slice has ended without the lock.
    void goOn() {
        if (span != null) {
            span.goOn(env.clock().nanos());
        }
    }

    void end() {
        endObservation.run();
        if (span != null) {
            trace.closeWait(env, span);
        }
    }
}
