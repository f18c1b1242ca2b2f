package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.internal.job.JobRegistry;
import io.quorate.sql.internal.job.JobStatus;
import io.quorate.sql.system.JobsView;
import java.util.List;

/// SHOW JOBS and CANCEL JOB. Both work without a majority.
final class JobStatements {
    static final List<OutputColumn> COLUMNS =
            JobsView.COLUMNS.stream()
                    .map(column -> OutputColumn.computed(column.name(), column.type()))
                    .toList();

    private JobStatements() {}

    static UtilityResult show(JobRegistry jobs, Principal reader) {
        return new UtilityResult.Rows(JobsView.rows(jobs, reader), "SHOW");
    }

    /// Does not wait for the job's end. Returns the command tag.
    static String cancel(JobRegistry jobs, Principal actor, long number) {
        JobStatus job =
                jobs.list().stream()
                        .filter(each -> each.number() == number)
                        .findFirst()
                        .orElseThrow(() ->
                                new QuorateException(
                                                ErrorCode.UNDEFINED_OBJECT,
                                                "job " + number + " does not exist")
                                        .withHint(
                                                "SHOW JOBS lists the jobs of the nodes that answer."));
        try {
            actor.requireSignal(JobsView.ownerOf(job, actor.schema()), false);
        } catch (QuorateException _) {
            throw Principal.refusal("permission denied to cancel job " + number)
                    .withDetail(
                            "Only superusers may cancel a job of a superuser or of the cluster. Other jobs need the privileges of their user or of pg_signal_backend.");
        }
        if (job.endMillis() != null || !jobs.cancel(job)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "job " + number + " has already ended");
        }
        return "CANCEL JOB";
    }
}
