package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.internal.StoreConversion;
import io.quorate.region.layout.LayoutConverter;
import io.quorate.region.layout.VersionEngine;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Has the engine free the disk space of deleted data, in turns with the conversion of data from earlier releases.
final class ReclaimLoop {
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private static final long CONVERSION_PAUSE_NANOS = 500_000_000L;

    private final Env env;
    private final LayoutConverter converter;
    private final BooleanSupplier hasRoom;
    private final StorageEngine engine;
    private final Promise<Boolean> stopped = new Promise<>();
    private Tasks.@Nullable Task task;

    ReclaimLoop(Env env, VersionEngine engine, BooleanSupplier hasRoom) {
        converter = new LayoutConverter(env, engine);
        this.hasRoom = hasRoom;
        this.env = env;
        this.engine = engine;
    }

    /// On a thread of its own, because a compaction may take minutes.
    void start() {
        converter.begin();
        task = env.tasks().startLoop("region-reclaim", () -> Priority.BULK.run(this::run));
    }

    StoreConversion conversion() {
        return converter;
    }

    /// After [StorageEngine#stopWaiting].
    void stop() {
        stopped.complete(true);
        if (task != null) {
            task.join();
        }
    }

    private void run() {
        long reclaimedNanos = env.clock().nanos();
        while (stopped.await(env, converter.isDone() ? PAUSE_NANOS : CONVERSION_PAUSE_NANOS)
                == null) {
            env.tasks()
                    .attempt(
                            "region-convert",
                            () -> converter.run(() -> !stopped.isDone() && hasRoom.getAsBoolean()));
            if (converter.isDone()
                    || engine.hasGarbage()
                    || env.clock().nanos() - reclaimedNanos >= PAUSE_NANOS) {
                env.tasks().attempt("region-reclaim", engine::reclaimSpace);
                reclaimedNanos = env.clock().nanos();
            }
        }
    }
}
