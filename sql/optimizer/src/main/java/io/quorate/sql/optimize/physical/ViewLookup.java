package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.scan.ViewScan;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.ViewCondition;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Searches a system view by a key, once for each batch of outer rows.
///
/// @param equalities the first is on the key's column
/// @param residual the other conjuncts, over the outer row followed by the view's
record ViewLookup(
        ViewScan inner,
        SystemView.Key key,
        int outerWidth,
        List<HashJoin.Key> equalities,
        List<Expr> residual)
        implements Lookup {
    /// Uses the first selective key that a conjunct equates with a value of the outer row; null if there is none.
    ///
    /// @param conjuncts over the outer row followed by the view's
    static @Nullable ViewLookup of(
            LogicalScan scan, SystemView view, int outerWidth, List<Expr> conjuncts) {
        if (SideEffects.in(scan) || conjuncts.stream().anyMatch(Exprs::isVolatile)) {
            return null;
        }
        for (SystemView.Key key : view.keys()) {
            for (Expr conjunct : conjuncts) {
                ViewCondition condition = ViewCondition.of(conjunct, outerWidth + key.column());
                if (key.isSelective()
                        && condition != null
                        && condition.isSingle()
                        && !Exprs.containsSubquery(conjunct)
                        && Slots.isOn(condition.operands().getFirst(), 0, outerWidth)) {
                    List<Expr> others = new ArrayList<>(conjuncts);
                    others.remove(conjunct);
                    return by(new ViewScan(scan, view, null), key, outerWidth, condition, others);
                }
            }
        }
        return null;
    }

    private static ViewLookup by(
            ViewScan inner,
            SystemView.Key key,
            int outerWidth,
            ViewCondition condition,
            List<Expr> others) {
        List<HashJoin.Key> equalities = new ArrayList<>();
        equalities.add(
                new HashJoin.Key(
                        condition.operands().getFirst(),
                        condition.column(),
                        condition.column().type()));
        List<Expr> residual = new ArrayList<>();
        for (Expr conjunct : others) {
            HashJoin.Key equality =
                    Exprs.containsSubquery(conjunct) || Exprs.callsRoutine(conjunct)
                            ? null
                            : HashJoin.key(conjunct, outerWidth);
            if (equality == null) {
                residual.add(conjunct);
            } else {
                equalities.add(equality);
            }
        }
        return new ViewLookup(inner, key, outerWidth, equalities, residual);
    }

    @Override
    public List<RelNode> inputs(double outerRows) {
        return List.of();
    }

    /// With many outer rows it becomes a hash join, which may spill.
    @Override
    public boolean keepsOrder() {
        return false;
    }

    @Override
    public Cost cost(double outerRows) {
        return CostModel.viewSearch(outerRows).plus(CostModel.batchedJoin(outerRows, outerRows));
    }

    @Override
    public Cost estimate(double outerRows) {
        return cost(outerRows);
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
        both.addAll(Nodes.columns(inner.scan(), outerWidth));
        List<Scalar> innerKeys =
                builder.compileAll(
                        equalities.stream()
                                .map(each -> Exprs.shift(each.inner(), -outerWidth))
                                .toList());
        PlanNode found = inner.buildForBatch(key, builder);
        return new PlanNode.BatchedJoin(
                kind,
                outer,
                matches(found, innerKeys, outer.rows(), builder),
                found,
                false,
                builder.compileAll(
                        equalities.stream()
                                .map(each -> Exprs.replaceColumns(each.outer(), both))
                                .toList()),
                innerKeys,
                keyTypes(),
                builder.condition(
                        residual.stream().map(each -> Exprs.replaceColumns(each, both)).toList()),
                Nodes.width(inner.scan()),
                rows);
    }

    /// The rows of the view that match a key of the batch. The search applies the first equality, and a semi-join the others.
    private PlanNode matches(
            PlanNode found, List<Scalar> innerKeys, double outerRows, PlanBuilder builder) {
        if (equalities.size() == 1) {
            return found;
        }
        List<Expr> batchColumns = new ArrayList<>();
        equalities.forEach(each ->
                batchColumns.add(new Expr.ColumnRef(batchColumns.size(), each.outer().type())));
        return new PlanNode.HashJoin(
                JoinKind.SEMI,
                found,
                new PlanNode.BatchKeys(equalities.size(), outerRows),
                innerKeys,
                builder.compileAll(batchColumns),
                keyTypes(),
                null,
                Nodes.width(inner.scan()),
                equalities.size(),
                outerRows);
    }

    private List<SqlType> keyTypes() {
        return equalities.stream().map(HashJoin.Key::type).toList();
    }
}
