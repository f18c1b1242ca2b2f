package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.normalize.VolatileOutputs;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalUnion;

/// Moves a volatile filter below the outputs of a view or subquery that may fail, since it may be
/// their guard. The filter still sees the same rows in the same order. A volatile projection takes
/// such outputs over if it reads them conditionally, as CASE does.
final class VolatileGuardRule extends NodeRule<AlgebraRel> {
    VolatileGuardRule() {
        super(AlgebraRel.class);
    }

    @Override
    protected List<RelNode> apply(AlgebraRel node) {
        return switch (node.operator()) {
            case Rel.Filter filter when mayFail(node.getInput(0)) ->
                    pushed(filter, Nodes.logical(node.getInput(0)));
            case Rel.Project project
                    when Nodes.logical(node.getInput(0)) instanceof LogicalProject below ->
                    merged(project, below);
            default -> List.of();
        };
    }

    private static List<RelNode> merged(Rel.Project project, LogicalProject below) {
        List<Expr> outputs = VolatileOutputs.withGuarded(project.expressions(), outputsOf(below));
        return outputs == null ? List.of() : List.of(Nodes.project(below.getInput(), outputs));
    }

    private static List<Expr> outputsOf(LogicalProject project) {
        return ((Rel.Project) Nodes.requireOperator(project)).expressions();
    }

    private static List<RelNode> pushed(Rel.Filter filter, RelNode below) {
        Expr condition =
                Nodes.operator(below) instanceof Rel.Project project
                        ? Exprs.replaceColumns(filter.condition(), project.expressions())
                        : filter.condition();
        return List.of(
                below.copy(
                        below.getTraitSet(),
                        below.getInputs().stream()
                                .map(input -> Nodes.filter(input, Exprs.conjuncts(condition)))
                                .toList()));
    }

    /// Whether the node, through projections and UNION ALL, has an output that may fail.
    private static boolean mayFail(RelNode node) {
        return switch (Nodes.logical(node)) {
            case LogicalProject project ->
                    outputsOf(project).stream().anyMatch(GuardedConditions::mayFail)
                            || mayFail(project.getInput());
            case LogicalUnion union ->
                    union.all && union.getInputs().stream().anyMatch(VolatileGuardRule::mayFail);
            default -> false;
        };
    }
}
