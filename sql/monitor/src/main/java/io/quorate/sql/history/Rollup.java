package io.quorate.sql.history;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Adds up steps into the longer ones that a query asks for. For one thread at a time.
final class Rollup {
    private final HistoryQuery query;
    private final long stepBytesMax;
    private final SortedMap<Long, Tally> byStart = new TreeMap<>();

    Rollup(HistoryQuery query, long stepBytesMax) {
        this.query = query;
        this.stepBytesMax = stepBytesMax;
    }

    /// Ignores what the query does not ask for. A step is never divided: it counts where it starts.
    void add(Step step) {
        if (step.series() == query.series() && query.overlaps(step.startMillis(), step.millis())) {
            long start =
                    query.stepMillis() == 0
                            ? query.sinceMillis()
                            : Step.startOf(
                                    Math.max(step.startMillis(), query.sinceMillis()),
                                    query.stepMillis());
            Tally tally =
                    byStart.computeIfAbsent(start, _ -> new Tally(query.series(), stepBytesMax));
            step.entries().stream().filter(query::admits).map(Entry::detached).forEach(tally::add);
        }
    }

    /// Oldest first.
    List<Step> steps() {
        long millis =
                query.stepMillis() == 0
                        ? query.untilMillis() - query.sinceMillis()
                        : query.stepMillis();
        List<Step> steps = new ArrayList<>();
        byStart.forEach((start, tally) ->
                steps.add(new Step(query.series(), start, millis, tally.entries())));
        return steps;
    }
}
