package io.quorate.common.internal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A background loop that runs in rounds, with a pause before each. It outlives a round that fails; see [Tasks#attempt].
public final class Periodic {
    private final Env env;
    private final String name;
    private final Set<Option> options;
    private final Cancellation cancellation = new Cancellation();
    private final Promise<Boolean> stopped = new Promise<>();
    private volatile Tasks.@Nullable Task task;

    public enum Option {
        /// No pause precedes the first round.
        STARTS_AT_ONCE,

        /// For rounds that wait for the disk or in native code, where a virtual thread would block its carrier.
        PLATFORM_THREAD,

        /// Rounds run under [Periodic#cancellation], so a stop ends their waits.
        CANCELLABLE
    }

    public Periodic(Env env, String name, Option... options) {
        this.env = env;
        this.name = name;
        this.options = Set.of(options);
    }

    /// Starts the loop, and returns it. Once.
    public Periodic start(long pauseNanos, Runnable round) {
        return start(() -> pauseNanos, round);
    }

    /// @param pauseNanos asked before each pause
    public Periodic start(LongSupplier pauseNanos, Runnable round) {
        Runnable loop = () -> run(pauseNanos, round);
        task =
                options.contains(Option.PLATFORM_THREAD)
                        ? env.tasks().startLoop(name, loop)
                        : env.tasks().start(name, loop);
        return this;
    }

    /// Ends the loop and waits for the current round. The loop need not have started.
    public void stop() {
        requestStop();
        Tasks.Task started = task;
        if (started != null) {
            started.join();
        }
    }

    /// Ends the loop without waiting, so a round may call it.
    public void requestStop() {
        stopped.complete(true);
        cancellation.cancel("the node is stopping");
    }

    public boolean isStopped() {
        return stopped.isDone();
    }

    /// Is cancelled by a stop. Work that a round starts on another thread can run under it.
    public Cancellation cancellation() {
        return cancellation;
    }

    private void run(LongSupplier pauseNanos, Runnable round) {
        Runnable body =
                options.contains(Option.CANCELLABLE) ? () -> cancellation.run(env, round) : round;
        if (options.contains(Option.STARTS_AT_ONCE) && !isStopped()) {
            env.tasks().attempt(name, body);
        }
        while (stopped.await(env, pauseNanos.getAsLong()) == null) {
            env.tasks().attempt(name, body);
        }
    }
}
