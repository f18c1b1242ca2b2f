package io.quorate.sql.optimize.physical.scan;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.ViewCondition;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.ViewSearch;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Reads a system view, by a key if a conjunct gives its values.
///
/// @param path null if it reads the whole view
public record ViewScan(LogicalScan scan, SystemView view, @Nullable KeyPath path)
        implements PhysicalOperator {
    /// A key, and the condition that gives its values.
    public record KeyPath(SystemView.Key key, ViewCondition condition) {
        boolean isSelective() {
            return key.isSelective() && !condition.form().isPattern();
        }
    }

    /// Searches by the first key that has a selective condition, or else by the first that has any.
    public static ViewScan byBestKey(LogicalScan scan, SystemView view) {
        KeyPath best = null;
        for (SystemView.Key key : view.keys()) {
            for (ViewCondition condition : conditionsOn(scan, key.column())) {
                KeyPath path = new KeyPath(key, condition);
                if (best == null || (path.isSelective() && !best.isSelective())) {
                    best = path;
                }
            }
        }
        return new ViewScan(scan, view, best);
    }

    private static List<ViewCondition> conditionsOn(LogicalScan scan, int column) {
        List<ViewCondition> found = new ArrayList<>();
        // A conjunct without columns may guard a subquery that fails, and a search would run that
        // first.
        boolean hasGuard = scan.read().conjuncts().stream().anyMatch(Exprs::isRowless);
        for (Expr conjunct : scan.read().conjuncts()) {
            ViewCondition condition = ViewCondition.of(conjunct, column);
            if (condition != null
                    && !(hasGuard && Exprs.containsSubquery(conjunct))
                    && condition.operands().stream().allMatch(ViewScan::isKnownAhead)) {
                found.add(condition);
            }
        }
        return found;
    }

    /// Whether an operand can be evaluated before the scan, and again by its filter. Copies of an uncorrelated subquery share a result.
    private static boolean isKnownAhead(Expr operand) {
        return Exprs.isRowless(operand)
                && !Exprs.callsRoutine(operand)
                && !Exprs.hasSideEffects(operand)
                && !Exprs.any(
                        operand,
                        each ->
                                each instanceof Expr.Subquery query
                                        && !query.arguments().isEmpty());
    }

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
        if (path != null) {
            return path.isSelective() ? CostModel.viewSearch(1) : CostModel.BROAD_VIEW_SEARCH;
        }
        Cost rows =
                CostModel.tableScan(
                        scan.getTable().getRowCount() * required.fraction(),
                        Metadata.rows(scan) * required.fraction(),
                        Nodes.width(scan));
        return view.keys().isEmpty() ? rows : rows.plus(CostModel.WHOLE_KEYED_VIEW);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return PlanOutput.of(
                build(
                        path == null
                                ? null
                                : search(
                                        path.key(),
                                        path.condition().form(),
                                        path.condition().operands(),
                                        builder),
                        builder));
    }

    /// The scan as the right side of a batched join, whose first key gives the values of `key`.
    public PlanNode buildForBatch(SystemView.Key key, PlanBuilder builder) {
        return build(search(key, ViewSearch.Form.BATCH, List.of(), builder), builder);
    }

    private ViewSearch search(
            SystemView.Key key, ViewSearch.Form form, List<Expr> operands, PlanBuilder builder) {
        Expr schema =
                conditionsOn(scan, key.schemaColumn()).stream()
                        .filter(ViewCondition::isSingle)
                        .map(each -> each.operands().getFirst())
                        .findFirst()
                        .orElse(null);
        return new ViewSearch(
                key, form, builder.compileAll(operands), builder.compileOptional(schema));
    }

    private PlanNode build(@Nullable ViewSearch search, PlanBuilder builder) {
        List<Expr> conjuncts = scan.read().conjuncts();
        List<Expr> onOneColumn =
                conjuncts.stream()
                        .takeWhile(each -> !Exprs.isVolatile(each))
                        .filter(each ->
                                !Exprs.containsSubquery(each)
                                        && !Exprs.callsRoutine(each)
                                        && Exprs.slots(each).cardinality() == 1)
                        .toList();
        return new PlanNode.ViewScan(
                view,
                scan.read().scan().alias(),
                search,
                builder.compileAll(onOneColumn),
                builder.condition(conjuncts),
                Metadata.rows(scan));
    }
}
