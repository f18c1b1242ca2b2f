package io.quorate.sql.bind.resolve;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Tids;
import java.util.List;

/// Keeps comparisons working that take `ctid` for a `bytea`, which it was up to 0.3.0. They compare the keys of rows.
public final class RowKeyOperands {
    private static final Callee ROW_KEY =
            new Callee(
                    -998_003,
                    "row_key",
                    null,
                    List.of(SqlType.BYTEA),
                    SqlType.BYTEA,
                    true,
                    false,
                    Volatility.STABLE,
                    (context, arguments) ->
                            arguments[0] instanceof ByteSlice bytes
                                    ? Tids.keyFromClient(bytes, context.format())
                                    : null);

    private RowKeyOperands() {}

    /// If `other` is a `tid`, turns a literal or parameter that holds bytes into a row's key.
    public static Expr beside(Expr other, Expr value, Binding binding, int position) {
        if (!other.type().sameTypeAs(SqlType.TID)) {
            return value;
        }
        if (!Coercer.isUnknown(value)) {
            boolean isGiven = value instanceof Expr.Constant || value instanceof Expr.Parameter;
            return isGiven && value.type().sameTypeAs(SqlType.BYTEA)
                    ? new Expr.Call(ROW_KEY, List.of(value))
                    : value;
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
}
