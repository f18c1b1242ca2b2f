package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Adds up how often runs took the paths that they are meant to test.
final class HotPaths {
    static final String COMMITS = "commits";
    static final String HITS = "faults during entries";

    static final List<String> METRICS =
            List.of(
                    "quorate_region_queued_commits_total",
                    "quorate_region_commands_on_tail_total",
                    "quorate_region_pending_grants_total",
                    "quorate_sql_settle_waits_total",
                    "quorate_region_splits_total",
                    "quorate_region_merges_total",
                    "quorate_region_swept_versions_total");

    /// Fewer runs may miss a path by chance.
    private static final int RUNS_MIN = 8;

    private final Map<String, Long> totals = new TreeMap<>();
    private int runs;

    synchronized void add(Map<String, Long> counts) {
        counts.forEach((name, count) -> totals.merge(name, count, Long::sum));
        runs++;
    }

    /// Prints the totals, and fails if one is zero.
    synchronized void judge() {
        System.out.printf("%d runs: %s%n", runs, totals);
        if (runs >= RUNS_MIN) {
            totals.forEach((name, total) -> assertThat(total).as(name).isPositive());
        }
    }
}
