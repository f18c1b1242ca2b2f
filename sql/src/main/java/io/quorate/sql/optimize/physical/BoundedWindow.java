package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A filter with an upper bound on the row number or rank of the window below it. Without partitions, the window stops at
/// the first row beyond the bound.
///
/// @param call the position of the row number or rank among the window's calls
record BoundedWindow(FilterRows filter, WindowRows rows, int call, Expr bound)
        implements PhysicalOperator {
    /// Null for any other filter.
    static @Nullable BoundedWindow of(FilterRows filter) {
        RelNode input = Nodes.logical(filter.node().getInput(0));
        if (!(input instanceof AlgebraRel algebra)
                || !(algebra.operator() instanceof Rel.Window window)
                || !window.partition().isEmpty()
                || !WindowRows.hasPlainKeys(window)
                || !window.calls().stream().allMatch(WindowCall::looksNearby)
                || Exprs.hasSideEffects(filter.condition())) {
            return null;
        }
        int width = window.input().types().size();
        for (Expr conjunct : Exprs.conjuncts(filter.condition())) {
            for (int side = 0; side < 2; side++) {
                if (isUpperBound(conjunct, side)
                        && conjunct.children().get(side) instanceof Expr.ColumnRef column
                        && column.slot() >= width
                        && window.calls().get(column.slot() - width).isRanking()) {
                    return new BoundedWindow(
                            filter,
                            new WindowRows(input, window, WindowRows.Mode.PRESORTED),
                            column.slot() - width,
                            conjunct.children().get(1 - side));
                }
            }
        }
        return null;
    }

    /// Whether the conjunct keeps one operand at or below a fixed integer.
    private static boolean isUpperBound(Expr conjunct, int side) {
        return conjunct instanceof Expr.Call comparison
                && (side == 0 ? Stream.of("=", "<", "<=") : Stream.of("=", ">", ">="))
                        .anyMatch(comparison.callee()::isOperator)
                && comparison.children().get(1 - side).type().kind().isInteger()
                && EqualityList.isFixed(comparison.children().get(1 - side));
    }

    @Override
    public List<RelNode> inputs() {
        return rows.inputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return rows.requirements(bounded(required));
    }

    @Override
    public Cost cost(Requirement required) {
        return rows.cost(bounded(required)).plus(filter.cost(bounded(required)));
    }

    private Requirement bounded(Requirement required) {
        double fraction =
                new SortSpec(List.of(), bound, null).fractionRead(Metadata.rows(rows.node()));
        return new Requirement(required.order(), fraction);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode.RunCondition condition = new PlanNode.RunCondition(call, builder.compile(bound));
        return filter.build(
                required, List.of(rows.build(inputs.getFirst(), condition, builder)), builder);
    }
}
