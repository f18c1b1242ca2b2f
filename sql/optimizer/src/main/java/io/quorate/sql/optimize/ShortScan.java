package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.range.TermEstimate;
import io.quorate.sql.optimize.statistics.AnalyzedColumn;
import io.quorate.sql.optimize.statistics.Selectivity;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TermCondition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A generic plan that reads one index of one table. Where the values of a run make that scan short, planning for them
/// would cost more than a better plan could save.
public final class ShortScan implements Selectivity.Columns {
    /// Reading so many rows takes about as long as planning.
    private static final double ROWS_MAX = 500;

    /// An index entry together with the row behind it costs as much as so many rows.
    private static final double FETCH_ROWS = 4;

    private final PlanNode.IndexScan scan;
    private final TableDescriptor table;

    /// One that ends the scan after so many entries; null if there is none.
    private final PlanNode.@Nullable Limit limit;

    private ShortScan(PlanNode.IndexScan scan, PlanNode.@Nullable Limit limit) {
        this.scan = scan;
        this.limit = limit;
        table = scan.table().table();
    }

    /// Whether the plan has this form.
    public static boolean mayServe(PhysicalPlan plan) {
        return find(plan) != null;
    }

    /// Whether the plan has this form and searches inverted indexes. Its cost then says nothing about a frequent term.
    public static boolean searchesTerms(PhysicalPlan plan) {
        ShortScan found = find(plan);
        return found != null && found.scan.access().search() != null;
    }

    /// Whether the plan has this form, and its scan is short for the values.
    ///
    /// @param values one per parameter, as in rows
    public static boolean serves(PhysicalPlan plan, @Nullable Object[] values) {
        ShortScan found = find(plan);
        return found != null && found.isShortFor(values);
    }

    private static @Nullable ShortScan find(PhysicalPlan plan) {
        PlanNode.Limit limit = null;
        PlanNode node = plan.root();
        while (node instanceof PlanNode.Single single && !(node instanceof PlanNode.LookupJoin)) {
            if (single instanceof PlanNode.Limit some) {
                limit = some;
            } else if (!(single instanceof PlanNode.Project)) {
                limit = null;
            }
            node = single.input();
        }
        return node instanceof PlanNode.IndexScan scan
                        && scan.access().kind() != IndexAccess.Kind.UNION
                        && scan.table().table().statistics() != null
                        && plan.access().scanned().size() == 1
                ? new ShortScan(
                        scan,
                        scan.filter() == null && scan.access().search() == null ? limit : null)
                : null;
    }

    private boolean isShortFor(@Nullable Object[] values) {
        TermCondition<Scalar> search = scan.access().search();
        if (search != null) {
            TermEstimate estimate =
                    TermEstimate.of(
                            table,
                            search.map(operand -> ParameterValues.put(operand.expr(), values)),
                            each -> new Selectivity(this).of(ParameterValues.put(each, values)));
            double read = estimate.entries() + (FETCH_ROWS - 1) * estimate.rows();
            return Statistics.ANALYZED.rows(table) * read <= ROWS_MAX;
        }
        boolean fetches = !scan.access().index().primary() && !scan.isIndexOnly();
        double entriesMax = fetches ? ROWS_MAX / FETCH_ROWS : ROWS_MAX;
        return limited(values) <= entriesMax || entries(values) <= entriesMax;
    }

    private double limited(@Nullable Object[] values) {
        if (limit == null) {
            return Double.POSITIVE_INFINITY;
        }
        return count(limit.limit(), values)
                + (limit.offset() == null ? 0 : count(limit.offset(), values));
    }

    private static double count(@Nullable Scalar scalar, @Nullable Object[] values) {
        Expr count = scalar == null ? null : ParameterValues.put(scalar.expr(), values);
        if (count instanceof Expr.Cast cast && cast.operand().type().kind().isInteger()) {
            count = cast.operand();
        }
        return count instanceof Expr.Constant constant && constant.value() instanceof Number number
                ? number.doubleValue()
                : Double.POSITIVE_INFINITY;
    }

    private double entries(@Nullable Object[] values) {
        List<Expr> conditions = new ArrayList<>();
        for (Expr condition : scan.access().conditions()) {
            conditions.add(ParameterValues.put(condition, values));
        }
        double rows = Statistics.ANALYZED.rows(table);
        return conditions.isEmpty() ? rows : rows * new Selectivity(this).ofAll(conditions);
    }

    @Override
    public @Nullable AnalyzedColumn of(int slot) {
        return AnalyzedColumn.of(this, table, slot);
    }

    @Override
    public double distinctByKey(int slot) {
        return 0;
    }

    @Override
    public @Nullable Double byTerms(Expr conjunct) {
        return null;
    }
}
