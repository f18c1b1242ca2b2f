package io.quorate.sql.backfill;

import io.quorate.sql.internal.job.Job;

/// Reports the progress of tasks. Each region of the source counts once when it is scanned, and once when it is loaded.
final class BuildProgress {
    static final String SCANNING = "scanning";
    static final String LOADING = "loading";
    private static final int UNITS_PER_REGION = 1_000;

    private final Job job;
    private final long total;
    private long done;

    BuildProgress(Job job, int regions) {
        this.job = job;
        total = 2L * UNITS_PER_REGION * regions;
    }

    void add(String phase, double regions) {
        done += (long) (UNITS_PER_REGION * regions);
        job.report(phase, done, Math.max(done, total));
    }
}
