package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Datums;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A conjunct `column = other` whose operands are of one type family, so that equality is transitive and
/// agrees with unique keys and grouping.
///
/// @param side which operand of the call is the column, possibly under a cast that changes no value
public record Equality(Expr.Call call, int side) {
    /// The slots of two columns that a conjunct equates.
    record Columns(int first, int second) {}

    /// Null unless the conjunct is an equality of two columns.
    static @Nullable Columns columnsOf(Expr conjunct) {
        Equality equality = of(conjunct);
        Equality mirrored = equality == null ? null : equality.mirrored();
        return equality == null || mirrored == null
                ? null
                : new Columns(equality.slot(), mirrored.slot());
    }

    /// Null for a conjunct of another form. Prefers the first operand as the column.
    public static @Nullable Equality of(Expr conjunct) {
        if (!(conjunct instanceof Expr.Call call) || !hashesAsItIs(call)) {
            return null;
        }
        Equality first = new Equality(call, 0);
        return first.hasColumn() ? first : first.mirrored();
    }

    private static boolean hashesAsItIs(Expr.Call call) {
        List<SqlType> types = call.callee().argumentTypes();
        return call.callee().isOperator("=")
                && Datums.commonHashType(types.get(0), types.get(1)) != null;
    }

    /// The type in which a join hashes both operands of an equality; null for any other call.
    public static @Nullable SqlType hashType(Expr.Call call) {
        List<SqlType> types = call.callee().argumentTypes();
        return call.callee().isOperator("=")
                ? KeyConversion.widerOf(types.get(0), types.get(1))
                : null;
    }

    /// The same conjunct seen from its other operand; null if that is no column.
    public @Nullable Equality mirrored() {
        Equality mirrored = new Equality(call, 1 - side);
        return mirrored.hasColumn() ? mirrored : null;
    }

    public int slot() {
        return column().slot();
    }

    public Expr other() {
        return call.children().get(1 - side);
    }

    /// Whether the other operand has one value throughout the query and is cheap to repeat.
    public boolean isConstant() {
        return Exprs.isRowless(other()) && !Exprs.containsSubquery(other());
    }

    /// From `a = b` (this) and `a = constant`, derives `b = constant`. Null if neither operator accepts
    /// those operand types.
    public @Nullable Expr transfer(Equality constant) {
        Expr own = operand();
        if (own.type().sameTypeAs(constant.other().type())) {
            return withOperand(constant.other());
        }
        return other().type().sameTypeAs(constant.operand().type())
                ? constant.withOperand(other())
                : null;
    }

    private Expr withOperand(Expr operand) {
        return call.withChildren(side == 0 ? List.of(operand, other()) : List.of(other(), operand));
    }

    private Expr operand() {
        return call.children().get(side);
    }

    private Expr.ColumnRef column() {
        return (Expr.ColumnRef) uncast(operand());
    }

    private boolean hasColumn() {
        return uncast(operand()) instanceof Expr.ColumnRef;
    }

    /// Only varchar to text is skipped: a cast to char(n) also keeps the value, but ignores trailing blanks.
    private static Expr uncast(Expr expr) {
        return expr instanceof Expr.Cast cast
                        && cast.coercion().isIdentity()
                        && cast.type().kind() == TypeKind.TEXT
                        && cast.operand().type().kind() == TypeKind.VARCHAR
                ? cast.operand()
                : expr;
    }
}
