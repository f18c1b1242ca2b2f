package io.quorate.sql.ddl.drop;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.publication.ConvertedRoots;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Removes the objects and parts that a [Cascade] found from the catalog.
final class Removal {
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Map<Long, CatalogObject> objects = new LinkedHashMap<>();

    /// The parts that surviving objects lose, by the oid of the object.
    private final Map<Long, Set<CommentTarget>> parts = new LinkedHashMap<>();

    Removal(Set<CommentTarget> addresses, DependencyGraph graph, DdlSession session) {
        this.session = session;
        changes = session.changes();
        for (CommentTarget address : addresses) {
            CatalogObject holder = Check.present(graph.holderOf(address), "it is in the graph");
            if (addresses.contains(holder.address())) {
                objects.put(holder.oid(), holder);
            } else {
                parts.computeIfAbsent(holder.oid(), _ -> new LinkedHashSet<>()).add(address);
            }
        }
    }

    /// Locks the parents of the dropped tables, then those tables, then the tables that lose parts.
    ///
    /// @param named the statement's own objects, which are locked in its order
    void lock(Set<CommentTarget> named) {
        Set<Long> order = new LinkedHashSet<>();
        for (CommentTarget each : named) {
            if (objects.get(each.objectOid()) instanceof TableDescriptor table
                    && table.inheritance().parents().stream().noneMatch(objects::containsKey)) {
                Hierarchy.withPartitions(table, changes.known())
                        .forEach(member -> order.add(member.oid()));
            }
        }
        tables(objects.keySet()).forEach(table -> order.add(table.oid()));
        List<TableDescriptor> dropped =
                order.stream().map(changes.known()::table).filter(Objects::nonNull).toList();
        dropped.forEach(table -> session.refusePending(table, "DROP TABLE"));
        for (TableDescriptor table : dropped) {
            Hierarchy.parents(table, changes.known()).stream()
                    .filter(parent -> !objects.containsKey(parent.oid()))
                    .forEach(each -> changes.lock(DdlLock.childrenExclusivelyOf(each), each));
        }
        changes.lock(ConvertedRoots.lockToDiscard(objects.keySet(), changes.known()), dropped);
        changes.lock(DdlLock.ALTER, tables(parts.keySet()));
    }

    /// Returns the current descriptors of the tables among the oids, parents before their partitions.
    private List<TableDescriptor> tables(Set<Long> oids) {
        Schema schema = changes.known();
        return oids.stream()
                .sorted()
                .map(schema::table)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingInt(table -> Hierarchy.lineage(table, schema).size()))
                .toList();
    }

    /// Rows are rewritten after the definitions that could object are gone, and while their types and functions still exist.
    void run() {
        ConvertedRoots.logDeletions(objects.keySet(), session);
        parts.forEach(this::removeDefinitions);
        objects.values().stream().filter(Relation.class::isInstance).forEach(changes::remove);
        parts.forEach(this::removeData);
        parts.forEach(this::removeAttributes);
        objects.values().stream()
                .filter(object -> !(object instanceof Relation))
                .forEach(this::remove);
    }

    /// Removes constraints, secondary indexes, triggers and policies.
    private void removeDefinitions(long holder, Set<CommentTarget> lost) {
        Set<Long> oids = lost.stream().map(CommentTarget::objectOid).collect(Collectors.toSet());
        CatalogObject object = changes.known().object(holder);
        if (object instanceof TableDescriptor table) {
            RowSecurity security = table.rowSecurity();
            for (long oid : oids) {
                security = security.without(oid);
            }
            changes.put(
                    table.change()
                            .checks(without(table.checks(), CheckDescriptor::oid, oids))
                            .foreignKeys(
                                    without(table.foreignKeys(), ForeignKeyDescriptor::oid, oids))
                            .secondary(without(table.secondary(), IndexDescriptor::oid, oids))
                            .triggers(without(table.triggers(), TriggerDescriptor::oid, oids))
                            .rowSecurity(security)
                            .build()
                            .withoutUnusedColumns());
        } else if (object instanceof ViewDescriptor view) {
            changes.put(view.withTriggers(without(view.triggers(), TriggerDescriptor::oid, oids)));
        } else if (object instanceof TypeDescriptor.DomainType domain) {
            changes.put(domain.withChecks(without(domain.checks(), CheckDescriptor::oid, oids)));
        }
    }

    /// Removes a table's primary key, columns and defaults.
    private void removeData(long holder, Set<CommentTarget> lost) {
        if (changes.known().object(holder) instanceof TableDescriptor table
                && lost.contains(
                        new CommentTarget(CommentTarget.RELATION, table.primary().oid(), 0))) {
            TableRewrites.dropPrimaryKey(table, session);
        }
        if (changes.known().object(holder) instanceof TableDescriptor table) {
            List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
            columns.removeIf(column ->
                    lost.contains(new CommentTarget(CommentTarget.RELATION, holder, column.id())));
            columns.replaceAll(column ->
                    lost.contains(new CommentTarget(Reference.DEFAULT, holder, column.id()))
                            ? column.withDefault(null)
                            : column);
            if (!columns.equals(table.columns())) {
                changes.put(table.withColumns(columns, table.nextColumnId()));
            }
        }
    }

    private void removeAttributes(long holder, Set<CommentTarget> lost) {
        if (changes.known().object(holder) instanceof TypeDescriptor.CompositeType type) {
            TypeDescriptor.CompositeType changed = type;
            for (CommentTarget attribute : lost) {
                changed = changed.withoutField(attribute.subId());
            }
            EmbeddedTypes.replace(changed, session);
        }
    }

    private void remove(CatalogObject object) {
        if (object.oid() == Schema.PUBLIC_OID) {
            // This schema need not be stored, so its comment and rights never count as orphans.
            changes.comment(object.address(), null);
            changes.changeIn(changes.known().databaseOid(), all -> all.withoutRights(object.oid()));
            changes.put(changes.known().database().withoutInitialPublic());
        }
        changes.remove(object);
    }

    private static <T> List<T> without(List<T> all, Function<T, Long> oid, Set<Long> oids) {
        return all.stream().filter(each -> !oids.contains(oid.apply(each))).toList();
    }
}
