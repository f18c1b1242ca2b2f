package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A semi-join driven from its subquery: the subquery's distinct keys are looked up in the outer table.
///
/// @param keys over the subquery's row
/// @param lookup over the keys followed by the table's row
record SemiJoinLookup(JoinSides sides, List<Expr> keys, IndexLookup lookup)
        implements PhysicalOperator {
    /// Every conjunct must be an equality within one type family, so that no row of the table matches two
    /// distinct keys.
    static List<SemiJoinLookup> all(JoinSides sides) {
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
            List<Expr> operands =
                    List.of(
                            Exprs.shift(key.outer(), keyCount),
                            new Expr.ColumnRef(keys.size(), key.inner().type()));
            boolean outerFirst = conjunct.children().getFirst() == key.outer();
            equalities.add(conjunct.withChildren(outerFirst ? operands : operands.reversed()));
            keys.add(Exprs.shift(key.inner(), -sides.outerWidth()));
        }
        return IndexLookup.all(sides.outer(), keyCount, equalities).stream()
                .map(lookup -> new SemiJoinLookup(sides, keys, lookup))
                .toList();
    }

    @Override
    public List<RelNode> inputs() {
        return List.of(sides.inner());
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of(required);
    }

    @Override
    public Cost cost(Requirement required) {
        double rows = Metadata.rows(sides.inner()) * required.fraction();
        return CostModel.hashing(rows).plus(lookup.cost(rows));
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
                        JoinKind.INNER, distinct, keyColumns, Metadata.rows(sides.node()), builder);
        return PlanOutput.of(
                new PlanNode.Project(
                        joined,
                        builder.compileAll(Nodes.columns(sides.outer(), keys.size())),
                        joined.rows()));
    }
}
