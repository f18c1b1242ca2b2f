package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A set of tables whose changes a replication slot can stream.
///
/// @param actions in the order of their declaration
/// @param isViaRoot whether a partition's changes are those of its topmost published ancestor
/// @param includesGenerated whether a table without a column list is published with its generated columns
/// @param tables in order of the tables' oids
/// @param convertedRoots the oids of the tables that it published while their partitions shared their storage. Subscribers know
///     each as one table, so it stays the target of its partitions even without `isViaRoot`
public record Publication(
        long oid,
        String name,
        long owner,
        boolean isForAllTables,
        List<Action> actions,
        boolean isViaRoot,
        boolean includesGenerated,
        List<Member> tables,
        List<SchemaMember> schemas,
        List<Long> convertedRoots)
        implements CatalogObject {

    /// Numbered by position in stored forms.
    public enum Action {
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE;

        public int bit() {
            return 1 << ordinal();
        }
    }

    /// @param columnIds ascending; empty for all
    /// @param expressionSql the row filter as bound SQL; null for none
    /// @param filterColumnIds the columns that the filter reads
    public record Member(
            long oid,
            long relationOid,
            List<Integer> columnIds,
            @Nullable String expressionSql,
            List<Integer> filterColumnIds) {
        public Member withFilter(String sql) {
            return new Member(oid, relationOid, columnIds, sql, filterColumnIds);
        }

        public Member renumbered(IdMap ids) {
            return RecordCopy.of(this)
                    .map(Member::oid, ids::id)
                    .map(Member::relationOid, ids::id)
                    .map(Member::expressionSql, ids::expression)
                    .build();
        }
    }

    public record SchemaMember(long oid, long namespace) {}

    /// How a table's changes are published.
    ///
    /// @param target the table that consumers see: itself, or an ancestor `level` steps above
    /// @param member has the column list and row filter, in terms of `target`; null for neither
    public record Route(
            Publication publication, TableDescriptor target, int level, @Nullable Member member) {
        public List<Integer> columnIds() {
            List<Integer> listed = member == null ? List.of() : member.columnIds();
            return listed.isEmpty() && publication.includesGenerated
                    ? target.visibleColumns().stream().map(ColumnDescriptor::id).toList()
                    : listed;
        }

        public boolean leadsToConvertedRoot() {
            return publication.convertedRoots.contains(target.oid());
        }

        public @Nullable String filter() {
            return member == null ? null : member.expressionSql();
        }
    }

    public Publication {
        actions = actions.stream().distinct().sorted().toList();
        tables = tables.stream().sorted(Comparator.comparingLong(Member::relationOid)).toList();
        schemas = List.copyOf(schemas);
        convertedRoots = List.copyOf(convertedRoots);
    }

    public static boolean isPublishable(TableDescriptor table) {
        return table.query() == null && !table.isUnlogged() && !Schema.isTemporary(table.schema());
    }

    public int actionBits() {
        int bits = 0;
        for (Action action : actions) {
            bits |= action.bit();
        }
        return bits;
    }

    public @Nullable Member member(long table) {
        int low = 0;
        int high = tables.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Member member = tables.get(middle);
            if (member.relationOid() == table) {
                return member;
            } else if (member.relationOid() < table) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /// Null if it does not publish the table. A partitioned table has a route only if its partitions are published as an ancestor.
    public @Nullable Route routeOf(TableDescriptor table, Schema schema) {
        if (!isPublishable(table)) {
            return null;
        }
        List<TableDescriptor> lineage = Hierarchy.lineage(table, schema);
        for (int level = lineage.size() - 1; level >= 0; level--) {
            TableDescriptor above = lineage.get(level);
            if (member(above.oid()) != null || hasSchemaOf(above, schema)) {
                return routeAmong(lineage.subList(0, level + 1), schema);
            }
        }
        return null;
    }

    /// Leads to the topmost of a table and its published ancestors that can be a target; null if none can.
    private @Nullable Route routeAmong(List<TableDescriptor> lineage, Schema schema) {
        for (int level = lineage.size() - 1; level >= 0; level--) {
            TableDescriptor target = lineage.get(level);
            if (canTarget(target) && isPublishable(target)) {
                return new Route(
                        this,
                        target,
                        level,
                        hasSchemaOf(target, schema) ? null : member(target.oid()));
            }
        }
        return null;
    }

    /// Whether consumers can see changes under the table's name.
    public boolean canTarget(TableDescriptor table) {
        return !table.isPartitioned() || isViaRoot || convertedRoots.contains(table.oid());
    }

    /// The tables as consumers see them, in order of oid.
    public List<Route> targets(Schema schema) {
        List<Route> targets = new ArrayList<>();
        for (TableDescriptor table : schema.tables()) {
            Route route = routeOf(table, schema);
            if (route != null && route.level() == 0) {
                targets.add(route);
            }
        }
        return targets;
    }

    private boolean hasSchemaOf(TableDescriptor table, Schema schema) {
        if (isForAllTables || schemas.isEmpty()) {
            return isForAllTables;
        }
        NamespaceDescriptor namespace = schema.namespace(table.schema());
        return namespace != null
                && schemas.stream().anyMatch(each -> each.namespace() == namespace.oid());
    }

    public Publication withName(String newName) {
        return RecordCopy.of(this).set(Publication::name).to(newName).build();
    }

    public Publication withOwner(long role) {
        return RecordCopy.of(this).set(Publication::owner).to(role).build();
    }

    public Publication withOptions(List<Action> newActions, boolean viaRoot) {
        return new Publication(
                oid,
                name,
                owner,
                isForAllTables,
                newActions,
                viaRoot,
                includesGenerated,
                tables,
                schemas,
                convertedRoots);
    }

    public Publication withGenerated(boolean areIncluded) {
        return RecordCopy.of(this).set(Publication::includesGenerated).to(areIncluded).build();
    }

    public Publication withMembers(List<Member> newTables, List<SchemaMember> newSchemas) {
        return new Publication(
                oid,
                name,
                owner,
                isForAllTables,
                actions,
                isViaRoot,
                includesGenerated,
                newTables,
                newSchemas,
                convertedRoots);
    }

    public Publication withConvertedRoot(long table, boolean isConverted) {
        List<Long> roots = new ArrayList<>(convertedRoots);
        roots.removeIf(root -> root == table);
        if (isConverted) {
            roots.add(table);
        }
        return RecordCopy.of(this).set(Publication::convertedRoots).to(roots).build();
    }

    @Override
    public Publication renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(Publication::oid, ids::id)
                .mapEach(Publication::convertedRoots, ids::id)
                .mapEach(Publication::tables, each -> each.renumbered(ids))
                .mapEach(
                        Publication::schemas,
                        each -> new SchemaMember(ids.id(each.oid), ids.id(each.namespace)))
                .build();
    }
}
