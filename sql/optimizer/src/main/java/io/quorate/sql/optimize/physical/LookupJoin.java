package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Looks up the matches of each outer row in an index, a subtree or a system view.
///
/// @param penalty see [Lookups#penalty]
record LookupJoin(JoinSides sides, Lookup lookup, Cost penalty) implements PhysicalOperator {
    static List<LookupJoin> all(JoinSides sides, Lookups lookups) {
        if (sides.kind() == JoinKind.RIGHT || sides.kind() == JoinKind.FULL) {
            return List.of();
        }
        return lookups.into(sides.inner(), sides.outerWidth(), sides.conjuncts()).stream()
                .map(lookup -> new LookupJoin(sides, lookup, lookups.penalty(lookup)))
                .toList();
    }

    @Override
    public List<RelNode> inputs() {
        return List.of(sides.outer());
    }

    @Override
    public List<RelNode> inputs(Requirement required) {
        return Stream.concat(inputs().stream(), lookup.inputs(sides.outerRows(required)).stream())
                .toList();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        Requirement outer = sides.ofOuter(required);
        if (outer == null || (outer.isOrdered() && !lookup.keepsOrder())) {
            return null;
        }
        return lookup.inputs(sides.outerRows(required)).isEmpty()
                ? List.of(outer)
                : List.of(outer, Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return lookup.cost(sides.outer(), sides.outerRows(required)).plus(penalty);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput outer = inputs.getFirst();
        List<Expr> outerColumns = outer.columns(sides.outer(), 0);
        PlanNode plan =
                lookup.build(
                        sides.kind(),
                        builder.asIs(outer),
                        outerColumns,
                        inputs.subList(1, inputs.size()),
                        Metadata.rows(sides.node()),
                        builder);
        return sides.output(plan, outerColumns, Nodes.columns(sides.inner(), sides.outerWidth()));
    }
}
