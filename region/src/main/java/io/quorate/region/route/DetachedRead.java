package io.quorate.region.route;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A read of this node's replica that its caller can give up. It runs on another thread, because
/// nothing ends a wait for a disk that has stalled.
final class DetachedRead {
    private final Env env;
    private final Cancellation cancellation = new Cancellation();
    private final Promise<Supplier<@Nullable RegionReply>> outcome = new Promise<>();
    private final Trace fork = Trace.current().fork();

    private DetachedRead(Env env) {
        this.env = env;
    }

    static DetachedRead start(Env env, Supplier<@Nullable RegionReply> body) {
        DetachedRead read = new DetachedRead(env);
        env.tasks().start("replica-read", Priority.shared(() -> read.run(body)));
        return read;
    }

    private void run(Supplier<@Nullable RegionReply> body) {
        try {
            outcome.complete(
                    cancellation.callWith(
                            env,
                            fork.binding(),
                            () -> {
                                RegionReply reply = body.get();
                                return () -> reply;
                            }));
        } catch (RuntimeException | Error thrown) {
            QuorateException error = InternalErrors.ofStatement(thrown);
            outcome.complete(() -> {
                throw error;
            });
        }
    }

    /// Waits for the read to end. Returns false after the timeout, or if the caller is cancelled.
    boolean await(long timeoutNanos) {
        if (outcome.await(env, Slack.stretch(env, timeoutNanos)) == null) {
            return false;
        }
        fork.join();
        return true;
    }

    /// Returns what the read has returned, or throws its error.
    @Nullable RegionReply reply() {
        return Check.present(outcome.peek(), "the read has ended").get();
    }

    void cancel() {
        cancellation.cancel("the read is no longer awaited");
    }

    void whenEnded(Runnable listener) {
        outcome.whenDone(_ -> listener.run());
    }
}
