package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.sql.api.Portal.RowSink;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.plan.explain.PlanReport;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The result of a statement that has run to its end on another node.
///
/// @param plan the gateway's
/// @param explained null unless EXPLAIN asked for it
public record ForwardedResult(
        CompiledPlan plan,
        NodeId node,
        Iterator<@Nullable Object[]> rows,
        long affectedRows,
        boolean isCountDurable,
        @Nullable PlanReport explained)
        implements StatementResult, Forwarding.Attempt {
    public PlanReport report() {
        return Check.present(explained, "a report was asked for");
    }

    /// Does not look for a cancel: the rows are few, and may be committed.
    @Override
    public boolean fetch(int rowsMax, RowSink sink) {
        for (int count = 0; rowsMax <= 0 || count < rowsMax; count++) {
            if (!rows.hasNext()) {
                return false;
            }
            sink.row(rows.next());
        }
        return true;
    }

    @Override
    public boolean isStable() {
        return true;
    }

    @Override
    public void close() {}
}
