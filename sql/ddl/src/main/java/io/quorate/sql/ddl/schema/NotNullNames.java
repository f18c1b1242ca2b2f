package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Keeps the names of NOT NULL constraints in step with the flags of columns. After each DDL statement, every NOT NULL column of
/// a database with [Difference#NAMED_NOT_NULL] has a [NotNullDescriptor], and so has a column whose constraint is NOT VALID.
/// `pg_dump` relies on that:
/// it does not read the flag from such a database.
public record NotNullNames(SchemaTransaction changes) {
    /// Covers the tables that a statement has created, changed or restored, and those of a database with another version.
    void update(Schema before) {
        Catalog after = changes.catalog();
        Set<Long> tables = new TreeSet<>();
        after.tablesChangedSince(before.catalog()).forEach(change -> tables.add(change.key()));
        if (changes.known().temporaryNamespace() != null) {
            changes.known()
                    .objects()
                    .tables()
                    .changesSince(before.objects().tables())
                    .forEach(change -> tables.add(change.key()));
        }
        for (Change<Long, DatabaseDescriptor> change :
                after.databasesByOid().changesSince(before.catalog().databasesByOid())) {
            if (after.postgresVersionOf(change.key())
                    != before.catalog().postgresVersionOf(change.key())) {
                tables.addAll(schemaOf(change.key()).objects().tables().keySet());
            }
        }
        tables.forEach(this::update);
    }

    private void update(long oid) {
        Cancellation.step();
        Schema schema = schemaWith(oid);
        TableDescriptor table = schema.table(oid);
        if (table == null) {
            return;
        }
        if (schema.has(Difference.NAMED_NOT_NULL)) {
            complete(table, Set.of(), Set.of(), Map.of());
        } else if (!table.notNulls().isEmpty()) {
            table.notNulls().forEach(each -> requirePlain(each, table));
            changes.put(table.withNotNulls(List.of()));
        }
    }

    /// Names the constraints of a table that have no name yet.
    ///
    /// @param declared the columns that the statement declares NOT NULL in this table itself
    /// @param noInherit those of them that it declares only with NO INHERIT
    /// @param written by column, the names that the statement gives
    public void complete(
            TableDescriptor table,
            Set<String> declared,
            Set<String> noInherit,
            Map<String, String> written) {
        table.inheritance().parents().forEach(this::update);
        Schema schema = schemaWith(table.oid());
        List<ColumnDescriptor> columns =
                table.visibleColumns().stream()
                        .filter(each ->
                                table.rejectsNull(each)
                                        || declared.contains(each.name())
                                        || !Hierarchy.notNullsAbove(each.name(), table, schema)
                                                .isEmpty())
                        .toList();
        int missing = columns.size() - table.notNulls().size();
        long nextOid = missing == 0 ? 0 : changes.newIds(missing);
        Set<String> given = new HashSet<>(written.values());
        Predicate<String> take = name -> !table.hasConstraint(name) && given.add(name);
        List<NotNullDescriptor> all = new ArrayList<>();
        for (ColumnDescriptor column : columns) {
            List<NotNullDescriptor> above = Hierarchy.notNullsAbove(column.name(), table, schema);
            boolean isLocal = above.isEmpty() || declared.contains(column.name());
            NotNullDescriptor known = table.notNullOn(column.name());

            boolean isInherited =
                    !above.isEmpty()
                            || table.primaryKeyColumnIds().contains(column.id())
                            || ((known == null || declared.contains(column.name()))
                                    && !noInherit.contains(column.name()));
            if (known != null && isInherited && known.noInherit()) {
                throw inheritanceConflict(known, table);
            }
            if (known == null && isInherited && column.notNull()) {
                requireInChildren(column.name(), table, schema);
            }
            if (known != null) {
                all.add(known.withLocal(known.isLocal() || isLocal));
                continue;
            }
            String name = written.get(column.name());
            if (name == null) {
                name =
                        !isLocal && take.test(above.getFirst().name())
                                ? above.getFirst().name()
                                : DefaultNames.choose(
                                        table.name(),
                                        column.name(),
                                        "not_null",
                                        each ->
                                                !schema.hasConstraint(table.schema(), each)
                                                        && take.test(each));
            }
            all.add(
                    new NotNullDescriptor(
                            nextOid++, name, column.id(), isLocal, column.notNull(), !isInherited));
        }
        if (!all.equals(table.notNulls())) {
            changes.put(table.withNotNulls(all));
        }
    }

    /// Returns the error for a statement that needs the opposite NO INHERIT status of a constraint.
    public static QuorateException inheritanceConflict(
            NotNullDescriptor known, TableDescriptor table) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot change NO INHERIT status of NOT NULL constraint \"%s\" on relation \"%s\""
                                .formatted(known.name(), table.name()))
                .withHint("Drop the constraint first.");
    }

    /// The restore of a dump would hand the constraint down, and fail for the child's nulls.
    public static void requireInChildren(String column, TableDescriptor table, Schema schema) {
        for (TableDescriptor child : schema.childrenOf(table)) {
            ColumnDescriptor own = child.column(column);
            if (own != null && !own.notNull()) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "column \"%s\" cannot be NOT NULL in table \"%s\" but not in its child \"%s\""
                                        .formatted(column, table.name(), child.name()))
                        .withHint(
                                "Set NOT NULL in the child first, or add the constraint with NO INHERIT.");
            }
        }
    }

    /// Refuses to discard a descriptor that says more than the column's flag.
    private static void requirePlain(NotNullDescriptor notNull, TableDescriptor table) {
        if (!notNull.validated() || notNull.noInherit()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "NOT NULL constraint \"%s\" of table \"%s\" is %s, which needs POSTGRES_VERSION 18"
                                    .formatted(
                                            notNull.name(),
                                            table.name(),
                                            notNull.noInherit() ? "NO INHERIT" : "NOT VALID"))
                    .withHint(
                            notNull.noInherit()
                                    ? "Replace it with a CHECK constraint."
                                    : "Validate or drop it first.");
        }
    }

    private Schema schemaWith(long table) {
        return schemaOf(changes.catalog().databaseOfTable(table, changes.temporary().database()));
    }

    private Schema schemaOf(long database) {
        return database == changes.temporary().database()
                ? changes.known()
                : changes.catalog().schema(database);
    }
}
