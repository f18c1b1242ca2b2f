package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.AvailableExtension;
import java.util.List;

/// A key of a top-N on its way down to a scan, where it may be an expression.
public record RankKey(Expr value, boolean descending, boolean nullsFirst) {
    public static List<RankKey> ofColumns(List<SortKey> keys) {
        return keys.stream()
                .map(key ->
                        new RankKey(
                                new Expr.ColumnRef(key.slot(), key.type()),
                                key.descending(),
                                key.nullsFirst()))
                .toList();
    }

    /// Returns the same key over the input of a projection.
    RankKey below(List<Expr> projection) {
        return new RankKey(Exprs.replaceColumns(value, projection), descending, nullsFirst);
    }

    SortKey at(int slot) {
        return new SortKey(slot, value.type(), descending, nullsFirst);
    }

    boolean isColumn() {
        return value instanceof Expr.ColumnRef;
    }

    /// Whether it calls a function or operator of the extension `vector`.
    boolean computesWithVectors() {
        return Exprs.any(
                value,
                each ->
                        each instanceof Expr.Call call
                                && AvailableExtension.owning(call.callee().oid())
                                        == AvailableExtension.VECTOR);
    }
}
