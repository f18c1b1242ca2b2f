package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.PlacementRules.ZoneRule;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The co-location groups and preferred zones of all databases at one version of the catalog. Immutable.
public final class CatalogPlacement {
    private static final String NO_ZONE = "";

    private final List<ColocationGroup> groups = new ArrayList<>();

    /// By the first key of each member.
    private final NavigableMap<ByteSlice, ColocationGroup> groupsByMember = new TreeMap<>();

    private final String clusterZone;

    /// Each hash-sharded index, as a group of one member whose values are the buckets. Placement then spreads it bucket by bucket.
    private final List<Colocation> sharded = new ArrayList<>();

    /// The keys at which the zone changes, with the zone from there on. Keys that no table has go with the table before
    /// them, so that neighbours of one zone can share a region.
    private final NavigableMap<ByteSlice, String> zoneBorders = new TreeMap<>();

    public CatalogPlacement(Catalog catalog) {
        clusterZone = catalog.settings().getOrDefault(TablePlacement.LEADER_ZONE, NO_ZONE);
        Map<Long, String> zones = new HashMap<>();
        for (Schema schema : catalog.schemas()) {
            DatabasePlacement database = new DatabasePlacement(schema);
            groups.addAll(database.groups());
            zones.putAll(database.zones());
        }
        for (ColocationGroup group : groups) {
            group.keys().members().forEach(member -> groupsByMember.put(member.start(), group));
        }
        catalog.tables().forEach(this::addSharded);
        if (!zones.isEmpty()) {
            findZoneBorders(catalog, zones);
        }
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

    private void findZoneBorders(Catalog catalog, Map<Long, String> zones) {
        NavigableMap<ByteSlice, String> starts = new TreeMap<>();
        for (TableDescriptor table : catalog.tables()) {
            if (!table.isPartitioned()) {
                for (KeyRange storage : Keys.ofTable(table)) {
                    starts.put(storage.start(), zones.getOrDefault(table.oid(), clusterZone));
                }
            }
        }
        starts.put(Keys.ROWS_END, clusterZone);
        String previous = clusterZone;
        for (Map.Entry<ByteSlice, String> start : starts.entrySet()) {
            if (!start.getValue().equals(previous)) {
                previous = start.getValue();
                zoneBorders.put(start.getKey(), previous);
            }
        }
    }

    /// Whether this placement of one catalog is certainly that of another too. Looks only at their differences.
    boolean survives(Catalog before, Catalog after) {
        // The keys of any table can move a border between zones.
        if (!zoneBorders.isEmpty()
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
                        || DatabasePlacement.mayHaveGroupOrZone(table, catalog.schema(database)));
    }

    public List<ColocationGroup> groups() {
        return List.copyOf(groups);
    }

    @Nullable ColocationGroup groupOf(ColocationGroup.Member index) {
        return groupsByMember.get(index.range().start());
    }

    /// The groups of these tables, each once.
    Collection<ColocationGroup> groupsOf(List<TableDescriptor> tables) {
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
        Map.Entry<ByteSlice, String> border = zoneBorders.floorEntry(key);
        String zone = border == null ? clusterZone : border.getValue();
        return zone.equals(NO_ZONE) ? null : zone;
    }

    PlacementRules rules() {
        List<ZoneRule> rules = new ArrayList<>();
        zoneBorders.forEach((start, zone) -> {
            if (!zone.equals(clusterZone)) {
                rules.add(new ZoneRule(new KeySpan(start, zoneBorders.higherKey(start)), zone));
            }
        });
        return new PlacementRules(
                Stream.concat(groups.stream().map(ColocationGroup::keys), sharded.stream())
                        .toList(),
                clusterZone.equals(NO_ZONE) ? null : clusterZone,
                rules);
    }
}
