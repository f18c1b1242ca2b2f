package io.quorate.sql.algebra;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.value.Datums;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Whether conditions that hold for a row imply another one: what an index with a predicate must know
/// before it is used. Finds what is the same, `IS NOT NULL` behind strict operators, and bounds,
/// through AND, OR, IN, ANY and ALL.
public final class Implication {
    /// Longer lists of a goal are only compared as sets, as comparing each pair is quadratic.
    private static final int EXPANDED_LIST_MAX = 100;

    private Implication() {}

    /// @param given conditions that all hold
    public static boolean holds(List<Expr> given, Expr wanted) {
        return Exprs.conjuncts(wanted).stream().allMatch(each -> follows(Exprs.and(given), each));
    }

    private static boolean follows(Expr given, Expr goal) {
        Cancellation.step();
        if (implies(given, goal)) {
            return true;
        }
        Expr known = simplified(given, Integer.MAX_VALUE);
        Expr wanted = simplified(goal, EXPANDED_LIST_MAX);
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
                || ((known != given || wanted != goal) && implies(known, wanted));
    }

    /// One spelling for conditions that are true for the same rows.
    private static Expr simplified(Expr condition, int listMax) {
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
            case Expr.InList list when list.values().size() <= listMax -> {
                Callee operator = list.negated() ? list.equality().negated() : list.equality();
                yield operator == null
                        ? list
                        : compared(
                                list.operand(),
                                operator,
                                list.negated(),
                                list.values().size(),
                                list.values()::get);
            }
            case Expr.QuantifiedArray each
                    when each.array() instanceof Expr.ArrayOf(List<Expr> values, SqlType _)
                            && values.size() <= listMax
                            && values.stream().noneMatch(value -> value.type().isArray()) ->
                    compared(each.left(), each.operator(), each.all(), values.size(), values::get);
            case Expr.QuantifiedArray each
                    when each.array() instanceof Expr.Constant(SqlArray array, SqlType _)
                            && array.size() <= listMax ->
                    compared(
                            each.left(),
                            each.operator(),
                            each.all(),
                            array.size(),
                            i ->
                                    new Expr.Constant(
                                            array.get(i),
                                            each.operator().argumentTypes().getLast()));
            default -> condition;
        };
    }

    /// The comparisons are made as they are read, since most proofs end at the first.
    private static Expr compared(
            Expr operand, Callee operator, boolean all, int size, IntFunction<Expr> values) {
        List<Expr> comparisons =
                new AbstractList<>() {
                    @Override
                    public Expr get(int index) {
                        return new Expr.Call(operator, List.of(operand, values.apply(index)));
                    }

                    @Override
                    public int size() {
                        return size;
                    }
                };
        return all ? new Expr.And(comparisons) : new Expr.Or(comparisons);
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
        if (wanted instanceof Expr.IsNull(Expr value, boolean negated)
                && negated
                && value.type().kind() != TypeKind.RECORD
                && rejectsNull(known, value)) {
            return true;
        }
        Comparison given = Comparison.of(known);
        if (given == null) {
            return false;
        }
        Comparison goal = Comparison.of(wanted);
        // A comparison with NULL holds for no row.
        return given.value().value() == null
                || (goal != null && given.overKeyOf(goal).implies(goal.overKeyOf(given)));
    }

    /// Whether the condition is not true where the value is NULL.
    private static boolean rejectsNull(Expr condition, Expr value) {
        return switch (condition) {
            case Expr.InList list -> list.equality().strict() && isNullWith(list.operand(), value);
            // ALL holds for an empty array.
            case Expr.QuantifiedArray any ->
                    !any.all() && any.operator().strict() && isNullWith(any.left(), value);
            default -> isNullWith(condition, value);
        };
    }

    /// Whether the operand is the value, or is computed from it by casts and strict calls.
    private static boolean isNullWith(Expr operand, Expr value) {
        boolean isStrict =
                operand instanceof Expr.Cast
                        || (operand instanceof Expr.Call call
                                && call.callee().strict()
                                && (call.callee().operator() != null
                                        || call.children().size() == 1
                                        || CollatedExprs.functionOf(call) != null));
        return operand.equals(value)
                || (isStrict
                        && operand.children().stream().anyMatch(each -> isNullWith(each, value)));
    }

    /// A comparison with a constant, by whether it holds for operands below, at and above that.
    private record Comparison(
            Expr operand, Expr.Constant value, boolean below, boolean at, boolean above) {
        private static final Set<String> SYMBOLS = Set.of("=", "<>", "<", "<=", ">", ">=");

        static @Nullable Comparison of(Expr expr) {
            // Beside a `timestamptz`, the order of a date and a timestamp depends on the time zone.
            if (!(expr instanceof Expr.Call call)
                    || call.callee().operator() == null
                    || !SYMBOLS.contains(call.callee().operator().symbol())
                    || !Exprs.isImmutable(call)) {
                return null;
            }
            String symbol = call.callee().operator().symbol();
            boolean less = symbol.contains("<");
            boolean equal = symbol.contains("=");
            boolean greater = symbol.contains(">");
            Expr left = call.children().getFirst();
            Expr right = call.children().getLast();
            if (right instanceof Expr.Constant value) {
                return new Comparison(left, value, less, equal, greater);
            }
            return left instanceof Expr.Constant value
                    ? new Comparison(right, value, greater, equal, less)
                    : null;
        }

        /// Turns `=` or `<>` on a string into the same on its key, if the other comparison is about that.
        Comparison overKeyOf(Comparison other) {
            CollatedExprs.Key key = CollatedExprs.asKey(other.operand);
            if (below != above
                    || key == null
                    || !key.value().equals(operand)
                    || !(value.value() instanceof String text)) {
                return this;
            }
            ByteSlice bytes = CollationKeys.key(value.type(), text, IcuLocale.decode(key.locale()));
            return new Comparison(
                    other.operand, new Expr.Constant(bytes, SqlType.BYTEA), below, at, above);
        }

        boolean implies(Comparison goal) {
            Integer order = operand.equals(goal.operand) ? compare(value, goal.value) : null;
            if (order == null) {
                return false;
            }
            if (order == 0) {
                return (!below || goal.below) && (!at || goal.at) && (!above || goal.above);
            }
            return order < 0 ? !above && goal.below : !below && goal.above;
        }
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
        return (left.type().sameTypeAs(right.type()) && !left.type().isPolymorphic())
                        || (first.isInteger() && second.isInteger())
                ? Datums.compare(left.type(), a, b)
                : null;
    }
}
