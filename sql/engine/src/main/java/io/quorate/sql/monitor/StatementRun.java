package io.quorate.sql.monitor;

import io.quorate.sql.plan.PhysicalPlan;
import org.jspecify.annotations.Nullable;

/// One finished execution of a statement.
///
/// @param sql as it was sent, with its literals
/// @param plan null for a statement without one, or one that failed
/// @param planningNanos -1 if it ran by a plan that existed already
/// @param rows returned or changed; -1 if it failed
/// @param roundTrips between nodes that its execution waited for
public record StatementRun(
        StatementKey key,
        String sql,
        @Nullable PhysicalPlan plan,
        long planningNanos,
        long executionNanos,
        long rows,
        long roundTrips) {
    public boolean hasFailed() {
        return rows < 0;
    }

    public long nanos() {
        return Math.max(0, planningNanos) + executionNanos;
    }
}
