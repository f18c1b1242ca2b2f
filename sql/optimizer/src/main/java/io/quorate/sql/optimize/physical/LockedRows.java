package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.nearest.LateRows;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// A locking clause. It may skip rows, so the page of a vector search is sorted above it.
record LockedRows(RelNode node, Rel.LockRows lock) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered()
                ? null
                : List.of(
                        new Requirement(
                                searchOrder(required), required.fraction(), Accuracy.APPROXIMATE));
    }

    /// Returns the order that a vector index may supply; empty if there is none.
    private List<Order> searchOrder(Requirement required) {
        return required.accuracy().page() == null ? List.of() : orderOf(node.getInput(0));
    }

    /// Returns the keys of the ORDER BY that a node's rows come from; empty unless the rows have them all.
    private static List<Order> orderOf(RelNode input) {
        RelNode rows = Nodes.logical(input);
        if (rows instanceof Sort sort) {
            return Nodes.spec(sort).order();
        }
        if (!(Nodes.operator(rows) instanceof Rel.Project project)) {
            return List.of();
        }
        List<Order> order = new ArrayList<>();
        for (Order key : orderOf(rows.getInput(0))) {
            int slot = project.expressions().indexOf(key.key());
            if (slot < 0) {
                return List.of();
            }
            Expr column = new Expr.ColumnRef(slot, key.key().type());
            order.add(new Order(column, key.descending(), key.nullsFirst()));
        }
        return order;
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.pipelined(Metadata.rows(node) * required.fraction());
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode input = builder.inOrder(inputs.getFirst());
        return LateRows.sorted(
                PlanOutput.of(builder.lockRows(lock, input, Metadata.rows(node))),
                searchOrder(required),
                required.accuracy(),
                builder);
    }
}
