package io.quorate.sql.optimize.statistics;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// How many groups rows fall into: as many as their keys have different values together.
public final class GroupCount {
    /// Rows of a group at the least, where nothing is known of a key.
    private static final double GROUP_ROWS = 10;

    /// How many values such a key has; PostgreSQL's guess (`DEFAULT_NUM_DISTINCT`).
    private static final double UNKNOWN_VALUES = 200;

    /// What a region reads for one request, about.
    private static final double REQUEST_ROWS = 25_000;

    private final Selectivity.Columns columns;

    /// The keys that come from each table.
    private final List<List<AnalyzedColumn>> tables = new ArrayList<>();

    private double combinations = 1;
    private boolean isKnown = true;

    private GroupCount(Selectivity.Columns columns) {
        this.columns = columns;
    }

    /// @param fractionScanned the fraction of its table's rows that a column's scan returns
    /// @param rows of the input
    public static double of(
            List<Expr> keys,
            Selectivity.Columns columns,
            ToDoubleFunction<AnalyzedColumn> fractionScanned,
            double rows) {
        if (keys.isEmpty()) {
            return 1;
        }
        GroupCount count = new GroupCount(columns);
        keys.forEach(count::add);
        double ofOneTable = 1;
        for (List<AnalyzedColumn> table : count.tables) {
            double tableRows = Math.max(1, table.getFirst().ofTable().rows());
            double values = valuesOf(table, tableRows);
            double fraction = Math.min(1, fractionScanned.applyAsDouble(table.getFirst()));
            count.combinations *= sampled(values, tableRows, fraction);
            ofOneTable =
                    Math.max(
                            ofOneTable,
                            sampled(values, tableRows, Math.min(fraction, rows / tableRows)));
        }
        double groups = Math.max(Math.min(ofOneTable, rows), seen(count.combinations, rows));
        return Math.max(1, count.isKnown ? groups : Math.min(groups, rows / GROUP_ROWS));
    }

    /// How many groups there are in all if each region groups the rows of each request for itself.
    ///
    /// @param groups of all rows together
    /// @param rows that are grouped, of those of the table
    public static double inParts(double groups, double rows, double tableRows) {
        double parts = requests(tableRows);
        return Math.max(1, Math.min(rows, parts * sampled(groups, rows, 1 / parts)));
    }

    /// How many requests it takes to have regions read a table.
    public static double requests(double tableRows) {
        return Math.ceil(Math.max(1, tableRows / REQUEST_ROWS));
    }

    /// How many of the possible values some rows have, if each has any of them with the same chance.
    private static double seen(double possible, double rows) {
        return Math.clamp(possible * -Math.expm1(-rows / possible), 1, Math.max(1, rows));
    }

    private void add(Expr key) {
        BitSet slots = Exprs.slots(key);
        if (slots.isEmpty()) {
            return;
        }
        AnalyzedColumn known = slots.cardinality() == 1 ? columns.of(slots.nextSetBit(0)) : null;
        if (known == null) {
            isKnown = false;
            combinations *= UNKNOWN_VALUES;
        } else if (key instanceof Expr.ColumnRef) {
            tableOf(known).add(known);
        } else {
            combinations *= Math.max(1, known.shares().distinctOf(key));
        }
    }

    private List<AnalyzedColumn> tableOf(AnalyzedColumn column) {
        for (List<AnalyzedColumn> table : tables) {
            if (table.getFirst().source() == column.source()) {
                return table;
            }
        }
        List<AnalyzedColumn> table = new ArrayList<>();
        tables.add(table);
        return table;
    }

    /// There are no more combinations than rows in the table, and as many where a key is among the columns.
    private static double valuesOf(List<AnalyzedColumn> keys, double tableRows) {
        if (AnalyzedColumn.areUnique(
                keys.getFirst().table(), keys.stream().map(AnalyzedColumn::columnId).toList())) {
            return tableRows;
        }
        double values = 1;
        for (AnalyzedColumn key : keys) {
            values *= Math.max(1, key.statistics().distinct());
        }
        values = Math.min(tableRows, values);
        return keys.size() == 1 ? values : seen(values, tableRows);
    }

    /// How many of a table's values a fraction of its rows has. Unlike in [#seen], no row is drawn twice.
    private static double sampled(double values, double tableRows, double fraction) {
        return Math.max(1, values * (1 - Math.pow(1 - fraction, tableRows / values)));
    }
}
