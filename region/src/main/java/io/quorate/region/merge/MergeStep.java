package io.quorate.region.merge;

import io.quorate.common.codec.Tag;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.tso.api.Timestamp;

/// A log entry of the merge protocol. A `source` is the descriptor from before the freeze, and names the attempt.
public sealed interface MergeStep {
    @Tag(1)
    record Begin(RegionDescriptor source) implements MergeStep {}

    /// @param targetVersion the only version at which the target can commit this attempt
    @Tag(2)
    record Freeze(RegionId target, long targetVersion) implements MergeStep {}

    /// @param newestRead drawn from the oracle after all replicas froze, so after every read that the source served
    @Tag(3)
    record Commit(RegionDescriptor source, Timestamp newestRead) implements MergeStep {}

    @Tag(4)
    record Abort(RegionDescriptor source) implements MergeStep {}

    /// Undoes the [Freeze] that was made for the same epoch, or voids it if it is still on its way.
    @Tag(5)
    record Thaw(RegionId target) implements MergeStep {}

    @Tag(6)
    record End(RegionDescriptor source) implements MergeStep {}

    /// The region's first key becomes a [manual boundary][MergeState#isManual].
    @Tag(7)
    record KeepBoundary() implements MergeStep {}

    /// Whether it raises the region's version by one, which voids the entries and requests made before it.
    default boolean raisesVersion() {
        return this instanceof Freeze || this instanceof Thaw || this instanceof KeepBoundary;
    }
}
