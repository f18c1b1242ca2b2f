package io.quorate.sql.exec;

/// Creates operators. Lets an operator or a subquery run a plan without depending on every other operator.
interface OperatorFactory {
    Operator create(PlanNode node, Frame frame);
}
