package io.quorate.sql.bind.resolve;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.tid.RowPositions;
import io.quorate.sql.type.value.Tids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the `tid` values that a statement may compare with `ctid`. A rewrite gives all rows of a table other keys, so a value
/// from before it would silently differ from every row's.
public final class SavedTids {
    private static final int CHECK_OID = -998_022;

    private SavedTids() {}

    /// A column of a FROM item, with the check if it is stored and the statement names `ctid`.
    public static Expr column(int slot, OutputColumn column, Binding binding) {
        Expr value = new Expr.ColumnRef(slot, column.type());
        return column.columnNumber() > 0
                        && hasTids(value.type())
                        && binding.names(VersionColumn.CTID.descriptor().name())
                ? checked(value)
                : value;
    }

    /// An operand of a comparison, with the check if it is a parameter or variable beside a `tid`.
    public static Expr beside(Expr other, Expr value) {
        return other.type().sameTypeAs(SqlType.TID)
                        && value instanceof Expr.Parameter
                        && hasTids(value.type())
                ? checked(value)
                : value;
    }

    private static boolean hasTids(SqlType type) {
        return type.sameTypeAs(SqlType.TID) || type.oid() == SqlType.TID.arrayOid();
    }

    private static Expr checked(Expr value) {
        Callee check =
                new Callee(
                        CHECK_OID,
                        "saved_tid",
                        null,
                        List.of(value.type()),
                        value.type(),
                        true,
                        false,
                        Volatility.STABLE,
                        (context, arguments) -> {
                            requireCurrent(arguments[0], context.format().positions());
                            return arguments[0];
                        });
        return new Expr.Call(check, List.of(value));
    }

    private static void requireCurrent(@Nullable Object value, RowPositions positions) {
        if (value instanceof SqlArray array) {
            for (int i = 0; i < array.size(); i++) {
                requireCurrent(array.get(i), positions);
            }
        } else if (value instanceof ByteSlice tid) {
            Tids.requireCurrent(tid, positions);
        }
    }
}
