package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalJoin;

/// Pushes ON conjuncts down to a side whose unmatched rows the join discards. A join that a filter has
/// turned into an inner join becomes a [MultiJoin].
final class JoinConditionRule extends NodeRule<LogicalJoin> {
    JoinConditionRule() {
        super(LogicalJoin.class);
    }

    @Override
    protected List<RelNode> apply(LogicalJoin node) {
        Rel.Join join = (Rel.Join) Nodes.requireOperator(node);
        JoinKind kind = join.kind();
        List<Expr> conjuncts = Exprs.conjuncts(join.condition());
        if (kind == JoinKind.INNER) {
            return List.of(MultiJoin.of(node.getInputs(), conjuncts));
        }
        boolean filtersLeft = kind == JoinKind.RIGHT || kind == JoinKind.SEMI;
        boolean filtersRight = kind != JoinKind.RIGHT && kind != JoinKind.FULL;
        int width = Nodes.width(node.getLeft());
        List<Expr> left = new ArrayList<>();
        List<Expr> right = new ArrayList<>();
        List<Expr> shared = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            if (filtersLeft && Slots.isOn(conjunct, 0, width)) {
                left.add(conjunct);
            } else if (filtersRight && Slots.isOn(conjunct, width, Integer.MAX_VALUE)) {
                right.add(Exprs.shift(conjunct, -width));
            } else {
                shared.add(conjunct);
            }
        }
        return shared.size() == conjuncts.size()
                ? List.of()
                : List.of(
                        Nodes.join(
                                kind,
                                Nodes.filter(node.getLeft(), left),
                                Nodes.filter(node.getRight(), right),
                                Exprs.and(shared)));
    }
}
