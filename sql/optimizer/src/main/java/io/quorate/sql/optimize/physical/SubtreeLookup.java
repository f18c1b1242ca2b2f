package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.join.KeyPushdown;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.LogicalKeys;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleFunction;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Restricts the inner side of a join to the keys of its equalities, by [KeyPushdown].
final class SubtreeLookup extends BatchedLookup {
    /// The subtree is planned for all keys together, but what the keys do not restrict is repeated for each batch. So
    /// it is considered only for a few batches.
    private static final double KEYS_MAX = 4 * PlanNode.BatchedJoin.BATCH_ROWS_MAX;

    private final RelNode inner;
    private final int outerWidth;
    private final List<HashJoin.Key> keys;
    private final List<Expr> residual;
    private final KeyPushdown pushdown;

    /// Over the keys followed by the inner row.
    private final List<Expr> equalities;

    private SubtreeLookup(
            RelNode inner,
            int outerWidth,
            List<HashJoin.Key> keys,
            List<Expr> equalities,
            List<Expr> residual,
            KeyPushdown pushdown,
            List<DoubleFunction<Cost>> reached,
            Lookups lookups) {
        super(inner, reached, lookups);
        this.inner = inner;
        this.outerWidth = outerWidth;
        this.keys = keys;
        this.equalities = equalities;
        this.residual = residual;
        this.pushdown = pushdown;
    }

    /// Null unless an equality with the outer row reaches an index of one of the subtree's tables.
    ///
    /// @param conjuncts over the outer row followed by the inner one
    static @Nullable SubtreeLookup of(
            RelNode inner,
            int outerWidth,
            List<Expr> conjuncts,
            Set<PlannerRule> rules,
            Lookups lookups) {
        KeyPushdown single = new KeyPushdown(1, rules);
        List<Expr> passing = new ArrayList<>();
        List<HashJoin.Key> keys = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            HashJoin.Key key =
                    Exprs.containsSubquery(conjunct) ? null : HashJoin.key(conjunct, outerWidth);
            if (key == null
                    || single.targets(inner, List.of(overKeys(conjunct, key, outerWidth, 0, 1)))
                            .isEmpty()) {
                residual.add(conjunct);
            } else {
                passing.add(conjunct);
                keys.add(key);
            }
        }
        if (keys.isEmpty()
                || SideEffects.in(inner)
                || residual.stream().anyMatch(Exprs::isVolatile)) {
            return null;
        }
        List<Expr> equalities = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            equalities.add(overKeys(passing.get(i), keys.get(i), outerWidth, i, keys.size()));
        }
        KeyPushdown pushdown = new KeyPushdown(keys.size(), rules);
        List<DoubleFunction<Cost>> reached = new ArrayList<>();
        for (KeyPushdown.Target target : pushdown.targets(inner, equalities)) {
            DoubleFunction<Cost> cost =
                    lookups.ofLookups(target.scan(), keys.size(), target.conjuncts());
            if (cost != null) {
                reached.add(cost);
            }
        }
        return reached.isEmpty()
                ? null
                : new SubtreeLookup(
                        inner, outerWidth, keys, equalities, residual, pushdown, reached, lookups);
    }

    /// The conjunct with a column of the keys in place of its outer operand.
    private static Expr overKeys(
            Expr conjunct, HashJoin.Key key, int outerWidth, int keySlot, int keyWidth) {
        Expr.ColumnRef column = new Expr.ColumnRef(keySlot, key.outer().type());
        return WidenedKeys.overKeys(conjunct, outerWidth, column, true, keyWidth - outerWidth);
    }

    @Override
    public Cost estimate(double outerRows) {
        return outerRows > KEYS_MAX ? Cost.INFINITE : super.estimate(outerRows);
    }

    @Override
    RelNode restrict(double outerRows) {
        LogicalKeys relation =
                new LogicalKeys(
                        inner, keys.stream().map(key -> key.outer().type()).toList(), outerRows);
        return pushdown.restrict(inner, relation, equalities);
    }

    @Override
    public PlanNode build(
            JoinKind kind,
            PlanNode outer,
            List<Expr> outerColumns,
            List<PlanOutput> inputs,
            double rows,
            PlanBuilder builder) {
        List<Expr> both = new ArrayList<>(outerColumns);
        both.addAll(Nodes.columns(inner, outerWidth));
        return new PlanNode.BatchedJoin(
                kind,
                outer,
                builder.inOrder(inputs.getFirst()),
                null,
                false,
                builder.compileAll(
                        keys.stream().map(key -> Exprs.replaceColumns(key.outer(), both)).toList()),
                builder.compileAll(
                        keys.stream().map(key -> Exprs.shift(key.inner(), -outerWidth)).toList()),
                keys.stream().map(HashJoin.Key::type).toList(),
                builder.condition(
                        residual.stream().map(each -> Exprs.replaceColumns(each, both)).toList()),
                Nodes.width(inner),
                rows);
    }

    /// Reads the keys of the running batch.
    record KeyScan(LogicalKeys node) implements PhysicalOperator {
        @Override
        public List<RelNode> inputs() {
            return List.of();
        }

        @Override
        public @Nullable List<Requirement> requirements(Requirement required) {
            return required.isOrdered() ? null : List.of();
        }

        @Override
        public Cost cost(Requirement required) {
            return CostModel.pipelined(node.rows());
        }

        @Override
        public PlanOutput build(
                Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
            return PlanOutput.of(new PlanNode.BatchKeys(Nodes.width(node), Metadata.rows(node)));
        }
    }
}
