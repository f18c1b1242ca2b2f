package io.quorate.server.backup;

import io.quorate.tso.api.Timestamp;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Counts what the threads of a job have done, and tells the user every two seconds.
final class Progress {
    private static final long INTERVAL_NANOS = 2_000_000_000L;

    private final JobContext context;
    private final String verb;
    private final String unit;
    private final int parts;
    private final AtomicInteger partsDone = new AtomicInteger();
    private final AtomicLong records = new AtomicLong();
    private long shownNanos;

    Progress(JobContext context, String verb, int parts, String unit) {
        this.context = context;
        this.verb = verb;
        this.parts = parts;
        this.unit = unit;
        shownNanos = context.clock().nanos();
    }

    void add(long count) {
        records.addAndGet(count);
    }

    void endPart() {
        partsDone.incrementAndGet();
    }

    long records() {
        return records.get();
    }

    void show() {
        long now = context.clock().nanos();
        if (now - shownNanos >= INTERVAL_NANOS) {
            shownNanos = now;
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s %d of %d %s, %,d records",
                                    verb,
                                    partsDone.get(),
                                    parts,
                                    unit,
                                    records()));
        }
    }

    /// As `--time` takes it.
    static String time(Timestamp timestamp) {
        return Instant.ofEpochMilli(timestamp.millis()).toString();
    }

    static String size(long bytes) {
        return bytes < 1 << 20
                ? Math.ceilDiv(bytes, 1 << 10) + " KiB"
                : String.format(Locale.ROOT, "%,.1f MiB", bytes / (double) (1 << 20));
    }

    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
