package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.StoredCodeSession;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// FOREIGN KEY constraints: from what is written to a descriptor, and the proof that the rows there
/// are keep it.
public final class ForeignKeys {
    private ForeignKeys() {}

    /// The table that a constraint refers to.
    ///
    /// @param itself the table being made or altered
    public static TableDescriptor referenced(
            Constraint.ForeignKey written,
            TableDescriptor itself,
            Schema schema,
            StoredCodeSession session) {
        QualifiedName name = written.table();
        String schemaName = ObjectNames.schemaOf(name);
        List<String> path = session.searchPath();
        Relation found = schema.find(schemaName, name.last(), path);
        // The table may not be in the schema yet. An unqualified name finds it unless another comes
        // first.
        int place = path.indexOf(itself.schema());
        boolean isShadowed =
                found != null
                        && !Schema.isTemporary(itself.schema())
                        && (place < 0 || path.indexOf(found.schema()) < place);
        if (itself.name().equals(name.last())
                && (schemaName == null ? !isShadowed : schemaName.equals(itself.schema()))) {
            return itself;
        }
        return switch (found) {
            case null -> throw DdlErrors.noRelation(name);
            case TableDescriptor table when table.query() == null -> table;
            case TableDescriptor _, ViewDescriptor _ ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "referenced relation \"" + name.last() + "\" is not a table");
            case SystemView view -> throw DdlErrors.systemCatalog(view);
        };
    }

    /// Returns the table that a stored key refers to.
    public static TableDescriptor referenced(ForeignKeyDescriptor key, Schema schema) {
        return Check.present(schema.table(key.referencedTable()), "a referenced table exists");
    }

    /// Returns the table that a stored key refers to, with its partitions.
    public static List<TableDescriptor> referencedTree(ForeignKeyDescriptor key, Schema schema) {
        return Hierarchy.withPartitions(referenced(key, schema), schema);
    }

    static ForeignKeyDescriptor resolve(
            Constraint.ForeignKey written,
            TableDescriptor table,
            TableDescriptor referenced,
            Schema schema,
            long oid,
            String name) {
        refuseUnsupported(written);
        requirePersistence(table, referenced);
        List<Integer> columnIds = ids(table, written.columns());
        List<Integer> referencedIds =
                written.referenced().isEmpty()
                        ? primaryKey(referenced, schema)
                        : ids(referenced, written.referenced());
        IndexDescriptor index = uniqueIndex(referenced, referencedIds, schema);
        if (columnIds.size() != referencedIds.size()) {
            throw new QuorateException(
                    ErrorCode.INVALID_FOREIGN_KEY,
                    "number of referencing and referenced columns for foreign key disagree");
        }
        ForeignKeyDescriptor key =
                new ForeignKeyDescriptor(
                        oid,
                        name,
                        columnIds,
                        referenced.oid(),
                        index.oid(),
                        referencedIds,
                        written.match() == Constraint.Match.FULL,
                        Action.valueOf(written.onUpdate().kind().name()),
                        Action.valueOf(written.onDelete().kind().name()),
                        settable(written, table, columnIds),
                        TableBuilder.deferral(written.deferral()),
                        written.notEnforced() ? Validity.NOT_ENFORCED : Validity.VALID);
        refuseWritesToGenerated(key, table);
        checkTypes(key, table, referenced);
        return key;
    }

    /// Throws 42P16 unless a table of this persistence may reference the other.
    public static void requirePersistence(TableDescriptor table, TableDescriptor referenced) {
        boolean isTemporary = Schema.isTemporary(table.schema());
        if (isTemporary != Schema.isTemporary(referenced.schema())
                || (referenced.isUnlogged() && !table.isUnlogged())) {
            String kind = isTemporary ? "temporary" : table.isUnlogged() ? "unlogged" : "permanent";
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "constraints on %s tables may reference only %s tables"
                            .formatted(kind, table.isUnlogged() ? "permanent or unlogged" : kind));
        }
    }

    private static void refuseWritesToGenerated(ForeignKeyDescriptor key, TableDescriptor table) {
        boolean onUpdate = key.onUpdate() != Action.NO_ACTION && key.onUpdate() != Action.RESTRICT;
        boolean onDelete =
                key.onDelete() == Action.SET_NULL || key.onDelete() == Action.SET_DEFAULT;
        if ((onUpdate || onDelete)
                && key.columnIds().stream().anyMatch(id -> table.columnById(id).isGenerated())) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "invalid ON "
                            + (onUpdate ? "UPDATE" : "DELETE")
                            + " action for foreign key constraint containing generated column");
        }
    }

    private static void refuseUnsupported(Constraint.ForeignKey written) {
        if (written.match() == Constraint.Match.PARTIAL) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED, "MATCH PARTIAL not yet implemented")
                    .withPosition(written.position());
        }
        if (!written.onUpdate().columns().isEmpty()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "a column list with SET NULL is only supported for ON DELETE actions");
        }
    }

    private static List<Integer> ids(TableDescriptor table, List<Name> names) {
        List<Integer> ids = new ArrayList<>();
        for (Name name : names) {
            ColumnDescriptor column = table.column(name.text());
            if (column == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN,
                        "column \""
                                + name.text()
                                + "\" referenced in foreign key constraint does not exist");
            }
            ids.add(column.id());
        }
        return ids;
    }

    private static List<Integer> primaryKey(TableDescriptor table, Schema schema) {
        IndexDescriptor key = table.primaryKey();
        if (key == null || !Hierarchy.isComplete(key, table, schema)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "there is no primary key for referenced table \"" + table.name() + "\"");
        }
        return key.columnIds();
    }

    private static IndexDescriptor uniqueIndex(
            TableDescriptor table, List<Integer> columnIds, Schema schema) {
        if (new TreeSet<>(columnIds).size() < columnIds.size()) {
            throw new QuorateException(
                    ErrorCode.INVALID_FOREIGN_KEY,
                    "foreign key referenced-columns list must not contain duplicates");
        }
        IndexDescriptor index = findKey(table, columnIds, schema, false);
        if (index != null) {
            return index;
        }
        IndexDescriptor deferrable = findKey(table, columnIds, schema, true);
        if (deferrable != null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot use a deferrable "
                            + (deferrable.isPrimaryKey() ? "primary key" : "unique constraint")
                            + " for referenced table \""
                            + table.name()
                            + "\"");
        }
        throw new QuorateException(
                ErrorCode.INVALID_FOREIGN_KEY,
                "there is no unique constraint matching given keys for referenced table \""
                        + table.name()
                        + "\"");
    }

    /// A unique index over exactly these columns and all rows; null if there is none.
    public static @Nullable IndexDescriptor findKey(
            TableDescriptor table, List<Integer> columnIds, Schema schema, boolean isDeferrable) {
        for (IndexDescriptor index : table.validIndexes()) {
            if (index.isDistinct()
                    && !index.isPartial()
                    && index.deferral().isDeferrable() == isDeferrable
                    && Hierarchy.isComplete(index, table, schema)
                    && index.columnIds().size() == columnIds.size()
                    && index.columnIds().containsAll(columnIds)
                    && hasEqualityOfColumns(index, table)) {
                return index;
            }
        }
        return null;
    }

    /// Whether the index finds the values that are equal under its columns' collations.
    private static boolean hasEqualityOfColumns(IndexDescriptor index, TableDescriptor table) {
        return IntStream.range(0, index.orders().size())
                .allMatch(i ->
                        Objects.equals(
                                Collation.equalityOf(index.orders().get(i).collation()),
                                Collation.equalityOf(table.columnsOf(index).get(i).collation())));
    }

    /// 42804 where a column cannot refer to its counterpart.
    public static void checkTypes(
            ForeignKeyDescriptor key, TableDescriptor table, TableDescriptor referenced) {
        IndexDescriptor index = referenced.index(key.referencedIndex());
        if (index != null && !hasEqualityOfColumns(index, referenced)) {
            throw new QuorateException(
                            ErrorCode.COLLATION_MISMATCH,
                            "foreign key constraint \"" + key.name() + "\" cannot be implemented")
                    .withDetail(
                            "Index \""
                                    + index.name()
                                    + "\" has another collation than its column.");
        }
        for (int i = 0; i < key.columnIds().size(); i++) {
            checkTypes(
                    key.name(),
                    table.columnById(key.columnIds().get(i)),
                    referenced.columnById(key.referencedColumnIds().get(i)));
        }
    }

    /// A value must be comparable with the key it refers to by the key's own order.
    private static void checkTypes(String name, ColumnDescriptor from, ColumnDescriptor to) {
        boolean compatible =
                from.type().sameTypeAs(to.type())
                        || (from.type().kind().isInteger() && to.type().kind().isInteger())
                        || Casts.find(from.type(), to.type(), CastContext.IMPLICIT) != null;
        if (!compatible) {
            throw new QuorateException(
                            ErrorCode.DATATYPE_MISMATCH,
                            "foreign key constraint \"" + name + "\" cannot be implemented")
                    .withDetail(
                            "Key columns \""
                                    + from.name()
                                    + "\" and \""
                                    + to.name()
                                    + "\" are of incompatible types: "
                                    + from.type().withTypmod(-1).format()
                                    + " and "
                                    + to.type().withTypmod(-1).format()
                                    + ".");
        }
    }

    private static List<Integer> settable(
            Constraint.ForeignKey written, TableDescriptor table, List<Integer> columnIds) {
        List<Integer> chosen = ids(table, written.onDelete().columns());
        for (int i = 0; i < chosen.size(); i++) {
            if (!columnIds.contains(chosen.get(i))) {
                throw new QuorateException(
                        ErrorCode.INVALID_COLUMN_REFERENCE,
                        "column \""
                                + written.onDelete().columns().get(i).text()
                                + "\" referenced in ON DELETE SET action must be part of foreign key");
            }
        }
        return chosen;
    }

    /// The enforced foreign keys from and to some tables, of the tables that hold rows.
    public static List<Schema.Reference> around(Collection<TableDescriptor> tables, Schema schema) {
        Map<Long, Schema.Reference> byKey = new TreeMap<>();
        for (TableDescriptor table : tables) {
            table.foreignKeys()
                    .forEach(key -> byKey.put(key.oid(), new Schema.Reference(table, key)));
            for (TableDescriptor above : Hierarchy.lineage(table, schema)) {
                schema.referencesTo(above).forEach(each -> byKey.put(each.key().oid(), each));
            }
        }
        return byKey.values().stream()
                .filter(each -> !each.table().isPartitioned() && each.key().isEnforced())
                .toList();
    }

    /// The tables on both sides of some foreign keys, with the partitions of the referenced ones.
    public static List<TableDescriptor> tablesOf(List<Schema.Reference> references, Schema schema) {
        List<TableDescriptor> tables = new ArrayList<>();
        for (Schema.Reference each : references) {
            tables.add(each.table());
            tables.addAll(referencedTree(each.key(), schema));
        }
        return tables;
    }

    /// Throws 0A000 if a row still refers to one of these tables, which a subscription has truncated.
    ///
    /// @param exempt the oids of the tables whose rows, and whose partitions' rows, are not checked
    public static void requireNoOrphans(
            List<TableDescriptor> truncated, Set<Long> exempt, StoredCodeSession session) {
        Schema schema = session.changes().known();
        List<TableDescriptor> emptied =
                truncated.stream()
                        .flatMap(each -> Hierarchy.withPartitions(each, schema).stream())
                        .toList();
        for (Schema.Reference reference : around(emptied, schema)) {
            TableDescriptor table = reference.table();
            if (Hierarchy.lineage(table, schema).stream()
                    .anyMatch(each -> exempt.contains(each.oid()))) {
                continue;
            }
            TableDescriptor target = referenced(reference.key(), schema);
            if (session.firstRow(table.oid(), orphans(reference.key(), table, target, schema))
                    != null) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot truncate a table referenced in a foreign key constraint")
                        .withDetail(
                                "Table \"%s\" references \"%s\"."
                                        .formatted(table.name(), target.name()))
                        .withHint(
                                "Delete the referring rows, or drop foreign key \""
                                        + reference.key().name()
                                        + "\".");
            }
        }
    }

    /// 23503 where a row refers to nothing, unless the key is NOT ENFORCED.
    public static void validate(
            ForeignKeyDescriptor key,
            TableDescriptor table,
            TableDescriptor referenced,
            StoredCodeSession session) {
        if (!key.isEnforced()) {
            return;
        }
        @Nullable Object[] orphan =
                session.firstRow(
                        table.oid(), orphans(key, table, referenced, session.changes().known()));
        if (orphan == null) {
            return;
        }
        throw new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \""
                                + table.name()
                                + "\" violates foreign key constraint \""
                                + key.name()
                                + "\"")
                .withDetail(
                        Arrays.asList(orphan).contains(null)
                                ? "MATCH FULL does not allow mixing of null and nonnull key values."
                                : "%s is not present in table \"%s\"."
                                        .formatted(
                                                shown(key, table, orphan, session),
                                                referenced.name()))
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), key.name()));
    }

    /// The query for a row that breaks the constraint.
    private static Query orphans(
            ForeignKeyDescriptor key,
            TableDescriptor table,
            TableDescriptor referenced,
            Schema schema) {
        List<Expression> columns = columns("c", table, key.columnIds());
        List<Expression> targets = columns("p", referenced, key.referencedColumnIds());
        List<Expression> matches = matches(key, table, referenced, schema);
        List<Expression> present = columns.stream().map(Expressions::isNotNull).toList();
        List<Expression> absent = columns.stream().map(Expressions::isNull).toList();
        Expression orphaned =
                Expressions.and(
                        List.of(Expressions.and(present), Expressions.isNull(targets.getLast())));
        Expression partlyNull =
                Expressions.and(List.of(Expressions.or(present), Expressions.or(absent)));
        return Statements.anyRow(
                columns,
                Statements.leftJoin(
                        Relations.ownRows(table, "c"),
                        Relations.rows(referenced, "p"),
                        Expressions.and(matches)),
                key.full() ? Expressions.or(List.of(orphaned, partlyNull)) : orphaned);
    }

    /// Compares each column of `c` with that of `p`, under the referenced column's collation.
    private static List<Expression> matches(
            ForeignKeyDescriptor key,
            TableDescriptor table,
            TableDescriptor referenced,
            Schema schema) {
        List<Expression> columns = columns("c", table, key.columnIds());
        List<Expression> targets = columns("p", referenced, key.referencedColumnIds());
        List<Expression> matches = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Collation from = table.columnById(key.columnIds().get(i)).collation();
            Collation to = referenced.columnById(key.referencedColumnIds().get(i)).collation();
            Expression target = targets.get(i);
            if (from != null && Collation.conflict(from, to)) {
                target =
                        new Expression.Collate(
                                target,
                                CollationNames.shown(
                                        Collations.describe(
                                                Collation.equalityOf(to) == null ? Collation.C : to,
                                                schema),
                                        schema,
                                        List.of()),
                                0);
            }
            matches.add(Expressions.binary(columns.get(i), "=", target));
        }
        return matches;
    }

    /// 23503 if a row refers to one that the partition, or a partition below it, has.
    public static void requireUnreferenced(
            TableDescriptor partition, Schema.Reference reference, StoredCodeSession session) {
        ForeignKeyDescriptor key = reference.key();
        if (!key.isEnforced()) {
            return;
        }
        List<Expression> columns = columns("c", reference.table(), key.columnIds());
        Schema schema = session.changes().known();
        List<Expression> matches = matches(key, reference.table(), referenced(key, schema), schema);
        @Nullable Object[] row =
                session.firstRow(
                        reference.table().oid(),
                        Statements.anyRow(
                                columns,
                                Statements.innerJoin(
                                        Relations.rows(reference.table(), "c"),
                                        Relations.rows(partition, "p"),
                                        Expressions.and(matches)),
                                null));
        if (row == null) {
            return;
        }
        throw new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "removing partition \"%s\" violates foreign key constraint \"%s\""
                                .formatted(partition.name(), key.name()))
                .withDetail(
                        "%s is still referenced from table \"%s\"."
                                .formatted(
                                        shown(key, reference.table(), row, session),
                                        reference.table().name()))
                .withObject(
                        ErrorObject.ofConstraint(partition.schema(), partition.name(), key.name()));
    }

    private static List<Expression> columns(
            String alias, TableDescriptor table, List<Integer> columnIds) {
        return table.columnNames(columnIds).stream()
                .map(name -> Expressions.column(alias, name))
                .toList();
    }

    /// Shows a key's columns with their values in a row, none of which is null.
    private static String shown(
            ForeignKeyDescriptor key,
            TableDescriptor table,
            @Nullable Object[] values,
            StoredCodeSession session) {
        StringJoiner texts = new StringJoiner(", ");
        for (int i = 0; i < values.length; i++) {
            SqlType type = table.columnById(key.columnIds().get(i)).type();
            texts.add(
                    TypeText.encode(
                            type, Check.present(values[i], "it is not null"), session.format()));
        }
        return "Key (%s)=(%s)"
                .formatted(String.join(", ", table.columnNames(key.columnIds())), texts);
    }
}
