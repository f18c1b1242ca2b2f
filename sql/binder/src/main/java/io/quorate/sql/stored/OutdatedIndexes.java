package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.Set;

/// Decides which indexes queries avoid, because a corrected built-in may have outdated their entries.
///
/// The upgrade compares each older index with its rows, and lists those that differ. Until it has
/// done so, the expression alone tells which indexes are at risk.
public final class OutdatedIndexes {
    /// The cluster version that came with the corrections in [#isCorrected].
    private static final int CORRECTED_IN = 5;

    /// The functions that make text of a `bytea` without reading `bytea_output`.
    private static final Set<String> BYTE_ENCODERS = Set.of("encode", "md5");

    private OutdatedIndexes() {}

    /// Returns whether queries may rely on the indexes that hold a hidden column.
    ///
    /// @param expression the column's bound expression
    public static boolean areUsable(
            TableDescriptor table, ColumnDescriptor column, Expr expression) {
        for (IndexDescriptor index : table.secondary()) {
            if (index.isAbout(column.id()) && isAvoided(table, index, expression)) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether [#isAvoided] can hold for an index, judging by its descriptor alone.
    public static boolean mayBeAvoided(TableDescriptor table, IndexDescriptor index) {
        return table.builtInsOf(index) < CORRECTED_IN || table.computed().isOutdated(index);
    }

    /// Returns whether queries avoid an index that has this expression or predicate.
    public static boolean isAvoided(TableDescriptor table, IndexDescriptor index, Expr expression) {
        return index.isValid()
                && (table.computed().isOutdated(index) || isAtRisk(table, index, expression));
    }

    /// Returns whether queries avoid an index for one of its expressions until it has been checked.
    public static boolean isAtRisk(TableDescriptor table, IndexDescriptor index, Expr expression) {
        return table.builtInsOf(index) < CORRECTED_IN
                && Exprs.any(expression, OutdatedIndexes::isCorrected);
    }

    /// Returns whether a replaced function or a setting can change the result of a hidden column.
    /// The stored text decides about functions, since the bound expression may have inlined them.
    public static boolean canChange(ColumnDescriptor column, Expr expression) {
        return !Exprs.isImmutable(expression)
                || printsFloat(expression)
                || printsBytes(expression)
                || References.namesRoutine(column.expressionSql());
    }

    /// Returns whether the result of an expression can depend on `extra_float_digits`.
    public static boolean printsFloat(Expr expression) {
        return Exprs.any(
                expression, each -> prints(each, TypeKind.FLOAT4) || prints(each, TypeKind.FLOAT8));
    }

    /// Returns whether the result of an expression can depend on `bytea_output`.
    public static boolean printsBytes(Expr expression) {
        return Exprs.any(
                expression,
                each ->
                        prints(each, TypeKind.BYTEA)
                                && !Exprs.callsItself(
                                        each, callee -> BYTE_ENCODERS.contains(callee.name())));
    }

    /// Whether the root of an expression casts to `xid`, or prints a float or a `"char"`.
    private static boolean isCorrected(Expr expr) {
        return (expr instanceof Expr.Cast && expr.type().sameTypeAs(SqlType.XID))
                || prints(expr, TypeKind.FLOAT4)
                || prints(expr, TypeKind.FLOAT8)
                || prints(expr, TypeKind.CHAR);
    }

    /// Whether the root of an expression makes text or JSON of values of a kind.
    private static boolean prints(Expr expr, TypeKind kind) {
        return isText(expr.type())
                && expr.children().stream().anyMatch(each -> contains(each.type(), kind));
    }

    private static boolean isText(SqlType type) {
        SqlType element = type.element();
        return type.kind().isString()
                || type.kind() == TypeKind.JSON
                || type.kind() == TypeKind.JSONB
                || (element != null && isText(element));
    }

    private static boolean contains(SqlType type, TypeKind kind) {
        SqlType element = type.element();
        return type.kind() == kind
                || (element != null && contains(element, kind))
                || type.fields().stream().anyMatch(field -> contains(field.type(), kind));
    }
}
