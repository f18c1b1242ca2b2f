package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.normalize.Parameters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ORDER BY, LIMIT and OFFSET of one query block.
public record SortSpec(List<SortKey> keys, @Nullable Expr limit, @Nullable Expr offset) {
    /// The fraction of rows that a LIMIT or OFFSET is assumed to cover when its value is not a constant.
    private static final double UNKNOWN_FRACTION = 0.1;

    public boolean isLimited() {
        return limit != null || offset != null;
    }

    public List<Order> order() {
        return keys.stream()
                .map(key ->
                        new Order(
                                new Expr.ColumnRef(key.slot(), key.type()),
                                key.descending(),
                                key.nullsFirst()))
                .toList();
    }

    /// Whether its rows have this order.
    public boolean delivers(List<Order> order) {
        return order.size() <= keys.size() && order().subList(0, order.size()).equals(order);
    }

    /// About how many rows it returns.
    public double outputRows(double inputRows) {
        return Math.clamp(count(limit, inputRows, inputRows), 1, inputRows);
    }

    /// About which fraction of its input it reads, skipped rows included.
    public double fractionRead(double inputRows) {
        double read = count(limit, inputRows, inputRows) + count(offset, inputRows, 0);
        return Math.clamp(read, 1, inputRows) / inputRows;
    }

    /// Whether it has a LIMIT that is expected to be NULL or above this many rows.
    public boolean hasLimitAbove(double rows) {
        return limit != null && count(limit, 0, Double.POSITIVE_INFINITY) > rows;
    }

    private static double count(@Nullable Expr count, double rows, double ifNull) {
        if (count != null && Parameters.expected(count) instanceof Expr.Constant constant) {
            return constant.value() instanceof Long value ? value.doubleValue() : ifNull;
        }
        return count == null ? ifNull : rows * UNKNOWN_FRACTION;
    }
}
