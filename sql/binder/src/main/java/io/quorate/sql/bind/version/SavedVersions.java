package io.quorate.sql.bind.version;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.ShortIds;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Tids;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The internal functions that check or convert a value which is compared with a `ctid` or an `xmin`. They test values at run
/// time, since a cached plan has parameters in place of literals.
final class SavedVersions {
    private static final int SHORT_ID_OID = -998_024;
    private static final int XMIN_BOUND_OID = -998_025;
    private static final int AGE_BOUND_OID = -998_026;

    /// The bounds that lie outside the range of short ids. They compare with every `xmin` as in PostgreSQL.
    private static final Set<String> XMIN_BOUNDS =
            Set.of(
                    "-1",
                    "0",
                    "1",
                    "2",
                    "3",
                    "2147483647",
                    "2147483648",
                    "4294967295",
                    "4294967296");

    /// The bounds of an age that tell the transaction's own rows from others.
    private static final Set<String> AGE_BOUNDS = Set.of("-1", "0", "1");

    /// The digits of a 64-bit transaction id.
    private static final Pattern LONG_ID = Pattern.compile("[1-9]\\d{17}|1\\d{18}");

    private SavedVersions() {}

    /// Returns one operand of an operator, with the function that the origin of the other operand calls for.
    static Expr operand(Callee operator, Expr value, VersionOrigin own, VersionOrigin other) {
        if (operator.operator() == null || other == VersionOrigin.NONE) {
            return value;
        }

        if (other.isXmin() && Stream.of("<", "<=", ">", ">=").anyMatch(operator::isOperator)) {
            return other == VersionOrigin.XMIN
                    ? bound(XMIN_BOUND_OID, value, XMIN_BOUNDS)
                    : bound(AGE_BOUND_OID, value, AGE_BOUNDS);
        }
        return forEquality(value, own, other);
    }

    /// Returns a value that is tested for equality with a value of the `other` origin, in the form which that value has.
    static Expr forEquality(Expr value, VersionOrigin own, VersionOrigin other) {
        // A cast to xid may hide the low half of a 64-bit id.
        boolean isCurrent =
                own != VersionOrigin.NONE
                        && !(own == VersionOrigin.SHORT_ID && value instanceof Expr.Cast);
        if (isCurrent || !other.fits(value.type())) {
            return value;
        }
        if (other.isTid()) {
            return call(
                    Tids.SAVED_FUNCTION_OID,
                    "saved_tid",
                    value,
                    (saved, session) ->
                            switch (saved) {
                                case ByteSlice key -> Tids.currentKey(key, session.positions());
                                case String text -> Tids.currentText(text, session);
                                default -> saved;
                            });
        }
        return other.isShortId() ? shortId(value) : value;
    }

    static QuorateException notStorable() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "storing the text of a ctid in a permanent table is not supported")
                .withDetail("Each session shows another text for the same row.")
                .withHint("Store ctid in a column of type tid, or use a temporary table.");
    }

    static QuorateException noOrder() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "choosing rows by the order of xmin is not supported")
                .withDetail(
                        "xmin wraps around every 4 hours 39 minutes, so newer rows can have lower values.")
                .withHint(
                        "Store pg_current_xact_id() in a column of type xid8 and compare that, or use logical replication.");
    }

    private static Expr bound(int oid, Expr value, Set<String> allowed) {
        return call(
                oid,
                "xmin_bound",
                value,
                (bound, _) -> {
                    if (!allowed.contains(bound.toString())) {
                        throw noOrder();
                    }
                    return bound;
                });
    }

    /// Converts a 64-bit id, or its low half, to the short id. PostgreSQL's `xmin` equals both until its first wraparound.
    private static Expr shortId(Expr value) {
        if (value instanceof Expr.Cast cast && VersionOrigin.XMIN.fits(cast.operand().type())) {
            return cast.withChildren(List.of(shortId(cast.operand())));
        }
        Expr lowHalf = value instanceof Expr.Call call ? ShortIds.ofAnyId(call) : value;
        SqlType element = VersionOrigin.elementOf(value.type());
        boolean holdsLongIds =
                element.kind().isString()
                        || element.sameTypeAs(SqlType.INT8)
                        || element.sameTypeAs(SqlType.NUMERIC);
        return lowHalf.equals(value) && holdsLongIds
                ? call(SHORT_ID_OID, "short_id", value, (id, _) -> shortened(id))
                : lowHalf;
    }

    private static Object shortened(Object id) {
        String digits = id.toString();
        if (!LONG_ID.matcher(digits).matches()) {
            return id;
        }
        long xid = Types.xid(Long.parseLong(digits));
        return switch (id) {
            case Long _ -> xid;
            case Numeric _ -> Numeric.of(xid);
            case String _ -> Long.toString(xid);
            default -> id;
        };
    }

    /// Returns the call of a function of a value, or of each element of an array.
    private static Expr call(
            int oid, String name, Expr value, BiFunction<Object, SessionFormat, Object> function) {
        SqlType type = value.type();
        Callee callee =
                new Callee(
                        oid,
                        name,
                        null,
                        List.of(type),
                        type,
                        true,
                        false,
                        Volatility.STABLE,
                        (context, arguments) ->
                                apply(function, arguments[0], type, context.format()));
        return new Expr.Call(callee, List.of(value));
    }

    private static @Nullable Object apply(
            BiFunction<Object, SessionFormat, Object> function,
            @Nullable Object value,
            SqlType type,
            SessionFormat session) {
        SqlType element = type.element();
        if (value instanceof SqlArray array && element != null) {
            @Nullable Object[] elements = array.toArray();
            for (int i = 0; i < elements.length; i++) {
                elements[i] = apply(function, elements[i], element, session);
            }
            return array.withElements(element, elements);
        }
        return value == null ? null : function.apply(value, session);
    }
}
