package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A load of unknown size, done in steps. A small one is ordinary work. A large one continues as a job, and a new table
/// then leaves a busy region, whose commits would wait for its pages in the log. For one thread.
public final class LoadJob {
    private static final Logger log = LoggerFactory.getLogger(LoadJob.class);
    private static final long JOB_BYTES_MIN = 4 << 20;
    private static final long REGION_CHECK_BYTES = 32 << 20;

    /// A quieter region stays whole, because commits within one region are cheaper.
    public static final long BUSY_PER_SECOND_MIN = 50;

    private final Jobs jobs;
    private final RegionClient regions;
    private final Supplier<JobSpec> spec;
    private final long rowsTotal;

    /// Null unless the table may still get a region of its own.
    private @Nullable ByteSlice newKeys;

    private Jobs.@Nullable Running running;
    private long nextCheckBytes;

    LoadJob(
            Jobs jobs,
            RegionClient regions,
            Supplier<JobSpec> spec,
            @Nullable ByteSlice newKeys,
            long rowsTotal) {
        this.jobs = jobs;
        this.regions = regions;
        this.spec = spec;
        this.newKeys = newKeys;
        this.rowsTotal = rowsTotal;
    }

    /// Runs a part of the load. A failure ends the job.
    public void step(Runnable body) {
        Jobs.Running current = running;
        if (current == null) {
            body.run();
            return;
        }
        try {
            // A step may be shorter than a time slice, and then yields the processor only here.
            Priority.BULK.run(Cancellation::check);
            jobs.call(
                    current.job(),
                    job -> {
                        Cancellation.check();
                        body.run();
                        return job;
                    });
        } catch (RuntimeException | Error failure) {
            end(failure);
            throw failure;
        }
    }

    /// Records the totals so far, between steps.
    public void report(long rows, long bytes) {
        if (bytes < JOB_BYTES_MIN) {
            return;
        }
        if (running == null) {
            running = jobs.begin(spec.get());
        }
        running.job().report("loading, " + rows + " rows", rows, rows <= rowsTotal ? rowsTotal : 0);
        ByteSlice start = newKeys;
        if (start != null && bytes >= nextCheckBytes) {
            nextCheckBytes = bytes + REGION_CHECK_BYTES;
            step(() -> leaveBusyRegion(start, bytes));
        }
    }

    /// Runs the last step.
    public void finish(Runnable body) {
        step(body);
        end(null);
    }

    /// Ends the job of a load that will not be finished. Does nothing if it has ended.
    public void abort() {
        if (running != null) {
            end(new QuorateException(ErrorCode.QUERY_CANCELED, "the load was aborted"));
        }
    }

    private void end(@Nullable Throwable failure) {
        Jobs.Running ended = running;
        running = null;
        if (ended != null) {
            jobs.end(ended, failure);
        }
    }

    private void leaveBusyRegion(ByteSlice start, long bytes) {
        try {
            if (bytes > regions.regionBytesMax()) {
                newKeys = null;
            } else if (regions.describe(new KeyRange(start, start.successor()))
                            .getFirst()
                            .requestsPerSecond()
                    >= BUSY_PER_SECOND_MIN) {
                newKeys = null;
                regions.splitAhead(start);
            }
        } catch (QuorateException error) {
            Cancellation.check();
            log.info("a load stays in its region why={}", error.message());
        }
    }
}
