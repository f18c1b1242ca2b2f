package io.quorate.sql.plan;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Computes a correlated subquery for all arguments at once.
///
/// @param plan gives the keys of each group, and behind them the results of the calls
/// @param keys what the keys of the wanted group are, over the subquery's arguments
/// @param keyTypes by which keys are compared
/// @param calls of the subquery
/// @param value the subquery's, over the results of the calls and its arguments
/// @param worthwhileRuns after how many runs for single arguments as much was spent as this costs
public record GroupedPlan(
        PlanNode plan,
        List<Scalar> keys,
        List<SqlType> keyTypes,
        List<AggregateCall> calls,
        Scalar value,
        long worthwhileRuns) {}
