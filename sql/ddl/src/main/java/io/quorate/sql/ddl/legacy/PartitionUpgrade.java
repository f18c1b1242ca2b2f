package io.quorate.sql.ddl.legacy;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.publication.ConvertedRoots;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.build.Statements;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives the partitions of a table in shared storage their own. The table and its partitions keep their oids, and so their
/// privileges and dependents. Rows are loaded under key prefixes that only the commit makes known: after a failure the
/// table is as it was, and the next attempt starts with it again.
public final class PartitionUpgrade {
    public static final String COMMAND = "ADMIN UPGRADE PARTITIONS";

    private final DdlSession session;
    private final SchemaTransaction changes;

    /// By the oids under which the catalog listed the indexes and constraints of partitions.
    private final Map<Long, Long> newOids = new HashMap<>();

    private PartitionUpgrade(DdlSession session) {
        this.session = session;
        this.changes = session.changes();
    }

    /// The tables of the session's database that are still in shared storage.
    public static List<TableDescriptor> pending(DdlSession session) {
        return session.changes().known().tables().stream()
                .filter(table -> table.partitioning() != null)
                .toList();
    }

    /// Upgrades the table that holds the rows of a relation, if it needs that. Runs as the table's owner, whose functions its keys
    /// and indexes may call.
    public static void run(@Nullable Relation relation, DdlSession session) {
        Relation stored = relation instanceof TablePart part ? part.table() : relation;
        if (stored instanceof TableDescriptor table && table.partitioning() != null) {
            session.actAsOwnerOf(table.oid(), () -> new PartitionUpgrade(session).upgrade(table));
        }
    }

    /// Upgrades a table that nobody has asked for, unless it is published: an UPDATE that moves a row to another partition is
    /// afterwards streamed as a deletion and an insertion.
    static void runUnattended(long oid, DdlSession session) {
        Schema schema = session.changes().known();
        TableDescriptor table = schema.table(oid);
        if (table == null || table.partitioning() == null) {
            return;
        }
        if (!schema.replication().routesOf(table, schema).isEmpty()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "table \"" + table.name() + "\" is published");
        }
        // Writers lock a view before its table.
        for (TablePart part : TablePart.of(table)) {
            new DependencyGraph(schema)
                    .readersOf(part.oid())
                    .forEach(view -> session.changes().lock(DdlLock.MAY_ALTER, view.relation()));
        }
        run(table, session);
    }

    private void upgrade(TableDescriptor found) {
        changes.lock(DdlLock.ALTER, found);
        Schema before = changes.known();
        TableDescriptor old = TableChanges.current(changes, found);
        session.refusePending(old, "upgrade");
        before.referencesTo(old)
                .forEach(reference ->
                        session.refusePending(reference.table(), "upgrade a table referenced by"));
        for (IndexDescriptor index : old.secondary()) {
            if (!index.isValid()) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot upgrade table \"%s\" while index \"%s\" is unfinished"
                                        .formatted(old.name(), index.name()))
                        .withHint("Wait for it, or drop it.");
            }
        }
        session.notice(
                "00000",
                "moving the rows of \"" + old.name() + "\" into storage of their partitions");
        List<ListedTable> listed =
                ListedTable.of(before, before.tablesWithParts()).stream()
                        .filter(each ->
                                each.part() != null && each.part().table().oid() == old.oid())
                        .toList();
        Map<Long, TableDescriptor> partitions = new LinkedHashMap<>();
        listed.forEach(each -> partitions.put(each.table().oid(), tableOf(each, old)));

        List<String> columns = old.visibleColumns().stream().map(ColumnDescriptor::name).toList();
        try (Execution rows =
                session.rows(
                        Statements.selectSorted(
                                Stream.concat(Stream.of("tableoid"), columns.stream()).toList(),
                                Relations.rows(old, null)))) {
            // The sort reads all rows here, before the schema changes.
            SortedRows sorted = new SortedRows(rows);
            // The partitions come first, so that their comments and privileges never lack an
            // object.
            partitions.values().forEach(changes::put);
            changes.put(rootOf(old, before));
            for (TableDescriptor partition : new TreeMap<>(partitions).values()) {
                int[] positions =
                        partition.visibleColumns().stream()
                                .mapToInt(column -> 1 + columns.indexOf(column.name()))
                                .toArray();
                long count =
                        new Backfill(session)
                                .load(
                                        partition,
                                        () -> sorted.next(partition.oid(), positions),
                                        session.hiddenColumns(partition),
                                        null);
                changes.put(
                        count == 0
                                ? partition
                                : partition.withStatistics(
                                        new TableStatistics(count, 0, List.of())));
            }
            if (sorted.next != null) {
                throw new QuorateException(
                        ErrorCode.CHECK_VIOLATION,
                        "a row of \"" + old.name() + "\" fits none of its partitions");
            }
        }
        for (ListedTable each : listed) {
            QueryRedirection.redirect(
                    Check.present(each.part(), "it is a partition"),
                    TableChanges.current(changes, each.table()),
                    session);
            changes.temporary().wrote(each.table());
        }
        keepPublished(
                TableChanges.current(changes, old), before.replication().routesOf(old, before));
    }

    /// Has the table's publications go on streaming it as one table. The copy of its rows is not logged.
    private void keepPublished(TableDescriptor root, List<Publication.Route> routes) {
        if (routes.isEmpty()) {
            return;
        }
        Hierarchy.tree(root, changes.known()).stream()
                .skip(1)
                .forEach(partition -> ConvertedRoots.inheritIdentity(partition, changes));
        routes.forEach(
                route -> changes.put(route.publication().withConvertedRoot(root.oid(), true)));
    }

    /// Rows that begin with the oid of their partition, in its order.
    private static final class SortedRows {
        private final Execution rows;
        private @Nullable Object @Nullable [] next;

        SortedRows(Execution rows) {
            this.rows = rows;
            next = rows.next();
        }

        /// Null after the partition's last.
        @Nullable Object @Nullable [] next(long partition, int[] positions) {
            @Nullable Object[] row = next;
            if (row == null || !Long.valueOf(partition).equals(row[0])) {
                return null;
            }
            @Nullable Object[] values =
                    Arrays.stream(positions).mapToObj(position -> row[position]).toArray();
            next = rows.next();
            return values;
        }
    }

    private TableDescriptor rootOf(TableDescriptor old, Schema schema) {
        Partitioning parts = Check.present(old.partitioning(), "its partitions share its storage");
        TableDescriptor listed = ListedTable.subtree(schema, old, old.oid()).getFirst().table();
        return old.change()
                .partitioning(null)
                .secondary(listed.secondary())
                .inheritance(
                        Inheritance.NONE.withKey(
                                new Inheritance.Key(parts.strategy(), parts.keys())))
                .build()
                .withoutUnusedColumns()
                .withStorage(changes.newId());
    }

    private TableDescriptor tableOf(ListedTable listed, TableDescriptor old) {
        TableDescriptor table = listed.table();
        TablePart part = Check.present(listed.part(), "it is a partition");
        Inheritance inheritance =
                Inheritance.NONE
                        .withParents(List.of(part.parent()), part.partition().bound())
                        .withInheritedColumns(
                                table.visibleColumns().stream().map(ColumnDescriptor::id).toList());
        Partitioning parts = table.partitioning();
        if (parts != null) {
            inheritance = inheritance.withKey(new Inheritance.Key(parts.strategy(), parts.keys()));
        }
        for (Map.Entry<Long, ListedTable.Origin> inherited :
                new TreeMap<>(listed.origins()).entrySet()) {
            newOids.put(inherited.getKey(), changes.newId());
            inheritance =
                    inheritance.withLink(
                            oidOf(inherited.getKey()), oidOf(inherited.getValue().parent()));
        }
        IndexDescriptor primary = IndexDescriptor.hiddenPrimary(1);
        List<IndexDescriptor> secondary = new ArrayList<>();
        for (IndexDescriptor index : table.indexes()) {
            // One that was created on the partition had its name in the schema of the table.
            boolean clashes =
                    old.index(index.oid()) != null
                            && !part.schema().equals(old.schema())
                            && changes.known().isTaken(part.schema(), index.name());
            IndexDescriptor copy =
                    index.withOid(oidOf(index.oid()))
                            .withName(
                                    clashes
                                            ? new ObjectNames(changes.known())
                                                    .choose(part.schema(), index.name(), "", "idx")
                                            : index.name());
            if (index.primary() && !index.columnIds().isEmpty() && primary.columnIds().isEmpty()) {
                primary = copy;
            } else if (!index.columnIds().isEmpty()) {
                secondary.add(index.primary() ? copy.asConstraint(copy.name(), false) : copy);
            }
        }
        return table.change()
                .partitioning(null)
                .columns(table.columns().stream().map(column -> column.withMissing(null)).toList())
                .primary(primary)
                .secondary(secondary)
                .checks(
                        table.checks().stream()
                                .map(check -> check.withOid(oidOf(check.oid())))
                                .toList())
                .foreignKeys(
                        table.foreignKeys().stream()
                                .map(key -> key.withOid(oidOf(key.oid())))
                                .toList())
                .replicas(old.replicas())
                .inheritance(inheritance)
                .build()
                .withoutUnusedColumns()
                .withStorage(changes.newId());
    }

    private long oidOf(long listed) {
        return newOids.getOrDefault(listed, listed);
    }
}
