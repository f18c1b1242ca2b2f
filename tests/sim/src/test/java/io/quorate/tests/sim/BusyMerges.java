package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.SplitConfig;

/// Lets busy regions merge during the faults of a run. The run splits by hand, and those boundaries may go again.
public final class BusyMerges {
    /// Shared commits are judged twice a second, long before a region could count as idle.
    public static final SplitConfig SPLITS =
            new SplitConfig(SplitConfig.STANDARD.regionBytesMax(), 0, 50_000_000L, 5_000_000_000L);

    private BusyMerges() {}

    public static boolean isChosen(long seed) {
        return seed % 6 == 2;
    }

    public static void allowIn(Cluster cluster) {
        cluster.mergeBy(_ -> (_, _, _) -> true);
    }

    /// Returns the merges of regions that committed together, in all lives of all nodes.
    public static long count(Cluster cluster) {
        return cluster.everCounted("quorate_region_busy_merges_total");
    }

    /// Prints how many merges some runs had during their faults, and fails if at least `runsMin` had none.
    public static void judge(long merges, long runs, int runsMin) {
        System.out.printf("%d merges of busy regions during the faults of %d runs%n", merges, runs);
        if (runs >= runsMin) {
            assertThat(merges).as("merges of busy regions during faults").isPositive();
        }
    }
}
