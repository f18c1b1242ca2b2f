package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalJoin;

/// Moves a semi-join or anti-join down to the one input of an inner join that its condition reads, if it
/// probes fewer rows there or if its subquery is small enough to drive the query.
final class SemiJoinPushdownRule extends NodeRule<LogicalJoin> {
    /// Estimates within this factor count as equal.
    private static final double TOLERANCE = 1.1;

    SemiJoinPushdownRule() {
        super(LogicalJoin.class);
    }

    @Override
    protected List<RelNode> apply(LogicalJoin node) {
        if (node.getJoinType().projectsRight()
                || !(Nodes.logical(node.getLeft()) instanceof MultiJoin inner)) {
            return List.of();
        }
        Rel.Join join = (Rel.Join) Nodes.requireOperator(node);
        int width = Nodes.width(inner);
        int[] read =
                Exprs.slots(join.condition()).get(0, width).stream()
                        .map(inner::inputOf)
                        .distinct()
                        .toArray();
        if (read.length != 1) {
            return List.of();
        }
        RelNode input = inner.getInput(read[0]);
        double joinedRows = Metadata.rows(inner);
        boolean drives =
                join.kind() == JoinKind.SEMI && Metadata.rows(node.getRight()) < joinedRows;
        if (!drives && Metadata.rows(input) > joinedRows * TOLERANCE) {
            return List.of();
        }
        int firstSlot = inner.firstSlot(read[0]);
        Expr condition =
                Exprs.mapSlots(
                        join.condition(),
                        slot ->
                                slot < width
                                        ? slot - firstSlot
                                        : slot - width + Nodes.width(input));
        List<RelNode> inputs = new ArrayList<>(inner.getInputs());
        inputs.set(read[0], Nodes.join(join.kind(), input, node.getRight(), condition));
        return List.of(inner.with(inputs, inner.conjuncts()));
    }
}
