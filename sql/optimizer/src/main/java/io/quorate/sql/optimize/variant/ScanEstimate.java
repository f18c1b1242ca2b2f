package io.quorate.sql.optimize.variant;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.range.TextPrefixes;
import io.quorate.sql.optimize.statistics.AnalyzedColumn;
import io.quorate.sql.optimize.statistics.HighestValues;
import io.quorate.sql.optimize.statistics.Selectivity;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.type.SqlArray;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates the conditions of one scan for the values of a run. Immutable.
final class ScanEstimate implements Selectivity.Columns {
    /// All smaller estimates are one class.
    private static final double ROWS_MIN = 16;

    /// Where an index leaves no more rows, the other conditions are not worth estimating.
    private static final double SHORT_SCAN_ROWS = 256;

    /// How many times as frequent as the average a value may be, or as rare, in a column that counts as uniform.
    private static final double SKEW_MAX = 4;

    private final Rel.Scan scan;
    private final TableDescriptor table;
    private final double tableRows;
    private final HighestValues highestValues;
    private final boolean hasTerms;

    // The conjuncts that values matter to, grouped by the columns that they read.
    private final List<Expr> indexed = new ArrayList<>();
    private final List<Expr> filters = new ArrayList<>();

    /// The patterns and `= ANY` among the indexed ones.
    private final List<Expr> seeks = new ArrayList<>();

    ScanEstimate(TableRead read, Statistics statistics) {
        scan = read.scan();
        table = read.requireTable();
        tableRows = statistics.rows(table);
        highestValues = statistics.highestValues();
        hasTerms = read.hasTerms();
        Map<BitSet, List<Expr>> groups = new LinkedHashMap<>();
        for (Expr conjunct : read.conjuncts()) {
            if (!Exprs.containsSubquery(conjunct)) {
                groups.computeIfAbsent(Exprs.slots(conjunct), _ -> new ArrayList<>()).add(conjunct);
            }
        }
        boolean isShort = false;
        for (List<Expr> group : groups.values()) {
            Expr condition = Exprs.and(group);
            boolean isIndexed =
                    read.paths().stream()
                            .anyMatch(path -> !Collections.disjoint(path.conditions(), group));
            if ((isIndexed && addSeeks(condition))
                    || group.stream().anyMatch(this::tellsValuesApart)) {
                (isIndexed ? indexed : filters).add(condition);
            } else {
                isShort |= isIndexed && rows(condition) <= SHORT_SCAN_ROWS;
            }
        }
        if (isShort) {
            filters.clear();
        }
    }

    /// The power of four that a count reaches up to.
    static int magnitude(double count) {
        return (Long.SIZE + 1 - Long.numberOfLeadingZeros(Math.max(1, (long) count) - 1)) / 2;
    }

    boolean dependsOnValues() {
        return !indexed.isEmpty() || !filters.isEmpty();
    }

    void collectParameters(Set<Expr.Parameter> found) {
        indexed.forEach(each -> Parameters.collect(each, found));
        filters.forEach(each -> Parameters.collect(each, found));
    }

    /// Adds as many numbers for any values.
    void classify(@Nullable Object[] values, List<Integer> magnitudes) {
        boolean isShort = false;
        for (Expr condition : indexed) {
            double rows = rows(Parameters.folded(condition, values));
            isShort |= rows <= SHORT_SCAN_ROWS;
            magnitudes.add(magnitude(rows));
        }
        for (Expr condition : filters) {
            magnitudes.add(isShort ? 0 : magnitude(rows(Parameters.folded(condition, values))));
        }
        for (Expr seek : seeks) {
            magnitudes.add(
                    switch (Parameters.folded(seek, values)) {
                        case Expr.QuantifiedArray(_, _, _, Constant(SqlArray array, _)) ->
                                magnitude(Math.max(ROWS_MIN, array.size()));
                        case Expr.Call call -> TextPrefixes.requiredBy(call).isEmpty() ? 0 : 1;
                        default -> 0;
                    });
        }
    }

    private double rows(Expr condition) {
        return Math.max(ROWS_MIN, tableRows * new Selectivity(this).of(condition));
    }

    private boolean addSeeks(Expr expr) {
        boolean found =
                (expr instanceof Expr.QuantifiedArray
                                || (expr instanceof Expr.Call call && TextPrefixes.isMatch(call)))
                        && Parameters.decide(expr.children().getLast());
        if (found) {
            seeks.add(expr);
        }
        for (Expr child : expr.children()) {
            found |= addSeeks(child);
        }
        return found;
    }

    private boolean tellsValuesApart(Expr conjunct) {
        if (!Parameters.occurIn(conjunct) || Exprs.slots(conjunct).isEmpty()) {
            return false;
        }
        if (conjunct instanceof Expr.And || conjunct instanceof Expr.Or) {
            return conjunct.children().stream().anyMatch(this::tellsValuesApart);
        }
        if (conjunct instanceof Expr.InList
                || (conjunct instanceof Expr.Call call && call.callee().isOperator("="))) {
            Expr operand = conjunct.children().getFirst();
            if ((operand instanceof Expr.Cast cast && cast.coercion().isIdentity()
                            ? cast.operand()
                            : operand)
                    instanceof Expr.ColumnRef column) {
                AnalyzedColumn known = of(column.slot());
                return known != null && isSkewed(known.statistics());
            }
        }
        return hasTerms || table.statistics() != null;
    }

    private boolean isSkewed(ColumnStatistics column) {
        double average = (1 - column.nullShare()) / Math.max(1, column.distinct());
        double others = column.distinct() - column.common().size();
        double left = 1 - column.nullShare() - column.commonShare();
        // Where all values are common ones, any other is in no row.
        return isFar(others >= 1 ? left / others : 0, average)
                || column.common().stream().anyMatch(common -> isFar(common.share(), average));
    }

    private boolean isFar(double share, double average) {
        double larger = Math.max(share, average);
        return larger > SKEW_MAX * Math.min(share, average)
                && larger * tableRows > SKEW_MAX * ROWS_MIN;
    }

    @Override
    public @Nullable AnalyzedColumn of(int slot) {
        return AnalyzedColumn.of(this, table, slot, highestValues);
    }

    @Override
    public double distinctByKey(int slot) {
        return 0;
    }

    @Override
    public @Nullable Double byTerms(Expr conjunct) {
        return hasTerms ? new TableRead(scan).termSelectivity(conjunct) : null;
    }
}
