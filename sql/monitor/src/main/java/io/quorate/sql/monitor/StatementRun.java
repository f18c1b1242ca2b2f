package io.quorate.sql.monitor;

import io.quorate.common.trace.Breakdown;
import io.quorate.common.trace.Wait;
import io.quorate.sql.plan.PhysicalPlan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One finished execution of a statement, or another stage of it.
///
/// @param sql as it was sent, with its literals
/// @param plan null for a statement without one
/// @param planningNanos -1 if it ran by a plan that existed already
/// @param rows returned or changed
/// @param sqlState null unless it failed
public record StatementRun(
        StatementKey key,
        String sql,
        @Nullable PhysicalPlan plan,
        long planningNanos,
        long rows,
        @Nullable String sqlState,
        Cost cost) {
    /// What the executions of a portal have cost.
    ///
    /// @param preparationNanos the steps that came before them, such as planning. The breakdown includes those
    /// @param roundTrips between nodes that the executions themselves waited for
    public record Cost(
            long preparationNanos,
            long executionNanos,
            long roundTrips,
            Breakdown breakdown,
            List<Wait> waits) {
        public Cost plus(Cost later) {
            return new Cost(
                    preparationNanos + later.preparationNanos,
                    executionNanos + later.executionNanos,
                    roundTrips + later.roundTrips,
                    breakdown.plus(later.breakdown),
                    Wait.merge(waits, later.waits));
        }

        /// A cursor reads ahead while its client pauses, so the breakdown may exceed the time of the executions.
        long nanos() {
            return Math.max(preparationNanos + executionNanos, breakdown.nanos());
        }
    }

    public boolean hasFailed() {
        return sqlState != null;
    }
}
