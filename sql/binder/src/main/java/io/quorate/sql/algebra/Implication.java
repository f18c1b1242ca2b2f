package io.quorate.sql.algebra;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.value.Datums;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether conditions that hold for a row imply another one: what an index with a predicate must know
/// before it is used. Finds what is the same, `IS NOT NULL` behind strict operators, and bounds,
/// through AND, OR and IN.
public final class Implication {
    /// Longer lists are only compared as sets, as comparing each pair is quadratic.
    private static final int EXPANDED_LIST_MAX = 100;

    private Implication() {}

    /// @param given conditions that all hold
    public static boolean holds(List<Expr> given, Expr wanted) {
        return Exprs.conjuncts(wanted).stream().allMatch(each -> follows(Exprs.and(given), each));
    }

    private static boolean follows(Expr given, Expr goal) {
        if (given.equals(goal)) {
            return true;
        }
        Expr known = simplified(given);
        Expr wanted = simplified(goal);
        if (wanted instanceof Expr.And) {
            return wanted.children().stream().allMatch(each -> follows(known, each));
        }
        if (known instanceof Expr.Or) {
            return known.children().stream().allMatch(each -> follows(each, wanted));
        }
        return (known instanceof Expr.And
                        && known.children().stream().anyMatch(each -> follows(each, wanted)))
                || (wanted instanceof Expr.Or
                        && wanted.children().stream().anyMatch(each -> follows(known, each)))
                || implies(known, wanted);
    }

    /// One spelling for conditions that are true for the same rows.
    private static Expr simplified(Expr condition) {
        return switch (condition) {
            case Expr.IsTruth test when !test.negated() ->
                    test.truth() ? test.operand() : new Expr.Not(test.operand());
            case Expr.Call call
                    when (call.callee().isOperator("=") || call.callee().isOperator("<>"))
                            && call.children().getLast()
                                    instanceof Expr.Constant(Boolean value, SqlType _) ->
                    value == call.callee().isOperator("=")
                            ? call.children().getFirst()
                            : new Expr.Not(call.children().getFirst());
            case Expr.InList list
                    when !list.negated() && list.values().size() <= EXPANDED_LIST_MAX ->
                    anyOf(list.equality(), list.operand(), list.values());
            case Expr.QuantifiedArray any
                    when !any.all()
                            && any.array() instanceof Expr.ArrayOf array
                            && array.children().size() <= EXPANDED_LIST_MAX
                            && array.children().stream().noneMatch(each -> each.type().isArray()) ->
                    anyOf(any.operator(), any.left(), array.children());
            default -> condition;
        };
    }

    private static Expr anyOf(Callee operator, Expr operand, List<Expr> values) {
        return new Expr.Or(
                values.stream()
                        .<Expr>map(value -> new Expr.Call(operator, List.of(operand, value)))
                        .toList());
    }

    private static boolean implies(Expr known, Expr wanted) {
        if (known.equals(wanted)) {
            return true;
        }
        if (known instanceof Expr.InList some
                && wanted instanceof Expr.InList all
                && some.negated() == all.negated()
                && some.equality().equals(all.equality())
                && some.operand().equals(all.operand())) {
            return some.negated()
                    ? new HashSet<>(some.values()).containsAll(all.values())
                    : new HashSet<>(all.values()).containsAll(some.values());
        }
        if (!(known instanceof Expr.Call call) || call.callee().operator() == null) {
            return false;
        }
        if (wanted instanceof Expr.IsNull isNull && isNull.negated()) {
            return isNull.operand().type().kind() != TypeKind.RECORD
                    && call.callee().strict()
                    && call.children().stream()
                            .anyMatch(each -> isNullWith(each, isNull.operand()));
        }
        return isComparison(call)
                && wanted instanceof Expr.Call other
                && isComparison(other)
                && call.children().getFirst().equals(other.children().getFirst())
                && call.children().get(1) instanceof Expr.Constant value
                && other.children().get(1) instanceof Expr.Constant bound
                && bounds(call, value, other, bound);
    }

    /// Whether the operand is the value or a cast of it, which keeps a NULL.
    private static boolean isNullWith(Expr operand, Expr value) {
        return operand.equals(value)
                || (operand instanceof Expr.Cast cast && isNullWith(cast.operand(), value));
    }

    private static boolean isComparison(Expr.Call call) {
        return call.callee().operator() != null
                && call.children().size() == 2
                && List.of("=", "<", "<=", ">", ">=").contains(call.callee().operator().symbol());
    }

    /// Whether `x known value` implies `x wanted bound`.
    private static boolean bounds(
            Expr.Call known, Expr.Constant value, Expr.Call wanted, Expr.Constant bound) {
        Integer order = compare(value, bound);
        // Beside a `timestamptz`, the order of a date and a timestamp depends on the time zone.
        if (order == null || !Exprs.isImmutable(known) || !Exprs.isImmutable(wanted)) {
            return false;
        }
        boolean equal = known.callee().isOperator("=");
        boolean strict = known.callee().isOperator(">") || known.callee().isOperator("<");
        boolean up = equal || known.callee().isOperator(">") || known.callee().isOperator(">=");
        boolean down = equal || known.callee().isOperator("<") || known.callee().isOperator("<=");
        if (wanted.callee().isOperator(">")) {
            return up && (order > 0 || order == 0 && strict);
        }
        if (wanted.callee().isOperator(">=")) {
            return up && order >= 0;
        }
        if (wanted.callee().isOperator("<")) {
            return down && (order < 0 || order == 0 && strict);
        }
        return wanted.callee().isOperator("<=") ? down && order <= 0 : equal && order == 0;
    }

    /// Null if either is NULL, or their types have no common order.
    private static @Nullable Integer compare(Expr.Constant left, Expr.Constant right) {
        Object a = left.value();
        Object b = right.value();
        if (a == null || b == null) {
            return null;
        }
        TypeKind first = left.type().kind();
        TypeKind second = right.type().kind();
        if (first == TypeKind.DATE && second == TypeKind.TIMESTAMP) {
            return Long.compare(DateTimes.comparedAsTimestamp((Long) a), (Long) b);
        }
        if (first == TypeKind.TIMESTAMP && second == TypeKind.DATE) {
            return Long.compare((Long) a, DateTimes.comparedAsTimestamp((Long) b));
        }
        return left.type().sameTypeAs(right.type()) || (first.isInteger() && second.isInteger())
                ? Datums.compare(left.type(), a, b)
                : null;
    }
}
