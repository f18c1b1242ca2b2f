package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dependency.Dependency;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.drop.ObjectDescriptions;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.AlterAction.AlterType;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// ALTER TABLE … ALTER COLUMN … TYPE, all of one statement at once: their expressions see the row as it
/// was. What stands on the columns (indexes, CHECKs, foreign keys) is judged anew by the new types.
public final class TypeChanges {
    private final List<AlterType> actions;
    private final DdlSession session;

    /// The oids of the tables whose values may have changed, or may compare differently.
    private final Set<Long> revalued = new HashSet<>();

    public TypeChanges(List<AlterType> actions, DdlSession session) {
        this.actions = actions;
        this.session = session;
    }

    /// Checks the foreign keys of a table and those below it, once all have changed.
    public void checkForeignKeys(List<TableDescriptor> tables) {
        tables.forEach(this::checkReferences);
        tables.stream()
                .filter(table -> revalued.contains(table.oid()))
                .forEach(this::validateReferences);
    }

    /// Returns the new descriptor of one table, and the work on its rows.
    ///
    /// @param original the table before the statement, with the columns that it has dropped since
    /// @param isAlone whether no other table changes
    public List<TableWork> change(
            TableDescriptor found, TableDescriptor original, boolean isAlone) {
        SchemaTransaction changes = session.changes();
        for (AlterType action : actions) {
            refuse(action, columnOf(found, action), found);
            PartitionKeys.refuseChange(found, action.column().text(), "alter column");
        }
        changes.lock(DdlLock.ALTER, concerned(found));
        TableDescriptor before = changes.current(found);
        List<ColumnDescriptor> columns = new ArrayList<>(before.columns());
        Map<Integer, Expression> using = new LinkedHashMap<>();
        for (AlterType action : actions) {
            ColumnDescriptor old = columnOf(before, action);
            if (!columns.get(before.positionOf(old.id())).type().equals(old.type())) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot alter type of column \"" + old.name() + "\" twice");
            }
            ColumnDescriptor changed = retyped(old, action, before);
            columns.replaceAll(each -> each.id() == changed.id() ? changed : each);
            // Of two changes of a column, the last gives its values. The first is only checked.
            Expression superseded =
                    action.using() == null
                            ? using.remove(old.id())
                            : using.put(old.id(), action.using());
            if (superseded != null) {
                session.conversion(original, before, Map.of(old.id(), superseded), Author.CALLER);
            }
        }
        TableDescriptor after =
                IndexCollations.retyped(
                        before,
                        withIndexedTypes(
                                before,
                                RetypedExpressions.fit(
                                        before,
                                        before.withColumns(columns, before.nextColumnId()),
                                        session)),
                        session);
        // Dropping a column or a key leaves the original rows where they were.
        TableDescriptor source = using.isEmpty() ? before : original;
        // Judges the casts and the CHECKs, also where no row is to be written.
        session.conversion(source, after, using, Author.CALLER);
        for (AlterType action : actions) {
            ColumnDescriptor old = columnOf(before, action);
            if (old.expressionSql() != null
                    && !old.isGenerated()
                    && old.identity() == Identity.NONE) {
                session.definitions().checkDefault(old, columnOf(after, action));
            }
        }
        if (isAlone) {
            checkReferences(after);
        }
        KeptRows kept = new KeptRows(before, after, session);
        if (!kept.areValid(using)) {
            revalued.add(after.oid());
            return List.of(new TableWork.Rewrite(source, after, using));
        }
        if (kept.changesMeaning()) {
            revalued.add(after.oid());
        }
        List<TableWork> work =
                new ArrayList<>(TableWork.store(after.withStatistics(kept.statistics())));
        after.secondary().stream()
                .filter(index -> kept.needsRebuild(index) || changesClasses(index, before))
                .forEach(index -> work.add(new TableWork.Index(() -> rebuild(index, after))));
        after.checks().stream()
                .filter(kept::needsValidation)
                .forEach(check -> work.add(new TableWork.ValidateCheck(check, Author.OWNER)));
        return work;
    }

    private void rebuild(IndexDescriptor index, TableDescriptor table) {
        if (session.changes().known().isReferenced(table)) {
            IndexRebuilds.refusePending(table, "ALTER TABLE", session);
        }
        IndexRebuilds.recompute(table.oid(), index, session);
    }

    /// Whether a new collation of the table has given an older index Unicode's character classes.
    private static boolean changesClasses(IndexDescriptor index, TableDescriptor before) {
        IndexDescriptor old = before.index(index.oid());
        return old != null && old.hasUnicodeClasses() != index.hasUnicodeClasses();
    }

    private static ColumnDescriptor columnOf(TableDescriptor table, AlterType action) {
        return ColumnChanges.columnOf(table, action.column().text());
    }

    private void refuse(AlterType action, ColumnDescriptor column, TableDescriptor table) {

        if (column.isGenerated() && action.using() != null) {
            throw new QuorateException(
                            ErrorCode.INVALID_COLUMN_DEFINITION,
                            "cannot specify USING when altering type of generated column")
                    .withDetail("Column \"" + column.name() + "\" is a generated column.");
        }
        for (ColumnDescriptor other : table.visibleColumns()) {
            String sql = other.expressionSql();
            if (other.isGenerated()
                    && sql != null
                    && StoredExpressions.namesColumn(sql, column.name())) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot alter type of a column used by a generated column")
                        .withDetail(
                                "Column \""
                                        + column.name()
                                        + "\" is used by generated column \""
                                        + other.name()
                                        + "\".");
            }
        }
        Schema schema = session.changes().known();
        for (Dependency edge :
                new DependencyGraph(schema)
                        .to(new CommentTarget(CommentTarget.RELATION, table.oid(), column.id()))) {
            String use =
                    switch ((int) edge.from().classOid()) {
                        case (int) CommentTarget.TRIGGER -> "in a trigger definition";
                        case (int) CommentTarget.POLICY -> "in a policy definition";
                        case (int) Reference.RULE -> "by a view or rule";
                        default -> null;
                    };
            if (use != null) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "cannot alter type of a column used " + use)
                        .withDetail(
                                "%s depends on column \"%s\""
                                        .formatted(
                                                new ObjectDescriptions(schema, session)
                                                        .of(edge.from(), edge.holder()),
                                                column.name()));
            }
        }
    }

    /// The table and those that a changed column connects it with.
    private List<TableDescriptor> concerned(TableDescriptor table) {
        Schema schema = session.changes().known();
        List<TableDescriptor> concerned = new ArrayList<>(List.of(table));
        for (AlterType action : actions) {
            int columnId = columnOf(table, action).id();
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                TableDescriptor referenced = schema.table(key.referencedTable());
                if (key.columnIds().contains(columnId) && referenced != null) {
                    concerned.addAll(Hierarchy.withPartitions(referenced, schema));
                }
            }
            for (Schema.Reference reference : schema.referencesTo(table)) {
                if (reference.key().referencedColumnIds().contains(columnId)) {
                    concerned.add(reference.table());
                }
            }
        }
        return concerned;
    }

    private ColumnDescriptor retyped(
            ColumnDescriptor old, AlterType action, TableDescriptor table) {
        Schema schema = session.changes().known();
        SqlType type = TypeResolver.resolve(action.type(), schema, session.searchPath());
        TypeDescriptor made = TypeResolver.made(action.type(), schema, session.searchPath());
        long domain = TypeResolver.declaredOid(action.type(), schema, session.searchPath());
        ColumnDescriptor changed =
                old.withType(type)
                        .withDomain(domain)
                        .withCollation(ColumnCollations.of(action.collation(), type, made, session))
                        .withDimensions(action.type().arrayBounds().size());
        if (old.identity() != Identity.NONE) {
            changeSequence(old, type, table, session.changes());
        }
        return changed;
    }

    /// The sequence of an identity column has its type.
    private static void changeSequence(
            ColumnDescriptor column,
            SqlType type,
            TableDescriptor table,
            SchemaTransaction changes) {
        TypeKind kind = type.kind();
        if (kind != TypeKind.INT2 && kind != TypeKind.INT4 && kind != TypeKind.INT8) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "identity column type must be smallint, integer, or bigint");
        }
        SequenceChanges.ownedBy(column, table, changes.known())
                .forEach(each -> changes.put(SequenceBuilder.retyped(each, type)));
    }

    /// With the types of what indexes hold as they follow from the columns now.
    private TableDescriptor withIndexedTypes(TableDescriptor before, TableDescriptor table) {
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.columns()) {
            String sql = column.expressionSql();
            if (!column.isHidden() || sql == null) {
                columns.add(column);
                continue;
            }
            boolean isPredicate =
                    table.secondary().stream().anyMatch(each -> each.predicateId() == column.id());
            Expression indexed = session.definitions().parseStored(sql);
            columns.add(
                    column.withType(
                            session.definitions().typeOfIndexed(indexed, isPredicate, table)));
        }
        TableDescriptor typed = table.withColumns(columns, table.nextColumnId());
        for (IndexDescriptor index : typed.indexes()) {
            index.method()
                    .sortColumns(typed.columnsOf(index), index)
                    .forEach(TableBuilder::requireIndexable);
            BtreeOperatorClasses.requireTypes(index, before, typed);
        }
        Schema schema = session.changes().known();
        ExclusionChanges.requireTypes(typed, schema);
        VectorIndexes.requireTypes(typed);
        return typed.withSecondary(
                typed.secondary().stream()
                        .map(index ->
                                InvertedIndexes.retyped(index, before, typed, session.changes()))
                        .toList());
    }

    /// Compares the types of the foreign keys that use a changed column.
    private void checkReferences(TableDescriptor after) {
        Schema schema = session.changes().known();
        List<Integer> changed = actions.stream().map(each -> columnOf(after, each).id()).toList();
        for (ForeignKeyDescriptor key : after.foreignKeys()) {
            boolean isOwn = key.referencedTable() == after.oid();
            TableDescriptor referenced = isOwn ? after : schema.table(key.referencedTable());
            if (referenced != null && (isOwn || !Collections.disjoint(changed, key.columnIds()))) {
                ForeignKeys.checkTypes(key, after, referenced);
            }
        }
        for (Schema.Reference reference : schema.referencesTo(after)) {
            if (reference.table().oid() != after.oid()
                    && !Collections.disjoint(changed, reference.key().referencedColumnIds())) {
                ForeignKeys.checkTypes(reference.key(), reference.table(), after);
            }
        }
    }

    /// New values must still refer to something, and be there for those that refer to them.
    private void validateReferences(TableDescriptor after) {
        Schema schema = session.changes().known();
        List<Integer> changed = new ArrayList<>();
        actions.forEach(action -> changed.add(columnOf(after, action).id()));
        for (ForeignKeyDescriptor key : after.foreignKeys()) {
            TableDescriptor referenced = schema.table(key.referencedTable());
            if (referenced != null
                    && key.validated()
                    && key.columnIds().stream().anyMatch(changed::contains)) {
                ForeignKeys.validate(key, after, referenced, session);
            }
        }
        for (Schema.Reference reference : schema.referencesTo(after)) {
            if (reference.key().validated()
                    && reference.key().referencedColumnIds().stream().anyMatch(changed::contains)) {
                ForeignKeys.validate(reference.key(), reference.table(), after, session);
            }
        }
    }
}
