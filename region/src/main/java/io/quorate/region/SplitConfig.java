package io.quorate.region;

import io.quorate.common.check.Check;

/// When regions split and merge by themselves.
///
/// @param regionBytesMax of keys and values before compression, with a quarter of the old versions; a larger region is cut
///     into parts of half that size
/// @param requestsPerSecondMax a region that stays above it for ten rounds is cut in two, if its node is short of
///     capacity and another has room; 0: never
/// @param roundNanos how often a store checks the regions that it leads
/// @param mergeIdleNanos small neighbours merge when they were neither split nor busy for so long. Busy ones
///     that commit together merge if they have fitted one region for so long. 0: no region merges
public record SplitConfig(
        long regionBytesMax, long requestsPerSecondMax, long roundNanos, long mergeIdleNanos) {
    private static final long MERGE_IDLE_NANOS = 600_000_000_000L;

    /// A region is busy above this share of the rate at which it splits.
    private static final int BUSY_SHARE = 10;

    /// Garbage collection and the like ask every region now and then.
    private static final long IDLE_PER_SECOND_MIN = 20;

    private static final double MERGED_SHARE_MAX = 0.75;

    public static final SplitConfig STANDARD = new SplitConfig(512L << 20, 3_000, 1_000_000_000L);

    public SplitConfig {
        Check.that(
                regionBytesMax >= 4
                        && requestsPerSecondMax >= 0
                        && roundNanos > 0
                        && mergeIdleNanos >= 0,
                "split limits are positive");
    }

    /// Regions merge after ten minutes.
    public SplitConfig(long regionBytesMax, long requestsPerSecondMax, long roundNanos) {
        this(regionBytesMax, requestsPerSecondMax, roundNanos, MERGE_IDLE_NANOS);
    }

    /// The greatest size of two regions that merge. The distance to the limit keeps them from splitting again.
    long mergedBytesMax() {
        return (long) (MERGED_SHARE_MAX * (double) regionBytesMax);
    }

    /// The most requests per second at which a region counts as idle.
    long idlePerSecondMax() {
        long splitting =
                requestsPerSecondMax == 0 ? STANDARD.requestsPerSecondMax : requestsPerSecondMax;
        return Math.max(IDLE_PER_SECOND_MIN, splitting / BUSY_SHARE);
    }
}
