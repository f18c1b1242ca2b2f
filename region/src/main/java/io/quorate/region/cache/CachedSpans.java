package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Key ranges of a replica of which every key's head is cached. A scan of the engine steps over all old versions and
/// removed locks of its rows; here its cost does not depend on how often they were written.
///
/// A span is entered before its rows are read from the engine. It queues the writes that come meanwhile and replays them
/// on what was read, so a fill succeeds however busy the region is.
public final class CachedSpans {
    /// A span that grows beyond this is dropped: each write copies its array.
    public static final int ROWS_MAX = 256;

    /// A span without its rows and bounds, and its entry in the tree.
    private static final int SPAN_BYTES = 320;

    private final SpanBudget budget;
    private final ReentrantLock lock = new ReentrantLock();

    /// By their first keys, without overlaps. Guarded by `lock`, as are the fields of each.
    private final TreeMap<ByteSlice, Span> spans = new TreeMap<>();

    private volatile boolean isEmpty = true;

    /// A span as of one moment.
    ///
    /// @param rows in key order; never changed
    @SuppressWarnings("ArrayRecordComponent")
    public record Rows(KeyRange range, SpanRow[] rows) {}

    CachedSpans(SpanBudget budget) {
        this.budget = budget;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /// The span at the front of a range that is not empty, or backwards at its end; null if none is cached.
    public @Nullable Rows at(KeyRange range, boolean reverse) {
        return find(range, reverse, true);
    }

    /// @param isUse whether it keeps the span from eviction
    private @Nullable Rows find(KeyRange range, boolean reverse, boolean isUse) {
        if (isEmpty) {
            return null;
        }
        lock.lock();
        try {
            Span span = reverse ? endingWith(range.end()) : holding(range.start());
            SpanRow[] rows = span == null ? null : span.rows();
            if (span == null || rows == null) {
                return null;
            }
            if (isUse) {
                span.isUsed = true;
            }
            return new Rows(span.range, rows);
        } finally {
            lock.unlock();
        }
    }

    /// Counts a scan that missed, and returns whether its range is to be [filled][#fill].
    public boolean admits() {
        return budget.admits();
    }

    /// Caches the parts of a range that are not cached yet, from its start on. It stops at the first that cannot be loaded, or
    /// after [#ROWS_MAX] keys: a range with few rows may contain any number of spans whose rows were deleted, as a queue does.
    ///
    /// @param load reads the heads of a range from a new snapshot, in key order; null to leave it out
    public void fill(KeyRange range, Function<KeyRange, @Nullable List<SpanRow>> load) {
        ByteSlice from = range.start();
        for (int keys = 0; from != null && range.contains(from) && keys < ROWS_MAX; ) {
            KeyRange rest = new KeyRange(from, range.end());
            fillGap(rest, load);
            Rows span = find(rest, false, false);
            if (span == null) {
                break;
            }
            keys += Math.max(1, span.rows().length);
            from = span.range().end();
        }
        budget.trim();
    }

    /// Drops the span that has exactly this range, if there is one.
    public void invalidate(KeyRange range) {
        lock.lock();
        try {
            Span span = spans.get(range.start());
            if (span != null && span.range.equals(range)) {
                drop(span);
            }
        } finally {
            lock.unlock();
        }
    }

    /// @param updates in ascending order of their keys
    void update(List<HeadUpdate> updates) {
        if (isEmpty) {
            return;
        }
        lock.lock();
        try {
            int position = 0;
            while (position < updates.size()) {
                HeadUpdate update = updates.get(position++);
                Span span = holding(update.key());
                if (span != null) {
                    span.update(update.key(), update);
                } else if (position < updates.size()) {
                    position = firstFrom(updates, spans.higherKey(update.key()), position);
                }
            }
        } finally {
            lock.unlock();
        }
        budget.trim();
    }

    /// Returns the first position, from a given one on, whose key is not below a bound.
    ///
    /// @param bound null for the end of all keys
    private static int firstFrom(
            List<HeadUpdate> updates, @Nullable ByteSlice bound, int position) {
        int low = position;
        int high = updates.size();
        while (bound != null && low < high) {
            int middle = (low + high) >>> 1;
            if (updates.get(middle).key().compareTo(bound) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return high;
    }

    void clear() {
        lock.lock();
        try {
            List.copyOf(spans.values()).forEach(this::drop);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Span holding(ByteSlice key) {
        Map.Entry<ByteSlice, Span> entry = spans.floorEntry(key);
        return entry != null && entry.getValue().range.contains(key) ? entry.getValue() : null;
    }

    /// The span that holds the keys just below `end`.
    private @Nullable Span endingWith(@Nullable ByteSlice end) {
        Map.Entry<ByteSlice, Span> entry = end == null ? spans.lastEntry() : spans.lowerEntry(end);
        if (entry == null) {
            return null;
        }
        ByteSlice own = entry.getValue().range.end();
        return own == null || (end != null && own.compareTo(end) >= 0) ? entry.getValue() : null;
    }

    /// Caches a range up to the next span, unless it begins in one.
    private void fillGap(KeyRange range, Function<KeyRange, @Nullable List<SpanRow>> load) {
        Span gap = enterGap(range);
        if (gap != null) {
            List<SpanRow> loaded = null;
            try {
                loaded = load.apply(gap.range);
            } finally {
                install(gap, loaded);
            }
        }
    }

    private @Nullable Span enterGap(KeyRange range) {
        ByteSlice from = range.start();
        lock.lock();
        try {
            if (holding(from) != null) {
                return null;
            }
            Span gap = new Span(new KeyRange(from, spans.higherKey(from)).intersect(range));
            spans.put(gap.range.start(), gap);
            isEmpty = false;
            return gap;
        } finally {
            lock.unlock();
        }
    }

    private void install(Span span, @Nullable List<SpanRow> loaded) {
        lock.lock();
        try {
            List<Map.Entry<ByteSlice, HeadUpdate>> queued = span.queued;
            if (loaded == null || queued == null || loaded.size() > ROWS_MAX) {
                drop(span);
                return;
            }
            span.queued = null;
            span.content = new SoftReference<>(new Content(loaded.toArray(SpanRow[]::new)));
            span.grow(loaded.stream().mapToLong(SpanRow::heapBytes).sum());
            budget.grow(span.ownBytes());
            budget.add(span);
            queued.forEach(write -> span.update(write.getKey(), write.getValue()));
        } finally {
            lock.unlock();
        }
    }

    /// The span's own bytes count until the clock reaches it.
    private void drop(Span span) {
        if (spans.remove(span.range.start(), span)) {
            isEmpty = spans.isEmpty();
        }
        span.queued = null;
        span.content = null;
        span.isUsed = false;
        span.grow(-span.rowBytes);
    }

    /// Behind a soft reference, so that the rows go before the heap runs short.
    private static final class Content {
        SpanRow[] rows;

        Content(SpanRow[] rows) {
            this.rows = rows;
        }
    }

    private final class Span implements SpanBudget.Resident {
        final KeyRange range;

        /// The writes since it was entered; null once it is installed or dropped.
        @Nullable List<Map.Entry<ByteSlice, HeadUpdate>> queued = new ArrayList<>(0);

        @Nullable SoftReference<Content> content;
        long rowBytes;
        volatile boolean isUsed;

        /// The bounds are copied, since they may be slices of a large request.
        Span(KeyRange bounds) {
            ByteSlice end = bounds.end();
            range = new KeyRange(copy(bounds.start()), end == null ? null : copy(end));
        }

        private static ByteSlice copy(ByteSlice key) {
            return ByteSlice.wrap(key.toByteArray());
        }

        long ownBytes() {
            return SPAN_BYTES
                    + (long) range.start().length()
                    + Objects.requireNonNullElse(range.end(), ByteSlice.EMPTY).length();
        }

        /// Null while it is being filled. Drops it if the collector took the rows.
        SpanRow @Nullable [] rows() {
            Content kept = content == null ? null : content.get();
            if (kept == null && queued == null) {
                drop(this);
            }
            return kept == null ? null : kept.rows;
        }

        void update(ByteSlice key, HeadUpdate update) {
            if (queued != null && queued.size() < ROWS_MAX) {
                queued.add(Map.entry(key, update));
                return;
            }
            Content kept = content == null ? null : content.get();
            if (kept == null) {
                drop(this);
                return;
            }
            SpanRow[] rows = kept.rows;
            int at = SpanRow.firstFrom(rows, key);
            int replaced = at < rows.length && rows[at].key().equals(key) ? 1 : 0;
            ByteSlice head = update.apply(replaced == 1 ? rows[at].head() : ByteSlice.EMPTY);
            if (head == null || rows.length - replaced == ROWS_MAX) {
                drop(this);
                return;
            }
            SpanRow[] changed = new SpanRow[rows.length + 1 - replaced];
            System.arraycopy(rows, 0, changed, 0, at);
            changed[at] = new SpanRow(key, head);
            System.arraycopy(rows, at + replaced, changed, at + 1, changed.length - at - 1);
            kept.rows = changed;
            grow((long) changed[at].heapBytes() - (replaced == 1 ? rows[at].heapBytes() : 0));
        }

        void grow(long delta) {
            rowBytes += delta;
            budget.grow(delta);
        }

        @Override
        public boolean takeUsed() {
            boolean was = isUsed;
            isUsed = false;
            return was;
        }

        @Override
        public void evict() {
            lock.lock();
            try {
                drop(this);
            } finally {
                lock.unlock();
            }
            budget.grow(-ownBytes());
        }
    }
}
