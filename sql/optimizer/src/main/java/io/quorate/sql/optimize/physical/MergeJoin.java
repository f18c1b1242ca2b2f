package io.quorate.sql.optimize.physical;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Merges two inputs that are ordered by the join's keys. It saves a sort above, and is considered only where its rows are
/// wanted in that order. The inner side is costed in full even under a LIMIT: the first match may lie anywhere in it.
///
/// @param join the same join by hashing, for its keys
record MergeJoin(HashJoin join) implements PhysicalOperator {
    /// Null unless the join has equalities, and returns no unmatched row of the inner side.
    static @Nullable MergeJoin of(JoinSides sides) {
        if (sides.kind() == JoinKind.RIGHT
                || sides.kind() == JoinKind.FULL
                || sides.conjuncts().stream().anyMatch(Exprs::hasSideEffects)) {
            return null;
        }
        HashJoin join = HashJoin.of(sides, true);
        return join.keys().isEmpty() ? null : new MergeJoin(join);
    }

    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    /// The inner side may be sorted for it.
    @Override
    public List<RelNode> inputs(Requirement required) {
        if (!required.isOrdered()) {
            return List.of();
        }
        RelNode inner = join.sides().inner();
        List<SortKey> keys = ofInner(required).sortKeys();
        return List.of(
                join.sides().outer(),
                keys == null ? inner : Nodes.sort(inner, new SortSpec(keys, null, null)));
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (!required.isOrdered()) {
            return List.of();
        }
        Requirement outer = ofOuter(required);
        if (outer == null) {
            return null;
        }
        Requirement inner = ofInner(required);
        return List.of(outer, inner.sortKeys() == null ? inner : Requirement.NONE);
    }

    /// An order that meets the requirement and begins with all keys; null if there is none.
    private @Nullable Requirement ofOuter(Requirement required) {
        Requirement outer = join.sides().ofOuter(required);
        return outer == null
                ? null
                : outer.groupedBy(join.keys().stream().map(HashJoin.Key::outer).toList());
    }

    private Requirement ofInner(Requirement required) {
        List<Order> order = new ArrayList<>();
        for (SortKey key : keyOrder(required)) {
            Expr inner =
                    Exprs.shift(join.keys().get(key.slot()).inner(), -join.sides().outerWidth());
            order.add(new Order(inner, key.descending(), key.nullsFirst()));
        }
        return new Requirement(order, 1);
    }

    /// The positions of the keys, in the sequence and directions of the outer side's order.
    private List<SortKey> keyOrder(Requirement required) {
        List<SortKey> keys = new ArrayList<>();
        BitSet taken = new BitSet();
        for (Order each :
                Check.present(ofOuter(required), "the join can deliver the order").order()) {
            for (int i = 0; i < join.keys().size(); i++) {
                HashJoin.Key key = join.keys().get(i);
                if (!taken.get(i) && key.outer().equals(each.key())) {
                    taken.set(i);
                    keys.add(new SortKey(i, key.type(), each.descending(), each.nullsFirst()));
                }
            }
        }
        return keys;
    }

    @Override
    public Cost cost(Requirement required) {
        return required.isOrdered()
                ? CostModel.mergeJoin(
                        join.sides().outerRows(required), Metadata.rows(join.sides().inner()))
                : Cost.INFINITE;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return merged(join.build(required, inputs, builder), keyOrder(required));
    }

    /// Turns a hash join whose inputs have an order into a merge join.
    ///
    /// @param order by the positions of the join's keys
    static PlanOutput merged(PlanOutput hashed, List<SortKey> order) {
        return new PlanOutput(
                new PlanNode.MergeJoin(
                        (PlanNode.HashJoin) hashed.node(), order, hashed.node().rows()),
                hashed.columns());
    }
}
