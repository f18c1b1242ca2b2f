package io.quorate.sql.optimize.cost;

import io.quorate.sql.plan.PlanNode;

/// A physical plan and the estimated cost of one run.
public record CostedPlan(PlanNode node, Cost cost) {}
