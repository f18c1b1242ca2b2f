package io.quorate.sql.function.textsearch;

import io.quorate.common.env.Cancellation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The quicksort of Bentley and McIlroy, "Engineering a Sort Function" (1993), which leaves a sorted
/// part alone. It is not stable, and puts equal items in the order that PostgreSQL's sort gives them.
record Quicksort<T>(List<T> items, Comparator<T> order) {
    /// Shorter parts are sorted stably. Longer ones get a median of three as their pivot.
    private static final int SHORT = 7;

    /// Longer parts get a median of three medians as their pivot.
    private static final int LONG = 40;

    void sort() {
        sort(0, items.size());
    }

    private void sort(int start, int end) {
        int from = start;
        int to = end;
        while (to - from >= SHORT && !isSorted(from, to)) {
            Parts parts = partition(from, to);
            // Only the shorter part takes a frame of the stack.
            if (parts.lessEnd - from <= to - parts.greaterStart) {
                sort(from, parts.lessEnd);
                from = parts.greaterStart;
            } else {
                sort(parts.greaterStart, to);
                to = parts.lessEnd;
            }
        }
        items.subList(from, to).sort(order);
    }

    private record Parts(int lessEnd, int greaterStart) {}

    /// Gathers the items that equal the pivot at both ends, and then moves them to the middle.
    private Parts partition(int from, int to) {
        Collections.swap(items, from, pivot(from, to));
        int equalEnd = from + 1;
        int equalStart = to;
        int low = from + 1;
        int high = to - 1;
        while (true) {
            for (; low <= high && compare(low, from) <= 0; low++) {
                if (compare(low, from) == 0) {
                    Collections.swap(items, equalEnd++, low);
                }
            }
            for (; low <= high && compare(high, from) >= 0; high--) {
                if (compare(high, from) == 0) {
                    Collections.swap(items, --equalStart, high);
                }
            }
            if (low > high) {
                break;
            }
            Collections.swap(items, low++, high--);
        }
        int less = low - equalEnd;
        int greater = equalStart - low;
        swapEnds(from, low, Math.min(equalEnd - from, less));
        swapEnds(low, to, Math.min(greater, to - equalStart));
        return new Parts(from + less, to - greater);
    }

    private int pivot(int from, int to) {
        int length = to - from;
        int middle = from + length / 2;
        int last = to - 1;
        if (length <= LONG) {
            return length == SHORT ? middle : median(from, middle, last);
        }
        int step = length / 8;
        return median(
                median(from, from + step, from + 2 * step),
                median(middle - step, middle, middle + step),
                median(last - 2 * step, last - step, last));
    }

    private int median(int a, int b, int c) {
        if (compare(a, b) < 0) {
            return compare(b, c) < 0 ? b : compare(a, c) < 0 ? c : a;
        }
        return compare(b, c) > 0 ? b : compare(a, c) < 0 ? a : c;
    }

    /// Exchanges the first and the last `count` items of a part.
    private void swapEnds(int from, int to, int count) {
        for (int i = 0; i < count; i++) {
            Collections.swap(items, from + i, to - count + i);
        }
    }

    private boolean isSorted(int from, int to) {
        int at = from + 1;
        while (at < to && compare(at - 1, at) <= 0) {
            at++;
        }
        return at == to;
    }

    private int compare(int one, int other) {
        Cancellation.step();
        return order.compare(items.get(one), items.get(other));
    }
}
