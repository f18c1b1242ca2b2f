package io.quorate.sql.catalog.statistics;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether two analyses of a table are so close that plans made with one serve the other.
public final class StatisticsDrift {
    private static final double ROWS_FACTOR_MAX = 1.25;
    private static final double FACTOR_MAX = 2;

    /// The fraction of the rows by which the estimate for `column < value` may move.
    private static final double SHIFT_MAX = 0.25;

    /// Sampling alone changes the frequency of a value by about this fraction of the rows.
    private static final double SHARE_NOISE = 0.005;

    private StatisticsDrift() {}

    /// @param types of the columns by their ids; null for a dropped one
    public static boolean isSmall(
            TableStatistics before, TableStatistics after, IntFunction<@Nullable SqlType> types) {
        if (!areWithin(before.rows(), after.rows(), ROWS_FACTOR_MAX)
                || before.columns().size() != after.columns().size()
                || before.terms().size() != after.terms().size()) {
            return false;
        }
        for (ColumnStatistics column : before.columns()) {
            ColumnStatistics later = after.column(column.columnId());
            SqlType type = types.apply(column.columnId());
            if (later == null
                    || type == null
                    || !areClose(column, later, (a, b) -> Datums.compare(type, a, b))) {
                return false;
            }
        }
        return before.terms().stream()
                .allMatch(
                        terms -> after.terms().stream().anyMatch(later -> areClose(terms, later)));
    }

    private static boolean areClose(TermStatistics before, TermStatistics after) {
        return before.columnId() == after.columnId()
                && before.operatorClass().equals(after.operatorClass())
                && areClose(
                        before.common(), before.otherShare(), after.common(), after.otherShare());
    }

    private static boolean areClose(
            ColumnStatistics before, ColumnStatistics after, Comparator<Object> order) {
        return areWithin(before.distinct(), after.distinct(), FACTOR_MAX)
                && areClose(before.nullShare(), after.nullShare())
                && areClose(1 - before.nullShare(), 1 - after.nullShare())
                && areClose(
                        shares(before, order),
                        otherShare(before),
                        shares(after, order),
                        otherShare(after))
                && shift(before, after, order) <= SHIFT_MAX;
    }

    private static <V> boolean areClose(
            Map<V, Double> before, double otherBefore, Map<V, Double> after, double otherAfter) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .allMatch(value ->
                        areClose(
                                before.getOrDefault(value, otherBefore),
                                after.getOrDefault(value, otherAfter)));
    }

    private static boolean areClose(double share, double other) {
        return areWithin(share + SHARE_NOISE, other + SHARE_NOISE, FACTOR_MAX);
    }

    private static boolean areWithin(double one, double other, double factor) {
        return Math.max(one, other) <= factor * Math.min(one, other);
    }

    private static Map<Object, Double> shares(ColumnStatistics column, Comparator<Object> order) {
        Map<Object, Double> shares = new TreeMap<>(order);
        column.common().forEach(each -> shares.put(each.value(), each.share()));
        return shares;
    }

    /// The average frequency of a value that is not common.
    private static double otherShare(ColumnStatistics column) {
        return (1 - column.nullShare() - column.commonShare())
                / Math.max(1, column.distinct() - column.common().size());
    }

    /// The largest distance between the two cumulative distributions.
    private static double shift(
            ColumnStatistics before, ColumnStatistics after, Comparator<Object> order) {
        Map<Object, Double> changes = new TreeMap<>(order);
        addShares(before, -1, changes);
        addShares(after, 1, changes);
        double sum = 0;
        double shift = 0;
        for (double change : changes.values()) {
            sum += change;
            shift = Math.max(shift, Math.abs(sum));
        }
        return shift;
    }

    /// Each bound stands for an equal part of the histogram's rows.
    private static void addShares(ColumnStatistics column, int sign, Map<Object, Double> sums) {
        column.common().forEach(each -> sums.merge(each.value(), sign * each.share(), Double::sum));
        double rest = 1 - column.nullShare() - column.commonShare();
        for (Object bound : column.bounds()) {
            sums.merge(bound, sign * rest / column.bounds().size(), Double::sum);
        }
    }
}
