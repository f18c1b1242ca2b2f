package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.type.SqlArray;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// Finds the columns that must not be NULL for a condition to hold. An outer join that pads one of them with NULL
/// below that condition is an inner join.
public final class NullRejection {
    private NullRejection() {}

    /// The slots of which any one, if NULL, keeps the condition from being true.
    public static BitSet of(Expr condition) {
        return preventing(condition, true);
    }

    /// Returns whether a condition cannot be true if all slots of a range are NULL.
    public static boolean rejectsAll(Expr condition, int fromSlot, int toSlot) {
        Predicate<Expr> rejects = each -> rejectsAll(each, fromSlot, toSlot);
        return switch (condition) {
            case Expr.And and -> and.children().stream().anyMatch(rejects);
            case Expr.Or or -> or.children().stream().allMatch(rejects);
            default -> !of(condition).get(fromSlot, toSlot).isEmpty();
        };
    }

    /// Returns the kind of join that leaves out the padded rows that would be rejected.
    ///
    /// @param needsLeft whether rows are rejected whose left side is padded; likewise `needsRight`
    public static JoinKind reduced(JoinKind kind, boolean needsLeft, boolean needsRight) {
        return switch (kind) {
            case INNER, SEMI, ANTI -> kind;
            case LEFT -> needsRight ? JoinKind.INNER : kind;
            case RIGHT -> needsLeft ? JoinKind.INNER : kind;
            case FULL ->
                    needsLeft
                            ? reduced(JoinKind.LEFT, needsLeft, needsRight)
                            : needsRight ? JoinKind.RIGHT : kind;
        };
    }

    /// Returns the slots of which any one, if NULL, keeps a condition from having an outcome.
    private static BitSet preventing(Expr condition, boolean outcome) {
        Function<Expr, BitSet> ofOperand = each -> preventing(each, outcome);
        return switch (condition) {
            case Expr.And and ->
                    outcome ? union(and.children(), ofOperand) : common(and, ofOperand);
            case Expr.Or or -> outcome ? common(or, ofOperand) : union(or.children(), ofOperand);
            case Expr.Not not -> preventing(not.operand(), !outcome);
            case Expr.IsNull test when test.negated() == outcome -> strictSlots(test.operand());
            case Expr.IsTruth test when test.negated() != outcome ->
                    preventing(test.operand(), test.truth());
            // Over an empty array, ANY is false and ALL is true even for a NULL.
            case Expr.QuantifiedArray each when each.operator().strict() && each.all() != outcome ->
                    union(each.children(), NullRejection::strictSlots);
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
            case Expr.QuantifiedArray each ->
                    each.operator().strict() && hasElements(each.array())
                            ? union(each.children(), NullRejection::strictSlots)
                            : strictSlots(each.array());
            default -> new BitSet();
        };
    }

    private static boolean hasElements(Expr array) {
        return switch (array) {
            case Expr.Constant(SqlArray elements, _) -> elements.size() > 0;
            // An array of empty arrays is empty.
            case Expr.ArrayOf list ->
                    !list.children().isEmpty() && !list.children().getFirst().type().isArray();
            default -> false;
        };
    }

    private static BitSet common(Expr junction, Function<Expr, BitSet> slotsOf) {
        BitSet slots = Exprs.slots(junction);
        junction.children().forEach(operand -> slots.and(slotsOf.apply(operand)));
        return slots;
    }

    private static BitSet union(List<Expr> operands, Function<Expr, BitSet> slotsOf) {
        BitSet slots = new BitSet();
        operands.forEach(operand -> slots.or(slotsOf.apply(operand)));
        return slots;
    }
}
