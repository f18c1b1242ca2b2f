package io.quorate.sql.catalog.listing;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.PartitionIndex;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table as the system catalogs list it. A partition in shared storage has no descriptor, so one is derived from that of
/// its table, with copies of the indexes and constraints. It describes, and has no keys to read.
///
/// @param table of a partition: its oid, name and order of columns, with its own and inherited objects
/// @param part null unless it is a partition in shared storage
/// @param origins by the oid of each inherited index and constraint
public record ListedTable(
        TableDescriptor table, @Nullable TablePart part, Map<Long, Origin> origins) {
    /// Derived oids lie between this and twice as much, far above the assigned ones.
    private static final long DERIVED_OIDS = 1L << 30;

    /// @param parent the oid under which the parent lists the object
    /// @param stored its oid in the stored descriptor
    public record Origin(long parent, long stored) {}

    /// In order of oid, each table followed by its partitions.
    public static List<ListedTable> all(Schema schema) {
        return of(schema, schema.tables());
    }

    /// As [#all], for some of the tables. Derived names and oids are the same if these include all with partitions.
    public static List<ListedTable> of(Schema schema, Collection<TableDescriptor> tables) {
        Lister lister = new Lister(schema, new ArrayList<>(), new HashSet<>(), new HashSet<>());
        tables.forEach(lister::add);
        return lister.listed();
    }

    /// A table or one of its partitions, followed by the partitions below it.
    public static List<ListedTable> subtree(Schema schema, TableDescriptor stored, long root) {
        Lister lister = new Lister(schema, new ArrayList<>(), new HashSet<>(), new HashSet<>());
        lister.add(stored);
        Set<Long> oids = new HashSet<>(Set.of(root));
        List<ListedTable> found = new ArrayList<>();
        for (ListedTable each : lister.listed()) {
            TablePart part = each.part();
            if (each.table().oid() == root || (part != null && oids.contains(part.parent()))) {
                oids.add(each.table().oid());
                found.add(each);
            }
        }
        return found;
    }

    /// Its parents, bound and key, in whichever form they are stored.
    public Inheritance inheritance() {
        Partitioning parts = table.partitioning();
        Inheritance stored =
                parts == null
                        ? table.inheritance()
                        : Inheritance.NONE.withKey(
                                new Inheritance.Key(parts.strategy(), parts.keys()));
        return part == null
                ? stored
                : stored.withParents(List.of(part.parent()), part.partition().bound());
    }

    /// Its descriptor, or that of the table whose storage it shares.
    public TableDescriptor stored() {
        return part == null ? table : part.table();
    }

    public boolean hasChildren(Schema schema) {
        return table.partitioning() != null
                ? !table.partitioning().partitions().isEmpty()
                : !schema.childrenOf(table).isEmpty();
    }

    /// The descriptors of [#all].
    public static List<TableDescriptor> tables(Schema schema) {
        return all(schema).stream().map(ListedTable::table).toList();
    }

    /// The oid in the stored descriptor of an index or constraint listed here.
    private long storedOid(long oid) {
        Origin origin = origins.get(oid);
        return origin == null ? oid : origin.stored();
    }

    /// The operands of the ANDs at the top of a stored condition.
    public static List<Expression> conjuncts(String sql) {
        return conjuncts(Parser.parseExpression(sql));
    }

    private static List<Expression> conjuncts(Expression condition) {
        return condition instanceof Condition.And and
                ? and.operands().stream().flatMap(each -> conjuncts(each).stream()).toList()
                : List.of(condition);
    }

    /// @param oids the derived ones so far
    /// @param names those of partitions' indexes so far, each with its schema
    private record Lister(
            Schema schema, List<ListedTable> listed, Set<Long> oids, Set<List<String>> names) {
        void add(TableDescriptor stored) {
            if (stored.partitioning() == null) {
                Map<Long, Origin> origins = new HashMap<>();
                stored.inheritance()
                        .links()
                        .forEach(link ->
                                origins.put(link.oid(), new Origin(link.origin(), link.oid())));
                listed.add(new ListedTable(stored, null, origins));
                return;
            }
            List<TablePart> parts = TablePart.of(stored);
            Map<Long, PartitionIndex.Own> owned = new HashMap<>();
            for (TablePart part : parts) {
                for (PartitionIndex index : part.partition().indexes()) {
                    IndexDescriptor named = stored.index(index.index());
                    if (named != null && index instanceof PartitionIndex.Own own) {
                        owned.put(own.index(), own);
                        names.add(List.of(part.schema(), named.name()));
                    } else if (named != null
                            && index instanceof PartitionIndex.Inherited inherited) {
                        names.add(List.of(part.schema(), inherited.name()));
                    }
                }
            }
            TableDescriptor whole = withoutBounds(stored, owned);
            ListedTable root =
                    new ListedTable(
                            whole.withSecondary(
                                    whole.secondary().stream()
                                            .filter(index -> !owned.containsKey(index.oid()))
                                            .toList()),
                            null,
                            Map.of());
            listed.add(root);
            Map<Long, ListedTable> parents = new HashMap<>(Map.of(stored.oid(), root));
            for (TablePart part : parts) {
                ListedTable parent =
                        Check.present(parents.get(part.parent()), "a parent comes first");
                listed.add(partition(part, whole, parent));
                parents.put(part.oid(), listed.getLast());
            }
        }

        /// With the indexes of partitions as they were written.
        private static TableDescriptor withoutBounds(
                TableDescriptor table, Map<Long, PartitionIndex.Own> owned) {
            List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
            List<IndexDescriptor> indexes = new ArrayList<>();
            for (IndexDescriptor index : table.secondary()) {
                PartitionIndex.Own own = owned.get(index.oid());
                int position = table.positionOf(index.predicateId());
                String predicate = position < 0 ? null : table.columns().get(position).defaultSql();
                if (own == null || predicate == null) {
                    indexes.add(index);
                    continue;
                }
                List<Expression> written =
                        conjuncts(predicate).stream().skip(own.boundConjuncts()).toList();
                if (!written.isEmpty()) {
                    Expression rest =
                            written.size() == 1
                                    ? written.getFirst()
                                    : new Condition.And(written, 0);
                    columns.set(
                            position,
                            columns.get(position).withDefault(AstPrinter.expression(rest)));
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

        private ListedTable partition(TablePart part, TableDescriptor whole, ListedTable parent) {
            Map<Integer, Integer> numbers = new HashMap<>();
            List<ColumnDescriptor> columns = new ArrayList<>();
            Stream<ColumnDescriptor> hidden =
                    whole.columns().stream().filter(ColumnDescriptor::isHidden);
            for (ColumnDescriptor column :
                    Stream.concat(part.columns().stream(), hidden).toList()) {
                numbers.put(column.id(), columns.size() + 1);
                // PostgreSQL 15 does not hand identities down.
                columns.add(
                        (column.identity() == ColumnDescriptor.Identity.NONE
                                        ? column
                                        : column.withIdentity(ColumnDescriptor.Identity.NONE)
                                                .withDefault(null))
                                .withId(columns.size() + 1));
            }
            Map<Long, Origin> origins = new HashMap<>();
            List<IndexDescriptor> indexes = new ArrayList<>();
            for (IndexDescriptor above : parent.table().indexes()) {
                IndexDescriptor index =
                        Check.present(
                                whole.index(parent.storedOid(above.oid())),
                                "a listed index is stored");
                if (!index.columnIds().isEmpty()) {
                    index = inherited(index, whole, part);
                    origins.put(
                            index.oid(), new Origin(above.oid(), parent.storedOid(above.oid())));
                }
                indexes.add(renumbered(index, numbers));
            }
            for (PartitionIndex entry : part.partition().indexes()) {
                IndexDescriptor index = whole.index(entry.index());
                if (entry instanceof PartitionIndex.Own && index != null) {
                    indexes.add(renumbered(index, numbers));
                }
            }
            List<CheckDescriptor> checks = new ArrayList<>();
            for (int i = 0; i < whole.checks().size(); i++) {
                CheckDescriptor check = whole.checks().get(i);
                long oid = derivedOid(part, check.oid());
                origins.put(oid, new Origin(parent.table().checks().get(i).oid(), check.oid()));
                checks.add(RecordCopy.of(check).set(CheckDescriptor::oid).to(oid).build());
            }
            List<ForeignKeyDescriptor> keys = new ArrayList<>();
            for (int i = 0; i < whole.foreignKeys().size(); i++) {
                ForeignKeyDescriptor key = whole.foreignKeys().get(i);
                long oid = derivedOid(part, key.oid());
                origins.put(oid, new Origin(parent.table().foreignKeys().get(i).oid(), key.oid()));
                keys.add(
                        RecordCopy.of(key)
                                .set(ForeignKeyDescriptor::oid)
                                .to(oid)
                                .set(ForeignKeyDescriptor::columnIds)
                                .to(renumbered(key.columnIds(), numbers))
                                .set(ForeignKeyDescriptor::onDeleteColumnIds)
                                .to(renumbered(key.onDeleteColumnIds(), numbers))
                                .build());
            }
            TableDescriptor table =
                    new TableDraft(part.oid(), part.schema(), part.name())
                            .columns(columns)
                            .nextColumnId(part.columns().size() + 1)
                            .primary(indexes.getFirst())
                            .secondary(indexes.subList(1, indexes.size()))
                            .checks(checks)
                            .foreignKeys(keys)
                            .partitioning(part.partition().parts())
                            .build();
            return new ListedTable(table, part, origins);
        }

        private IndexDescriptor inherited(
                IndexDescriptor index, TableDescriptor whole, TablePart part) {
            for (PartitionIndex entry : part.partition().indexes()) {
                if (entry instanceof PartitionIndex.Inherited named
                        && named.index() == index.oid()
                        && !schema.isTaken(part.schema(), named.name())) {
                    return RecordCopy.of(index.withName(named.name()))
                            .set(IndexDescriptor::oid)
                            .to(named.oid())
                            .build();
                }
            }
            String name =
                    DefaultNames.ofIndex(part.name(), whole, index, each -> isFree(part, each));
            return RecordCopy.of(index.withName(name))
                    .set(IndexDescriptor::oid)
                    .to(derivedOid(part, index.oid()))
                    .build();
        }

        /// Takes the name if it is.
        private boolean isFree(TablePart part, String name) {
            return !schema.isTaken(part.schema(), name) && names.add(List.of(part.schema(), name));
        }

        /// A hash, so that it stays the same while other objects come and go.
        private long derivedOid(TablePart part, long stored) {
            long hash =
                    (part.oid() * 0x9E37_79B9_7F4A_7C15L + stored) * 0xBF58_476D_1CE4_E5B9L >>> 34;
            while (!oids.add(hash)) {
                hash = (hash + 1) % DERIVED_OIDS;
            }
            return DERIVED_OIDS + hash;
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
}
