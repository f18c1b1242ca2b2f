package io.quorate.sql.placement;

import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.Keys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The placement rule of the cluster, a database or a table before and after a change of the catalog.
///
/// @param owner the database or table; null for the cluster
/// @param before null if the owner is new
/// @param inherited the rule of the cluster for a database, and that of the database for a table
public record RuleChange(
        @Nullable CatalogObject owner,
        @Nullable PlacementRule before,
        PlacementRule after,
        PlacementRule inherited) {

    /// Lists the cluster, and each database and table that has changed or may have got another rule.
    /// Wider levels come first.
    public static List<RuleChange> between(Catalog before, Catalog after) {
        PlacementRule cluster = InheritedRules.ofCluster(after);
        PlacementRule clusterBefore = InheritedRules.ofCluster(before);
        List<RuleChange> changes = new ArrayList<>();
        changes.add(new RuleChange(null, clusterBefore, cluster, PlacementRule.DEFAULT));
        Set<Long> whole = new TreeSet<>();
        for (DatabaseDescriptor database :
                cluster.equals(clusterBefore)
                        ? changedDatabases(before, after)
                        : after.databases()) {
            RuleChange change = ofDatabase(before, after.schema(database.oid()));
            changes.add(change);
            if (change.isChanged() || !cluster.equals(clusterBefore)) {
                whole.add(database.oid());
            }
        }
        SortedMap<Long, RuleChange> tables = new TreeMap<>();
        for (Change<Long, TableDescriptor> changed : after.tablesChangedSince(before)) {
            TableDescriptor table = changed.after();
            if (table != null) {
                Schema schema = schemaOf(table, after);
                RuleChange change = ofTable(before, table, schema);
                tables.put(table.oid(), change);
                if (table.isPartitioned() && changed.before() != null && change.isChanged()) {
                    whole.add(schema.databaseOid());
                }
            }
        }
        for (long database : whole) {
            Schema schema = after.schema(database);
            schema.tables()
                    .forEach(table -> tables.put(table.oid(), ofTable(before, table, schema)));
        }
        changes.addAll(tables.values());
        return changes;
    }

    /// Lists the cluster and all databases and tables of a catalog as new. Wider levels come first.
    public static List<RuleChange> allIn(Catalog catalog) {
        List<RuleChange> all = new ArrayList<>();
        all.add(ofNew(null, catalog));
        catalog.databases().forEach(database -> all.add(ofNew(database, catalog)));
        catalog.tables().stream()
                .sorted(
                        Comparator.comparingInt(
                                table -> Hierarchy.lineage(table, schemaOf(table, catalog)).size()))
                .forEach(table -> all.add(ofNew(table, catalog)));
        return all;
    }

    /// Returns the rule of a database or table of a catalog, as if the object were new.
    ///
    /// @param owner null for the cluster
    static RuleChange ofNew(@Nullable CatalogObject owner, Catalog catalog) {
        PlacementRule cluster = InheritedRules.ofCluster(catalog);
        if (owner instanceof TableDescriptor table) {
            return ofNew(table, schemaOf(table, catalog));
        }
        return owner == null
                ? new RuleChange(null, null, cluster, PlacementRule.DEFAULT)
                : new RuleChange(
                        owner,
                        null,
                        InheritedRules.ofDatabase(catalog.schema(owner.oid())),
                        cluster);
    }

    /// Returns the rule of a new table, which the schema need not have yet.
    public static RuleChange ofNew(TableDescriptor table, Schema schema) {
        PlacementRule database = InheritedRules.ofDatabase(schema);
        return new RuleChange(
                table, null, InheritedRules.ofTable(table, schema, database), database);
    }

    /// Returns the rule of a temporary table, which is that of its database. The schema need have
    /// neither the table nor its parents.
    public static RuleChange ofTemporary(TableDescriptor table, Schema schema) {
        PlacementRule database = InheritedRules.ofDatabase(schema);
        return new RuleChange(table, null, database, database);
    }

    private static List<DatabaseDescriptor> changedDatabases(Catalog before, Catalog after) {
        return after.databasesByOid().changesSince(before.databasesByOid()).stream()
                .flatMap(change -> Stream.ofNullable(change.after()))
                .toList();
    }

    private static RuleChange ofDatabase(Catalog before, Schema schema) {
        long oid = schema.databaseOid();
        RuleChange change = ofNew(schema.database(), schema.catalog());
        return before.database(oid) == null
                ? change
                : change.from(InheritedRules.ofDatabase(before.schema(oid)));
    }

    /// A partition that an upgrade moves out of its table's storage is not new: its rows had the
    /// rule of that table.
    static RuleChange ofTable(Catalog before, TableDescriptor table, Schema schema) {
        TableDescriptor old = before.table(table.oid());
        if (old == null) {
            TableDescriptor root = before.table(Hierarchy.lineage(table, schema).getLast().oid());
            old = root == null || root.isPartitioned() ? null : root;
        }
        RuleChange change = ofNew(table, schema);
        return old == null ? change : change.from(ofNew(old, schemaOf(old, before)).after());
    }

    static Schema schemaOf(TableDescriptor table, Catalog catalog) {
        return catalog.schema(catalog.databaseOfTable(table.oid(), Catalog.SHARED));
    }

    private RuleChange from(PlacementRule old) {
        return new RuleChange(owner, old, after, inherited);
    }

    /// Whether the owner is new, or the number or zones of its replicas have changed.
    public boolean isChanged() {
        return before == null
                || before.replicas() != after.replicas()
                || !before.replicaZones().equals(after.replicaZones());
    }

    /// Whether existing replicas may be outside the new zones.
    public boolean evictsReplicas() {
        return before != null && !after.includes(before);
    }

    /// Returns the numbers of the owner's own storages. That of the cluster has the catalog and the
    /// change log.
    public Set<Long> storages() {
        if (owner instanceof TableDescriptor table) {
            return table.isPartitioned() ? Set.of() : Keys.storagesOf(table);
        }
        return Set.of(owner == null ? Catalog.SHARED : owner.oid());
    }

    /// Names the owner in a message.
    public String subject() {
        return owner == null ? "the cluster" : "%s \"%s\"".formatted(owner.noun(), owner.name());
    }
}
