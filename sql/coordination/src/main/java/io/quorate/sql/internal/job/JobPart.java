package io.quorate.sql.internal.job;

/// A share of a job's work, such as one pass of an index build. Its progress counts towards that of
/// the whole job.
///
/// @param start the fraction of the job that precedes the part
/// @param length the fraction of the job that the part makes up
public record JobPart(Job job, double start, double length) {
    private static final long UNITS = 1_000_000_000;

    /// Returns one of `count` equal, consecutive shares of this part.
    public JobPart share(int index, int count) {
        return new JobPart(job, start + length * index / count, length / count);
    }

    /// Names what the job does now, and keeps its progress.
    public void enter(String phase) {
        Job.Progress progress = job.progress();
        job.report(phase, progress.done(), progress.total());
    }

    /// Records the progress of this part, in the terms of [Job.Progress].
    void report(String phase, long done, long total) {
        if (total == 0) {
            enter(phase);
        } else {
            job.report(phase, Math.round(UNITS * (start + length * done / total)), UNITS);
        }
    }
}
