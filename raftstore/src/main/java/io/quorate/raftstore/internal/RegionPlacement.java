package io.quorate.raftstore.internal;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects a store's placement with the layers above it, which start later: the rules come from the catalog, and splits and
/// merges from the regions. For any thread.
public final class RegionPlacement {
    private volatile Supplier<@Nullable PlacementRules> source = () -> PlacementRules.NONE;
    private volatile @Nullable PlacementRules last;
    private volatile PlacedRegions regions = PlacedRegions.NONE;
    private volatile Leading leading = new Leading(false, Set.of());

    /// What placement knows of this node as a leader.
    ///
    /// @param isShortOfCapacity false where all nodes share its processors, since leaders then never spread
    /// @param pinned the groups that were placed here by hand
    public record Leading(boolean isShortOfCapacity, Set<GroupId> pinned) {}

    /// @param rules gives null while they are unknown, and the same instance while they are unchanged
    public void follow(Supplier<@Nullable PlacementRules> rules) {
        source = rules;
        last = null;
    }

    public void attach(PlacedRegions placed) {
        regions = placed;
    }

    public void report(Leading latest) {
        leading = latest;
    }

    /// What the last round of placement has reported.
    public Leading leading() {
        return leading;
    }

    /// The last rules that were known; null if there were none.
    public @Nullable PlacementRules rules() {
        PlacementRules current = source.get();
        if (current != null) {
            last = current;
        }
        return last;
    }

    public PlacedRegions regions() {
        return regions;
    }

    /// Whether any of these keys may belong to a co-location group.
    public boolean isColocated(KeySpan keys) {
        PlacementRules current = rules();
        return current == null || current.isColocated(keys);
    }
}
