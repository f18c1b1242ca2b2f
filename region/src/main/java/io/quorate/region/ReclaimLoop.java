package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.internal.StoreConversion;
import io.quorate.region.layout.LayoutConverter;
import io.quorate.region.layout.VersionEngine;
import java.util.function.BooleanSupplier;

/// Has the engine free the disk space of deleted data, in turns with the conversion of data from earlier releases.
final class ReclaimLoop {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private static final long CONVERSION_PAUSE_NANOS = 500_000_000L;

    private final Env env;
    private final LayoutConverter converter;
    private final BooleanSupplier hasRoom;
    private final StorageEngine engine;
    private final Periodic loop;
    private long reclaimedNanos; // owned by the loop

    ReclaimLoop(Env env, VersionEngine engine, BooleanSupplier hasRoom) {
        converter = new LayoutConverter(env, engine);
        this.hasRoom = hasRoom;
        this.env = env;
        loop = new Periodic(env, "region-reclaim", Option.PLATFORM_THREAD);
        this.engine = engine;
    }

    /// On a thread of its own, because a compaction may take minutes.
    void start() {
        converter.begin();
        reclaimedNanos = env.clock().nanos();
        loop.start(
                () -> converter.isDone() ? PAUSE_NANOS : CONVERSION_PAUSE_NANOS,
                () -> Priority.BULK.run(this::round));
    }

    StoreConversion conversion() {
        return converter;
    }

    /// After [StorageEngine#stopWaiting].
    void stop() {
        loop.stop();
    }

    private void round() {
        env.tasks()
                .attempt(
                        "region-convert",
                        () -> converter.run(() -> !loop.isStopped() && hasRoom.getAsBoolean()));
        if (converter.isDone()
                || engine.hasGarbage()
                || env.clock().nanos() - reclaimedNanos >= PAUSE_NANOS) {
            env.tasks().attempt("region-reclaim", engine::reclaimSpace);
            reclaimedNanos = env.clock().nanos();
        }
    }
}
