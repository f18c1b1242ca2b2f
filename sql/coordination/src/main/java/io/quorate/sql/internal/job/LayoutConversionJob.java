package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.version.Migration;
import io.quorate.region.internal.StoreConversion;
import java.time.Duration;
import java.util.List;

/// Lists the conversion of this node's store as a job, and pauses it on CANCEL JOB. It is no task of a cluster-wide job,
/// because no other node could take it over, and it must go on without a majority.
public final class LayoutConversionJob implements JobSource {
    private static final Duration PAUSE = Duration.ofHours(1);

    private final Env env;
    private final Jobs jobs;
    private final StoreConversion conversion;

    public LayoutConversionJob(Env env, Jobs jobs, StoreConversion conversion) {
        this.env = env;
        this.jobs = jobs;
        this.conversion = conversion;
    }

    @Override
    public List<Due> due() {
        if (conversion.progress() == null) {
            return List.of();
        }
        String name = Migration.ROW_LAYOUT.subject() + " of node " + env.node().value();
        return List.of(
                new Due(
                        name,
                        () ->
                                jobs.run(
                                        new JobSpec(JobSpec.Kind.CONVERSION, name, 0, 0),
                                        this::follow)));
    }

    /// The store keeps the pause.
    @Override
    public Duration pauseAfterCancel() {
        return Duration.ZERO;
    }

    private boolean follow(Job job) {
        try {
            for (StoreConversion.Progress now = conversion.progress();
                    now != null;
                    now = conversion.progress()) {
                job.report("converting rows", now.doneBytes(), now.totalBytes());
                Cancellation.sleep(env, interval().toNanos());
                Cancellation.check();
            }
            return true;
        } finally {
            if (job.isCancelledByUser()) {
                conversion.pause(PAUSE);
            }
        }
    }
}
