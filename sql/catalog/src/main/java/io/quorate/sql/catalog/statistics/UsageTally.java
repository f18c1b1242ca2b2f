package io.quorate.sql.catalog.statistics;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sums usage counts for one thread. The counts of an attempt are kept apart, so that a retry can discard them.
public final class UsageTally {
    /// Those of the innermost attempt.
    private Map<UsageCounter, long[]> counts = new LinkedHashMap<>();

    private final Deque<Map<UsageCounter, long[]>> outer = new ArrayDeque<>(0);

    /// The emptied map of an attempt that has ended. The next one takes it, as a trigger's statement does for each row.
    private @Nullable Map<UsageCounter, long[]> spare;

    public record Count(UsageCounter counter, long value) {}

    public void add(UsageCounter counter, long value) {
        if (value > 0) {
            long[] total = counts.computeIfAbsent(counter, _ -> new long[1]);
            total[0] = counter.kind().isTime() ? Math.max(total[0], value) : total[0] + value;
        }
    }

    public void addAll(List<Count> more) {
        for (Count count : more) {
            add(count.counter(), count.value());
        }
    }

    public long get(UsageCounter counter) {
        long[] value = counts.get(counter);
        return value == null ? 0 : value[0];
    }

    /// Forgets the counts. Not for use during an attempt.
    public void clear() {
        counts.clear();
    }

    /// Attempts nest, and each needs its [#endAttempt].
    public void beginAttempt() {
        outer.addLast(counts);
        counts = spare != null ? spare : new LinkedHashMap<>();
        spare = null;
    }

    public void restartAttempt() {
        counts.clear();
    }

    /// Keeps the attempt's counts.
    public void endAttempt() {
        Map<UsageCounter, long[]> inner = counts;
        Map<UsageCounter, long[]> before = outer.removeLast();
        if (before.isEmpty()) {
            spare = before;
            return;
        }
        counts = before;
        for (Map.Entry<UsageCounter, long[]> each : inner.entrySet()) {
            add(each.getKey(), each.getValue()[0]);
        }
        inner.clear();
        spare = inner;
    }

    /// Removes and returns the counts that no retry can discard.
    public List<Count> take() {
        Map<UsageCounter, long[]> kept = outer.isEmpty() ? counts : outer.getFirst();
        if (kept.isEmpty()) {
            return List.of();
        }
        List<Count> taken = new ArrayList<>(kept.size());
        for (Map.Entry<UsageCounter, long[]> each : kept.entrySet()) {
            taken.add(new Count(each.getKey(), each.getValue()[0]));
        }
        kept.clear();
        return taken;
    }
}
