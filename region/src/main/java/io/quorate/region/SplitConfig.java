package io.quorate.region;

import io.quorate.common.check.Check;

/// When regions split by themselves.
///
/// @param regionBytesMax of keys and values before compression, old versions included; a larger region is cut
///     into parts of half that size
/// @param requestsPerSecondMax a region that stays above it for ten rounds is cut in two; 0: never
/// @param roundNanos how often a store checks the regions that it leads
public record SplitConfig(long regionBytesMax, long requestsPerSecondMax, long roundNanos) {
    public static final SplitConfig STANDARD = new SplitConfig(96L << 20, 3_000, 1_000_000_000L);

    public SplitConfig {
        Check.that(
                regionBytesMax >= 4 && requestsPerSecondMax >= 0 && roundNanos > 0,
                "split limits are positive");
    }
}
