package io.quorate.sql.exec.runtime;

import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.LongValueReader;
import org.jspecify.annotations.Nullable;

/// Has parts of plans carried out by several nodes.
public interface Stages {

    /// What only the asked node knows of a run.
    interface Gateway {
        /// What regions are to be sent, with the values of this run; null where that cannot be computed.
        @Nullable Fragment fragment(PlanNode.Gather gather);

        /// The reader for the long values that the stages leave unread.
        LongValueReader longValues();

        /// Whether the guard of a scan excludes its table in this run.
        boolean isPruned(PlanNode.Gather gather);

        /// The rows of a step that is not spread. For the run's own thread.
        RowSource rows(PlanNode step);
    }

    /// All rows of the part, held in the run's workspace; null where it has to be done here after all.
    @Nullable RowSource run(PlanNode.Staged part, Gateway gateway, ExecutionContext context);
}
