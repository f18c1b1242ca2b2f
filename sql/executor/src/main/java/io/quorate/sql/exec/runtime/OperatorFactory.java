package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;

/// Creates operators. Lets an operator or a subquery run a plan without depending on every other operator.
public interface OperatorFactory {
    Operator create(PlanNode node, Frame frame);
}
