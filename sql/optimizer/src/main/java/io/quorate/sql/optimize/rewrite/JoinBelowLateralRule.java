package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalJoin;

/// Moves a left join below a lateral function that it does not read. The function multiplies the
/// rows, and so would multiply the join's lookups.
final class JoinBelowLateralRule extends NodeRule<LogicalJoin> {
    JoinBelowLateralRule() {
        super(LogicalJoin.class);
    }

    @Override
    protected List<RelNode> apply(LogicalJoin node) {
        RelNode below = Nodes.logical(node.getLeft());
        if (!(below instanceof AlgebraRel algebra
                        && algebra.operator() instanceof Rel.Lateral lateral
                        && lateral.kind() == JoinKind.LEFT
                        && lateral.right() instanceof Rel.TableFunction
                        && Nodes.operator(node) instanceof Rel.Join join
                        && join.kind() == JoinKind.LEFT)
                || SideEffects.in(node)) {
            return List.of();
        }
        RelNode outer = below.getInput(0);
        int outerWidth = Nodes.width(outer);
        int functionWidth = lateral.right().types().size();
        int joinedWidth = Nodes.width(node.getRight());
        if (!Exprs.slots(join.condition()).get(outerWidth, outerWidth + functionWidth).isEmpty()) {
            return List.of();
        }
        IntUnaryOperator moved =
                slot ->
                        slot < outerWidth
                                ? slot
                                : slot < outerWidth + functionWidth
                                        ? slot + joinedWidth
                                        : slot - functionWidth;
        RelNode joined =
                Nodes.join(
                        JoinKind.LEFT,
                        outer,
                        node.getRight(),
                        Exprs.mapSlots(join.condition(), moved));
        Rel.Lateral above =
                new Rel.Lateral(
                        JoinKind.LEFT,
                        Nodes.placeholder(joined),
                        lateral.right(),
                        lateral.arguments(),
                        Exprs.mapSlots(lateral.condition(), moved));
        return List.of(
                Nodes.project(
                        Nodes.algebra(above, List.of(joined)),
                        Nodes.columns(node, 0).stream()
                                .map(column -> Exprs.mapSlots(column, moved))
                                .toList()));
    }
}
