package io.quorate.region.api;

/// Which boundaries between regions may go, as far as the owner of the keys is concerned.
public interface MergePolicy {
    /// All but those that a user asked for.
    MergePolicy KEEP_MANUAL = (_, _, isManual) -> !isManual;

    /// Asked of neighbours that could merge, on any thread. Must not block.
    ///
    /// @param isManual whether a [RegionRequest.Split] made the boundary, and not a store by itself
    boolean allows(KeyRange left, KeyRange right, boolean isManual);
}
