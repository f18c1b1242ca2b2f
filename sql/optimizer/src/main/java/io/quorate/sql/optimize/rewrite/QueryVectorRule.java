package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Replaces a single computed row by its expressions, where it is joined to a table with a vector
/// index. The index can then search for the vector of `WITH q AS (SELECT $1 AS e)`.
final class QueryVectorRule extends NodeRule<MultiJoin> {
    QueryVectorRule() {
        super(MultiJoin.class);
    }

    @Override
    protected List<RelNode> apply(MultiJoin join) {
        List<RelNode> inputs = new ArrayList<>();
        List<Expr> columns = new ArrayList<>();
        int firstSlot = 0;
        for (RelNode input : join.getInputs()) {
            List<Expr> row = onlyRow(input);
            if (row == null) {
                inputs.add(input);
                columns.addAll(Nodes.columns(input, firstSlot));
                firstSlot += Nodes.width(input);
            } else {
                row.forEach(value -> columns.add(computedOnce(value)));
            }
        }
        if (inputs.size() == join.getInputs().size()
                || inputs.stream().noneMatch(QueryVectorRule::hasVectorIndex)) {
            return List.of();
        }
        List<Expr> conjuncts =
                Exprs.conjuncts(Exprs.replaceColumns(Exprs.and(join.conjuncts()), columns));
        RelNode joined =
                inputs.size() == 1
                        ? Nodes.filter(inputs.getFirst(), conjuncts)
                        : join.over(inputs, conjuncts);
        return List.of(Nodes.project(joined, columns));
    }

    /// Returns the values of a node that computes one row without a table. Returns null for other
    /// nodes, and if a value must not be computed again.
    private static @Nullable List<Expr> onlyRow(RelNode node) {
        RelNode logical = Nodes.logical(node);
        List<Expr> row =
                switch (Nodes.operator(logical)) {
                    case Rel.Values values when values.rows().size() == 1 ->
                            values.rows().getFirst();
                    case Rel.Project project -> projected(project, onlyRow(logical.getInput(0)));
                    case null, default -> null;
                };
        return row != null && row.stream().allMatch(QueryVectorRule::isMovable) ? row : null;
    }

    private static @Nullable List<Expr> projected(Rel.Project project, @Nullable List<Expr> row) {
        return row == null
                ? null
                : project.expressions().stream()
                        .map(each -> Exprs.replaceColumns(each, row))
                        .toList();
    }

    private static boolean isMovable(Expr value) {
        return !Exprs.hasSideEffects(value)
                && !(Exprs.callsRoutine(value)
                        && Exprs.any(value, Expr.Correlated.class::isInstance));
    }

    /// Puts the call of a user's function into a subquery, so that it does not run for each row.
    private static Expr computedOnce(Expr value) {
        return Exprs.callsRoutine(value)
                ? new Expr.Subquery(
                        Expr.SubqueryKind.SCALAR,
                        new Rel.Project(Rel.Values.ONE_ROW, List.of(value)),
                        List.of(),
                        List.of(),
                        List.of(),
                        value.type(),
                        0)
                : value;
    }

    private static boolean hasVectorIndex(RelNode input) {
        return Nodes.any(
                input,
                each ->
                        each instanceof LogicalScan scan
                                && !scan.read().distanceFunctions().isEmpty());
    }
}
