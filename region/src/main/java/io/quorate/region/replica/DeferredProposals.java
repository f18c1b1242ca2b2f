package io.quorate.region.replica;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Holds back the log entries of a store that nobody waits for, so that they share the messages and fsyncs of the next
/// entry that somebody does wait for.
public final class DeferredProposals {
    private static final long DELAY_NANOS_MAX = 10_000_000L;

    private final Env env;

    /// What the deferred commands wait for; null if there are none.
    private final AtomicReference<@Nullable Promise<Boolean>> released = new AtomicReference<>();

    public DeferredProposals(Env env) {
        this.env = env;
    }

    /// Waits until the next [#release], or a few milliseconds.
    ///
    /// @param isAwaited whether somebody waits for the caller's entry. Who begins to after this is asked calls [#release]
    void defer(BooleanSupplier isAwaited) {
        Promise<Boolean> own = new Promise<>();
        Promise<Boolean> shared = released.compareAndExchange(null, own);
        if (isAwaited.getAsBoolean()) {
            release();
        } else if (shared != null) {
            shared.awaitUnlessCancelled();
        } else if (own.await(env, DELAY_NANOS_MAX) == null) {
            // The first to wait keeps the time for all.
            release();
        }
    }

    /// Lets all deferred entries go.
    void release() {
        Promise<Boolean> waiting = released.get() == null ? null : released.getAndSet(null);
        if (waiting != null) {
            waiting.complete(true);
        }
    }
}
