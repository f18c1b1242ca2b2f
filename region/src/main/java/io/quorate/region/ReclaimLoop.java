package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.layout.VersionEngine;

/// Has the engine free the disk space of deleted data, and measures the history that is left.
final class ReclaimLoop {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private final VersionEngine engine;
    private final Periodic loop;

    /// Measured here, so that a scrape of the metrics never waits for the disk.
    private volatile long historyBytes;

    ReclaimLoop(Env env, VersionEngine engine) {
        loop = new Periodic(env, "region-reclaim", Option.PLATFORM_THREAD);
        this.engine = engine;
        env.metrics().gauge("quorate_region_history_bytes", () -> historyBytes);
    }

    /// On a thread of its own, because a compaction may take minutes.
    void start() {
        loop.start(PAUSE_NANOS, () -> Priority.BULK.run(this::round));
    }

    /// After [StorageEngine#stopWaiting].
    void stop() {
        loop.stop();
    }

    private void round() {
        historyBytes = engine.historyBytes();
        engine.reclaimSpace();
    }
}
