package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.jspecify.annotations.Nullable;

/// Moves a projection of a table, inner join or lateral join above the join that reads it. The tables
/// of a view or derived table can then be reordered with the others and looked up by index.
final class ProjectPullUpRule extends NodeRule<RelNode> {
    ProjectPullUpRule() {
        super(RelNode.class);
    }

    @Override
    protected List<RelNode> apply(RelNode node) {
        if (node instanceof AlgebraRel algebra
                && algebra.operator() instanceof Rel.Lateral lateral) {
            return aboveLateral(node, lateral);
        }
        if (!(node instanceof MultiJoin || node instanceof LogicalJoin)) {
            return List.of();
        }
        List<@Nullable List<Expr>> projections = new ArrayList<>();
        for (int i = 0; i < node.getInputs().size(); i++) {
            boolean padded =
                    node instanceof Join join
                            && (i == 0
                                    ? join.getJoinType().generatesNullsOnLeft()
                                    : join.getJoinType().generatesNullsOnRight());
            projections.add(movable(Nodes.logical(node.getInput(i)), padded));
        }
        if (projections.stream().allMatch(Objects::isNull)) {
            return List.of();
        }
        List<RelNode> inputs = new ArrayList<>();
        List<Expr> columns = new ArrayList<>();
        int firstSlot = 0;
        for (int i = 0; i < projections.size(); i++) {
            RelNode input = node.getInput(i);
            List<Expr> projection = projections.get(i);
            if (projection == null) {
                columns.addAll(Nodes.columns(input, firstSlot));
            } else {
                input = Nodes.logical(input).getInput(0);
                for (Expr expr : projection) {
                    columns.add(Exprs.shift(expr, firstSlot));
                }
            }
            inputs.add(input);
            firstSlot += Nodes.width(input);
        }
        return List.of(
                Nodes.project(
                        joined(node, inputs, columns), columns.subList(0, Nodes.width(node))));
    }

    /// Moves outputs that may fail above a lateral join which does not need them, since a CASE there
    /// may guard them.
    private static List<RelNode> aboveLateral(RelNode node, Rel.Lateral lateral) {
        RelNode left = Nodes.logical(node.getInput(0));
        List<Expr> outputs = movable(left, false);
        if (outputs == null || outputs.stream().noneMatch(GuardedConditions::mayFail)) {
            return List.of();
        }
        List<Expr> arguments =
                lateral.arguments().stream()
                        .map(each -> Exprs.replaceColumns(each, outputs))
                        .toList();
        if (!arguments.stream().allMatch(Expr.Leaf.class::isInstance)) {
            return List.of();
        }
        RelNode input = left.getInput(0);
        List<Expr> columns = new ArrayList<>(outputs);
        for (SqlType type : lateral.right().types()) {
            columns.add(
                    new Expr.ColumnRef(Nodes.width(input) + columns.size() - outputs.size(), type));
        }
        Rel.Lateral below =
                new Rel.Lateral(
                        lateral.kind(),
                        Nodes.placeholder(input),
                        lateral.right(),
                        arguments,
                        Exprs.replaceColumns(lateral.condition(), columns));
        return List.of(Nodes.project(Nodes.algebra(below, List.of(input)), columns));
    }

    private static RelNode joined(RelNode node, List<RelNode> inputs, List<Expr> columns) {
        if (node instanceof MultiJoin join) {
            return join.over(
                    inputs,
                    Exprs.conjuncts(Exprs.replaceColumns(Exprs.and(join.conjuncts()), columns)));
        }
        Rel.Join join = (Rel.Join) Nodes.requireOperator(node);
        return Nodes.join(
                join.kind(),
                inputs.get(0),
                inputs.get(1),
                Exprs.replaceColumns(join.condition(), columns));
    }

    /// The expressions of a projection that can move; else null.
    ///
    /// @param padded whether the join fills the input's columns with NULL, which only plain columns pass on
    private static @Nullable List<Expr> movable(RelNode input, boolean padded) {
        if (!(input instanceof LogicalProject project)) {
            return null;
        }
        RelNode below = Nodes.logical(project.getInput());
        while (below instanceof LogicalFilter filter) {
            below = Nodes.logical(filter.getInput());
        }
        if (!(below instanceof LogicalScan
                || below instanceof MultiJoin
                || Nodes.operator(below) instanceof Rel.Lateral)) {
            return null;
        }
        List<Expr> expressions = ((Rel.Project) Nodes.requireOperator(project)).expressions();
        return expressions.stream()
                        .allMatch(expr ->
                                padded
                                        ? expr instanceof Expr.ColumnRef
                                        : !Exprs.containsSubquery(expr))
                ? expressions
                : null;
    }
}
