package io.quorate.sql.session.portal;

import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.forward.Forwarder;
import io.quorate.sql.session.forward.Invocation;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.Activity;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Makes the portals of a session's statements that have a plan.
public record RowPortals(
        StatementPlanner planner, StatementRunner runner, Forwarder forwarder, Activity activity) {
    /// For a statement that runs on this node.
    public RowPortal open(StatementHandle handle, @Nullable Object[] values) {
        return open(handle, values, null, _ -> Forwarding.NONE);
    }

    /// For a statement of a routine, which has plans of its own.
    public RowPortal open(StatementHandle description, RowStatement statement) {
        return new RowPortal(runner, activity::runs, description, statement, _ -> Forwarding.NONE);
    }

    public RowPortal openForwardable(StatementHandle handle, @Nullable Object[] values) {
        return open(
                handle,
                values,
                null,
                rowsMax -> forwarder.of(new Invocation(handle, values, rowsMax), null));
    }

    /// @param meter measures its operators if it runs on this node
    /// @param format of the report that another node makes instead
    public RowPortal openExplained(
            StatementHandle handle,
            @Nullable Object[] values,
            @Nullable Meter meter,
            PlanReport.Format format) {
        return open(
                handle,
                values,
                meter,
                rowsMax -> forwarder.of(new Invocation(handle, values, rowsMax), format));
    }

    private RowPortal open(
            StatementHandle handle,
            @Nullable Object[] values,
            @Nullable Meter meter,
            IntFunction<Forwarding> forwarding) {
        RowStatement statement =
                new RowStatement(schema -> planner.planOf(handle, values, schema), values, meter);
        return new RowPortal(runner, activity::runs, handle, statement, forwarding);
    }
}
