package io.quorate.region;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;

/// A background job that runs in rounds, with a pause before each.
final class Periodic {
    private final Cancellation stopping = new Cancellation();
    private final Promise<Boolean> stopped = new Promise<>();
    private final Tasks.Task task;

    private Periodic(Env env, String name, long pauseNanos, Runnable round, boolean syncsFiles) {
        Runnable rounds =
                () -> {
                    while (stopped.await(env, pauseNanos) == null) {
                        env.tasks().attempt(name, () -> stopping.run(env, round));
                    }
                };
        task = syncsFiles ? env.tasks().startLoop(name, rounds) : env.tasks().start(name, rounds);
    }

    static Periodic start(Env env, String name, long pauseNanos, Runnable round) {
        return new Periodic(env, name, pauseNanos, round, false);
    }

    /// On a thread of its own: a virtual thread would hold up its carrier while it waits for the disk.
    static Periodic startSyncing(Env env, String name, long pauseNanos, Runnable round) {
        return new Periodic(env, name, pauseNanos, round, true);
    }

    /// Cancels the waits of the current round and waits for its end.
    void stop() {
        stopped.complete(true);
        stopping.cancel("the store is closing");
        task.join();
    }
}
