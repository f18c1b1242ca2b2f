package io.quorate.sql.plan;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Computes a correlated subquery for all arguments at once.
///
/// @param plan returns the keys of each match, and behind them its columns
/// @param keys the keys of the wanted matches, over the subquery's arguments
/// @param keyTypes by which keys are compared
/// @param calls the aggregates of which the one match of a key consists; empty if matches are rows
/// @param rest computes the subquery from the matches of its arguments, which it reads as [#MATCHES]
/// @param cost the estimated cost of `plan`
/// @param keysRead the estimated keys that `plan` reads
public record GroupedPlan(
        PlanNode plan,
        List<Scalar> keys,
        List<SqlType> keyTypes,
        List<AggregateCall> calls,
        PlanNode rest,
        double cost,
        double keysRead) {
    /// The id of the common table that holds the matches. No WITH query has it.
    public static final int MATCHES = -1;
}
