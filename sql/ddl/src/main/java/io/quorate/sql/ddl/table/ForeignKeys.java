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
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Constraint.ActionKind;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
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
            DdlSession session) {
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
            case null ->
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "relation \"" + String.join(".", name.parts()) + "\" does not exist");
            case TableDescriptor table when table.query() == null -> table;
            case TableDescriptor view -> throw notATable(view);
            case ViewDescriptor view -> throw notATable(view);
            case SystemView view ->
                    throw new QuorateException(
                            ErrorCode.INSUFFICIENT_PRIVILEGE,
                            "permission denied: \"" + view.name() + "\" is a system catalog");
        };
    }

    private static QuorateException notATable(Relation relation) {
        return new QuorateException(
                ErrorCode.WRONG_OBJECT_TYPE,
                "referenced relation \"" + relation.name() + "\" is not a table");
    }

    /// @param columns the referring columns, by name
    static ForeignKeyDescriptor resolve(
            Constraint.ForeignKey written,
            List<String> columns,
            TableDescriptor table,
            TableDescriptor referenced,
            Schema schema,
            long oid,
            String name) {
        refuseUnsupported(written);
        requirePersistence(table, referenced);
        List<Integer> columnIds = ids(table, columns);
        List<String> referencedNames =
                written.referenced().isEmpty()
                        ? primaryKey(referenced, schema)
                        : written.referenced().stream().map(Name::text).toList();
        List<Integer> referencedIds = ids(referenced, referencedNames);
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
                        action(written.onUpdate().kind()),
                        action(written.onDelete().kind()),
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
                && key.columnIds().stream()
                        .anyMatch(id -> table.columns().get(table.positionOf(id)).isGenerated())) {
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

    private static List<Integer> ids(TableDescriptor table, List<String> names) {
        List<Integer> ids = new ArrayList<>();
        for (String name : names) {
            ColumnDescriptor column = table.column(name);
            if (column == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN,
                        "column \""
                                + name
                                + "\" referenced in foreign key constraint does not exist");
            }
            ids.add(column.id());
        }
        return ids;
    }

    private static List<String> primaryKey(TableDescriptor table, Schema schema) {
        IndexDescriptor key = table.primaryKey();
        if (key == null || !Hierarchy.isComplete(key, table, schema)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "there is no primary key for referenced table \"" + table.name() + "\"");
        }
        List<String> names = new ArrayList<>();
        for (int position : table.positionsOf(key)) {
            names.add(table.columns().get(position).name());
        }
        return names;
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
                    table,
                    key.columnIds().get(i),
                    referenced,
                    key.referencedColumnIds().get(i));
        }
    }

    /// A value must be comparable with the key it refers to by the key's own order.
    private static void checkTypes(
            String name,
            TableDescriptor table,
            int columnId,
            TableDescriptor referenced,
            int referencedId) {
        ColumnDescriptor from = table.columns().get(table.positionOf(columnId));
        ColumnDescriptor to = referenced.columns().get(referenced.positionOf(referencedId));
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

    private static Action action(ActionKind kind) {
        return switch (kind) {
            case NO_ACTION -> Action.NO_ACTION;
            case RESTRICT -> Action.RESTRICT;
            case CASCADE -> Action.CASCADE;
            case SET_NULL -> Action.SET_NULL;
            case SET_DEFAULT -> Action.SET_DEFAULT;
        };
    }

    private static List<Integer> settable(
            Constraint.ForeignKey written, TableDescriptor table, List<Integer> columnIds) {
        List<Integer> chosen =
                ids(table, written.onDelete().columns().stream().map(Name::text).toList());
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
            tables.addAll(
                    Hierarchy.withPartitions(
                            Check.present(
                                    schema.table(each.key().referencedTable()), "it is referenced"),
                            schema));
        }
        return tables;
    }

    /// Throws 0A000 if a row still refers to one of these tables, which a subscription has truncated.
    ///
    /// @param exempt the oids of the tables whose rows, and whose partitions' rows, are not checked
    public static void requireNoOrphans(
            List<TableDescriptor> truncated, Set<Long> exempt, DdlSession session) {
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
            TableDescriptor target =
                    Check.present(
                            schema.table(reference.key().referencedTable()), "it is referenced");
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
            DdlSession session) {
        if (!key.isEnforced()) {
            return;
        }
        @Nullable Object[] orphan =
                session.firstRow(
                        table.oid(), orphans(key, table, referenced, session.changes().known()));
        if (orphan == null) {
            return;
        }
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        boolean hasNull = false;
        for (int i = 0; i < orphan.length; i++) {
            ColumnDescriptor column = table.columns().get(table.positionOf(key.columnIds().get(i)));
            Object value = orphan[i];
            names.add(column.name());
            hasNull |= value == null;
            values.add(
                    value == null
                            ? "null"
                            : TypeText.encode(column.type(), value, session.format()));
        }
        throw new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \""
                                + table.name()
                                + "\" violates foreign key constraint \""
                                + key.name()
                                + "\"")
                .withDetail(
                        hasNull
                                ? "MATCH FULL does not allow mixing of null and nonnull key values."
                                : "Key ("
                                        + String.join(", ", names)
                                        + ")=("
                                        + String.join(", ", values)
                                        + ") is not present in table \""
                                        + referenced.name()
                                        + "\".")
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
            Collation from =
                    table.columns().get(table.positionOf(key.columnIds().get(i))).collation();
            Collation to =
                    referenced
                            .columns()
                            .get(referenced.positionOf(key.referencedColumnIds().get(i)))
                            .collation();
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
    ///
    /// @param referenced a table above the partition
    public static void requireUnreferenced(
            TableDescriptor partition,
            Schema.Reference reference,
            TableDescriptor referenced,
            DdlSession session) {
        ForeignKeyDescriptor key = reference.key();
        if (!key.isEnforced()) {
            return;
        }
        List<Expression> columns = columns("c", reference.table(), key.columnIds());
        List<Expression> matches =
                matches(key, reference.table(), referenced, session.changes().known());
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
        List<ColumnDescriptor> named =
                key.columnIds().stream()
                        .map(id ->
                                reference.table().columns().get(reference.table().positionOf(id)))
                        .toList();
        throw new QuorateException(
                        ErrorCode.FOREIGN_KEY_VIOLATION,
                        "removing partition \"%s\" violates foreign key constraint \"%s\""
                                .formatted(partition.name(), key.name()))
                .withDetail(
                        "Key (%s)=(%s) is still referenced from table \"%s\"."
                                .formatted(
                                        named.stream()
                                                .map(ColumnDescriptor::name)
                                                .collect(Collectors.joining(", ")),
                                        IntStream.range(0, row.length)
                                                .mapToObj(i ->
                                                        TypeText.encode(
                                                                named.get(i).type(),
                                                                Check.present(
                                                                        row[i], "it has a match"),
                                                                session.format()))
                                                .collect(Collectors.joining(", ")),
                                        reference.table().name()))
                .withObject(
                        ErrorObject.ofConstraint(partition.schema(), partition.name(), key.name()));
    }

    private static List<Expression> columns(
            String alias, TableDescriptor table, List<Integer> columnIds) {
        return columnIds.stream()
                .map(id ->
                        Expressions.column(alias, table.columns().get(table.positionOf(id)).name()))
                .toList();
    }
}
