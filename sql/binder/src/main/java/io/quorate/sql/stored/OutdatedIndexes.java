package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;

/// Decides which indexes queries avoid, because a corrected built-in may have outdated their entries.
///
/// The upgrade compares each older index with its rows, and lists those that differ. Until it has
/// done so, the expression alone tells which indexes are at risk.
public final class OutdatedIndexes {
    /// The cluster version that came with the corrections in [#isCorrected].
    private static final int CORRECTED_IN = 5;

    private OutdatedIndexes() {}

    /// Returns whether queries may rely on the indexes that hold a hidden column.
    ///
    /// @param expression the column's bound expression
    public static boolean areUsable(
            TableDescriptor table, ColumnDescriptor column, Expr expression) {
        for (IndexDescriptor index : table.secondary()) {
            if (index.isValid()
                    && index.isAbout(column.id())
                    && (table.computed().isOutdated(index)
                            || (table.builtInsOf(index) < CORRECTED_IN
                                    && Exprs.any(expression, OutdatedIndexes::isCorrected)))) {
                return false;
            }
        }
        return true;
    }

    /// Whether the root of an expression casts to `xid`, or prints a float or a `"char"`.
    private static boolean isCorrected(Expr expr) {
        return (expr instanceof Expr.Cast && expr.type().sameTypeAs(SqlType.XID))
                || (isText(expr.type())
                        && expr.children().stream().anyMatch(each -> hasNewText(each.type())));
    }

    private static boolean isText(SqlType type) {
        SqlType element = type.element();
        return type.kind().isString()
                || type.kind() == TypeKind.JSON
                || type.kind() == TypeKind.JSONB
                || (element != null && isText(element));
    }

    private static boolean hasNewText(SqlType type) {
        SqlType element = type.element();
        return type.kind() == TypeKind.FLOAT4
                || type.kind() == TypeKind.FLOAT8
                || type.kind() == TypeKind.CHAR
                || (element != null && hasNewText(element))
                || type.fields().stream().anyMatch(field -> hasNewText(field.type()));
    }
}
