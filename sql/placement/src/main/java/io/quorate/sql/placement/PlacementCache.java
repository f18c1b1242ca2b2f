package io.quorate.sql.placement;

import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.sql.catalog.Catalog;
import org.jspecify.annotations.Nullable;

/// Keeps the placement of the committed catalog that it was last asked about.
public final class PlacementCache {
    private volatile @Nullable Entry last;

    private record Entry(Catalog catalog, CatalogPlacement placement, PlacementRules rules) {}

    public CatalogPlacement placementOf(Catalog catalog) {
        return entryOf(catalog).placement();
    }

    /// The same instance until a change of the catalog changes the rules.
    public PlacementRules rulesOf(Catalog catalog) {
        return entryOf(catalog).rules();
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
                        known != null && known.rules().areLike(rules) ? known.rules() : rules);
        last = entry;
        return entry;
    }
}
