package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Disjoint spans of one family, in order. Immutable.
///
/// The head of a queue dies key by key. As one growing span it would always be too new for a reader that began a moment
/// ago, who would then walk all of it. So neighbours merge only once the time over which they died is no longer than
/// the time since. That leaves a chain of logarithmic length, and a reader walks about twice as many keys as died after
/// its snapshot.
final class SpanSet {
    static final SpanSet EMPTY = new SpanSet(List.of());

    /// Some 300 spans. Beyond that the chains are shortened, and then the least recently used spans go.
    static final long BYTES_MAX = 64 << 10;

    private static final int CHAIN_MAX = 48;

    /// Of a span that one batch cuts more often, only the two ends are kept.
    private static final int CUTS_MAX = 16;

    private final List<Span> spans;

    private SpanSet(List<Span> spans) {
        this.spans = spans;
    }

    static SpanSet of(ByteSlice from, ByteSlice to, Timestamp since, long used) {
        return new SpanSet(List.of(new Span(copy(from), copy(to), since, since, used)));
    }

    int size() {
        return spans.size();
    }

    Span get(int index) {
        return spans.get(index);
    }

    long bytes() {
        return bytesOf(spans);
    }

    /// The index of the span that holds a key, or else of the next one.
    int firstEndingAfter(ByteSlice key) {
        int low = 0;
        int high = spans.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spans.get(middle).to.compareTo(key) > 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// The index of the last span that begins below a key; -1 if there is none.
    int lastBeginningBefore(ByteSlice key) {
        int index = firstEndingAfter(key);
        return index < spans.size() && spans.get(index).from.compareTo(key) < 0 ? index : index - 1;
    }

    /// Without the keys that a batch writes to. Removing a record brings no row back.
    SpanSet without(KeyedWrites batch, Layout layout) {
        if (spans.isEmpty()) {
            return this;
        }
        List<ByteSlice> hits = keysAddedInside(batch, layout);
        if (hits.isEmpty()) {
            return this;
        }
        List<Span> left = new ArrayList<>(spans.size() + 1);
        int next = 0;
        for (Span span : spans) {
            int first = next;
            while (next < hits.size() && hits.get(next).compareTo(span.to) < 0) {
                next++;
            }
            if (first == next) {
                left.add(span);
            } else {
                cut(span, hits.subList(first, next), left);
            }
        }
        return bounded(left);
    }

    /// Lists the keys in the spans to which a batch adds something, in ascending order. The keys
    /// between two spans are skipped together.
    private List<ByteSlice> keysAddedInside(KeyedWrites batch, Layout layout) {
        List<ByteSlice> inside = new ArrayList<>(0);
        int position = 0;
        while (position < batch.keys().size()) {
            KeyedWrites.Write write = batch.keys().get(position++);
            if (!layout.isAddedBy(write)) {
                continue;
            }
            int index = firstEndingAfter(write.key());
            if (index == spans.size()) {
                break;
            }
            ByteSlice from = spans.get(index).from;
            if (from.compareTo(write.key()) <= 0) {
                inside.add(write.key());
            } else {
                position = batch.firstFrom(from, position);
            }
        }
        return inside;
    }

    private static void cut(Span span, List<ByteSlice> keys, List<Span> parts) {
        addPart(span, span.from, copy(keys.getFirst()), parts);
        for (int i = 1; keys.size() <= CUTS_MAX && i < keys.size(); i++) {
            addPart(span, keys.get(i - 1).successor(), copy(keys.get(i)), parts);
        }
        addPart(span, keys.getLast().successor(), span.to, parts);
    }

    private static void addPart(Span span, ByteSlice from, ByteSlice to, List<Span> parts) {
        if (from.compareTo(to) < 0) {
            parts.add(span.part(from, to));
        }
    }

    /// With what of other spans is not covered yet.
    SpanSet with(SpanSet others) {
        List<Span> all = new ArrayList<>();
        for (Span other : others.spans) {
            ByteSlice from = other.from;
            for (int i = firstEndingAfter(from);
                    i < spans.size() && spans.get(i).from.compareTo(other.to) < 0;
                    i++) {
                addPart(other, from, spans.get(i).from, all);
                from = spans.get(i).to;
            }
            addPart(other, from, other.to, all);
        }
        if (all.isEmpty()) {
            return this;
        }
        all.addAll(spans);
        all.sort(Comparator.comparing(span -> span.from));
        return bounded(merged(all));
    }

    private static List<Span> merged(List<Span> spans) {
        long now = 0;
        for (Span span : spans) {
            now = Math.max(now, span.since.value());
        }
        List<Span> merged = new ArrayList<>(spans.size());
        int chainStart = 0;
        for (Span span : spans) {
            if (merged.isEmpty() || !merged.getLast().adjoins(span)) {
                chainStart = merged.size();
                merged.add(span);
                continue;
            }
            Span both = merged.getLast().mergedWith(span);
            if (both.since.value() - both.oldest.value() <= now - both.since.value()) {
                merged.set(merged.size() - 1, both);
            } else {
                merged.add(span);
                if (merged.size() - chainStart > CHAIN_MAX) {
                    mergeOldestPair(merged.subList(chainStart, merged.size()));
                }
            }
        }
        return merged;
    }

    /// Merges the two adjoining spans that have been dead for longest. There must be such a pair.
    private static void mergeOldestPair(List<Span> spans) {
        int oldest = -1;
        for (int i = 0; i + 1 < spans.size(); i++) {
            if (spans.get(i).adjoins(spans.get(i + 1))
                    && (oldest < 0 || sinceOfPair(spans, i).isBefore(sinceOfPair(spans, oldest)))) {
                oldest = i;
            }
        }
        Span second = spans.remove(oldest + 1);
        spans.set(oldest, spans.get(oldest).mergedWith(second));
    }

    private static Timestamp sinceOfPair(List<Span> chain, int first) {
        return Timestamp.max(chain.get(first).since, chain.get(first + 1).since);
    }

    /// A merge costs only readers with old snapshots, while an eviction has the next reader walk the whole span. So the chains
    /// of many queues first shrink to the length that one may have.
    private static SpanSet bounded(List<Span> spans) {
        while (bytesOf(spans) > BYTES_MAX) {
            if (adjoiningPairs(spans) > CHAIN_MAX) {
                mergeOldestPair(spans);
            } else {
                spans.remove(leastRecentlyUsed(spans));
            }
        }
        return new SpanSet(spans);
    }

    private static int adjoiningPairs(List<Span> spans) {
        int pairs = 0;
        for (int i = 0; i + 1 < spans.size(); i++) {
            pairs += spans.get(i).adjoins(spans.get(i + 1)) ? 1 : 0;
        }
        return pairs;
    }

    private static int leastRecentlyUsed(List<Span> spans) {
        int least = 0;
        for (int i = 1; i < spans.size(); i++) {
            if (spans.get(i).used <= spans.get(least).used) {
                least = i;
            }
        }
        return least;
    }

    private static long bytesOf(List<Span> spans) {
        long bytes = 0;
        for (Span span : spans) {
            bytes += span.bytes();
        }
        return bytes;
    }

    /// A slice of a request or a log entry would keep all of it in memory.
    private static ByteSlice copy(ByteSlice key) {
        return ByteSlice.wrap(key.toByteArray());
    }
}
