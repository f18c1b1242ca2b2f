package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.event.Events;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.raftstore.internal.DiskReserve;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Health;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the engine's health, and tells the disk's reserve what the engine needs. While the engine takes no writes, new ones are refused before they reach the log. An
/// engine that has failed halts the node, so that intact replicas take over.
final class EngineMonitor {
    private static final Logger log = LoggerFactory.getLogger(EngineMonitor.class);
    private static final long INTERVAL_NANOS = 250_000_000L;

    private final Env env;
    private final StorageEngine engine;
    private final DiskReserve reserve;
    private final Runnable onLowDisk;
    private final LongAdder stalls;
    private final LongAdder compacted;
    private final Periodic loop;
    private volatile Health health = Health.OK;
    private volatile double backlog;
    private boolean wasLow;
    private long compactedBytes;

    /// @param onLowDisk called when only the reserve is left
    EngineMonitor(Env env, StorageEngine engine, DiskReserve reserve, Runnable onLowDisk) {
        this.reserve = reserve;
        this.onLowDisk = onLowDisk;
        this.env = env;
        loop = new Periodic(env, "region-monitor", Option.PLATFORM_THREAD);
        this.engine = engine;
        stalls = env.metrics().counter("quorate_region_write_stalls_total");
        compacted = env.metrics().counter("quorate_region_compacted_bytes_total");
        env.metrics()
                .gauge("quorate_region_write_backlog_percent", () -> Math.round(100 * backlog));
    }

    /// On its own thread, because the flush loop blocks during a stall.
    void start() {
        loop.start(INTERVAL_NANOS, this::pollOrHalt);
    }

    void stop() {
        loop.stop();
    }

    /// See [StorageEngine#backlog].
    double backlog() {
        return backlog;
    }

    /// Why new data is refused; null if it is not.
    @Nullable RegionError refusal() {
        return switch (health) {
            case OK -> null;
            case STALLED -> new RegionError.ServerBusy("writes are stalled behind compaction");
            case DISK_FULL -> new RegionError.DiskFull();
        };
    }

    private void pollOrHalt() {
        try {
            poll();
        } catch (RuntimeException | Error failure) {
            loop.requestStop();
            env.halt("the storage engine failed", failure);
        }
    }

    private void poll() {
        engine.sampleReads();
        Health now = engine.health();
        backlog = engine.backlog();
        engine.adjustWriteRate(backlog);
        long compactedBefore = compactedBytes;
        compactedBytes = engine.compactedBytes();
        compacted.add(compactedBytes - compactedBefore);
        reserve.update(
                new DiskReserve.Demand(
                        engine.unflushedBytes(), now == Health.DISK_FULL, engine.hasGarbage()));
        boolean isLow = reserve.isLow();
        engine.limitCompactions(isLow ? env.disk().freeBytes() : Long.MAX_VALUE);
        if (isLow && !wasLow) {
            onLowDisk.run();
        }
        wasLow = isLow;
        if (now != health) {
            log.warn("storage engine health node={} was={} now={}", env.node(), health, now);
            if (now != Health.OK) {
                stalls.increment();
            }
            if (now == Health.OK) {
                Events.info(env, "storage", "the storage engine takes writes again");
            } else {
                Events.warning(env, "storage", "the storage engine holds writes back: " + now);
            }
            health = now;
        }
    }
}
