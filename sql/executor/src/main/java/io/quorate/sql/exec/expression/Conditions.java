package io.quorate.sql.exec.expression;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Three-valued logic: true, false, and NULL for unknown.
final class Conditions {
    /// The SQLSTATE class of bad values.
    private static final String DATA_EXCEPTION = "22";

    private Conditions() {}

    static Evaluator and(Evaluator[] children) {
        return (frame, row) -> {
            boolean unknown = false;
            for (Evaluator child : children) {
                Object value = child.evaluate(frame, row);
                if (value == null) {
                    unknown = true;
                } else if (!((Boolean) value)) {
                    return false;
                }
            }
            return unknown ? null : true;
        };
    }

    /// The AND of a filter with [GuardedConditions]. A data error is raised only if no other conjunct is false. An error in
    /// IS TRUE is raised at once: that is the form of a table's policies, and no later conjunct may see a row that they hide.
    static Evaluator guarded(Expr.And expr, Evaluator[] children) {
        List<Boolean> defers =
                expr.children().stream()
                        .map(each ->
                                GuardedConditions.canDeferError(each)
                                        && !(each instanceof Expr.IsTruth))
                        .toList();
        return (frame, row) -> {
            boolean unknown = false;
            QuorateException deferred = null;
            for (int i = 0; i < children.length; i++) {
                try {
                    Object value = children[i].evaluate(frame, row);
                    if (Boolean.FALSE.equals(value)) {
                        return false;
                    }
                    unknown |= value == null;
                } catch (QuorateException error) {
                    if (!defers.get(i) || !error.sqlState().startsWith(DATA_EXCEPTION)) {
                        throw error;
                    }
                    deferred = deferred == null ? error : deferred;
                }
            }
            if (deferred != null) {
                throw deferred;
            }
            return unknown ? null : true;
        };
    }

    static Evaluator or(Evaluator[] children) {
        return (frame, row) -> {
            boolean unknown = false;
            for (Evaluator child : children) {
                Object value = child.evaluate(frame, row);
                if (value == null) {
                    unknown = true;
                } else if ((Boolean) value) {
                    return true;
                }
            }
            return unknown ? null : false;
        };
    }

    static Evaluator not(Evaluator operand) {
        return (frame, row) -> negated(operand.evaluate(frame, row));
    }

    static @Nullable Object negated(@Nullable Object value) {
        return value == null ? null : !((Boolean) value);
    }

    static Evaluator isNull(Evaluator operand, boolean negated, SqlType type) {
        if (type.kind() == TypeKind.RECORD) {
            return (frame, row) -> recordIsNull(operand.evaluate(frame, row), negated);
        }
        Evaluator unread = operand.leavingUnread();
        return (frame, row) -> (unread.evaluate(frame, row) == null) != negated;
    }

    /// A record is null if all its fields are, and not null if none is.
    private static boolean recordIsNull(@Nullable Object value, boolean negated) {
        if (value == null) {
            return !negated;
        }
        for (Object field : (List<?>) value) {
            if ((((TypedDatum) field).value() == null) == negated) {
                return false;
            }
        }
        return true;
    }

    static Evaluator isTruth(Evaluator operand, boolean truth, boolean negated) {
        Boolean wanted = truth;
        return (frame, row) -> wanted.equals(operand.evaluate(frame, row)) != negated;
    }

    static Evaluator isDistinct(
            Implementation equality, Evaluator left, Evaluator right, boolean negated) {
        return (frame, row) -> {
            Object first = left.evaluate(frame, row);
            Object second = right.evaluateBeside(first, frame, row);
            boolean distinct;
            if (first == null || second == null) {
                distinct = first != second;
            } else {
                distinct =
                        !Boolean.TRUE.equals(
                                equality.call(frame.call(), new Object[] {first, second}));
            }
            return distinct != negated;
        };
    }

    static Evaluator inList(Expr.InList expr, Evaluator[] children) {
        Implementation implementation = expr.equality().implementation();
        boolean negated = expr.negated();
        // A list that reads no column is evaluated whole, like an array, even after a match.
        boolean evaluatesAll =
                expr.values().stream().anyMatch(Exprs::hasSideEffects)
                        && expr.values().stream().allMatch(value -> Exprs.slots(value).isEmpty());
        return (frame, row) -> {
            Object operand = children[0].evaluate(frame, row);
            boolean unknown = false;
            for (int i = 1; i < children.length; i++) {
                Object equal =
                        implementation.call(
                                frame.call(),
                                new Object[] {
                                    operand, children[i].evaluateBeside(operand, frame, row)
                                });
                if (equal == null) {
                    unknown = true;
                } else if ((Boolean) equal) {
                    for (int rest = i + 1; evaluatesAll && rest < children.length; rest++) {
                        children[rest].evaluate(frame, row);
                    }
                    return !negated;
                }
            }
            return unknown ? null : negated;
        };
    }

    static Evaluator quantifiedArray(Expr.QuantifiedArray expr, Evaluator left, Evaluator array) {
        return (frame, row) -> {
            Object operand = left.evaluate(frame, row);
            return array.evaluateBeside(operand, frame, row) instanceof SqlArray elements
                    ? compareEach(expr, operand, elements, frame)
                    : null;
        };
    }

    static @Nullable Object compareEach(
            Expr.QuantifiedArray expr, @Nullable Object operand, SqlArray elements, Frame frame) {
        Implementation implementation = expr.operator().implementation();
        boolean all = expr.all();
        boolean unknown = false;
        for (int i = 0; i < elements.size(); i++) {
            Cancellation.step();
            Object outcome =
                    implementation.call(frame.call(), new Object[] {operand, elements.get(i)});
            if (outcome == null) {
                unknown = true;
            } else if ((Boolean) outcome != all) {
                return !all;
            }
        }
        return unknown ? null : all;
    }

    static Evaluator rowCompare(Expr.RowCompare expr, Evaluator[] children) {
        int width = expr.operators().size();
        return (frame, row) -> {
            for (int i = 0; i < width; i++) {
                Object left = children[i].evaluate(frame, row);
                @Nullable Object[] pair = {
                    left, children[width + i].evaluateBeside(left, frame, row)
                };
                Object equal = expr.equalities().get(i).implementation().call(frame.call(), pair);
                if (equal == null) {
                    return null;
                }
                if (!((Boolean) equal) || i == width - 1) {
                    return expr.operators().get(i).implementation().call(frame.call(), pair);
                }
            }
            return null;
        };
    }
}
