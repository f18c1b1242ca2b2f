package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.txn.api.WriteMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a SERIALIZABLE transaction has read: keys, and spans with their gaps. Past its budget it merges neighbours
/// into wider spans, which can only cause more conflicts. Safe for several threads.
public final class ReadSet {
    private static final long BYTES_MAX = 4 << 20;
    private static final long UNCOUNTED_BYTES_MAX = 256 << 10;

    /// What a span takes besides its keys.
    private static final int SPAN_BYTES = 160;

    /// Write memory is taken in such steps, but for the first.
    private static final long STEP_BYTES = 32 << 10;

    /// Null for a set that is too small to count.
    private final @Nullable WriteMemory memory;

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// By their starts, without overlaps. A single key is the span up to its successor. Guarded by `lock`, as all below.
    private final NavigableMap<ByteSlice, KeyRange> spans = new TreeMap<>();

    private final List<KeyRange> excluded = new ArrayList<>(1);
    private long bytes;
    private long takenBytes;
    private boolean isReleased;

    public ReadSet(WriteMemory memory) {
        this(memory, BYTES_MAX);
    }

    /// A small set that needs no [#release].
    public static ReadSet uncounted() {
        return new ReadSet(null, UNCOUNTED_BYTES_MAX);
    }

    ReadSet(@Nullable WriteMemory memory, long bytesMax) {
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    /// Later reads inside the range are not recorded.
    public void exclude(KeyRange range) {
        lock.lock();
        try {
            if (!isExcluded(range)) {
                excluded.add(range);
            }
        } finally {
            lock.unlock();
        }
    }

    public void add(ByteSlice key) {
        add(new KeyRange(key, key.successor()));
    }

    /// For a rollback, which must not fail. The next read is charged for it.
    public void addUncounted(ByteSlice key) {
        add(new KeyRange(key, key.successor()), false);
    }

    /// Throws if there is no memory for it.
    public void add(KeyRange span) {
        add(span, true);
    }

    /// Adds a span even if it is excluded.
    public void addDeclared(KeyRange span) {
        lock.lock();
        try {
            if (!span.isEmpty() && isExcluded(span)) {
                merge(span);
            }
        } finally {
            lock.unlock();
        }
        add(span);
    }

    private void add(KeyRange span, boolean isCounted) {
        lock.lock();
        try {
            if (span.isEmpty() || isKnown(span)) {
                return;
            }
            merge(span);
            while (bytes > bytesMax && spans.size() > 1) {
                coalesce();
            }
            while (memory != null && isCounted && !isReleased && bytes > takenBytes + STEP_BYTES) {
                memory.take(STEP_BYTES, takenBytes);
                takenBytes += STEP_BYTES;
            }
        } finally {
            lock.unlock();
        }
    }

    /// Gives the memory back. A page that was fetched ahead may still be added.
    public void release() {
        lock.lock();
        try {
            isReleased = true;
            if (memory != null) {
                memory.giveBack(takenBytes);
            }
            takenBytes = 0;
        } finally {
            lock.unlock();
        }
    }

    public boolean contains(ByteSlice key) {
        lock.lock();
        try {
            KeyRange before = floor(key);
            return before != null && before.contains(key);
        } finally {
            lock.unlock();
        }
    }

    /// The spans in order, without the single keys that are protected otherwise.
    public List<KeyRange> without(Predicate<ByteSlice> isProtected) {
        lock.lock();
        try {
            return spans.values().stream()
                    .filter(span ->
                            !span.start().successor().equals(span.end())
                                    || !isProtected.test(span.start()))
                    .toList();
        } finally {
            lock.unlock();
        }
    }

    private boolean isKnown(KeyRange span) {
        KeyRange before = floor(span.start());
        if (before != null && before.intersect(span).equals(span)) {
            return true;
        }
        return isExcluded(span);
    }

    private boolean isExcluded(KeyRange span) {
        return excluded.stream().anyMatch(range -> range.intersect(span).equals(span));
    }

    private @Nullable KeyRange floor(ByteSlice key) {
        Map.Entry<ByteSlice, KeyRange> entry = spans.floorEntry(key);
        return entry == null ? null : entry.getValue();
    }

    /// Adds a span in place of those that it overlaps.
    private void merge(KeyRange span) {
        KeyRange before = floor(span.start());
        ByteSlice start =
                before != null && before.contains(span.start()) ? before.start() : span.start();
        ByteSlice end = span.end();
        for (Iterator<KeyRange> later = spans.tailMap(start, true).values().iterator();
                later.hasNext(); ) {
            KeyRange next = later.next();
            if (end != null && next.start().compareTo(end) >= 0) {
                break;
            }
            if (end != null && next.contains(end)) {
                end = next.end();
            }
            bytes -= bytesOf(next);
            later.remove();
        }
        // Copies: the keys may be views of whole pages.
        put(
                new KeyRange(
                        ByteSlice.wrap(start.toByteArray()),
                        end == null ? null : ByteSlice.wrap(end.toByteArray())));
    }

    /// Closes half of the gaps: those between the most similar keys, which tend to lie in one table.
    private void coalesce() {
        List<KeyRange> all = new ArrayList<>(spans.values());
        int[] shared = new int[all.size() - 1];
        Arrays.setAll(shared, gap -> commonPrefix(all.get(gap).start(), all.get(gap + 1).start()));
        int[] sorted = shared.clone();
        Arrays.sort(sorted);
        int median = sorted[sorted.length / 2];
        spans.clear();
        bytes = 0;
        ByteSlice start = all.getFirst().start();
        for (int gap = 0; gap < shared.length; gap++) {
            if (shared[gap] < median) {
                put(new KeyRange(start, all.get(gap).end()));
                start = all.get(gap + 1).start();
            }
        }
        put(new KeyRange(start, all.getLast().end()));
    }

    private void put(KeyRange span) {
        spans.put(span.start(), span);
        bytes += bytesOf(span);
    }

    private static long bytesOf(KeyRange span) {
        ByteSlice end = span.end();
        return (long) SPAN_BYTES + span.start().length() + (end == null ? 0 : end.length());
    }

    private static int commonPrefix(ByteSlice one, ByteSlice other) {
        int length = 0;
        while (length < one.length()
                && length < other.length()
                && one.get(length) == other.get(length)) {
            length++;
        }
        return length;
    }
}
