package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.MergePolicy;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.row.Keys;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The boundaries that tables need: those of SPLIT AT, for as long as the table or index keeps its keys, and those
/// between different placement rules.
///
/// @param catalogs gives null until this node has loaded one; then nothing merges
public record TableBoundaries(Supplier<@Nullable Catalog> catalogs, PlacementCache placements)
        implements MergePolicy {
    @Override
    public boolean allows(KeyRange left, KeyRange right, boolean isManual) {
        Catalog catalog = catalogs.get();
        if (catalog == null) {
            return false;
        }
        CatalogPlacement placement = placements.placementOf(catalog);
        if (isManual
                && (placement.isEndOfMember(right.start()) || isInUse(catalog, right.start()))) {
            return false;
        }
        PlacementRules rules = placement.rules();
        return rules.ruleOf(new KeySpan(left.start(), left.end()))
                .equals(rules.ruleOf(new KeySpan(right.start(), right.end())));
    }

    private static boolean isInUse(Catalog catalog, ByteSlice key) {
        return !key.startsWith(Keys.ROWS)
                || catalog.tables().stream()
                        .flatMap(table -> Keys.prefixesOf(table).stream())
                        .anyMatch(key::startsWith);
    }
}
