package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The co-location groups and placement rules of all databases at one version of the catalog. Immutable.
public final class CatalogPlacement {
    private final List<ColocationGroup> groups = new ArrayList<>();

    /// By the first key of each member.
    private final NavigableMap<ByteSlice, ColocationGroup> groupsByMember = new TreeMap<>();

    private final PlacementRule cluster;

    /// Each hash-sharded index, as a group of one member whose values are the buckets. Placement then spreads it bucket by bucket.
    private final List<Colocation> sharded = new ArrayList<>();

    /// Whether some table or database has other zones than the cluster.
    private final boolean hasZoneBorders;

    private final PlacementRules rules;

    /// The keys of a table, of its separately built index, or of a database's large objects.
    private record Storage(KeyRange keys, PlacementRule rule) {
        KeySpan span() {
            return new KeySpan(keys.start(), keys.end());
        }
    }

    public CatalogPlacement(Catalog catalog) {
        cluster = InheritedRules.consistent(InheritedRules.ofCluster(catalog));
        Set<PlacementRule> used = new HashSet<>(List.of(cluster));
        List<DatabasePlacement> databases = new ArrayList<>();
        for (Schema schema : catalog.schemas()) {
            DatabasePlacement database = new DatabasePlacement(schema);
            databases.add(database);
            groups.addAll(database.groups());
            used.add(database.rule());
            schema.tables().forEach(table -> used.add(database.ruleOf(table)));
        }
        List<StorageClaim> claims = StorageClaim.allIn(catalog);
        claims.forEach(claim -> used.add(claim.rule()));
        for (ColocationGroup group : groups) {
            group.keys().members().forEach(member -> groupsByMember.put(member.start(), group));
        }
        catalog.tables().forEach(this::addSharded);
        hasZoneBorders =
                used.stream().anyMatch(rule -> !rule.locality().equals(cluster.locality()));
        boolean confines = hasZoneBorders && used.stream().anyMatch(PlacementRule::isConfined);
        rules =
                rulesOf(
                        used.size() == 1 ? List.of() : storagesOf(databases, claims, confines),
                        claims,
                        used.stream().mapToInt(PlacementRule::replicas).max().orElseThrow(),
                        confines);
    }

    private void addSharded(TableDescriptor table) {
        for (IndexDescriptor index : IndexRecords.storedIndexes(table)) {
            if (index.hashBuckets() > 0 && !table.isPartitioned()) {
                KeyRange keys = Keys.ofIndex(table, index);
                sharded.add(
                        new ColocatedKeys(
                                List.of(new KeySpan(keys.start(), keys.end())),
                                List.of(SqlType.INT2),
                                null));
            }
        }
    }

    /// Lists the storages in key order. Large objects are left out where only their preferred zone could differ from their neighbours'.
    private List<Storage> storagesOf(
            List<DatabasePlacement> databases, List<StorageClaim> claims, boolean confines) {
        List<Storage> storages = new ArrayList<>();
        for (DatabasePlacement database : databases) {
            Schema schema = database.schema();
            // A restore claims the large objects of the databases that every cluster begins with.
            boolean isClaimed = StorageClaim.ruleOf(schema.databaseOid(), schema.catalog()) != null;
            if (!isClaimed && (confines || database.rule().replicas() != cluster.replicas())) {
                ByteSlice objects = Keys.ofLargeObjects(schema.database().oid());
                storages.add(new Storage(KeyRange.prefix(objects), database.rule()));
            }
            for (TableDescriptor table : schema.tables()) {
                if (!table.isPartitioned()) {
                    PlacementRule rule = database.ruleOf(table);
                    Keys.ofTable(table).forEach(keys -> storages.add(new Storage(keys, rule)));
                }
            }
        }
        storages.sort(Comparator.comparing(storage -> storage.keys().start()));
        List<Storage> claimed = new ArrayList<>();
        for (StorageClaim claim : claims) {
            Storage storage = storageOf(claim);
            if (claim.kind() == StorageClaim.Kind.EXACT
                    && PlacementRules.overlapping(storages, Storage::span, storage.span())
                            .isEmpty()) {
                claimed.add(storage);
            }
        }
        storages.addAll(claimed);
        storages.sort(Comparator.comparing(storage -> storage.keys().start()));
        return storages;
    }

    private static Storage storageOf(StorageClaim claim) {
        return new Storage(Keys.ofStorage(claim.storage()), claim.rule());
    }

    /// Lists the disjoint ranges of the spare claims, in key order.
    private static List<Storage> sparesOf(List<StorageClaim> claims) {
        List<Storage> spares = new ArrayList<>();
        long next = Long.MAX_VALUE;
        for (StorageClaim claim : claims.reversed()) {
            if (claim.kind() == StorageClaim.Kind.SPARE) {
                KeyRange keys =
                        new KeyRange(
                                Keys.ofStorage(claim.storage()).start(),
                                Keys.ofStorage(Math.min(next, claim.spareEnd()) - 1).end());
                spares.add(new Storage(keys, claim.rule()));
                next = claim.storage();
            }
        }
        return spares.reversed();
    }

    /// The catalog gets as many replicas as any table, because no table can be used without it.
    ///
    /// @param claims in key order. The spare ones give their rules to the keys between the storages
    /// @param confines whether the keys of no table may hold the dropped rows of a confined one
    private PlacementRules rulesOf(
            List<Storage> storages, List<StorageClaim> claims, int replicasMax, boolean confines) {
        List<Storage> spares = sparesOf(claims);
        Map<ByteSlice, PlacementRule> borders = new TreeMap<>();
        List<KeySpan> vacant = new ArrayList<>();
        borders.put(ByteSlice.EMPTY, cluster.withReplicas(replicasMax));
        Storage beyondRows = new Storage(new KeyRange(Keys.ROWS_END, null), cluster);
        PlacementRule previous = cluster;
        ByteSlice end = Keys.ROWS;
        for (Storage storage : Stream.concat(storages.stream(), Stream.of(beyondRows)).toList()) {
            ByteSlice start = storage.keys().start();
            if (end != null && end.compareTo(start) < 0) {
                KeySpan gap = new KeySpan(/* start= */ end, /* end= */ start);
                addGap(gap, ruleBetween(previous, storage.rule()), spares, borders);
                vacant.add(gap);
            }
            borders.put(start, storage.rule());
            previous = storage.rule();
            end = storage.keys().end();
        }
        return new PlacementRules(
                Stream.concat(groups.stream().map(ColocationGroup::keys), sharded.stream())
                        .toList(),
                cluster,
                borders,
                confines ? vacant : List.of(),
                claims.stream()
                        .filter(claim -> claim.kind() == StorageClaim.Kind.EXACT)
                        .map(claim -> storageOf(claim).span())
                        .toList());
    }

    private static void addGap(
            KeySpan gap,
            PlacementRule rule,
            List<Storage> spares,
            Map<ByteSlice, PlacementRule> borders) {
        borders.put(gap.start(), rule);
        for (Storage spare : PlacementRules.overlapping(spares, Storage::span, gap)) {
            KeyRange covered = spare.keys().intersect(new KeyRange(gap.start(), gap.end()));
            borders.put(covered.start(), spare.rule());
            ByteSlice end = covered.end();
            if (end != null && gap.endsAfter(end)) {
                borders.put(end, rule);
            }
        }
    }

    /// Returns the rule of the keys between two storages. They take the zones of one of them, so that neighbours can share a region.
    /// The region of a confined storage ends with it, so that later tables are not created among its rows.
    private PlacementRule ruleBetween(PlacementRule before, PlacementRule after) {
        return before.isConfined() || cluster.isConfined()
                ? after
                : before.withReplicas(cluster.replicas());
    }

    /// Whether this placement of one catalog is certainly that of another too. Looks only at their differences.
    boolean survives(Catalog before, Catalog after) {
        // The keys of any table can move a border between zones.
        if (hasZoneBorders
                || !after.settings().equals(before.settings())
                || !after.databasesByOid().equals(before.databasesByOid())) {
            return false;
        }
        for (Change<Long, SchemaObjects> scope : after.scopes().changesSince(before.scopes())) {
            long database = scope.key();
            SchemaObjects old = before.objects(database);
            SchemaObjects now = after.objects(database);
            // A label links the tables of one owner, which is stored with the rights.
            List<Change<Long, ?>> changes =
                    new ArrayList<>(now.rights().changesSince(old.rights()));
            changes.addAll(now.tables().changesSince(old.tables()));
            for (Change<Long, ?> change : changes) {
                if (mayHaveRule(change.key(), database, before)
                        || mayHaveRule(change.key(), database, after)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean mayHaveRule(long oid, long database, Catalog catalog) {
        TableDescriptor table = catalog.table(oid);
        return table != null
                && (table.indexes().stream().anyMatch(index -> index.hashBuckets() > 0)
                        || DatabasePlacement.mayHaveGroupOrRule(table, catalog.schema(database)));
    }

    public List<ColocationGroup> groups() {
        return List.copyOf(groups);
    }

    public @Nullable ColocationGroup groupOf(ColocationGroup.Member index) {
        return groupsByMember.get(index.range().start());
    }

    /// The groups of these tables, each once.
    public Collection<ColocationGroup> groupsOf(List<TableDescriptor> tables) {
        Map<Long, ColocationGroup> byRoot = new TreeMap<>();
        for (TableDescriptor table : tables) {
            ColocationGroup group = groupOf(new ColocationGroup.Member(table, table.primary()));
            if (group != null) {
                byRoot.put(group.root(), group);
            }
        }
        return byRoot.values();
    }

    boolean isEndOfMember(ByteSlice key) {
        ByteSlice start = groupsByMember.lowerKey(key);
        return start != null && key.equals(start.prefixEnd());
    }

    /// The preferred zone of a key; null for none.
    public @Nullable String zoneAt(ByteSlice key) {
        return rules.ruleAt(key).leaderZone();
    }

    /// Returns the rule of a table that holds rows.
    public PlacementRule ruleOf(TableDescriptor table) {
        return rules.ruleAt(Keys.ofIndex(table, table.primary()).start());
    }

    public PlacementRules rules() {
        return rules;
    }
}
