package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.normalize.NullRejection;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;

/// Turns an outer join into an inner one, or a full join into a one-sided one, if the filter above it
/// rejects the rows that it would pad with NULL.
final class OuterJoinReductionRule extends NodeRule<LogicalFilter> {
    OuterJoinReductionRule() {
        super(LogicalFilter.class);
    }

    @Override
    protected List<RelNode> apply(LogicalFilter filter) {
        if (!(Nodes.logical(filter.getInput()) instanceof LogicalJoin node
                && node.getJoinType().isOuterJoin()
                && Nodes.operator(node) instanceof Rel.Join join)) {
            return List.of();
        }
        List<Expr> conjuncts = Nodes.conjuncts(filter);
        Expr condition = Exprs.and(conjuncts);
        int leftWidth = Nodes.width(node.getLeft());
        JoinKind kind =
                NullRejection.reduced(
                        join.kind(),
                        NullRejection.rejectsAll(condition, 0, leftWidth),
                        NullRejection.rejectsAll(condition, leftWidth, Nodes.width(node)));
        if (kind == join.kind()) {
            return List.of();
        }
        RelNode reduced = Nodes.join(kind, node.getLeft(), node.getRight(), join.condition());
        return List.of(Nodes.filter(reduced, conjuncts));
    }
}
