package io.quorate.sql.ddl.backfill;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Translates the `reg…` values in copied tables, whose rows were copied as bytes and still have the oids of the source.
/// A table is rewritten only if one of its values changes. A value of type `oid` may be any
/// number, so it is never changed. If it names a copied object, the copy of a template fails. A
/// restore keeps the number, as `pg_restore` does, since nobody can change the source any more.
public final class StoredOids {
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

    private final Mapping mapping;
    private final BuildSession session;

    /// The source of a restore. Null for a template.
    private final @Nullable Schema past;

    /// The oids that both a renumbered object and a large object have.
    private final Set<Long> largeObjects = new HashSet<>();

    @FunctionalInterface
    public interface Mapping {
        /// The oid that stands for an oid of the source; null if there is no such object.
        @Nullable Long newOid(long old);
    }

    public StoredOids(Mapping mapping, @Nullable Schema past, BuildSession session) {
        this.past = past;
        this.mapping = mapping;
        this.session = session;
    }

    /// Translates all tables of a database that this transaction has created.
    ///
    /// @param roles gives null for an oid that is not a role's
    /// @param past the source of a restore, or null for a template
    public static void translateDatabase(
            long database,
            Renumbering numbers,
            Mapping roles,
            @Nullable Schema past,
            BuildSession session) {
        Schema copy = session.changes().catalog().schema(database);
        StoredOids oids =
                new StoredOids(
                        oid -> numbers.has(oid) ? (Long) numbers.id(oid) : roles.newOid(oid),
                        past,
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
        Set<ColumnDescriptor> untranslated = new LinkedHashSet<>();
        Backfill.forEachRow(
                table,
                session.changes(),
                row -> {
                    for (ColumnDescriptor column : columns) {
                        Object value = row[table.positionOf(column.id())];
                        findRenumberedObjects(value, column, table, untranslated);
                        translated(
                                TYPES,
                                column.type(),
                                value,
                                old -> {
                                    Long oid = mapping.newOid(old);
                                    if (oid == null) {
                                        requireUnused(old, column, table);
                                        dangling.add(column);
                                    } else if (oid != old) {
                                        changed.add(column);
                                    }
                                    return null;
                                });
                    }
                });
        dangling.forEach(column ->
                session.warn(
                        "01000",
                        describe(column, table) + " has OIDs of objects that do not exist here"));
        untranslated.forEach(column ->
                session.warn(
                        "01000",
                        describe(column, table)
                                + " keeps its numbers, as after a dump, but the objects with those OIDs have others now"));
        for (ColumnDescriptor column : changed) {
            if (isInPartitionKey(column, table)) {
                throw refusal(
                        column,
                        table,
                        "The column is in a partition key.",
                        "Partition the original by the names as text.");
            }
        }
        if (!changed.isEmpty()) {
            rewrite(table, changed);
        }
    }

    /// Adds the column to `found`, or throws for a template, if a value has an `oid` of an object
    /// that has another one now. Large objects keep their oids, which a user may have chosen, so
    /// the number of one stands for that object.
    private void findRenumberedObjects(
            @Nullable Object value,
            ColumnDescriptor column,
            TableDescriptor table,
            Set<ColumnDescriptor> found) {
        translated(
                PLAIN_OID,
                column.type(),
                value,
                old -> {
                    Long oid = mapping.newOid(old);
                    if (oid == null || oid == old || isLargeObject(old)) {
                        return null;
                    }
                    if (past == null) {
                        throw refusal(
                                column,
                                table,
                                "The value %d is the OID of an object that gets another one."
                                        .formatted(old),
                                "Change the original's column to a type such as regclass, which is translated, or to bigint.");
                    }
                    found.add(column);
                    return null;
                });
    }

    private boolean isLargeObject(long oid) {
        return largeObjects.contains(oid)
                || (new LargeObjectStore(
                                                session.changes().transaction(),
                                                session.changes().known().databaseOid())
                                        .find(oid)
                                != null
                        && largeObjects.add(oid));
    }

    /// Throws if an object of the source is missing, and its oid belongs to an unrelated one in this
    /// cluster. A value that named nothing in the source keeps its number, as after a dump.
    private void requireUnused(long oid, ColumnDescriptor column, TableDescriptor table) {
        if (past != null && isUsed(oid, past) && isUsed(oid, session.changes().known())) {
            throw refusal(
                    column,
                    table,
                    "The value %d names an object that is missing, and would name another here."
                            .formatted(oid),
                    "Create or restore that object first.");
        }
    }

    private static boolean isUsed(long oid, Schema schema) {
        return schema.holderOf(oid) != null || schema.role(oid) != null;
    }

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
            if (!error.code().isDeterministic()) {
                throw error;
            }
            throw refusal(
                    columns.iterator().next(),
                    table,
                    "An index expression fails: " + error.message(),
                    "Drop that index from the original, or give its function a search_path.");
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
        if (value instanceof Long oid
                && oid >= SqlType.FIRST_USER_OID
                && types.contains(type.oid())) {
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

    private static QuorateException refusal(
            ColumnDescriptor column, TableDescriptor table, String detail, String remedy) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot copy the OIDs in " + describe(column, table))
                .withDetail(detail)
                .withHint(
                        remedy
                                + " A restore of a whole backup and FLASHBACK ... TO BEFORE DROP keep all OIDs.");
    }

    private static String describe(ColumnDescriptor column, TableDescriptor table) {
        return "column \"%s\" of table \"%s\"".formatted(column.name(), table.name());
    }
}
