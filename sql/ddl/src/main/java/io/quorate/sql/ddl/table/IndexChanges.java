package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.bind.resolve.OutputNames;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.backfill.DeferrableKeys;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableStatement.CreateIndex;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// CREATE INDEX, and the indexes behind ADD PRIMARY KEY and ADD UNIQUE. What is built for a table with rows
/// lies under a number of its own.
public final class IndexChanges {
    private IndexChanges() {}

    /// As [io.quorate.sql.ddl.IndexStatements#create].
    public static @Nullable Target create(
            CreateIndex statement, TableDescriptor found, boolean isOnline, BuildSession session) {
        refuseUnsupported(statement, session);
        SchemaTransaction changes = session.changes();
        List<String> columns = columnNames(statement);
        Name written = statement.name();
        if (written != null
                && !ObjectNames.isFree(
                        found.schema(), written.text(), statement.ifNotExists(), session)) {
            return null;
        }
        changes.lock(isOnline ? DdlLock.ONLINE : DdlLock.EXTEND, found);
        TableDescriptor table = changes.current(found);
        String name =
                written != null
                        ? written.text()
                        : new ObjectNames(changes.known())
                                .choose(
                                        table.schema(),
                                        table.name(),
                                        String.join("_", columns),
                                        "idx");
        List<ColumnDescriptor> hidden = new ArrayList<>();
        List<Integer> ids = new ArrayList<>();
        for (int i = 0; i < statement.elements().size(); i++) {
            Expression indexed = statement.elements().get(i).expression();
            ids.add(
                    isColumn(indexed)
                            ? columnOf(table, indexed).id()
                            : hide(indexed, false, columns.get(i), hidden, table, session));
        }
        Expression where = statement.where();
        int predicateId =
                where == null ? 0 : hide(where, true, "predicate", hidden, table, session);
        hidden.replaceAll(column -> IndexCollations.derived(column, table, session));
        List<ColumnDescriptor> all = new ArrayList<>(table.columns());
        all.addAll(hidden);

        long oid = session.changes().newIds(2);
        IndexDescriptor index =
                new IndexDescriptor(
                                oid,
                                oid + 1,
                                1,
                                name,
                                statement.unique(),
                                false,
                                ids,
                                null,
                                predicateId)
                        .including(includedIds(statement, table))
                        .withNullsNotDistinct(statement.nullsNotDistinct())
                        .withOrders(
                                statement.elements().stream().map(IndexChanges::orderOf).toList());
        TableDescriptor widened =
                hidden.isEmpty()
                        ? table
                        : table.withColumns(all, table.nextColumnId() + hidden.size());
        List<ColumnDescriptor> indexed = widened.columnsOf(index).subList(0, ids.size());
        WrittenParameters parameters =
                WrittenParameters.ofNewIndex(statement.storage(), statement.method(), session);
        if (VectorClasses.isMethod(statement.method())) {
            index = index.with(VectorIndexes.define(statement, indexed.getFirst().type(), session));
        } else if (InvertedIndexes.isAskedFor(statement)) {
            index =
                    index.with(InvertedIndexes.define(statement, indexed, session))
                            .with(new IndexAttribute.LongTerms());
        } else {
            indexed.forEach(TableBuilder::requireIndexable);
            // Until all nodes can read the method, the index is shown as a B-tree.
            if (!statement.method().equals("btree")
                    && changes.allows(ClusterFeature.DECLARED_METHODS)) {
                index = index.with(new IndexAttribute.DeclaredMethod(statement.method()));
            }
            index = BtreeOperatorClasses.applied(statement, index, indexed);
        }
        index = parameters.applyTo(index).withHashBuckets(parameters.buckets());
        VectorIndexes.checkOptions(index);
        StorageHints.acceptTablespace(statement.tablespace(), session);
        index = IndexCollations.applied(statement, index, widened, session);
        index = Backfill.recorded(index, widened);
        if (!isOnline || changes.temporary().has(table)) {
            add(widened, index, session);
            return null;
        }
        index = index.withState(IndexDescriptor.State.DELETE_ONLY);
        changes.put(with(index, widened).compatibleWith(table));
        return new Target(table.oid(), index);
    }

    /// Gives a partition an index like one of its parent, and builds it.
    ///
    /// @param isOnline whether to add it empty, as the first step of a concurrent build
    /// @return the new index
    public static IndexDescriptor copy(
            IndexDescriptor index,
            TableDescriptor parent,
            TableDescriptor partition,
            boolean isOnline,
            BuildSession session) {
        SchemaTransaction changes = session.changes();
        Map<Integer, Integer> ids = new HashMap<>();
        List<ColumnDescriptor> columns = new ArrayList<>(partition.columns());
        int nextId = partition.nextColumnId();
        for (ColumnDescriptor column : parent.columns()) {
            if (index.isAbout(column.id()) && column.isHidden()) {
                ids.put(column.id(), nextId);
                columns.add(column.withId(nextId++));
            } else if (index.isAbout(column.id())) {
                ids.put(column.id(), columnOf(partition, column.name()).id());
            }
        }
        Schema schema = changes.known();
        String name =
                DefaultNames.ofIndex(
                        partition.name(),
                        parent,
                        index,
                        each ->
                                !schema.isTaken(partition.schema(), each)
                                        && !partition.hasConstraint(each));
        long oid = session.changes().newIds(2);
        IndexDescriptor copy =
                index.withColumns(id -> Check.present(ids.get(id), "the index is about it"))
                        .withOid(oid)
                        .withName(name)
                        .withStorage(oid + 1, 1)
                        .withState(IndexDescriptor.State.VALID);
        TableDescriptor table = partition.withColumns(columns, nextId);
        copy = Backfill.recorded(copy, table);
        if (index.isPrimaryKey()) {
            refuseSecondPrimaryKey(partition, 0);
            putPrimaryKey(copy, partition, table, session);
        } else if (isOnline) {
            copy = copy.withState(IndexDescriptor.State.DELETE_ONLY);
            changes.put(with(copy, table).compatibleWith(partition));
        } else {
            if (copy.isDistinct() && copy.deferral().isDeferrable()) {
                refuseDuplicates(table, copy, session);
            }
            add(table, copy, session);
        }
        return copy;
    }

    private static ColumnOrder orderOf(IndexElement element) {
        boolean descending = element.direction() == SortItem.Direction.DESCENDING;
        return new ColumnOrder(
                descending,
                element.nulls() == SortItem.Nulls.DEFAULT
                        ? descending
                        : element.nulls() == SortItem.Nulls.FIRST);
    }

    private static List<Integer> includedIds(CreateIndex statement, TableDescriptor table) {
        return statement.include().stream()
                .map(each -> columnOf(table, each.expression()).id())
                .toList();
    }

    private static boolean isColumn(Expression expression) {
        return expression instanceof Expression.ColumnReference column
                && column.parts().size() == 1;
    }

    /// Adds a column that stands for an index's expression or predicate, and returns its id.
    private static int hide(
            Expression expression,
            boolean isPredicate,
            String name,
            List<ColumnDescriptor> hidden,
            TableDescriptor table,
            BuildSession session) {
        SqlType type = session.definitions().typeOfIndexed(expression, isPredicate, table);
        String sql = session.definitions().key(expression, isPredicate, table);
        int id = table.nextColumnId() + hidden.size();
        hidden.add(
                ColumnDescriptor.of(id, name, type)
                        .generated(ColumnDescriptor.Generation.HIDDEN, sql));
        return id;
    }

    /// Adds a primary key or a unique constraint.
    public static void addKey(
            TableBuilder builder,
            TableBuilder.Key key,
            TableDescriptor found,
            BuildSession session) {
        TableDescriptor table = session.changes().takeOver(found);
        if (key.primary()) {
            refuseSecondPrimaryKey(table, key.position());
            putPrimaryKey(builder.index(key, 1, table.visibleColumns()), table, table, session);
            return;
        }
        long oid = session.changes().newIds(2);
        IndexDescriptor index = builder.index(oid, key, 1, table.visibleColumns());
        if (index.deferral().isDeferrable()) {
            refuseDuplicates(table, index, session);
        }
        add(table, index.withStorage(oid + 1, 1), session);
    }

    /// An index that takes duplicates does not find any.
    private static void refuseDuplicates(
            TableDescriptor table, IndexDescriptor index, BuildSession session) {
        List<String> names = table.columnNames(index.columnIds());
        @Nullable Object[] values =
                session.firstRow(
                        table.oid(),
                        Statements.anyDuplicate(
                                Relations.ownRows(table, null), names, index.nullsNotDistinct()));
        if (values != null) {
            @Nullable Object[] row = new Object[table.columns().size()];
            int next = 0;
            for (int position : table.positionsOf(index)) {
                row[position] = values[next++];
            }
            throw new Backfill(session).duplicate(table, index, row);
        }
    }

    /// Builds a new primary key. Unless it is deferrable, the rows move under it, and with them
    /// every reference to them in the other indexes.
    ///
    /// @param table the next version of `before`, still without the key
    private static void putPrimaryKey(
            IndexDescriptor declared,
            TableDescriptor before,
            TableDescriptor table,
            BuildSession session) {
        IndexDescriptor key = DeferrableKeys.indexFor(declared, table.columns(), session);
        TableDescriptor keyed = withNotNullColumns(key, table);
        if (key.primary()) {
            TableRewrites.rekey(before, keyed.withPrimary(key), session);
            return;
        }
        refuseDuplicates(before, key, session);
        for (int position : before.positionsOf(key)) {
            ColumnChanges.refuseNulls(before.columns().get(position), before, session);
        }
        add(keyed, key.withStorage(session.newId(), 1), session);
    }

    public static void refuseSecondPrimaryKey(TableDescriptor table, int position) {
        if (table.primaryKey() != null) {
            throw TableBuilder.secondPrimaryKey(table.name(), position);
        }
    }

    private static TableDescriptor withNotNullColumns(
            IndexDescriptor primary, TableDescriptor table) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(column ->
                primary.columnIds().contains(column.id()) ? column.withNotNull(true) : column);
        return table.withColumns(columns, table.nextColumnId());
    }

    /// ADD … USING INDEX. The index keeps its oid, and so the foreign keys that refer by it.
    public static void adopt(
            Constraint.Key key,
            IndexDescriptor existing,
            TableDescriptor found,
            BuildSession session) {

        SchemaTransaction changes = session.changes();
        String name = key.name() == null ? existing.name() : key.name().text();
        if (!name.equals(existing.name())) {
            session.notice(
                    "00000",
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \""
                            + existing.name()
                            + "\" to \""
                            + name
                            + "\"");
            if (changes.known().isTaken(found.schema(), name)) {
                throw DdlErrors.relationExists(name);
            }
        }
        ConstraintChanges.refuseTaken(found, name);
        if (key.primary()) {
            refuseSecondPrimaryKey(found, key.position());
        }
        TableDescriptor table = changes.takeOver(found);
        IndexDescriptor index =
                existing.asConstraint(name, key.primary())
                        .withDeferral(TableBuilder.deferral(key.deferral()));
        if (key.primary()) {
            putPrimaryKey(
                    IndexCollations.asPrimary(index, table, session),
                    table,
                    table.withoutIndex(index.oid()),
                    session);
        } else if (index.unique()) {
            changes.put(table.withIndex(index));
        } else {
            // A deferrable constraint needs entries that allow duplicates.
            add(table.withoutIndex(index.oid()), index.withStorage(session.newId(), 1), session);
        }
    }

    private static void add(TableDescriptor table, IndexDescriptor index, BuildSession session) {
        TableDescriptor indexed = with(index, table);
        new Backfill(session).index(indexed, index);
        session.changes().put(indexed);
    }

    private static TableDescriptor with(IndexDescriptor index, TableDescriptor table) {
        return table.withSecondary(
                Stream.concat(table.secondary().stream(), Stream.of(index)).toList());
    }

    /// What the columns of the index are called: expressions as in a select list, or `expr`.
    static List<String> columnNames(CreateIndex statement) {
        return IndexDescriptor.columnNames(
                Stream.concat(statement.elements().stream(), statement.include().stream())
                        .map(element -> OutputNames.ofIndexed(element.expression()))
                        .toList());
    }

    private static ColumnDescriptor columnOf(TableDescriptor table, Expression written) {
        return columnOf(table, ((Expression.ColumnReference) written).last());
    }

    static ColumnDescriptor columnOf(TableDescriptor table, String name) {
        ColumnDescriptor column = table.column(name);
        if (column == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN, "column \"" + name + "\" does not exist");
        }
        return column;
    }

    private static void refuseUnsupported(CreateIndex statement, BuildSession session) {
        switch (statement.method()) {
            case "btree" -> {
                // It has every clause.
            }
            case "gin", "gist" -> InvertedIndexes.refuseUnsupported(statement);
            case "hnsw", "ivfflat" -> VectorIndexes.refuseUnsupported(statement, session);
            case "hash", "brin" -> takeOtherMethod(statement, session);
            case IndexAttribute.DeclaredMethod.BLOOM -> {
                if (session.changes()
                                .known()
                                .database()
                                .extension(AvailableExtension.BLOOM.sqlName())
                        == null) {
                    throw new QuorateException(
                                    ErrorCode.UNDEFINED_OBJECT,
                                    "access method \"bloom\" does not exist")
                            .withHint("Run CREATE EXTENSION bloom first.");
                }
                takeOtherMethod(statement, session);
            }
            default ->
                    throw DdlErrors.unsupported(
                            "access method \"" + statement.method() + "\"", statement.position());
        }

        statement.include().forEach(IndexChanges::refuseMore);
    }

    /// An index in order finds what those methods find. Their limits are kept, so that a statement means the
    /// same elsewhere.
    private static void takeOtherMethod(CreateIndex statement, BuildSession session) {
        String method = "access method \"" + statement.method() + "\"";
        String beyond =
                statement.unique()
                        ? "unique indexes"
                        : !statement.include().isEmpty()
                                ? "included columns"
                                : statement.method().equals("hash")
                                                && statement.elements().size() > 1
                                        ? "multicolumn indexes"
                                        : null;
        if (beyond != null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, method + " does not support " + beyond);
        }
        statement.elements().forEach(each -> GistElements.refuseOrder(each, statement.method()));
        session.notice("01000", method + " has no effect: the index is a btree");
    }

    /// Only a plain column can be included: it has no place in the order.
    private static void refuseMore(IndexElement included) {
        if (!isColumn(included.expression())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "expressions are not supported in included columns");
        }
        String more =
                included.collation() != null
                        ? "a collation"
                        : included.operatorClass() != null
                                ? "an operator class"
                                : included.direction() != SortItem.Direction.DEFAULT
                                        ? "ASC/DESC options"
                                        : included.nulls() != SortItem.Nulls.DEFAULT
                                                ? "NULLS FIRST/LAST options"
                                                : null;
        if (more != null) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "including column does not support " + more);
        }
    }
}
