package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.region.api.StorageEngine;
import org.jspecify.annotations.Nullable;

/// Has the engine free the disk space of deleted data.
final class ReclaimLoop {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final Env env;
    private final StorageEngine engine;
    private final Promise<Boolean> stopped = new Promise<>();
    private Tasks.@Nullable Task task;

    ReclaimLoop(Env env, StorageEngine engine) {
        this.env = env;
        this.engine = engine;
    }

    /// On a thread of its own, because a compaction may take minutes.
    void start() {
        task = env.tasks().startLoop("region-reclaim", this::run);
    }

    /// After [StorageEngine#stopWaiting].
    void stop() {
        stopped.complete(true);
        if (task != null) {
            task.join();
        }
    }

    private void run() {
        while (stopped.await(env, PAUSE_NANOS) == null) {
            env.tasks().attempt("region-reclaim", engine::reclaimSpace);
        }
    }
}
