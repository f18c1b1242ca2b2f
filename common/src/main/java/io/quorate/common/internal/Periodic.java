package io.quorate.common.internal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import java.util.ArrayList;
import java.util.List;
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
    private final List<Follower> followers = new ArrayList<>();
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

    /// Adds work that starts after each round, and so needs no timer. It has its own virtual thread and may block: the loop goes on,
    /// and does not start it again until it has ended. Call this before [#start].
    public Periodic followedBy(String workName, Runnable work) {
        followers.add(new Follower(workName, work));
        return this;
    }

    /// Starts the loop with its rounds [aligned][Cadence] to those of other loops, and returns it. Once.
    public Periodic start(long periodNanos, Runnable round) {
        return start(() -> Cadence.pauseNanos(env.clock(), periodNanos), round);
    }

    /// Starts the loop with exact pauses.
    ///
    /// @param pauseNanos asked before each pause
    public Periodic start(LongSupplier pauseNanos, Runnable round) {
        Runnable loop = () -> run(pauseNanos, round);
        task =
                options.contains(Option.PLATFORM_THREAD)
                        ? env.tasks().startLoop(name, loop)
                        : env.tasks().start(name, loop);
        return this;
    }

    /// Ends the loop and waits for the current round and the work that follows it. The loop need not have started.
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
            runRound(body);
        }
        while (stopped.await(env, pauseNanos.getAsLong()) == null) {
            runRound(body);
        }
        followers.forEach(Follower::join);
    }

    private void runRound(Runnable body) {
        env.tasks().attempt(name, body);
        if (!isStopped()) {
            followers.forEach(Follower::startUnlessRunning);
        }
    }

    /// Started and joined by the loop's thread.
    private final class Follower {
        private final String workName;
        private final Runnable work;
        private volatile boolean isRunning;
        private Tasks.@Nullable Task last;

        Follower(String workName, Runnable work) {
            this.workName = workName;
            this.work = work;
        }

        void startUnlessRunning() {
            if (!isRunning) {
                isRunning = true;
                last = env.tasks().start(workName, this::run);
            }
        }

        void join() {
            if (last != null) {
                last.join();
            }
        }

        private void run() {
            env.tasks().attempt(workName, work);
            isRunning = false;
        }
    }
}
