package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Sets of column positions. No method changes its arguments.
public final class Slots {
    private Slots() {}

    public static BitSet all(int width) {
        BitSet slots = new BitSet();
        slots.set(0, width);
        return slots;
    }

    public static BitSet of(List<Expr> expressions) {
        BitSet slots = new BitSet();
        expressions.forEach(expression -> slots.or(Exprs.slots(expression)));
        return slots;
    }

    public static BitSet union(BitSet first, BitSet second) {
        BitSet union = (BitSet) first.clone();
        union.or(second);
        return union;
    }

    /// Whether the expression reads columns, and only those from `from` up to but excluding `to`.
    public static boolean isOn(Expr expr, int from, int to) {
        BitSet slots = Exprs.slots(expr);
        return !slots.isEmpty() && slots.nextSetBit(0) >= from && slots.length() <= to;
    }

    /// The expressions with NULL in place of those that are not wanted and have no side effect.
    public static List<Expr> pruned(List<Expr> expressions, BitSet wanted) {
        if (wanted.cardinality() >= expressions.size()) {
            return expressions;
        }
        List<Expr> pruned = new ArrayList<>();
        for (Expr expr : expressions) {
            pruned.add(
                    wanted.get(pruned.size()) || Exprs.hasSideEffects(expr)
                            ? expr
                            : Expr.Constant.nullOf(expr.type()));
        }
        return pruned;
    }

    /// Whether the expressions are the columns of a row of this width, in order.
    public static boolean isIdentity(List<Expr> expressions, int width) {
        for (int i = 0; i < expressions.size(); i++) {
            if (!(expressions.get(i) instanceof Expr.ColumnRef column) || column.slot() != i) {
                return false;
            }
        }
        return expressions.size() == width;
    }
}
