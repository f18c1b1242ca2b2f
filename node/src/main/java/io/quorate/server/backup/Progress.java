package io.quorate.server.backup;

import io.quorate.sql.internal.job.Job;
import io.quorate.tso.api.Timestamp;
import java.time.Instant;
import java.util.Locale;

/// Counts the work of one phase of a job.
final class Progress {
    private static final long INTERVAL_NANOS = 2_000_000_000L;

    private final JobContext context;
    private final String phase;
    private final long total;
    private long done;
    private long records;
    private long shownNanos;
    private String verb = "";
    private long regions;

    /// @param total the work in any unit; 0 if unknown
    Progress(JobContext context, String phase, long total) {
        this.context = context;
        this.phase = phase;
        this.total = total;
        shownNanos = context.clock().nanos();
    }

    /// Has [#show] print a line every two seconds, which counts the total as so many regions. Scripts may parse it.
    void printAs(String verb, long regions) {
        this.verb = verb;
        this.regions = regions;
    }

    void add(long work, long moreRecords) {
        done += work;
        records += moreRecords;
    }

    Job.Progress ofJob() {
        return new Job.Progress(phase, done, total);
    }

    void show() {
        long now = context.clock().nanos();
        if (regions > 0 && now - shownNanos >= INTERVAL_NANOS) {
            shownNanos = now;
            context.output()
                    .accept(
                            String.format(
                                    Locale.ROOT,
                                    "%s %d of %d regions, %,d records",
                                    verb,
                                    (long) ((double) done * regions / total),
                                    regions,
                                    records));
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
