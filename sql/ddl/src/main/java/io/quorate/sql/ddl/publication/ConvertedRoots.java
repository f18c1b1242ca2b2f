package io.quorate.sql.ddl.publication;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication.Identity;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.build.Statements;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the [converted roots][Publication#convertedRoots] of publications looking like single tables to their subscribers. All
/// their partitions have one replica identity, and the rows that go with a partition are streamed as deletions.
public final class ConvertedRoots {
    private ConvertedRoots() {}

    /// The lock for tables that are to be truncated or dropped. It lets [#logDeletions] see all their rows.
    public static DdlLock lockToDiscard(Set<Long> discarded, Schema schema) {
        return routesOfLostRows(discarded, schema).isEmpty() ? DdlLock.DISCARD : DdlLock.ALTER;
    }

    /// Logs a deletion for each row that a converted root loses with some of its partitions.
    ///
    /// @param discarded the oids of the objects that are about to be truncated or dropped
    public static void logDeletions(Set<Long> discarded, BuildSession session) {
        routesOfLostRows(discarded, session.changes().known())
                .forEach((partition, routes) -> logRows(partition, routes, session));
    }

    /// For each discarded partition, its routes to converted roots that remain.
    private static Map<TableDescriptor, List<Publication.Route>> routesOfLostRows(
            Set<Long> discarded, Schema schema) {
        Map<TableDescriptor, List<Publication.Route>> routes = new LinkedHashMap<>();
        for (long oid : discarded) {
            TableDescriptor table = schema.table(oid);
            if (table == null || table.isPartitioned() || !schema.replication().isCapturing()) {
                continue;
            }
            for (Publication.Route route : schema.replication().routesOf(table, schema)) {
                if (route.leadsToConvertedRoot() && !discarded.contains(route.target().oid())) {
                    routes.computeIfAbsent(table, _ -> new ArrayList<>()).add(route);
                }
            }
        }
        return routes;
    }

    private static void logRows(
            TableDescriptor partition, List<Publication.Route> routes, BuildSession session) {
        TableCapture capture =
                session.captured()
                        .along(
                                routes,
                                partition,
                                session.changes().known(),
                                session.format().names());
        List<String> columns =
                partition.visibleColumns().stream().map(ColumnDescriptor::name).toList();
        try (Execution rows =
                session.rows(Statements.selectColumns(columns, Relations.rows(partition, null)))) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                capture.deleted(row);
            }
        }
    }

    /// Gives the replica identity of each converted root to its new partitions, or to all of them if it has changed.
    ///
    /// @param before the schema before the statement
    static void alignIdentities(Schema before, SchemaTransaction changes) {
        Schema after = changes.known();
        List<TableDescriptor> roots =
                after.replication().publications().stream()
                        .flatMap(publication -> publication.convertedRoots().stream())
                        .distinct()
                        .map(after::table)
                        .filter(Objects::nonNull)
                        .toList();
        for (TableDescriptor root : roots) {
            boolean hasChanged =
                    !after.replication()
                            .identityOf(root.oid())
                            .equals(before.replication().identityOf(root.oid()));
            for (TableDescriptor partition : Hierarchy.tree(root, after)) {
                if (partition.oid() != root.oid()
                        && (hasChanged || !belongsTo(root, partition.oid(), before))) {
                    inheritIdentity(partition, changes);
                }
            }
        }
    }

    private static boolean belongsTo(TableDescriptor root, long partition, Schema schema) {
        return schema.relation(partition) instanceof TableDescriptor table
                && Hierarchy.lineage(table, schema).stream()
                        .anyMatch(above -> above.oid() == root.oid());
    }

    /// Gives a partition the replica identity of its parent.
    public static void inheritIdentity(TableDescriptor partition, SchemaTransaction changes) {
        Identity ofParent =
                changes.known()
                        .replication()
                        .identityOf(partition.inheritance().parents().getFirst());
        IndexDescriptor index = Hierarchy.copyOf(ofParent.index(), partition);
        ReplicaIdentities.put(
                new Identity(partition.oid(), ofParent.kind(), index == null ? 0 : index.oid()),
                partition,
                changes);
    }
}
