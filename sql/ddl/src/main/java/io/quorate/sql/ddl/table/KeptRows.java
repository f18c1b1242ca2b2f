package io.quorate.sql.ddl.table;

import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.zone.Zone;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a change of column types can keep a table's stored rows, instead of rewriting
/// them.
///
/// @param before the table with the old types
/// @param after the table with the new types
record KeptRows(TableDescriptor before, TableDescriptor after, DdlSession session) {
    private static final int SECOND_DIGITS_MAX = 6;

    /// Whether the stored rows and their keys are right under the new types.
    ///
    /// @param using the USING clauses, by column id
    boolean areValid(Map<Integer, Expression> using) {
        for (ColumnDescriptor column : after.visibleColumns()) {
            ColumnDescriptor old = oldOf(column);
            Expression value = using.get(column.id());
            SqlType source = value == null ? old.type() : typeIfUnchanged(value, old);
            if (source == null
                    || !keepsBytes(source, column.type(), column)
                    || (column.domain() != old.domain()
                            && isLimited(column.type(), column.domain()))
                    || (after.primary().columnIds().contains(column.id()) && changesKeys(column))) {
                return false;
            }
        }
        // A new order gives all indexes this node's version of ICU.
        return IndexCollations.keepsOrder(before, after, session)
                || before.indexes().stream().noneMatch(IndexDescriptor::isOutdated);
    }

    /// Whether an index has other entries under the new types. Its expressions may bind to other
    /// functions, such as `to_hex(bigint)`.
    boolean needsRebuild(IndexDescriptor index) {
        for (ColumnDescriptor column : after.columns()) {
            if (index.isAbout(column.id())
                    && (column.isHidden()
                            ? changesResult(column)
                            : changesKeys(column) || isFromCidr(column))) {
                return true;
            }
        }
        return false;
    }

    /// Whether rows may fail a check under the new types.
    boolean needsValidation(CheckDescriptor check) {
        return check.validated()
                && after.visibleColumns().stream()
                        .anyMatch(column ->
                                changesMeaning(column) && reads(check.expressionSql(), column));
    }

    /// Whether some column's values may compare or print differently than before.
    boolean changesMeaning() {
        return after.visibleColumns().stream().anyMatch(this::changesMeaning);
    }

    /// Returns the table's statistics without those of values that are now ordered or computed otherwise.
    @Nullable TableStatistics statistics() {
        TableStatistics known = after.statistics();
        if (known == null) {
            return null;
        }
        List<ColumnStatistics> kept =
                after.columns().stream()
                        .filter(column ->
                                !(column.isHidden() ? changesResult(column) : changesKeys(column)))
                        .flatMap(column -> Stream.ofNullable(known.column(column.id())))
                        .toList();
        return new TableStatistics(known.rows(), known.madeMillis(), kept);
    }

    private boolean changesResult(ColumnDescriptor hidden) {
        ColumnDescriptor old = oldOf(hidden);
        String sql = hidden.expressionSql();
        return sql != null
                && (!sql.equals(old.expressionSql())
                        || changesKind(hidden)
                        || changesOrder(hidden)
                        || !keepsBytes(old.type(), hidden.type(), hidden)
                        || after.visibleColumns().stream()
                                .anyMatch(column ->
                                        (changesKind(column) || changesOrder(column))
                                                && reads(sql, column)));
    }

    /// Whether a declared domain, or one inside the values, has a constraint.
    private boolean isLimited(SqlType type, long declared) {
        Schema schema = session.changes().known();
        return declared != 0
                && Stream.concat(
                                DeclaredDomains.ofWhole(declared, schema).stream(),
                                DeclaredDomains.ofParts(type, declared, schema).stream())
                        .anyMatch(domain -> domain.notNull() || !domain.checks().isEmpty());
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
                        && !isLimited(
                                to,
                                TypeResolver.declaredOid(cast.type(), schema, session.searchPath()))
                        && keepsBytes(from, to, column)
                ? to
                : null;
    }

    /// Whether each value of one type converts to a value of the other with the same bytes, in rows
    /// and, unless it [changes the keys][#changesKeys], in the indexes that hold the column.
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
        if (from.sameTypeAs(NetworkTypes.CIDR)) {
            return to.sameTypeAs(NetworkTypes.INET);
        }
        TypeKind target = to.kind();
        return switch (from.kind()) {
            case INT2 -> !isIndexed(column) && (target == TypeKind.INT4 || target == TypeKind.INT8);
            case INT4 -> !isIndexed(column) && target == TypeKind.INT8;
            case VARCHAR, TEXT -> (isString(to) || target == TypeKind.CITEXT) && isAsLong(from, to);
            case CITEXT -> isString(to) && isAsLong(from, to);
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

    private boolean changesMeaning(ColumnDescriptor column) {
        return changesOrder(column)
                || (changesKind(column)
                        && column.type().kind() != TypeKind.INT4
                        && column.type().kind() != TypeKind.INT8);
    }

    /// Whether an index has other keys for the same stored values.
    private boolean changesKeys(ColumnDescriptor column) {
        return changesOrder(column)
                || (oldOf(column).type().kind() == TypeKind.CITEXT)
                        != (column.type().kind() == TypeKind.CITEXT);
    }

    private boolean changesOrder(ColumnDescriptor column) {
        return !IndexCollations.keepsOrder(oldOf(column), column, session);
    }

    /// The stored form of a `cidr` has a flag that readers ignore, but the check of an index compares.
    private boolean isFromCidr(ColumnDescriptor column) {
        return changesKind(column) && oldOf(column).type().sameTypeAs(NetworkTypes.CIDR);
    }

    private static boolean reads(String sql, ColumnDescriptor column) {
        return StoredExpressions.namesColumn(sql, column.name())
                || StoredExpressions.readsOwnRow(sql);
    }

    private boolean isIndexed(ColumnDescriptor column) {
        return after.indexes().stream().anyMatch(index -> index.columnIds().contains(column.id()));
    }

    private ColumnDescriptor oldOf(ColumnDescriptor column) {
        return before.columnById(column.id());
    }
}
