package io.quorate.sql.plan;

import java.util.List;
import java.util.function.Supplier;

/// Says that a correlated subquery can have a [GroupedPlan], which is made only when a run needs it.
///
/// @param planner makes a new plan at each call. Any thread may call it
/// @param outerTables the ids of the WITH queries around the subquery that the plan will read
/// @param replacesSearch whether runs for single arguments search an index or a system view
/// @param runCost the estimated cost of one such run; 0 if only counted keys can call for the plan
/// @param runKeys the estimated keys that one such run reads
public record LateGroupedPlan(
        Supplier<GroupedPlan> planner,
        List<Integer> outerTables,
        boolean replacesSearch,
        double runCost,
        double runKeys) {}
