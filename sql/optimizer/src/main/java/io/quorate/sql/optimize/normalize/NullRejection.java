package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;

/// Finds the columns that must not be NULL for a condition to hold. An outer join that pads one of them with NULL
/// below that condition is an inner join.
public final class NullRejection {
    private NullRejection() {}

    /// The slots of which any one, if NULL, keeps the condition from being true.
    public static BitSet of(Expr condition) {
        return switch (condition) {
            case Expr.And and -> union(and.children(), NullRejection::of);
            case Expr.Or or -> {
                BitSet common = Exprs.slots(or);
                or.children().forEach(branch -> common.and(of(branch)));
                yield common;
            }
            case Expr.IsNull test when test.negated() -> strictSlots(test.operand());
            case Expr.IsTruth test when !test.negated() -> strictSlots(test.operand());
            default -> strictSlots(condition);
        };
    }

    /// The slots of which any one, if NULL, makes the expression NULL.
    public static BitSet strictSlots(Expr expr) {
        return switch (expr) {
            case Expr.ColumnRef column -> Exprs.slots(column);
            case Expr.Call call when call.callee().strict() ->
                    union(call.children(), NullRejection::strictSlots);
            case Expr.Cast cast -> strictSlots(cast.operand());
            case Expr.Not not -> strictSlots(not.operand());
            case Expr.InList list when list.equality().strict() -> strictSlots(list.operand());
            default -> new BitSet();
        };
    }

    private static BitSet union(List<Expr> operands, Function<Expr, BitSet> slotsOf) {
        BitSet slots = new BitSet();
        operands.forEach(operand -> slots.or(slotsOf.apply(operand)));
        return slots;
    }
}
