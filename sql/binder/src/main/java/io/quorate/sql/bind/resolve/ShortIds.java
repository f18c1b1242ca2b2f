package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.Types;

/// Binds `txid_current() % 2^32` and `txid_current() & (2^32 - 1)`, which stood for the cast to `xid` before PostgreSQL 13.
/// They give the `xid` here too, although that is not the low half of the id.
final class ShortIds {
    private static final int TXID_CURRENT = 2943;
    private static final int TXID_CURRENT_IF_ASSIGNED = 3348;
    private static final int INT8_MOD = 945;
    private static final int INT8_AND = 1904;
    private static final int ID_MOD = -998_020;
    private static final int ID_AND = -998_021;

    private ShortIds() {}

    /// The operator to call with this left operand.
    static Callee operatorFor(Callee operator, Expr left) {
        if (!(left instanceof Expr.Call call)
                || (call.callee().oid() != TXID_CURRENT
                        && call.callee().oid() != TXID_CURRENT_IF_ASSIGNED)) {
            return operator;
        }
        return switch (operator.oid()) {
            case INT8_MOD -> shortening(operator, ID_MOD, 1L << 32);
            case INT8_AND -> shortening(operator, ID_AND, (1L << 32) - 1);
            default -> operator;
        };
    }

    /// The right operand is compared at run time, since a cached plan has a parameter in its place.
    private static Callee shortening(Callee operator, int oid, Long right) {
        return new Callee(
                oid,
                "short_id",
                operator.operator(),
                operator.argumentTypes(),
                operator.resultType(),
                true,
                false,
                Volatility.STABLE,
                (context, arguments) ->
                        arguments[0] instanceof Long id && right.equals(arguments[1])
                                ? Types.xid(id)
                                : operator.implementation().call(context, arguments));
    }
}
