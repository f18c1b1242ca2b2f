package io.quorate.sql.session.portal;

import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.Activity;
import org.jspecify.annotations.Nullable;

/// Makes the portals of a session's statements that have a plan.
public record RowPortals(StatementPlanner planner, StatementRunner runner, Activity activity) {
    /// @param meter measures its operators; null for none
    public RowPortal open(
            StatementHandle handle, @Nullable Object[] values, @Nullable Meter meter) {
        RowStatement statement =
                new RowStatement(schema -> planner.planOf(handle, values, schema), values, meter);
        return new RowPortal(runner, activity, handle, statement);
    }
}
