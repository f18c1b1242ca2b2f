package io.quorate.sql.catalog.statistics;

import java.util.List;

/// What was found in a column when its table was analysed. Values are as in rows, of the column's type.
///
/// @param columnId number of the column
/// @param nullShare of the rows
/// @param distinct about how many different values there are, NULL aside
/// @param width average bytes of a value
/// @param common the values that more rows have than average, most common first
/// @param bounds cut the other values into parts of equal size, in ascending order; empty where there are
///     too few or where the type has no order
public record ColumnStatistics(
        int columnId,
        double nullShare,
        double distinct,
        int width,
        List<Common> common,
        List<Object> bounds) {
    public ColumnStatistics {
        common = List.copyOf(common);
        bounds = List.copyOf(bounds);
    }

    /// @param share of all rows
    public record Common(Object value, double share) {}

    /// The share of rows whose value is among [#common()].
    public double commonShare() {
        return common.isEmpty() ? 0 : common.stream().mapToDouble(Common::share).sum();
    }
}
