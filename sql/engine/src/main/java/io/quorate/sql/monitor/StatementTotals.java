package io.quorate.sql.monitor;

/// The executions of one normalized statement.
///
/// @param plan a recent one, without constants; empty if there is none
/// @param execution of those that succeeded
/// @param rows returned or changed
/// @param roundTrips between nodes, of those that succeeded
public record StatementTotals(
        StatementKey key,
        String query,
        String plan,
        Timing planning,
        Timing execution,
        long rows,
        long errors,
        long roundTrips) {

    /// With the executions on another node.
    StatementTotals plus(StatementTotals other) {
        return new StatementTotals(
                key,
                query,
                plan.isEmpty() ? other.plan : plan,
                planning.plus(other.planning),
                execution.plus(other.execution),
                rows + other.rows,
                errors + other.errors,
                roundTrips + other.roundTrips);
    }
}
