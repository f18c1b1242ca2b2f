package io.quorate.sql.bind.resolve;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Tids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps comparisons working that take `ctid` for a `bytea`, which it was up to 0.3.0. They compare the keys of rows.
public final class RowKeyOperands {
    private static final SqlType BYTEA_ARRAY =
            Check.present(SqlType.arrayOf(SqlType.BYTEA), "it is built in");
    private static final Callee ROW_KEY = conversion(-998_003, SqlType.BYTEA);
    private static final Callee ROW_KEYS = conversion(Tids.KEYS_FUNCTION_OID, BYTEA_ARRAY);

    private RowKeyOperands() {}

    /// If `other` is a `tid`, turns the array or subquery column of IN, ANY or ALL into the keys of rows.
    public static Expr quantified(Expr other, Expr values) {
        if (values.type().isArray()
                && (values instanceof Expr.ColumnRef
                        || values instanceof Expr.Correlated
                        || values instanceof Expr.Subquery)) {
            // Such an array is hashed once, but would be converted for each row.
            return values;
        }
        Callee conversion = values.type().isArray() ? ROW_KEYS : ROW_KEY;
        return other.type().sameTypeAs(SqlType.TID)
                        && values.type().sameTypeAs(conversion.resultType())
                ? new Expr.Call(conversion, List.of(values))
                : SavedTids.operand(values);
    }

    /// If `other` is a `tid`, turns a literal, parameter or converted text that holds bytes into a row's key.
    public static Expr beside(Expr other, Expr value, Binding binding, int position) {
        if (!other.type().sameTypeAs(SqlType.TID)) {
            return value;
        }
        if (!Coercer.isUnknown(value)) {
            boolean isGiven =
                    value instanceof Expr.Constant
                            || value instanceof Expr.Parameter
                            || (value instanceof Expr.Cast cast
                                    && cast.operand().type().kind().isString());
            return isGiven && value.type().sameTypeAs(SqlType.BYTEA)
                    ? new Expr.Call(ROW_KEY, List.of(value))
                    : SavedTids.operand(value);
        }
        if (binding.literals().mayOccurIn(value)) {
            // The literal's text decides its type.
            binding.literals().refuse();
        }
        return value instanceof Expr.Constant constant
                        && constant.value() instanceof String text
                        && (text.isEmpty() || text.startsWith("\\x"))
                ? new Coercer(binding).toArgument(value, SqlType.BYTEA, position)
                : value;
    }

    private static Callee conversion(int oid, SqlType type) {
        return new Callee(
                oid,
                "row_key",
                null,
                List.of(type),
                type,
                true,
                false,
                Volatility.STABLE,
                (context, arguments) -> keysOf(arguments[0], context.format()));
    }

    private static @Nullable Object keysOf(@Nullable Object value, SessionFormat session) {
        if (value instanceof SqlArray array) {
            @Nullable Object[] keys = new Object[array.size()];
            for (int i = 0; i < keys.length; i++) {
                keys[i] = keysOf(array.get(i), session);
            }
            return array.withElements(SqlType.BYTEA, keys);
        }
        return value instanceof ByteSlice bytes ? Tids.keyFromClient(bytes, session) : null;
    }
}
