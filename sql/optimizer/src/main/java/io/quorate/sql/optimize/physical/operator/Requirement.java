package io.quorate.sql.optimize.physical.operator;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What an operator requires of the rows of its input.
///
/// @param order over the input's row; empty if any will do
/// @param fraction how much of the input is expected to be read, above 0 and at most 1. A LIMIT makes it
///     small, which favours plans that return their first rows early
/// @param accuracy whether a vector index may supply that order or, without one, the order of a sort or window below
public record Requirement(List<Order> order, double fraction, Accuracy accuracy) {
    /// All rows, in any order.
    public static final Requirement NONE = new Requirement(List.of(), 1);

    public Requirement {
        accuracy = order.isEmpty() && accuracy.page() == null ? Accuracy.EXACT : accuracy;
    }

    public Requirement(List<Order> order, double fraction) {
        this(order, fraction, Accuracy.EXACT);
    }

    public boolean isOrdered() {
        return !order.isEmpty();
    }

    public boolean isApproximate() {
        return accuracy.isApproximate();
    }

    /// Returns this requirement for the input of an operator that drops, adds or merges rows.
    public Requirement withoutPage() {
        return new Requirement(order, fraction, accuracy.withoutPage());
    }

    /// Whether the order has one key, which could be a distance with the nearest rows first.
    public boolean mayBeByDistance() {
        return order.size() == 1
                && order.getFirst().key().type().sameTypeAs(SqlType.FLOAT8)
                && !order.getFirst().descending()
                && !order.getFirst().nullsFirst();
    }

    public Requirement unordered() {
        return new Requirement(List.of(), fraction);
    }

    /// The order as sort keys; null unless all its keys are columns.
    public @Nullable List<SortKey> sortKeys() {
        List<SortKey> keys = new ArrayList<>();
        for (Order each : order) {
            if (!(each.key() instanceof Expr.ColumnRef column)) {
                return null;
            }
            keys.add(
                    new SortKey(
                            column.slot(), column.type(), each.descending(), each.nullsFirst()));
        }
        return keys;
    }

    /// Without the keys that are the same in all rows, such as a CASE that was folded to NULL.
    public Requirement withoutConstants() {
        return new Requirement(
                order.stream()
                        .filter(each ->
                                !(each.key() instanceof Expr.Leaf)
                                        || each.key() instanceof Expr.ColumnRef)
                        .toList(),
                fraction,
                accuracy);
    }

    /// Whether the order reads only columns below this slot.
    public boolean isWithin(int width) {
        return order.stream().allMatch(each -> Exprs.slots(each.key()).length() <= width);
    }

    /// An order that meets this requirement and makes rows with equal keys adjacent; null if there is none.
    public @Nullable Requirement groupedBy(List<Expr> keys) {
        Set<Expr> missing = new LinkedHashSet<>(keys);
        for (Order each : order) {
            if (!missing.isEmpty() && !keys.contains(each.key())) {
                return null;
            }
            missing.remove(each.key());
        }
        boolean descending = isOrdered() && order.getLast().descending();
        List<Order> extended = new ArrayList<>(order);
        missing.forEach(key -> extended.add(new Order(key, descending, descending)));
        return new Requirement(extended, fraction);
    }

    /// As [#groupedBy], for an operator that only tests neighbours for equality: a string may be in any deterministic
    /// collation's order.
    public @Nullable Requirement withAdjacent(List<Expr> keys) {
        List<Expr> sorted = new ArrayList<>(keys);
        for (Order each : order) {
            if (!keys.contains(each.key())) {
                Collections.replaceAll(sorted, CollatedExprs.withoutKey(each.key()), each.key());
            }
        }
        Requirement plain = groupedBy(keys);
        return plain != null ? plain : groupedBy(sorted);
    }

    public Requirement mapKeys(UnaryOperator<Expr> mapping) {
        return new Requirement(
                order.stream()
                        .map(each ->
                                new Order(
                                        mapping.apply(each.key()),
                                        each.descending(),
                                        each.nullsFirst()))
                        .toList(),
                fraction,
                accuracy);
    }
}
