package io.quorate.sql.optimize.physical.operator;

import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import org.jspecify.annotations.Nullable;

/// Says how far an input may deviate from a required order. A vector index needs some leeway,
/// because it finds a few *late* rows only after it has returned farther ones. All rows come
/// whatever the accuracy, so it never changes their number.
///
/// @param isApproximate whether late rows may come out of order. The operator that asks for the
///     order then sorts the rows that it keeps
/// @param page the only rows that will be kept; null if they are not known
public record Accuracy(boolean isApproximate, @Nullable Page page) {
    public static final Accuracy EXACT = new Accuracy(false, null);
    public static final Accuracy APPROXIMATE = new Accuracy(true, null);

    /// The `limit` rows that follow the first `offset`.
    public record Page(Expr limit, @Nullable Expr offset) {}

    /// Returns the accuracy below a LIMIT. It has a page if the counts may be computed a second time.
    public static Accuracy ofLimit(Expr limit, @Nullable Expr offset) {
        return EqualityList.isFixed(limit) && (offset == null || EqualityList.isFixed(offset))
                ? new Accuracy(true, new Page(limit, offset))
                : APPROXIMATE;
    }

    /// Returns the accuracy below an operator that drops, adds or merges rows.
    public Accuracy withoutPage() {
        return isApproximate ? APPROXIMATE : EXACT;
    }
}
