package io.quorate.sql.exec.expression;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Tids;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Answers long `IN` lists, lists of rows, `= ANY` and `<> ALL` from a [ValueSet].
final class HashedLists {
    private HashedLists() {}

    /// Null if the list is short, or its values may change from row to row.
    ///
    /// @param children compiled from those of the list
    static @Nullable Evaluator inList(Expr.InList list, Evaluator[] children) {
        SqlType type = hashType(list.equality());
        if (type == null
                || list.values().size() < Expr.InList.HASHED_SIZE
                || !list.values().stream().allMatch(EqualityList::isFixed)) {
            return null;
        }
        SqlType[] types = {type};
        KeyConversion conversion = new KeyConversion(type, list.operand().type());
        Evaluator[] operand = {
            conversion.changesValues()
                    ? (frame, row) -> probe(conversion, children[0].evaluate(frame, row), frame)
                    : children[0]
        };
        Evaluator found;
        if (list.values().stream().allMatch(Expr.Constant.class::isInstance)) {
            ValueSet set =
                    new ValueSet(
                            types,
                            list.values().stream()
                                    .map(value -> ((Expr.Constant) value).value())
                                    .toArray());
            found = (frame, row) -> set.contains(Evaluator.all(operand, frame, row));
        } else {
            found = lookup(types, operand, Arrays.copyOfRange(children, 1, children.length));
        }
        return list.negated() ? Conditions.not(found) : found;
    }

    /// Returns the type by which the values on the right of `=` or `<>` are hashed, and to which
    /// the left operand widens; null if there is none.
    private static @Nullable SqlType hashType(Callee comparison) {
        SqlType values = comparison.argumentTypes().getLast();
        SqlType wider = KeyConversion.widerOf(comparison.argumentTypes().getFirst(), values);
        return wider != null && !wider.kind().isInteger() && wider.sameTypeAs(values)
                ? wider
                : EqualityList.hashType(comparison);
    }

    /// Returns the operand as a value of the type of the set.
    private static @Nullable Object probe(
            KeyConversion conversion, @Nullable Object operand, Frame frame) {
        return operand == null || !conversion.changesValues()
                ? operand
                : conversion.widened(operand, () -> frame.call().format().zone());
    }

    /// Whether the operands equal a row of values. Those are computed and hashed once in a statement.
    static Evaluator lookup(SqlType[] types, Evaluator[] operands, Evaluator[] values) {
        Object key = new Object();
        return (frame, row) -> {
            @Nullable Object[] probe = Evaluator.all(operands, frame, row);
            return frame.statement()
                    .kept(key, () -> new ValueSet(types, Evaluator.all(values, frame, row)))
                    .contains(probe);
        };
    }

    /// Null for other comparisons than `= ANY` and `<> ALL`.
    static @Nullable Evaluator quantifiedArray(
            Expr.QuantifiedArray expr, Evaluator left, Evaluator array) {
        SqlType type =
                expr.operator().isOperator(expr.all() ? "<>" : "=")
                        ? hashType(expr.operator())
                        : null;
        if (type == null) {
            return null;
        }
        KeyConversion conversion = new KeyConversion(type, expr.left().type());
        boolean isFixed = EqualityList.isFixed(expr.array()) || isFixedRowKeys(expr.array());
        Object key = new Object();
        return (frame, row) -> {
            Object operand = left.evaluate(frame, row);
            LastArray last = frame.statement().kept(key, LastArray::new);
            Object value = isFixed && last.array != null ? last.array : array.evaluate(frame, row);
            if (!(value instanceof SqlArray elements)) {
                return null;
            }
            ValueSet set = last.setOf(elements, type);
            if (set == null) {
                return Conditions.compareEach(expr, operand, elements, frame);
            }
            Boolean found =
                    set.contains(new @Nullable Object[] {probe(conversion, operand, frame)});
            return expr.all() ? Conditions.negated(found) : found;
        };
    }

    /// Whether it checks a fixed array of saved `ctid` values. Other stable calls can change between the fetches of a cursor.
    private static boolean isFixedRowKeys(Expr array) {
        return array instanceof Expr.Call call
                && convertsTids(call)
                && call.children().stream()
                        .allMatch(each -> EqualityList.isFixed(each) || isFixedRowKeys(each));
    }

    /// Whether a call converts or checks saved values of `ctid`.
    static boolean convertsTids(Expr.Call call) {
        return call.callee().oid() == Tids.SAVED_FUNCTION_OID;
    }

    /// Evaluates a call that [#convertsTids] once for each array, so that the result stays the same object and is hashed.
    @SuppressWarnings(
            "ReferenceEquality") // Comparing the elements would cost as much as the conversion.
    static Evaluator convertedOnce(Expr.Call call, Evaluator array) {
        Object key = new Object();
        return (frame, row) -> {
            Object given = array.evaluate(frame, row);
            LastConversion last = frame.statement().kept(key, LastConversion::new);
            if (given != last.given) {
                last.result =
                        call.callee()
                                .implementation()
                                .call(frame.call(), new @Nullable Object[] {given});
                last.given = given;
            }
            return last.result;
        };
    }

    private static final class LastConversion {
        private @Nullable Object given;
        private @Nullable Object result;
    }

    /// The array that an expression met last. It is hashed when it comes again, as that of a parameter, of a subquery or of
    /// a join's outer row does.
    private static final class LastArray {
        private @Nullable SqlArray array;
        private @Nullable ValueSet set;

        @SuppressWarnings(
                "ReferenceEquality") // Comparing the elements would cost as much as the search.
        @Nullable ValueSet setOf(SqlArray met, SqlType type) {
            if (met != array) {
                array = met;
                set = null;
            } else if (set == null && met.size() >= Expr.InList.HASHED_SIZE) {
                set = new ValueSet(new SqlType[] {type}, met.toArray());
            }
            return set;
        }
    }
}
