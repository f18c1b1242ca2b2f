package io.quorate.sql.ddl.region;

import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.sql.catalog.Catalog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the placement of the committed catalog that it was last asked about.
public final class PlacementCache {
    private volatile @Nullable Entry last;

    private record Entry(long version, CatalogPlacement placement, PlacementRules rules) {}

    public CatalogPlacement placementOf(Catalog catalog) {
        return entryOf(catalog).placement();
    }

    /// The same instance until a change of the catalog changes the rules.
    public PlacementRules rulesOf(Catalog catalog) {
        return entryOf(catalog).rules();
    }

    private Entry entryOf(Catalog catalog) {
        Entry known = last;
        if (known != null && known.version() == catalog.version()) {
            return known;
        }
        CatalogPlacement placement = new CatalogPlacement(catalog);
        PlacementRules rules = placement.rules();
        // Read again: another thread may have derived the same rules meanwhile.
        known = last;
        Entry entry =
                new Entry(
                        catalog.version(),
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
