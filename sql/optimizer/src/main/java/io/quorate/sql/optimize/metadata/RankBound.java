package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// An upper bound that a filter puts on the row number or rank of a window without partitions.
///
/// @param call the position of the row number or rank among the window's calls
/// @param bound an integer with one value in the statement
public record RankBound(Rel.Window window, int call, Expr bound) {
    /// Null if the condition has none, or the filter's input is no such window.
    public static @Nullable RankBound of(RelNode filter, Expr condition) {
        if (!(Nodes.logical(filter.getInput(0)) instanceof AlgebraRel algebra)
                || !(algebra.operator() instanceof Rel.Window window)
                || !window.partition().isEmpty()) {
            return null;
        }
        int width = window.input().types().size();
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            for (int side = 0; side < 2; side++) {
                if (isUpperBound(conjunct, side)
                        && conjunct.children().get(side) instanceof Expr.ColumnRef column
                        && column.slot() >= width
                        && window.calls().get(column.slot() - width).isRanking()) {
                    return new RankBound(
                            window, column.slot() - width, conjunct.children().get(1 - side));
                }
            }
        }
        return null;
    }

    /// About which fraction of the window's rows lies within the bound, if few of them tie.
    public double fraction(double rows) {
        return new SortSpec(List.of(), bound, null).fractionRead(rows);
    }

    /// Whether the conjunct keeps one operand at or below a fixed integer.
    private static boolean isUpperBound(Expr conjunct, int side) {
        return conjunct instanceof Expr.Call comparison
                && (side == 0 ? Stream.of("=", "<", "<=") : Stream.of("=", ">", ">="))
                        .anyMatch(comparison.callee()::isOperator)
                && comparison.children().get(1 - side).type().kind().isInteger()
                && EqualityList.isFixed(comparison.children().get(1 - side));
    }
}
