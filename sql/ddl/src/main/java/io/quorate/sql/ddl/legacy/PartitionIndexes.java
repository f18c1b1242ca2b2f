package io.quorate.sql.ddl.legacy;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.PartitionIndex;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.InvertedIndexes;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Indexes and key constraints of single partitions, and ALTER INDEX … ATTACH PARTITION.
///
/// A dump creates an index on the table, one on each partition, and attaches these. The table's index
/// covers all rows from the start here, so attaching drops the partition's and keeps only its name.
final class PartitionIndexes {
    private final IndexChanges indexes;
    private final DdlSession session;

    /// An index with the table or partition that lists it.
    private record Found(ListedTable owner, IndexDescriptor index) {
        long storedOid() {
            return owner.storedOid(index.oid());
        }
    }

    PartitionIndexes(IndexChanges indexes, DdlSession session) {
        this.indexes = indexes;
        this.session = session;
    }

    /// CREATE INDEX on a partition: a partial index of its table.
    ///
    /// @return as [io.quorate.sql.ddl.DdlExecutor#createIndex]
    @Nullable Target create(
            TableStatement.CreateIndex statement, TablePart part, boolean isOnline) {
        return create(statement, part, isOnline, PartitionIndex.Constraint.NONE);
    }

    private @Nullable Target create(
            TableStatement.CreateIndex statement,
            TablePart part,
            boolean isOnline,
            PartitionIndex.Constraint constraint) {
        if (statement.nullsNotDistinct()) {
            throw DdlErrors.unsupported(
                    "NULLS NOT DISTINCT on a partition of an earlier release",
                    statement.position());
        }
        if (InvertedIndexes.isAskedFor(statement)) {
            throw DdlErrors.unsupported(
                    "an inverted index on a single partition of an earlier release",
                    statement.position());
        }
        if (statement.unique()) {
            PartitionKeys.checkKey(
                    part.partition().parts(),
                    part.name(),
                    constraint == PartitionIndex.Constraint.PRIMARY_KEY ? "PRIMARY KEY" : "UNIQUE",
                    statement.elements().stream()
                            .map(TableStatement.IndexElement::expression)
                            .flatMap(each ->
                                    each instanceof Expression.ColumnReference column
                                            ? Stream.of(column.last())
                                            : Stream.empty())
                            .toList());
        }
        SchemaTransaction changes = session.changes();
        TableDescriptor before = TableChanges.current(changes, part.table());
        Target unfinished =
                indexes.create(
                        PartitionChanges.ofTable(statement, part), before, isOnline, session);
        TableDescriptor table = TableChanges.current(changes, before);
        IndexDescriptor index =
                table.secondary().stream()
                        .filter(each -> before.index(each.oid()) == null)
                        .findAny()
                        .orElse(null);
        if (index == null) {
            // IF NOT EXISTS found one.
            return null;
        }
        if (statement.name() == null) {
            Schema schema = changes.known();
            List<String> columns =
                    table.columnsOf(index).stream().map(ColumnDescriptor::name).toList();
            IndexDescriptor named =
                    index.withName(
                            switch (constraint) {
                                case PRIMARY_KEY ->
                                        new ObjectNames(schema)
                                                .choose(table.schema(), part.name(), "", "pkey");
                                case UNIQUE, NONE ->
                                        new ObjectNames(schema)
                                                .choose(
                                                        table.schema(),
                                                        part.name(),
                                                        String.join(
                                                                "_",
                                                                IndexDescriptor.columnNames(
                                                                        columns)),
                                                        constraint == PartitionIndex.Constraint.NONE
                                                                ? "idx"
                                                                : "key");
                            });
            table =
                    table.withSecondary(
                            table.secondary().stream()
                                    .map(each -> each.oid() == named.oid() ? named : each)
                                    .toList());
        }
        String bound =
                session.definitions()
                        .key(session.definitions().parseStored(part.condition()), true, table);
        table =
                with(
                        table,
                        part.oid(),
                        new PartitionIndex.Own(
                                index.oid(), ListedTable.conjuncts(bound).size(), constraint));
        changes.put(unfinished == null ? table : table.compatibleWith(before));
        return unfinished;
    }

    /// ADD PRIMARY KEY or UNIQUE on a partition.
    void addKey(Constraint.Key key, TablePart part) {
        if (key.usingIndex() != null || key.nullsNotDistinct()) {
            throw DdlErrors.unsupported("this form of constraint on a partition", key.position());
        }
        session.changes().takeOver(List.of(part.table()));
        if (nameInherited(key, part)) {
            return;
        }
        boolean isNullable =
                key.columns().stream()
                        .anyMatch(name ->
                                !ColumnChanges.columnOf(part.table(), name.text()).notNull());
        if (key.deferral() != Constraint.Deferral.NOT_DEFERRABLE || (key.primary() && isNullable)) {
            throw DdlErrors.unsupported(
                    "a deferrable key, or a primary key over nullable columns, on a single partition",
                    key.position());
        }
        StorageHints.accept(key.storage(), key.tablespace(), session);
        create(
                Statements.createIndex(
                        true,
                        key.name() == null ? null : key.name().text(),
                        Statements.name(part.schema(), part.name()),
                        elements(key.columns()),
                        elements(key.include()),
                        null),
                part,
                false,
                key.primary()
                        ? PartitionIndex.Constraint.PRIMARY_KEY
                        : PartitionIndex.Constraint.UNIQUE);
    }

    /// Gives a partition the indexes that it had as a table, or as a partition elsewhere. One that it inherits
    /// takes the name; any other is built for it.
    void keep(ListedTable old, TableDescriptor stored, long partition) {
        Set<Long> claimed = new HashSet<>();
        for (IndexDescriptor index : old.table().validIndexes()) {
            if (index.columnIds().isEmpty()) {
                continue;
            }
            ListedTable now = listed(stored, partition);
            TablePart part = Check.present(now.part(), "it is a partition");
            IndexDescriptor inherited =
                    now.table().validIndexes().stream()
                            .filter(each ->
                                    now.origins().containsKey(each.oid())
                                            && !claimed.contains(now.storedOid(each.oid()))
                                            && isSame(new Found(now, each), new Found(old, index)))
                            .findFirst()
                            .orElse(null);
            if (inherited == null) {
                build(index, old.table(), now, part);
            } else {
                long oid = now.storedOid(inherited.oid());
                claimed.add(oid);
                session.changes()
                        .put(
                                with(
                                        part.table(),
                                        partition,
                                        new PartitionIndex.Inherited(
                                                oid, session.newId(), index.name())));
            }
        }
    }

    /// A table or one of its partitions as it is now.
    ListedTable listed(TableDescriptor stored, long oid) {
        SchemaTransaction changes = session.changes();
        return ListedTable.subtree(changes.known(), TableChanges.current(changes, stored), oid)
                .getFirst();
    }

    private static boolean isSame(Found one, Found other) {
        return constraintOf(one.index()) == constraintOf(other.index())
                && one.index().deferral() == other.index().deferral()
                && definition(one).equals(definition(other));
    }

    private static PartitionIndex.Constraint constraintOf(IndexDescriptor index) {
        if (index.primary()) {
            return PartitionIndex.Constraint.PRIMARY_KEY;
        }
        return index.constraint() == null
                ? PartitionIndex.Constraint.NONE
                : PartitionIndex.Constraint.UNIQUE;
    }

    private void build(IndexDescriptor index, TableDescriptor of, ListedTable now, TablePart part) {
        if (index.primary() && !now.table().hasHiddenRowId()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "multiple primary keys for table \"" + part.name() + "\" are not allowed");
        }
        if (index.deferral().isDeferrable()) {
            throw AttachRules.wouldLose(
                    "deferrable constraint \"" + index.name() + "\"",
                    of,
                    "Drop the constraint, or add it to the partitioned table first.");
        }
        List<Expression> values =
                of.columnsOf(index).stream().map(PartitionIndexes::valueOf).toList();
        List<TableStatement.IndexElement> keys = new ArrayList<>();
        for (int i = 0; i < index.columnIds().size(); i++) {
            ColumnOrder order = index.orders().get(i);
            keys.add(
                    Statements.indexElement(values.get(i), order.descending(), order.nullsFirst()));
        }
        List<TableStatement.IndexElement> include =
                values.stream().skip(keys.size()).map(Statements::indexElement).toList();
        Expression predicate =
                index.isPartial()
                        ? valueOf(of.columns().get(of.positionOf(index.predicateId())))
                        : null;
        create(
                Statements.createIndex(
                        index.unique(),
                        index.name(),
                        Statements.name(part.schema(), part.name()),
                        keys,
                        include,
                        predicate),
                part,
                false,
                constraintOf(index));
    }

    private static Expression valueOf(ColumnDescriptor column) {
        return column.isHidden()
                ? Parser.parseExpression(
                        Check.present(column.defaultSql(), "an indexed hidden column is computed"))
                : Expressions.column(column.name());
    }

    private static List<TableStatement.IndexElement> elements(List<Name> columns) {
        return columns.stream()
                .map(name -> Statements.indexElement(Expressions.column(name.text())))
                .toList();
    }

    /// A constraint that the partition inherits needs no second index: it takes the name.
    private boolean nameInherited(Constraint.Key key, TablePart part) {
        ListedTable listed =
                ListedTable.all(session.changes().known()).stream()
                        .filter(each -> each.table().oid() == part.oid())
                        .findAny()
                        .orElseThrow(SchemaPin::schemaChanged);
        List<String> columns =
                Stream.concat(key.columns().stream(), key.include().stream())
                        .map(Name::text)
                        .toList();
        for (IndexDescriptor index : listed.table().indexes()) {
            if (key.name() != null
                    && listed.origins().containsKey(index.oid())
                    && index.constraint() != null
                    && index.primary() == key.primary()
                    && index.deferral() == TableBuilder.deferral(key.deferral())
                    && index.columnIds().size() == key.columns().size()
                    && listed.table().columnsOf(index).stream()
                            .map(ColumnDescriptor::name)
                            .toList()
                            .equals(columns)) {
                String name =
                        new ObjectNames(session.changes().known())
                                .take(part.schema(), key.name().text());
                session.changes()
                        .put(
                                with(
                                        TableChanges.current(session.changes(), part.table()),
                                        part.oid(),
                                        new PartitionIndex.Inherited(
                                                listed.storedOid(index.oid()),
                                                session.newId(),
                                                name)));
                return true;
            }
        }
        return false;
    }

    /// DROP CONSTRAINT of a key that [#addKey] built an index for; false if there is none of that name.
    boolean dropKey(String name, TablePart part) {
        for (PartitionIndex entry : part.partition().indexes()) {
            IndexDescriptor index = part.table().index(entry.index());
            if (entry instanceof PartitionIndex.Own own
                    && own.constraint() != PartitionIndex.Constraint.NONE
                    && index != null
                    && index.name().equals(name)) {
                session.changes().takeOver(List.of(part.table()));
                session.changes()
                        .put(
                                without(
                                        TableChanges.current(session.changes(), part.table()),
                                        Set.of(index.oid())));
                return true;
            }
        }
        return false;
    }

    void attach(QualifiedName parentName, QualifiedName childName) {
        TablePart known = find(childName).owner().part();
        if (known != null) {
            session.changes().takeOver(List.of(known.table()));
        }
        Found parent = find(parentName);
        Found child = find(childName);
        TablePart part = child.owner().part();
        if (parent.owner().table().partitioning() == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "\"" + parentName.last() + "\" is not a partitioned index");
        }
        if (part == null || part.parent() != parent.owner().table().oid()) {
            throw refused(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    parent,
                    child,
                    "Index \"%s\" is not an index for any partition of table \"%s\"."
                            .formatted(child.index().name(), parent.owner().table().name()));
        }
        if (!definition(parent).equals(definition(child))) {
            throw refused(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    parent,
                    child,
                    "The index definitions do not match.");
        }
        if (child.owner().origins().containsKey(child.index().oid())) {
            return;
        }
        long own = child.storedOid();
        TableDescriptor table = without(part.table(), Set.of(own));
        // What the partitions below it called the dropped index, they now call the parent's.
        table =
                mapIndexes(
                        table,
                        (partition, entries) ->
                                entries.stream()
                                        .map(each ->
                                                each instanceof PartitionIndex.Inherited named
                                                                && named.index() == own
                                                        ? new PartitionIndex.Inherited(
                                                                parent.storedOid(),
                                                                named.oid(),
                                                                named.name())
                                                        : each)
                                        .toList());
        session.changes()
                .put(
                        with(
                                table,
                                part.oid(),
                                new PartitionIndex.Inherited(
                                        parent.storedOid(), own, child.index().name())));
    }

    private static QuorateException refused(
            ErrorCode code, Found parent, Found child, String detail) {
        return new QuorateException(
                        code,
                        "cannot attach index \"%s\" as a partition of index \"%s\""
                                .formatted(child.index().name(), parent.index().name()))
                .withDetail(detail);
    }

    /// Equal for indexes that have the same entries for the same rows.
    private static List<Object> definition(Found found) {
        TableDescriptor table = found.owner().table();
        IndexDescriptor index = found.index();
        Stream<ColumnDescriptor> predicate =
                table.columns().stream().filter(column -> column.id() == index.predicateId());
        return List.of(
                index.isDistinct(),
                index.isPartial(),
                index.orders(),
                index.attributes(),
                Stream.concat(table.columnsOf(index).stream(), predicate)
                        .map(column ->
                                column.isHidden() && column.defaultSql() != null
                                        ? ListedTable.conjuncts(column.defaultSql()).stream()
                                                .map(AstPrinter::expression)
                                                .toList()
                                        : List.of(column.name()))
                        .toList());
    }

    private Found find(QualifiedName name) {
        String written = ObjectNames.schemaOf(name);
        List<ListedTable> tables = ListedTable.all(session.changes().known());
        for (String schema : written == null ? session.searchPath() : List.of(written)) {
            for (ListedTable listed : tables) {
                for (IndexDescriptor index : listed.table().indexes()) {
                    if (listed.table().schema().equals(schema)
                            && index.name().equals(name.last())) {
                        return new Found(listed, index);
                    }
                }
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_TABLE,
                "relation \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    static TableDescriptor without(TableDescriptor table, Set<Long> indexes) {
        return table.withSecondary(
                        table.secondary().stream()
                                .filter(each -> !indexes.contains(each.oid()))
                                .toList())
                .withoutUnusedColumns();
    }

    /// With an entry in place of any other for that index, and without those of dropped indexes.
    private static TableDescriptor with(
            TableDescriptor table, long partition, PartitionIndex entry) {
        return mapIndexes(
                table,
                (each, entries) ->
                        each != partition
                                ? entries
                                : Stream.concat(
                                                entries.stream()
                                                        .filter(old ->
                                                                old.index() != entry.index()
                                                                        && table.index(old.index())
                                                                                != null),
                                                Stream.of(entry))
                                        .toList());
    }

    private static TableDescriptor mapIndexes(
            TableDescriptor table,
            BiFunction<Long, List<PartitionIndex>, List<PartitionIndex>> change) {
        return table.withPartitioning(
                Check.present(table.partitioning(), "the table is partitioned")
                        .mapPartitions(each ->
                                each.withIndexes(change.apply(each.oid(), each.indexes()))));
    }
}
