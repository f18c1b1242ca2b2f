package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.version.Migration;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.internal.StoreConversion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Paces the conversion of a store's data, once the cluster version allows it. It converts a portion at a time and marks the old
/// copy as garbage, so that the caller can reclaim its space before the next.
public final class LayoutConverter implements StoreConversion {
    private static final Logger log = LoggerFactory.getLogger(LayoutConverter.class);

    /// Writers wait for one step: a few milliseconds.
    private static final int STEP_RECORDS_MAX = 512;

    private static final long PORTION_BYTES_MAX = 64 << 20;

    /// It rests so many times as long as it works.
    private static final int REST_SHARE = 2;

    private static final long REST_NANOS_MAX = 200_000_000L;

    /// Doubles with each portion, which until it is full is a single step: a node that has just started is still catching up.
    private int stepRecords = 1;

    private final Env env;
    private final VersionEngine engine;
    private final long portionBytesMax;
    private final LongAdder convertedBytes;
    private volatile @Nullable Progress progress;
    private volatile long pausedUntilNanos;

    public LayoutConverter(Env env, VersionEngine engine) {
        this(env, engine, PORTION_BYTES_MAX);
    }

    LayoutConverter(Env env, VersionEngine engine, long portionBytesMax) {
        this.portionBytesMax = portionBytesMax;
        this.env = env;
        pausedUntilNanos = env.clock().nanos();
        this.engine = engine;
        convertedBytes = env.metrics().counter("quorate_region_converted_bytes_total");
        env.metrics().gauge("quorate_region_unconverted_stores_count", () -> isDone() ? 0 : 1);
    }

    public boolean isDone() {
        return engine.unconvertedFrom() == null;
    }

    /// Takes one step, which is all that an empty store needs.
    public void begin() {
        if (isDue()) {
            engine.convert(1);
        }
    }

    /// Converts one portion.
    ///
    /// @param mayGoOn checked before each step
    public void run(BooleanSupplier mayGoOn) {
        ByteSlice from = engine.unconvertedFrom();
        if (from == null || !isDue()) {
            return;
        }
        measure(from);
        ByteSlice reached = from;
        long bytes = 0;
        while (isDue()
                && bytes < portionBytesMax
                && engine.backlog() == 0
                && mayGoOn.getAsBoolean()) {
            long beganNanos = env.clock().nanos();
            long ofStep = engine.convert(stepRecords);
            if (ofStep < 0) {
                break;
            }
            bytes += ofStep;
            convertedBytes.add(ofStep);
            reached = Objects.requireNonNullElse(engine.unconvertedFrom(), reached);
            if (stepRecords < STEP_RECORDS_MAX) {
                stepRecords *= 2;
                break;
            }
            env.tasks()
                    .sleepNanos(
                            Math.min(
                                    REST_SHARE * (env.clock().nanos() - beganNanos),
                                    REST_NANOS_MAX));
        }
        if (reached.compareTo(from) > 0) {
            for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                engine.markGarbage(family, VersionKey.prefix(from), VersionKey.prefix(reached));
            }
        }
        if (isDone()) {
            progress = null;
            log.info("stored rows are converted bytes={}", convertedBytes.sum());
        }
    }

    @Override
    public @Nullable Progress progress() {
        return isDue() ? progress : null;
    }

    @Override
    public void pause(Duration duration) {
        pausedUntilNanos = env.clock().nanos() + duration.toNanos();
    }

    /// The total is measured once, since converted rows take twice their space until it is reclaimed.
    private void measure(ByteSlice frontier) {
        Progress last = progress;
        long total = last == null ? bytesFrom(ByteSlice.EMPTY) : last.totalBytes();
        progress =
                new Progress(
                        Math.max(last == null ? 0 : last.doneBytes(), total - bytesFrom(frontier)),
                        total);
    }

    private long bytesFrom(ByteSlice key) {
        ByteSlice lower = VersionKey.prefix(key);
        return engine.estimateBytes(Family.WRITE, lower, null)
                + engine.estimateBytes(Family.DEFAULT, lower, null);
    }

    private boolean isDue() {
        return !isDone()
                && env.clock().nanos() - pausedUntilNanos >= 0
                && (engine.usesSections() || Migration.ROW_LAYOUT.isAllowed(env));
    }
}
