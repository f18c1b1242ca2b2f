package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.numeric.Numeric;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Binds the remainder of the transaction's id by 2^32, and its AND with 2^32 - 1, which stood for the cast to `xid` before PostgreSQL 13.
/// They give the `xid` here too, although that is not the low half of the id. Operators and their functions must agree on this.
public final class ShortIds {
    /// `txid_current` and `pg_current_xact_id`, each also with `_if_assigned`.
    private static final Set<Integer> CURRENT_ID = Set.of(2943, 3348, 5059, 5060);

    private static final int INT8_MOD = 945;
    private static final int MOD_OF_INT8 = 947;
    private static final int MOD_OF_NUMERIC = 1728;
    private static final int NUMERIC_MOD = 1729;
    private static final int INT8_AND = 1904;
    private static final int ID_MOD = -998_020;
    private static final int ID_AND = -998_021;
    private static final long MODULUS = 1L << 32;

    private ShortIds() {}

    /// Returns the call of a function or operator.
    ///
    /// @param arguments converted to the callee's types
    public static Expr.Call call(Callee callee, List<Expr> arguments) {
        return call(callee, arguments, ShortIds::isCurrentId);
    }

    /// As [#call], for a result that is compared with `xmin`. There any value of 64 bits counts as an id.
    public static Expr.Call ofAnyId(Expr.Call call) {
        Expr.Call shortened = call(call.callee(), call.children(), _ -> true);
        return shortened.callee().equals(call.callee()) ? call : shortened;
    }

    private static Expr.Call call(Callee callee, List<Expr> arguments, Predicate<Expr> isId) {
        Callee chosen =
                switch (callee.oid()) {
                    case INT8_MOD, MOD_OF_INT8, MOD_OF_NUMERIC, NUMERIC_MOD ->
                            isId.test(arguments.getFirst())
                                    ? shortening(callee, ID_MOD, 0, MODULUS)
                                    : callee;
                    case INT8_AND -> {
                        int position = isId.test(arguments.getFirst()) ? 0 : 1;
                        yield isId.test(arguments.get(position))
                                ? shortening(callee, ID_AND, position, MODULUS - 1)
                                : callee;
                    }
                    default -> callee;
                };
        return new Expr.Call(chosen, arguments);
    }

    private static boolean isCurrentId(Expr value) {
        return value instanceof Expr.Cast cast
                ? isCurrentId(cast.operand())
                : value instanceof Expr.Call call && CURRENT_ID.contains(call.callee().oid());
    }

    /// The other operand is compared at run time, since a cached plan has a parameter in its place.
    ///
    /// @param position of the id among the two arguments
    private static Callee shortening(Callee callee, int oid, int position, long other) {
        return new Callee(
                oid,
                "short_id",
                callee.operator(),
                callee.argumentTypes(),
                callee.resultType(),
                true,
                false,
                Volatility.STABLE,
                (context, arguments) -> {
                    if (arguments[position] instanceof Long id
                            && Long.valueOf(other).equals(arguments[1 - position])) {
                        return Types.xid(id);
                    }
                    if (arguments[position] instanceof Numeric id
                            && arguments[1 - position] instanceof Numeric modulus
                            && modulus.compareTo(Numeric.of(other)) == 0) {
                        long xid =
                                Types.xid(id.toLong(SqlType.INT8, Long.MIN_VALUE, Long.MAX_VALUE));
                        // The remainder gives the result its scale.
                        return Numeric.of(xid).remainder(modulus);
                    }
                    return callee.implementation().call(context, arguments);
                });
    }
}
