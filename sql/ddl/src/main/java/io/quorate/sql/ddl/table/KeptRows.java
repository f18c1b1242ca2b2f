package io.quorate.sql.ddl.table;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.zone.Zone;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether a change of column types can keep a table's stored rows, instead of rewriting
/// them.
///
/// @param before the table with the old types
/// @param after the table with the new types
record KeptRows(TableDescriptor before, TableDescriptor after, DdlSession session) {
    private static final int SECOND_DIGITS_MAX = 6;

    /// Whether the stored rows and index entries are right under the new types.
    ///
    /// @param using the USING clauses, by column id
    boolean areValid(Map<Integer, Expression> using) {
        for (ColumnDescriptor column : after.columns()) {
            ColumnDescriptor old = oldOf(column);
            Expression value = using.get(column.id());
            SqlType source = value == null ? old.type() : typeIfUnchanged(value, old);
            if (source == null
                    || !keepsBytes(source, column.type(), column)
                    || (column.domain() != 0 && column.domain() != old.domain())
                    || (column.isHidden()
                            && (changesKind(column)
                                    || !Objects.equals(old.defaultSql(), column.defaultSql())))
                    || (changesMeaning(column) && isConstrained(column))) {
                return false;
            }
        }
        return IndexCollations.keepsOrder(before, after, session);
    }

    /// Whether an index's expressions or predicate read a column that has another kind of type now.
    /// They then bind to other functions, such as `to_hex(bigint)`.
    boolean needsRebuild(IndexDescriptor index) {
        for (ColumnDescriptor hidden : after.columns()) {
            String sql = hidden.defaultSql();
            if (sql != null
                    && hidden.isHidden()
                    && index.isAbout(hidden.id())
                    && after.visibleColumns().stream()
                            .anyMatch(column -> changesKind(column) && reads(sql, column))) {
                return true;
            }
        }
        return false;
    }

    /// Returns the type of a USING clause that is the column itself, under casts that keep its
    /// bytes. Returns null for any other clause.
    private @Nullable SqlType typeIfUnchanged(Expression value, ColumnDescriptor column) {
        if (value instanceof Expression.ColumnReference(List<String> parts, int _)) {
            return parts.equals(List.of(column.name())) ? column.type() : null;
        }
        if (!(value instanceof Expression.Cast cast)) {
            return null;
        }
        Schema schema = session.changes().known();
        SqlType from = typeIfUnchanged(cast.operand(), column);
        SqlType to = TypeResolver.resolve(cast.type(), schema, session.searchPath());
        return from != null
                        && TypeResolver.declaredOid(cast.type(), schema, session.searchPath()) == 0
                        && keepsBytes(from, to, column)
                ? to
                : null;
    }

    /// Whether each value of one type converts to a value of the other with the same bytes, in rows
    /// and in the keys that hold the column.
    private boolean keepsBytes(SqlType from, SqlType to, ColumnDescriptor column) {
        if (from.equals(to)) {
            return true;
        }
        if (from.isArray() && to.isArray()) {
            SqlType element = TypeText.elementOf(to);
            // An inverted index derives its terms from the type of the elements.
            return (!isIndexed(column) || from.sameTypeAs(to))
                    && keepsBytes(TypeText.elementOf(from), element, column);
        }
        TypeKind target = to.kind();
        return switch (from.kind()) {
            case INT2 -> !isIndexed(column) && (target == TypeKind.INT4 || target == TypeKind.INT8);
            case INT4 -> !isIndexed(column) && target == TypeKind.INT8;
            case VARCHAR, TEXT ->
                    (isString(to) || (target == TypeKind.CITEXT && !isIndexed(column)))
                            && isAsLong(from, to);
            case CITEXT -> isString(to) && !isIndexed(column) && isAsLong(from, to);
            case VARBIT -> target == TypeKind.VARBIT && isAsLong(from, to);
            case NUMERIC -> target == TypeKind.NUMERIC && hasAllDigits(from.typmod(), to.typmod());
            case TIME, TIMETZ -> target == from.kind() && secondDigits(from) <= secondDigits(to);
            case TIMESTAMP, TIMESTAMPTZ ->
                    (target == from.kind() || (isTimestamp(to) && isUtc(session.format().zone())))
                            && secondDigits(from) <= secondDigits(to);
            case INTERVAL ->
                    target == TypeKind.INTERVAL && hasAllFields(from.typmod(), to.typmod());
            default -> false;
        };
    }

    private static boolean isAsLong(SqlType from, SqlType to) {
        return to.typmod() == Typmods.NONE
                || (from.typmod() != Typmods.NONE && from.typmod() <= to.typmod());
    }

    private static boolean hasAllDigits(int from, int to) {
        return to == Typmods.NONE
                || (from != Typmods.NONE
                        && Typmods.numericScale(from) == Typmods.numericScale(to)
                        && Typmods.numericPrecision(from) <= Typmods.numericPrecision(to));
    }

    /// An interval type that has seconds only rounds their fraction, whatever its first field.
    private static boolean hasAllFields(int from, int to) {
        boolean keepsSeconds = (Typmods.intervalRange(to) & Typmods.INTERVAL_SECOND) != 0;
        return keepsSeconds && intervalDigits(from) <= intervalDigits(to);
    }

    private static int intervalDigits(int typmod) {
        return Math.min(typmod & Typmods.INTERVAL_FULL_PRECISION, SECOND_DIGITS_MAX);
    }

    private static int secondDigits(SqlType type) {
        return type.typmod() == Typmods.NONE ? SECOND_DIGITS_MAX : type.typmod();
    }

    private static boolean isUtc(Zone zone) {
        return zone.isFixed() && zone.offsetAt(0) == 0;
    }

    private static boolean isString(SqlType type) {
        return type.kind() == TypeKind.VARCHAR || type.kind() == TypeKind.TEXT;
    }

    private static boolean isTimestamp(SqlType type) {
        return type.kind() == TypeKind.TIMESTAMP || type.kind() == TypeKind.TIMESTAMPTZ;
    }

    /// Whether expressions on the column may bind to other functions than before.
    private boolean changesKind(ColumnDescriptor column) {
        SqlType from = oldOf(column).type();
        return !from.sameTypeAs(column.type()) && !(isString(from) && isString(column.type()));
    }

    /// Whether the column's values may compare or print differently than before.
    private boolean changesMeaning(ColumnDescriptor column) {
        return changesKind(column)
                && column.type().kind() != TypeKind.INT4
                && column.type().kind() != TypeKind.INT8;
    }

    /// Whether a check or a foreign key reads the column. Only a rewrite validates those again.
    private boolean isConstrained(ColumnDescriptor column) {
        return after.checks().stream().anyMatch(check -> reads(check.expressionSql(), column))
                || after.foreignKeys().stream()
                        .anyMatch(key -> key.columnIds().contains(column.id()))
                || session.changes().known().referencesTo(after).stream()
                        .anyMatch(each -> each.key().referencedColumnIds().contains(column.id()));
    }

    private static boolean reads(String sql, ColumnDescriptor column) {
        return StoredExpressions.namesColumn(sql, column.name())
                || StoredExpressions.readsOwnRow(sql);
    }

    private boolean isIndexed(ColumnDescriptor column) {
        return after.indexes().stream().anyMatch(index -> index.columnIds().contains(column.id()));
    }

    private ColumnDescriptor oldOf(ColumnDescriptor column) {
        return before.columns().get(before.positionOf(column.id()));
    }
}
