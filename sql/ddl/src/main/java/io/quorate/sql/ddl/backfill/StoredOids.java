package io.quorate.sql.ddl.backfill;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Translates the `reg…` values in copied tables, whose rows were copied as bytes and still have the oids of the source.
/// A table is rewritten only if one of its values changes. A value of type `oid` may be any number, so it only causes a warning.
public final class StoredOids {
    private static final long FIRST_USER_OID = 16_384;

    /// The types that can name a user's object.
    private static final Set<Integer> TYPES =
            Set.of(
                    SqlType.REGCLASS.oid(),
                    SqlType.REGCONFIG.oid(),
                    SqlType.REGNAMESPACE.oid(),
                    SqlType.REGOPER.oid(),
                    SqlType.REGOPERATOR.oid(),
                    SqlType.REGPROC.oid(),
                    SqlType.REGPROCEDURE.oid(),
                    SqlType.REGROLE.oid(),
                    SqlType.REGTYPE.oid());

    private static final Set<Integer> PLAIN_OID = Set.of(SqlType.OID.oid());

    /// The SQLSTATE classes of bad values, missing objects and RAISE.
    private static final Set<String> EXPRESSION_ERRORS = Set.of("22", "3F", "42", "P0");

    private final Mapping mapping;
    private final DdlSession session;

    @FunctionalInterface
    public interface Mapping {
        /// The oid that stands for an oid of the source; null if there is no such object.
        @Nullable Long newOid(long old);
    }

    public StoredOids(Mapping mapping, DdlSession session) {
        this.mapping = mapping;
        this.session = session;
    }

    /// Translates all tables of a database that this transaction has created.
    ///
    /// @param roles gives null for an oid that is not a role's
    public static void translateDatabase(
            long database, Renumbering numbers, Mapping roles, DdlSession session) {
        Schema copy = session.changes().catalog().schema(database);
        StoredOids oids =
                new StoredOids(
                        oid -> numbers.has(oid) ? (Long) numbers.id(oid) : roles.newOid(oid),
                        session);
        session.changes()
                .temporary()
                .inDatabase(
                        database,
                        () -> copy.tables().forEach(table -> oids.translateIn(table.oid())));
    }

    /// @param tableOid of a table that this transaction has created and filled
    public void translateIn(long tableOid) {
        TableDescriptor table =
                Check.present(session.changes().known().table(tableOid), "it is stored");
        List<ColumnDescriptor> columns =
                table.visibleColumns().stream()
                        .filter(column ->
                                holds(TYPES, column.type()) || holds(PLAIN_OID, column.type()))
                        .toList();
        if (columns.isEmpty() || table.isPartitioned()) {
            return;
        }
        Set<ColumnDescriptor> changed = new LinkedHashSet<>();
        Set<ColumnDescriptor> dangling = new LinkedHashSet<>();
        Set<ColumnDescriptor> plain = new LinkedHashSet<>();
        Backfill.forEachRow(
                table,
                session.changes(),
                row -> {
                    for (ColumnDescriptor column : columns) {
                        Object value = row[table.positionOf(column.id())];
                        if (namesRenumberedObject(column.type(), value)) {
                            plain.add(column);
                        }
                        translated(
                                TYPES,
                                column.type(),
                                value,
                                old -> {
                                    Long oid = mapping.newOid(old);
                                    if (oid == null) {
                                        dangling.add(column);
                                    } else if (oid != old) {
                                        changed.add(column);
                                    }
                                    return null;
                                });
                    }
                });
        dangling.forEach(
                column -> warn(column, table, "has OIDs of objects that do not exist here"));
        plain.forEach(column ->
                warn(
                        column,
                        table,
                        "keeps OIDs that the copied objects no longer have; use a type such as regclass"));

        for (ColumnDescriptor column : List.copyOf(changed)) {
            if (isInPartitionKey(column, table)) {
                warn(column, table, "keeps its old OIDs, since it is in a partition key");
                changed.remove(column);
            }
        }
        if (!changed.isEmpty()) {
            rewrite(table, changed);
        }
    }

    /// Whether a value has an `oid` of an object that has another one now.
    private boolean namesRenumberedObject(SqlType type, @Nullable Object value) {
        boolean[] isFound = {false};
        translated(
                PLAIN_OID,
                type,
                value,
                old -> {
                    isFound[0] |= !Objects.requireNonNullElse(mapping.newOid(old), old).equals(old);
                    return null;
                });
        return isFound[0];
    }

    /// The rows matter more than their oids, so they stay as they are if their index entries cannot be computed.
    private void rewrite(TableDescriptor table, Set<ColumnDescriptor> columns) {
        Consumer<@Nullable Object[]> translate =
                row -> {
                    for (ColumnDescriptor column : columns) {
                        int position = table.positionOf(column.id());
                        row[position] = translated(TYPES, column.type(), row[position], mapping);
                    }
                };
        try {
            if (table.columns().stream().anyMatch(ColumnDescriptor::isHidden)) {
                Backfill.forEachRow(
                        table, session.changes(), translate.andThen(session.hiddenColumns(table)));
            }
        } catch (QuorateException error) {
            if (!EXPRESSION_ERRORS.contains(error.sqlState().substring(0, 2))) {
                throw error;
            }
            String problem =
                    "keeps its old OIDs, since an index expression fails: " + error.message();
            columns.forEach(column -> warn(column, table, problem));
            return;
        }
        TableRewrites.changeValues(table, translate, session);
    }

    private static boolean holds(Set<Integer> types, SqlType type) {
        SqlType element = type.element();
        return types.contains(type.oid())
                || (element != null && holds(types, element))
                || type.fields().stream().anyMatch(field -> holds(types, field.type()));
    }

    private static @Nullable Object translated(
            Set<Integer> types, SqlType type, @Nullable Object value, Mapping mapping) {
        if (value instanceof Long oid && oid >= FIRST_USER_OID && types.contains(type.oid())) {
            return Objects.requireNonNullElse(mapping.newOid(oid), oid);
        }
        if (value instanceof SqlArray array && holds(types, type)) {
            @Nullable Object[] elements = new Object[array.size()];
            for (int i = 0; i < elements.length; i++) {
                Cancellation.step();
                elements[i] = translated(types, array.elementType(), array.get(i), mapping);
            }
            return array.withElements(array.elementType(), elements);
        }
        if (value instanceof List<?> record && type.hasKnownFields()) {
            return record.stream()
                    .map(TypedDatum.class::cast)
                    .map(field ->
                            new TypedDatum(
                                    field.name(),
                                    field.type(),
                                    translated(types, field.type(), field.value(), mapping)))
                    .toList();
        }
        return value;
    }

    /// New values could belong to other partitions.
    private boolean isInPartitionKey(ColumnDescriptor column, TableDescriptor table) {
        return Hierarchy.lineage(table, session.changes().known()).stream()
                .flatMap(above -> above.partitionKeys().stream())
                .anyMatch(key -> StoredExpressions.namesColumn(key, column.name()));
    }

    private void warn(ColumnDescriptor column, TableDescriptor table, String problem) {
        session.warn(
                "01000",
                "column \"%s\" of table \"%s\" %s".formatted(column.name(), table.name(), problem));
    }
}
