package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.region.api.StorageEngine;

/// Has the engine free the disk space of deleted data.
final class ReclaimLoop {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final StorageEngine engine;
    private final Periodic loop;

    ReclaimLoop(Env env, StorageEngine engine) {
        loop = new Periodic(env, "region-reclaim", Option.PLATFORM_THREAD);
        this.engine = engine;
    }

    /// On a thread of its own, because a compaction may take minutes.
    void start() {
        loop.start(PAUSE_NANOS, () -> Priority.BULK.run(engine::reclaimSpace));
    }

    /// After [StorageEngine#stopWaiting].
    void stop() {
        loop.stop();
    }
}
