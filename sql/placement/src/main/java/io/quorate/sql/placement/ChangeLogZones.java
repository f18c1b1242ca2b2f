package io.quorate.sql.placement;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Keeps the rows of confined tables out of a change log that lies outside their zones.
///
/// The log holds whole rows of all published tables, and has the cluster's rule. A table may
/// therefore be published only if its zones include the cluster's. A stored or restored publication
/// that breaks this stays, but its database cannot begin to log.
public final class ChangeLogZones {
    private ChangeLogZones() {}

    /// Throws 55000 if a change of the catalog lets the log take rows out of their zones, or further
    /// out than before.
    ///
    /// @param changes the [rules that differ][RuleChange#between] between the catalogs
    public static void require(Catalog before, Catalog after, List<RuleChange> changes) {
        PlacementRule log = InheritedRules.ofCluster(after);
        boolean isLogWider = !InheritedRules.ofCluster(before).includes(log);
        for (TableDescriptor table : affectedTables(before, after, changes).values()) {
            Schema schema = RuleChange.schemaOf(table, after);
            boolean isCopied = before.database(schema.databaseOid()) == null;
            RuleChange change = RuleChange.ofTable(before, table, schema);
            if (change.after().includes(log) || (isCopied && !schema.replication().isCapturing())) {
                continue;
            }
            for (Publication publication : publicationsOf(table, schema)) {
                if (isLogWider
                        || change.before() == null
                        || change.evictsReplicas()
                        || hasJoined(table, publication, before)) {
                    throw refusal(publication, change);
                }
            }
        }
    }

    /// Throws 55000 if a database logs no changes yet, and would log rows outside their zones.
    public static void requireBeforeCapture(Schema schema) {
        if (schema.replication().isCapturing()) {
            return;
        }
        PlacementRule log = InheritedRules.ofCluster(schema.catalog());
        for (TableDescriptor table : schema.tables()) {
            List<Publication> publications = publicationsOf(table, schema);
            RuleChange change = RuleChange.ofNew(table, schema);
            if (!publications.isEmpty() && !change.after().includes(log)) {
                throw refusal(publications.getFirst(), change);
            }
        }
    }

    /// Returns the tables that may have got another rule or publication, by oid.
    private static SortedMap<Long, TableDescriptor> affectedTables(
            Catalog before, Catalog after, List<RuleChange> changes) {
        SortedMap<Long, TableDescriptor> tables = new TreeMap<>();
        for (RuleChange change : changes) {
            if (change.owner() instanceof DatabaseDescriptor database) {
                DatabaseDescriptor old = before.database(database.oid());
                if (old != null
                        && !old.replication()
                                .publications()
                                .equals(database.replication().publications())) {
                    after.schema(database.oid())
                            .tables()
                            .forEach(table -> tables.put(table.oid(), table));
                }
            } else if (change.owner() instanceof TableDescriptor table) {
                Schema schema = RuleChange.schemaOf(table, after);
                if (!schema.replication().publications().isEmpty()) {
                    Hierarchy.withPartitions(table, schema)
                            .forEach(each -> tables.put(each.oid(), each));
                }
            }
        }
        return tables;
    }

    /// Lists the publications for which a table's own rows are logged.
    private static List<Publication> publicationsOf(TableDescriptor table, Schema schema) {
        return table.isPartitioned()
                ? List.of()
                : schema.replication().routesOf(table, schema).stream()
                        .map(Publication.Route::publication)
                        .toList();
    }

    /// Whether an existing table was not in the publication before.
    private static boolean hasJoined(
            TableDescriptor table, Publication publication, Catalog before) {
        TableDescriptor old = before.table(table.oid());
        return old != null
                && publicationsOf(old, RuleChange.schemaOf(old, before)).stream()
                        .noneMatch(each -> each.oid() == publication.oid());
    }

    private static QuorateException refusal(Publication publication, RuleChange table) {
        String zones = String.join(",", table.after().replicaZones());
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "publication \"%s\" would store rows of %s outside its replica_zones \"%s\""
                                .formatted(publication.name(), table.subject(), zones))
                .withDetail(
                        "Published changes are logged with their rows, under the cluster's replica_zones.")
                .withHint(
                        "Leave the table out of the publication, or keep the cluster's replica_zones within the table's with ALTER SYSTEM SET replica_zones.");
    }
}
