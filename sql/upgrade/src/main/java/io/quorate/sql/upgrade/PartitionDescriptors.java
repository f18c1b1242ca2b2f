package io.quorate.sql.upgrade;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.PartitionIndex;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the descriptors that a table with shared partitions has after its conversion. Each
/// partition gets copies of the indexes and constraints above it, and new storage.
final class PartitionDescriptors {
    private final TableDescriptor old;
    private final SchemaTransaction changes;
    private final Schema schema;

    /// The old table, in which the indexes of partitions have lost their bounds.
    private final TableDescriptor whole;

    /// The names of the partitions and of their indexes so far, each with its schema.
    private final Set<List<String>> names = new HashSet<>();

    private final TableDescriptor root;
    private final List<TableDescriptor> partitions = new ArrayList<>();

    /// A table or partition, whose first index is still the primary index of the old table.
    ///
    /// @param origins by the oid of each inherited index and constraint
    private record Level(TableDescriptor table, Map<Long, Origin> origins) {
        long storedOid(long oid) {
            Origin origin = origins.get(oid);
            return origin == null ? oid : origin.stored();
        }
    }

    /// @param parent the oid of the parent's copy of an index or constraint
    /// @param stored its oid in the old table
    private record Origin(long parent, long stored) {}

    PartitionDescriptors(TableDescriptor old, Partitioning parts, SchemaTransaction changes) {
        this.old = old;
        this.changes = changes;
        schema = changes.known();
        Map<Long, PartitionIndex.Own> owned = new HashMap<>();
        for (Partition part : old.sharedPartitions()) {
            names.add(List.of(part.schema(), part.name()));
            for (PartitionIndex index : part.indexes()) {
                IndexDescriptor named = old.index(index.index());
                if (named != null && index instanceof PartitionIndex.Own own) {
                    owned.put(own.index(), own);
                    names.add(List.of(part.schema(), named.name()));
                } else if (named != null && index instanceof PartitionIndex.Inherited inherited) {
                    names.add(List.of(part.schema(), inherited.name()));
                }
            }
        }
        whole = withoutBounds(old, owned);
        List<IndexDescriptor> indexes =
                whole.secondary().stream()
                        .filter(index -> !owned.containsKey(index.oid()))
                        .toList();
        root =
                old.change()
                        .partitioning(null)
                        .secondary(indexes)
                        .inheritance(keyOf(parts))
                        .build()
                        .withoutUnusedColumns()
                        .withStorage(changes.newId());
        addPartitions(parts, new Level(whole.withSecondary(indexes), Map.of()));
    }

    TableDescriptor root() {
        return root;
    }

    /// Lists the partitions of all levels, each after its parent.
    List<TableDescriptor> partitions() {
        return partitions;
    }

    private void addPartitions(Partitioning parts, Level parent) {
        for (Partition part : parts.partitions()) {
            Level level = levelOf(part, parent);
            partitions.add(tableOf(level, part, parent.table().oid()));
            Partitioning below = part.parts();
            if (below != null) {
                addPartitions(below, level);
            }
        }
    }

    private static Inheritance keyOf(@Nullable Partitioning parts) {
        return parts == null
                ? Inheritance.NONE
                : Inheritance.NONE.withKey(new Inheritance.Key(parts.strategy(), parts.keys()));
    }

    private TableDescriptor tableOf(Level level, Partition part, long parent) {
        TableDescriptor table = level.table();
        Inheritance inheritance =
                keyOf(part.parts())
                        .withParents(List.of(parent), part.bound())
                        .withInheritedColumns(
                                table.visibleColumns().stream().map(ColumnDescriptor::id).toList());
        for (Map.Entry<Long, Origin> inherited : level.origins().entrySet()) {
            inheritance = inheritance.withLink(inherited.getKey(), inherited.getValue().parent());
        }
        IndexDescriptor primary = IndexDescriptor.hiddenPrimary(1);
        List<IndexDescriptor> secondary = new ArrayList<>();
        for (IndexDescriptor index : table.indexes()) {
            // An index that was created on the partition had its name in the schema of the table.
            boolean clashes =
                    old.index(index.oid()) != null
                            && !part.schema().equals(old.schema())
                            && schema.isTaken(part.schema(), index.name());
            IndexDescriptor copy =
                    clashes
                            ? index.withName(
                                    new ObjectNames(schema)
                                            .choose(part.schema(), index.name(), "", "idx"))
                            : index;
            if (index.primary() && !index.columnIds().isEmpty() && primary.columnIds().isEmpty()) {
                primary = copy;
            } else if (!index.columnIds().isEmpty()) {
                secondary.add(index.primary() ? copy.asConstraint(copy.name(), false) : copy);
            }
        }
        return table.change()
                .columns(table.columns().stream().map(column -> column.withMissing(null)).toList())
                .primary(primary)
                .secondary(secondary)
                .replicas(old.replicas())
                .inheritance(inheritance)
                .build()
                .withoutUnusedColumns()
                .withStorage(changes.newId());
    }

    /// Lists the visible columns of the old table in a partition's order.
    private List<ColumnDescriptor> columnsOf(Partition part) {
        return Stream.concat(
                        part.columnIds().stream()
                                .map(old::positionOf)
                                .filter(position -> position >= 0)
                                .map(old.columns()::get),
                        old.visibleColumns().stream()
                                .filter(column -> !part.columnIds().contains(column.id())))
                .toList();
    }

    /// Returns the operands of the ANDs at the top of a condition.
    private static List<Expression> conjuncts(Expression condition) {
        return condition instanceof Condition.And and
                ? and.operands().stream().flatMap(each -> conjuncts(each).stream()).toList()
                : List.of(condition);
    }

    /// Returns a table with the indexes of its partitions as they were written.
    private static TableDescriptor withoutBounds(
            TableDescriptor table, Map<Long, PartitionIndex.Own> owned) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor index : table.secondary()) {
            PartitionIndex.Own own = owned.get(index.oid());
            int position = table.positionOf(index.predicateId());
            String predicate = position < 0 ? null : table.columns().get(position).expressionSql();
            if (own == null || predicate == null) {
                indexes.add(index);
                continue;
            }
            List<Expression> written =
                    conjuncts(Parser.parseExpression(predicate)).stream()
                            .skip(own.boundConjuncts())
                            .toList();
            if (!written.isEmpty()) {
                Expression rest =
                        written.size() == 1 ? written.getFirst() : new Condition.And(written, 0);
                columns.set(
                        position, columns.get(position).withDefault(AstPrinter.expression(rest)));
            }
            indexes.add(
                    RecordCopy.of(index)
                            .set(IndexDescriptor::predicateId)
                            .to(written.isEmpty() ? 0 : index.predicateId())
                            .set(IndexDescriptor::primary)
                            .to(own.constraint() == PartitionIndex.Constraint.PRIMARY_KEY)
                            .set(IndexDescriptor::constraint)
                            .to(
                                    own.constraint() == PartitionIndex.Constraint.NONE
                                            ? null
                                            : index.name())
                            .build());
        }
        return table.change().columns(columns).secondary(indexes).build();
    }

    private Level levelOf(Partition part, Level parent) {
        List<ColumnDescriptor> visible = columnsOf(part);
        Map<Integer, Integer> numbers = new HashMap<>();
        List<ColumnDescriptor> columns = new ArrayList<>();
        Stream<ColumnDescriptor> hidden =
                whole.columns().stream().filter(ColumnDescriptor::isHidden);
        for (ColumnDescriptor column : Stream.concat(visible.stream(), hidden).toList()) {
            numbers.put(column.id(), columns.size() + 1);
            // PostgreSQL 15 does not hand identities down.
            columns.add(
                    (column.identity() == ColumnDescriptor.Identity.NONE
                                    ? column
                                    : column.withIdentity(ColumnDescriptor.Identity.NONE)
                                            .withDefault(null))
                            .withId(columns.size() + 1));
        }
        Map<Long, Origin> origins = new TreeMap<>();
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor above : parent.table().indexes()) {
            IndexDescriptor index =
                    Check.present(
                            whole.index(parent.storedOid(above.oid())), "a listed index is stored");
            if (!index.columnIds().isEmpty()) {
                index = inherited(index, part);
                origins.put(index.oid(), new Origin(above.oid(), parent.storedOid(above.oid())));
            }
            indexes.add(renumbered(index, numbers));
        }
        for (PartitionIndex entry : part.indexes()) {
            IndexDescriptor index = whole.index(entry.index());
            if (entry instanceof PartitionIndex.Own && index != null) {
                indexes.add(renumbered(index, numbers));
            }
        }
        List<CheckDescriptor> checks = new ArrayList<>();
        for (int i = 0; i < whole.checks().size(); i++) {
            CheckDescriptor check = whole.checks().get(i);
            long oid = changes.newId();
            origins.put(oid, new Origin(parent.table().checks().get(i).oid(), check.oid()));
            checks.add(check.withOid(oid));
        }
        List<ForeignKeyDescriptor> keys = new ArrayList<>();
        for (int i = 0; i < whole.foreignKeys().size(); i++) {
            ForeignKeyDescriptor key = whole.foreignKeys().get(i);
            long oid = changes.newId();
            origins.put(oid, new Origin(parent.table().foreignKeys().get(i).oid(), key.oid()));
            keys.add(
                    RecordCopy.of(key.withOid(oid))
                            .set(ForeignKeyDescriptor::columnIds)
                            .to(renumbered(key.columnIds(), numbers))
                            .set(ForeignKeyDescriptor::onDeleteColumnIds)
                            .to(renumbered(key.onDeleteColumnIds(), numbers))
                            .build());
        }
        TableDescriptor table =
                new TableDraft(part.oid(), part.schema(), part.name())
                        .columns(columns)
                        .nextColumnId(visible.size() + 1)
                        .primary(indexes.getFirst())
                        .secondary(indexes.subList(1, indexes.size()))
                        .checks(checks)
                        .foreignKeys(keys)
                        .build();
        return new Level(table, origins);
    }

    private IndexDescriptor inherited(IndexDescriptor index, Partition part) {
        for (PartitionIndex entry : part.indexes()) {
            if (entry instanceof PartitionIndex.Inherited named
                    && named.index() == index.oid()
                    && !schema.isTaken(part.schema(), named.name())) {
                return index.withName(named.name()).withOid(changes.newId());
            }
        }
        String name =
                DefaultNames.ofIndex(part.name(), whole, index, each -> take(part.schema(), each));
        return index.withName(name).withOid(changes.newId());
    }

    /// Takes a name, and returns whether it was free.
    private boolean take(String namespace, String name) {
        return !schema.isTaken(namespace, name) && names.add(List.of(namespace, name));
    }

    private static IndexDescriptor renumbered(
            IndexDescriptor index, Map<Integer, Integer> numbers) {
        return RecordCopy.of(index.including(renumbered(index.includedIds(), numbers)))
                .set(IndexDescriptor::columnIds)
                .to(renumbered(index.columnIds(), numbers))
                .set(IndexDescriptor::predicateId)
                .to(numbers.getOrDefault(index.predicateId(), 0))
                .build();
    }

    private static List<Integer> renumbered(List<Integer> ids, Map<Integer, Integer> numbers) {
        return ids.stream().map(id -> numbers.getOrDefault(id, 0)).toList();
    }
}
