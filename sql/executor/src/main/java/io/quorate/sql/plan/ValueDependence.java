package io.quorate.sql.plan;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.ColumnStatistics.Common;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.type.TypeKind;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether the best plan depends on the values of parameters. As far as the statistics of tables tell, it does
/// where a column is compared with one by `<` and its kin, and where some values of the column are much more
/// frequent than others; tables without statistics are planned alike for all values. It also does where
/// a value may be that of a partial index or an index expression, where a limit decides how many rows are joined, where a value
/// chooses the branch of a CASE, and where it gives the terms to look up in an inverted index.
final class ValueDependence {
    /// How many times as frequent as the average a value may be, or as rare.
    private static final double SKEW_MAX = 4;

    private ValueDependence() {}

    static boolean in(PlanNode node) {
        boolean here =
                switch (node) {
                    case PlanNode.TableScan scan ->
                            in(scan.table().table(), conditions(scan.filter()));
                    case PlanNode.Filter filter
                            when filter.input() instanceof PlanNode.Gather gather ->
                            in(gather.scan().table().table(), conditions(filter.condition()));
                    case PlanNode.IndexScan scan ->
                            in(scan.table().table(), conditions(scan.filter()))
                                    || (!scan.access().isPoint()
                                            && in(
                                                    scan.table().table(),
                                                    scan.access().conditions()));
                    case PlanNode.LookupJoin join ->
                            in(join.table().table(), conditions(join.filter()))
                                    || isLimited(join.input());
                    case PlanNode.HashJoin _,
                            PlanNode.MergeJoin _,
                            PlanNode.NestedLoop _,
                            PlanNode.BatchedJoin _,
                            PlanNode.LateralJoin _ ->
                            node.inputs().stream().anyMatch(ValueDependence::isLimited);
                    // A smaller limit might be served from an index, with lookups.
                    case PlanNode.TopRows top ->
                            hasParameter(top.limit().expr()) && isJoin(top.input(), true);
                    case PlanNode.Limit limit -> isLimited(limit) && isJoin(limit.input(), false);
                    default -> false;
                };
        return here
                || foldsByValue(node)
                || PhysicalPlan.partsOf(node).stream().anyMatch(ValueDependence::in);
    }

    /// Whether a value would simplify a sort key or a condition, so that an index might serve it.
    private static boolean foldsByValue(PlanNode node) {
        return switch (node) {
            case PlanNode.Sort sort -> foldsByValue(sort.keys(), sort.input());
            case PlanNode.TopRows top -> foldsByValue(top.keys(), top.input());
            case PlanNode.IncrementalSort sort -> foldsByValue(sort.keys(), sort.input());
            case PlanNode.Filter filter -> foldsByValue(filter.condition());
            case PlanNode.TableScan scan -> foldsByValue(scan.filter());
            case PlanNode.IndexScan scan -> foldsByValue(scan.filter());
            default -> false;
        };
    }

    private static boolean foldsByValue(List<SortKey> keys, PlanNode input) {
        return input instanceof PlanNode.Project project
                && keys.stream()
                        .anyMatch(key -> foldsByValue(project.expressions().get(key.slot())));
    }

    private static boolean foldsByValue(@Nullable Scalar scalar) {
        return scalar != null
                && Exprs.any(
                        scalar.expr(),
                        each ->
                                switch (each) {
                                    case Expr.Case _, Expr.CaseOf _ ->
                                            hasParameter(each.children().getFirst())
                                                    && Exprs.isRowless(each.children().getFirst());
                                    case Expr.Subquery subquery ->
                                            subquery.kind() == Expr.SubqueryKind.EXISTS
                                                    && subquery.query() instanceof Rel.Limit limit
                                                    && limit.limit() != null
                                                    && hasParameter(limit.limit());
                                    default -> false;
                                });
    }

    /// @param lookups whether a lookup join counts by itself
    private static boolean isJoin(PlanNode node, boolean lookups) {
        return switch (node) {
            case PlanNode.HashJoin _, PlanNode.MergeJoin _, PlanNode.NestedLoop _ -> true;
            case PlanNode.LookupJoin _, PlanNode.BatchedJoin _ ->
                    lookups || isJoin(node.inputs().getFirst(), false);
            case PlanNode.Project _,
                    PlanNode.Filter _,
                    PlanNode.Staged _,
                    PlanNode.LockRows _,
                    PlanNode.IncrementalSort _,
                    PlanNode.Sort _ ->
                    isJoin(node.inputs().getFirst(), lookups);
            default -> false;
        };
    }

    private static boolean isLimited(PlanNode node) {
        Scalar limit =
                switch (node) {
                    case PlanNode.Limit some -> some.limit();
                    case PlanNode.TopRows top -> top.limit();
                    default -> null;
                };
        return limit != null && hasParameter(limit.expr())
                || node.inputs().stream().anyMatch(ValueDependence::isLimited);
    }

    private static boolean hasParameter(Expr expr) {
        return Exprs.any(expr, each -> each instanceof Expr.Parameter);
    }

    private static List<Expr> conditions(@Nullable Scalar filter) {
        return filter == null ? List.of() : Exprs.conjuncts(filter.expr());
    }

    private static boolean in(TableDescriptor table, List<Expr> conditions) {
        return conditions.stream()
                .anyMatch(condition -> Exprs.any(condition, each -> decides(each, table)));
    }

    private static boolean decides(Expr expr, TableDescriptor table) {
        if (expr.children().stream().noneMatch(ValueDependence::hasParameter)) {
            return false;
        }
        if (enablesRange(expr, table) || searchesTerms(expr, table) || mayBeIndexed(expr, table)) {
            return true;
        }
        TableStatistics statistics = table.statistics();
        boolean decides = false;
        for (Expr child : expr.children()) {
            if (child instanceof Expr.ColumnRef reference
                    && reference.slot() < table.columns().size()) {
                ColumnDescriptor compared = table.columns().get(reference.slot());
                ColumnStatistics known =
                        statistics == null ? null : statistics.column(compared.id());
                decides |= known != null && decides(expr, known) || isInPredicate(compared, table);
            }
        }
        return decides;
    }

    /// Whether an index range can be derived only from the value: from a pattern's prefix, or once a branch like
    /// `$1 IS NULL` has been folded out of an OR.
    private static boolean enablesRange(Expr expr, TableDescriptor table) {
        boolean needsValue =
                switch (expr) {
                    case Expr.Or or ->
                            or.children().stream()
                                    .anyMatch(branch ->
                                            hasParameter(branch) && Exprs.isRowless(branch));
                    case Expr.Call call ->
                            call.callee().isOperator("~~")
                                    || call.callee().name().equals("starts_with");
                    default -> false;
                };
        if (!needsValue) {
            return false;
        }
        BitSet slots = Exprs.slots(expr);
        return table.indexes().stream()
                .filter(index -> index.offers(Capability.RANGE_SCAN) || expr instanceof Expr.Or)
                .flatMapToInt(index -> Arrays.stream(table.positionsOf(index)))
                .anyMatch(position ->
                        slots.get(position) || table.columns().get(position).isHidden());
    }

    /// Whether an inverted index may serve the call, and statistics tell its terms apart.
    private static boolean searchesTerms(Expr expr, TableDescriptor table) {
        Callee callee =
                switch (expr) {
                    case Expr.Call call -> call.callee();
                    case Expr.QuantifiedArray any -> any.operator();
                    default -> null;
                };
        if (callee == null || expr.children().size() != 2 || TermCondition.isComparison(callee)) {
            return false;
        }
        boolean onLeft = !Exprs.isRowless(expr.children().getFirst());
        BitSet slots = Exprs.slots(expr);
        for (IndexDescriptor index : table.indexes()) {
            List<OperatorClass> classes = IndexTerms.classesOf(index);
            for (int i = 0; i < classes.size(); i++) {
                int position = table.positionOf(index.columnIds().get(i));
                ColumnDescriptor column = table.columns().get(position);
                if ((slots.get(position) || column.isHidden())
                        && table.termStatistics(index, i) != null
                        && TermCondition.strategyOf(classes.get(i), column.type(), callee, onLeft)
                                != null) {
                    return Exprs.isImmutable(expr.children().get(onLeft ? 1 : 0));
                }
            }
        }
        return false;
    }

    /// Whether the value of a parameter may make this an index expression, or part of one, as in `j -> $1`. Columns are
    /// looked for by name, as in [#isInPredicate].
    private static boolean mayBeIndexed(Expr expr, TableDescriptor table) {
        if (expr.type().kind() == TypeKind.BOOL
                || expr.children().stream()
                        .noneMatch(child -> hasParameter(child) && Exprs.isRowless(child))) {
            return false;
        }
        List<ColumnDescriptor> columns = table.columns();
        BitSet slots = Exprs.slots(expr).get(0, columns.size());
        for (ColumnDescriptor column : columns) {
            String indexed = column.isHidden() ? column.defaultSql() : null;
            if (indexed != null
                    && slots.stream()
                            .anyMatch(slot -> indexed.contains(columns.get(slot).name()))) {
                return true;
            }
        }
        return false;
    }

    /// Whether a partial index may be for some values of the column only. Its name is looked for in the text of
    /// the condition, where it may also stand for something else: then a plan is made too often.
    private static boolean isInPredicate(ColumnDescriptor column, TableDescriptor table) {
        for (IndexDescriptor index : table.indexes()) {
            if (index.isPartial()) {
                String predicate =
                        table.columns().get(table.positionOf(index.predicateId())).defaultSql();
                if (predicate != null && predicate.contains(column.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean decides(Expr expr, ColumnStatistics column) {
        return switch (expr) {
            case Expr.Call call when call.callee().isOperator("=") -> isSkewed(column);
            case Expr.Call call ->
                    List.of("<", "<=", ">", ">=").stream().anyMatch(call.callee()::isOperator);
            case Expr.InList list -> isSkewed(column);
            case Expr.RowCompare _ -> true;
            // Much hangs on how many elements there are.
            case Expr.QuantifiedArray any -> true;
            default -> false;
        };
    }

    private static boolean isSkewed(ColumnStatistics column) {
        double average = (1 - column.nullShare()) / Math.max(1, column.distinct());
        for (Common common : column.common()) {
            if (isFar(common.share(), average)) {
                return true;
            }
        }
        double others = column.distinct() - column.common().size();
        double left = 1 - column.nullShare() - column.commonShare();
        return others >= 1 && isFar(left / others, average);
    }

    private static boolean isFar(double share, double average) {
        return share > SKEW_MAX * average || share * SKEW_MAX < average;
    }
}
