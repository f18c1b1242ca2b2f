package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Takes the order of the first keys of ORDER BY from its input, and sorts each group of rows that agree in them. It is
/// considered only where a LIMIT may stop it early.
///
/// @param presorted how many keys those are
/// @param isSearch as in [PresortedLimit]
record IncrementalSort(Sort node, SortSpec spec, int presorted, boolean isSearch)
        implements PhysicalOperator {
    /// Each choice is another order to search the input's plans for.
    private static final int PRESORTED_MAX = 4;

    static List<IncrementalSort> all(Sort node, SortSpec spec, boolean isSearch) {
        return IntStream.range(1, Math.min(spec.keys().size(), PRESORTED_MAX + 1))
                .mapToObj(keys -> new IncrementalSort(node, spec, keys, isSearch))
                .toList();
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (!spec.delivers(required.order())) {
            return null;
        }
        double fraction = fraction(required);
        return List.of(
                fraction < 1
                        ? new Requirement(
                                spec.order().subList(0, presorted),
                                fraction,
                                wanted(required).accuracy())
                        : Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        double fraction = fraction(required);
        double rows = Metadata.rows(node.getInput());
        return fraction < 1
                ? CostModel.incrementalSort(rows * fraction, rows / groups())
                : Cost.INFINITE;
    }

    /// Of the input: the wanted rows, and the rest of the last group.
    private double fraction(Requirement required) {
        double wanted = wanted(required).fraction();
        return wanted < 1 ? Math.min(1, wanted + 1 / groups()) : 1;
    }

    private Requirement wanted(Requirement required) {
        return new PresortedLimit(node, spec, isSearch).ofInput(required);
    }

    private double groups() {
        return Metadata.groups(
                node,
                spec.order().stream()
                        .limit(presorted)
                        .map(Order::key)
                        .filter(key -> !isConstant(node.getInput(), key))
                        .toList());
    }

    /// Whether an expression is known to have one value in all rows of a node.
    private static boolean isConstant(RelNode rows, Expr key) {
        RelNode logical = Nodes.logical(rows);
        if (Nodes.operator(logical) instanceof Rel.Project project) {
            return isConstant(
                    logical.getInput(0), Exprs.replaceColumns(key, project.expressions()));
        }
        return Exprs.slots(key).stream()
                .allMatch(slot -> new Column(logical, slot).constant() != null);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        PlanNode below = builder.asIs(input);
        // The bound is computed a second time.
        boolean isBounded =
                Stream.of(spec.limit(), spec.offset())
                        .allMatch(count -> count == null || EqualityList.isFixed(count));
        PlanNode sort =
                new PlanNode.IncrementalSort(
                        below,
                        input.mapKeys(spec.keys()),
                        presorted,
                        isBounded ? builder.compileOptional(spec.limit()) : null,
                        isBounded ? builder.compileOptional(spec.offset()) : null,
                        below.rows());
        return new PresortedLimit(node, spec, isSearch)
                .finish(required, new PlanOutput(sort, input.columns()), builder);
    }
}
