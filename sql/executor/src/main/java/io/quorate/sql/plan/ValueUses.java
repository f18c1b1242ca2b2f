package io.quorate.sql.plan;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.NeededValues.Need;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.vector.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects how much of the long values of a row some expressions need. The answer affects no
/// result, because an expression reads a value itself if it was not loaded.
public final class ValueUses {
    private static final int COUNT_OID = 2147;

    private final NeededValues.Builder needed = new NeededValues.Builder();

    /// Returns the needs of one expression; none for null.
    public static NeededValues of(@Nullable Scalar scalar) {
        return scalar == null ? NeededValues.NONE : new ValueUses().add(scalar).needed();
    }

    /// Returns whether an expression may have one of its row's values as its result, unread.
    public static boolean passesValue(Expr expr) {
        return !Column.isNumber(expr.type())
                && switch (expr) {
                    case Expr.ColumnRef _, Expr.Coalesce _, Expr.Case _ -> true;
                    case Expr.Cast cast ->
                            cast.coercion().isIdentity() && passesValue(cast.operand());
                    default -> false;
                };
    }

    /// Returns whether an aggregate function only tests its argument for NULL.
    public static boolean onlyCounts(int aggregateOid) {
        return aggregateOid == COUNT_OID;
    }

    /// Returns whether a call only tests its argument for NULL, and neither compares nor sorts it.
    public static boolean onlyCounts(AggregateCall call) {
        return onlyCounts(call.function().oid()) && !call.distinct() && call.order().isEmpty();
    }

    public ValueUses add(@Nullable Scalar scalar) {
        return scalar == null ? this : add(scalar.expr(), Need.WHOLE);
    }

    public ValueUses addAll(@Nullable List<Scalar> scalars) {
        if (scalars != null) {
            scalars.forEach(this::add);
        }
        return this;
    }

    /// @param ofResult how much is needed of the expression's result
    public ValueUses add(Expr expr, Need ofResult) {
        if (expr instanceof Expr.ColumnRef column) {
            needed.add(column.slot(), Column.isNumber(column.type()) ? Need.REFERENCE : ofResult);
            return this;
        }
        List<Expr> children = expr.children();
        for (int i = 0; i < children.size(); i++) {
            add(children.get(i), ofOperand(expr, i, i == children.size() - 1, ofResult));
        }
        return this;
    }

    private static Need ofOperand(Expr expr, int index, boolean isLast, Need ofResult) {
        return switch (expr) {
            case Expr.Cast cast when cast.coercion().isIdentity() -> ofResult;
            case Expr.Coalesce _ -> ofResult;
            case Expr.Case _ when isLast || index % 2 == 1 -> ofResult;
            case Expr.IsNull test when test.operand().type().kind() != TypeKind.RECORD ->
                    Need.REFERENCE;
            case Expr.Call call when index == 0 -> {
                PartialRead partial = PartialRead.of(call.callee());
                yield partial == null ? Need.WHOLE : partial.need();
            }
            default -> Need.WHOLE;
        };
    }

    /// Ends the collecting.
    public NeededValues needed() {
        return needed.build();
    }
}
