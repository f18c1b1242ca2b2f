package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;

/// Turns a lateral join into an ordinary one if its subquery only filters and projects tables.
final class LateralToJoinRule extends NodeRule<AlgebraRel> {
    private final Decorrelation decorrelation;

    LateralToJoinRule(Decorrelation decorrelation) {
        super(AlgebraRel.class);
        this.decorrelation = decorrelation;
    }

    @Override
    protected List<RelNode> apply(AlgebraRel node) {
        if (!(node.operator() instanceof Rel.Lateral lateral)
                || (lateral.kind() != JoinKind.INNER && lateral.kind() != JoinKind.LEFT)
                || Rels.isVolatile(lateral)) {
            return List.of();
        }
        RelNode outer = node.getInput(0);
        int width = Nodes.width(outer);
        Decorrelation.Parts parts =
                decorrelation.split(lateral.right(), lateral.arguments(), width);
        if (parts == null
                || !(parts.relation() instanceof Rel.Scan
                        || parts.relation() instanceof Rel.SecuredScan
                        || parts.relation() instanceof Rel.Join)
                || !parts.outputs().stream()
                        .allMatch(output -> canMoveAbove(lateral.kind(), output, width))) {
            return List.of();
        }
        List<Expr> columns = Nodes.columns(outer, 0);
        columns.addAll(parts.outputs());
        List<Expr> conjuncts = new ArrayList<>(parts.conjuncts());
        conjuncts.addAll(Exprs.conjuncts(Exprs.replaceColumns(lateral.condition(), columns)));
        return List.of(
                Nodes.project(
                        decorrelation.join(lateral.kind(), outer, parts.relation(), conjuncts),
                        columns));
    }

    /// Above a left join, an output must be NULL in rows without a match.
    private static boolean canMoveAbove(JoinKind kind, Expr output, int outerWidth) {
        return kind == JoinKind.INNER
                ? !Exprs.containsSubquery(output)
                : output instanceof Expr.ColumnRef column && column.slot() >= outerWidth;
    }
}
