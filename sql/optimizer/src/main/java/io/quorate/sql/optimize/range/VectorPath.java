package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.type.embedding.Distance;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A vector index that holds all rows of a read which have a distance.
///
/// @param indexed its column or expression, over the table's row
/// @param predicate the conjuncts of a partial index
/// @param rest the conjuncts of the read that its predicate does not imply
public record VectorPath(
        IndexDescriptor index, Expr indexed, List<Expr> predicate, List<Expr> rest) {
    /// Whether the expression is a call of a distance operator.
    public static boolean isDistance(Expr expr) {
        return expr instanceof Expr.Call call
                && Arrays.stream(Distance.values())
                        .map(Distance::operator)
                        .anyMatch(call.callee()::isOperator);
    }

    /// The other operand, if the expression is the index's distance from a value that no row affects; otherwise null.
    public @Nullable Expr queryOf(Expr distance) {
        if (!(distance instanceof Expr.Call call)
                || call.callee().oid() != VectorEntries.orderingOf(index).function()) {
            return null;
        }
        for (int side = 0; side < 2; side++) {
            Expr other = call.children().get(1 - side);
            if (isIndexed(call.children().get(side)) && Exprs.isRowless(other)) {
                return other;
            }
        }
        return null;
    }

    private boolean isIndexed(Expr operand) {
        return operand.equals(indexed)
                || (operand instanceof Expr.Cast cast
                        && cast.coercion().isIdentity()
                        && isIndexed(cast.operand()));
    }
}
