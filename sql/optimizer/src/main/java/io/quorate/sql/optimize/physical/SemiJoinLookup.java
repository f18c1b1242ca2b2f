package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A semi-join driven from its subquery: the subquery's distinct keys are looked up in the outer side.
///
/// @param keys over the subquery's row
/// @param lookup over the keys followed by the outer side's row
/// @param penalty see [Lookups#penalty]
record SemiJoinLookup(JoinSides sides, List<Expr> keys, Lookup lookup, Cost penalty)
        implements PhysicalOperator {
    /// Every conjunct must be an equality within one type family. The keys are made distinct in its
    /// wider type, so no outer row matches two of them.
    static List<SemiJoinLookup> all(JoinSides sides, Lookups lookups) {
        if (sides.kind() != JoinKind.SEMI) {
            return List.of();
        }
        int keyCount = sides.conjuncts().size();
        List<Expr> keys = new ArrayList<>();
        List<Expr> equalities = new ArrayList<>();
        for (Expr conjunct : sides.conjuncts()) {
            HashJoin.Key key = HashJoin.key(conjunct, sides.outerWidth());
            if (key == null || Exprs.containsSubquery(conjunct)) {
                return List.of();
            }
            Expr.ColumnRef column = new Expr.ColumnRef(keys.size(), key.inner().type());
            equalities.add(
                    WidenedKeys.overKeys(conjunct, sides.outerWidth(), column, false, keyCount));
            keys.add(Exprs.shift(key.inner(), -sides.outerWidth()));
        }
        return lookups.into(sides.outer(), keyCount, equalities).stream()
                .map(lookup -> new SemiJoinLookup(sides, keys, lookup, lookups.penalty(lookup)))
                .toList();
    }

    @Override
    public List<RelNode> inputs() {
        return List.of(sides.inner());
    }

    @Override
    public List<RelNode> inputs(Requirement required) {
        return Stream.concat(inputs().stream(), lookup.inputs(keyRows(required)).stream()).toList();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (required.isOrdered()) {
            return null;
        }
        return lookup.inputs(keyRows(required)).isEmpty()
                ? List.of(required.unordered())
                : List.of(required.unordered(), Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.hashing(keyRows(required))
                .plus(lookup.cost(keyRows(required)))
                .plus(penalty);
    }

    private double keyRows(Requirement required) {
        return Metadata.rows(sides.inner()) * required.fraction();
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput subquery = inputs.getFirst();
        PlanNode rows = builder.asIs(subquery);
        List<Expr> keyColumns = new ArrayList<>();
        keys.forEach(key -> keyColumns.add(new Expr.ColumnRef(keyColumns.size(), key.type())));
        PlanNode distinct =
                new PlanNode.Distinct(
                        new PlanNode.Project(
                                rows, builder.compileAll(subquery.mapAll(keys)), rows.rows()),
                        IntStream.range(0, keys.size()).boxed().toList(),
                        keys.stream().map(Expr::type).toList(),
                        false,
                        rows.rows());
        PlanNode joined =
                lookup.build(
                        JoinKind.INNER,
                        distinct,
                        keyColumns,
                        inputs.subList(1, inputs.size()),
                        Metadata.rows(sides.node()),
                        builder);
        return PlanOutput.of(
                new PlanNode.Project(
                        joined,
                        builder.compileAll(Nodes.columns(sides.outer(), keys.size())),
                        joined.rows()));
    }
}
