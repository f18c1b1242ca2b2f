package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// DISTINCT and DISTINCT ON.
///
/// @param inputOrder the order in which equal rows are adjacent, unless another is required; null to find
///     them by a hash table, which keeps no order because it may spill
record DistinctRows(RelNode node, List<Integer> slots, @Nullable List<Order> inputOrder)
        implements PhysicalOperator {
    /// @param indexOrder whether the order may come from an index
    static List<PhysicalOperator> all(RelNode node, List<Integer> slots, boolean indexOrder) {
        if (Nodes.logical(node.getInput(0)) instanceof Sort sort) {
            // DISTINCT ON must keep the order of its ORDER BY.
            Requirement sorted = new Requirement(Nodes.spec(sort).order(), 1);
            if (sorted.equals(sorted.groupedBy(keys(node, slots)))) {
                return List.of(new DistinctRows(node, slots, sorted.order()));
            }
        }
        DistinctRows hashed = new DistinctRows(node, slots, null);
        return indexOrder
                ? List.of(hashed, new DistinctRows(node, slots, List.of()))
                : List.of(hashed);
    }

    private static List<Expr> keys(RelNode node, List<Integer> slots) {
        return slots.stream().map(Nodes.columns(node, 0)::get).toList();
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (inputOrder == null) {
            return required.isOrdered() ? null : List.of(required.unordered());
        }
        Requirement grouped =
                (required.isOrdered() ? required : new Requirement(inputOrder, required.fraction()))
                        .withAdjacent(keys(node, slots));
        return grouped == null ? null : List.of(grouped);
    }

    @Override
    public Cost cost(Requirement required) {
        double rows = Metadata.rows(node.getInput(0)) * required.fraction();
        return inputOrder == null ? CostModel.hashing(rows) : CostModel.accumulating(rows);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return PlanOutput.of(
                new PlanNode.Distinct(
                        builder.inOrder(inputs.getFirst()),
                        slots,
                        keys(node, slots).stream().map(Expr::type).toList(),
                        inputOrder != null,
                        Metadata.rows(node)));
    }
}
