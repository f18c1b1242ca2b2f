package io.quorate.sql.ddl.region;

import io.quorate.raftstore.api.ReplicaPolicy;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.schema.TableSelection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the placement of the committed catalog that it was last asked about.
public final class PlacementCache {
    private final TableSelection replicated = new TableSelection(TableReplicas::exceedsDefault);
    private volatile @Nullable Entry last;

    private record Entry(Catalog catalog, CatalogPlacement placement, PlacementRules rules) {}

    public CatalogPlacement placementOf(Catalog catalog) {
        return entryOf(catalog).placement();
    }

    /// The same instance until a change of the catalog changes the rules.
    public PlacementRules rulesOf(Catalog catalog) {
        return entryOf(catalog).rules();
    }

    public ReplicaPolicy replicasOf(Catalog catalog) {
        return TableReplicas.policyOf(replicated.in(catalog));
    }

    private Entry entryOf(Catalog catalog) {
        Entry known = last;
        if (known != null && known.catalog().version() == catalog.version()) {
            return known;
        }
        if (known != null && known.placement().survives(known.catalog(), catalog)) {
            Entry kept = new Entry(catalog, known.placement(), known.rules());
            last = kept;
            return kept;
        }
        CatalogPlacement placement = new CatalogPlacement(catalog);
        PlacementRules rules = placement.rules();
        // Read again: another thread may have derived the same rules meanwhile.
        known = last;
        Entry entry =
                new Entry(
                        catalog,
                        placement,
                        known != null && areAlike(known.rules(), rules) ? known.rules() : rules);
        last = entry;
        return entry;
    }

    private static boolean areAlike(PlacementRules one, PlacementRules other) {
        return one.colocations().equals(other.colocations())
                && one.zones().equals(other.zones())
                && Objects.equals(one.clusterZone(), other.clusterZone());
    }
}
