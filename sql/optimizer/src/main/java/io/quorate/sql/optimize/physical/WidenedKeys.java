package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Brings both operands of a join's equality to [one type][KeyConversion#widerOf], in which joins
/// hash their keys and find the distinct ones.
final class WidenedKeys {
    /// Of the function that widens a value, which is in no catalog.
    private static final int WIDENED_OID = -998_200;

    private WidenedKeys() {}

    /// Returns the operand as a value of the wider type. The call is stable, since it may need the
    /// time zone, and so stays at the gateway.
    static Expr widened(Expr operand, SqlType wider) {
        KeyConversion conversion = new KeyConversion(wider, operand.type());
        if (!conversion.changesValues()) {
            return operand;
        }
        Callee callee =
                new Callee(
                        WIDENED_OID,
                        "widened",
                        null,
                        List.of(operand.type()),
                        wider,
                        true,
                        false,
                        Volatility.STABLE,
                        (context, arguments) -> {
                            Object value = arguments[0];
                            return value == null
                                    ? null
                                    : conversion.widened(value, () -> context.format().zone());
                        });
        return new Expr.Call(callee, List.of(operand));
    }

    /// Rewrites a join's equality for lookups: a column of keys replaces the operand of one side.
    ///
    /// @param keys holds that operand as [HashJoin#key] gives it
    /// @param ofOuter whether the keys come from the outer side
    /// @param shift moves the columns of the other operand
    static Expr overKeys(
            Expr equality, int outerWidth, Expr.ColumnRef keys, boolean ofOuter, int shift) {
        List<Expr> operands = equality.children();
        int side = Slots.isOn(operands.getFirst(), 0, outerWidth) == ofOuter ? 0 : 1;
        List<Expr> replaced = List.of(keys, Exprs.shift(operands.get(1 - side), shift));
        if (keys.type().sameTypeAs(operands.get(side).type())) {
            return equality.withChildren(side == 0 ? replaced : replaced.reversed());
        }
        // The keys were widened to the type of the other operand.
        return new Expr.Call(
                Callee.of(Functions.builtin().operators().resolve("=", keys.type(), keys.type())),
                replaced);
    }
}
