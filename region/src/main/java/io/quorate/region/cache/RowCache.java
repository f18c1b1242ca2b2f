package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.SoftReference;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The heads of single keys of all regions of a store, packed into few arrays: as objects they would take four times the memory,
/// and the collector's time.
///
/// It is sharded by key hash. Each shard is a circular log, in which a new row overwrites the oldest, with a hash table of
/// positions. Rows have [owners][#newOwner]: a replica invalidates all its rows by becoming a new owner. The arrays are
/// released before the heap runs short.
///
/// A third of its memory is the budget for [CachedSpans].
public final class RowCache {
    /// Larger rows are not cached.
    static final int ROW_BYTES_MAX = 10 << 10;

    private static final int PARTS = 16;
    private static final int PART_BITS = Integer.numberOfTrailingZeros(PARTS);
    private static final int SEGMENT_BYTES = 64 << 10;

    /// A short row takes so much, with its key, and its place in the table.
    private static final int ROW_BYTES_MIN = 64;

    private static final int TABLE_SHARE = 5;
    private static final int SPAN_SHARE = 3;

    /// How many slots of the table are probed for a row.
    private static final int WAYS = 8;

    /// A place in the table: 16 bits of the key's hash above the row's position; 0 where there is none.
    private static final int POSITION_BITS = 48;

    /// What stands before key and value: owner and lengths.
    private static final int HEADER_BYTES = 8;

    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final List<Part> parts = new ArrayList<>();
    private final SpanBudget spanBudget;
    private final AtomicInteger owners = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    /// @param bytesMax about so much memory in all; no single key is cached where that is less than 2 MB
    public RowCache(long bytesMax) {
        spanBudget = new SpanBudget(bytesMax / SPAN_SHARE);
        long ofKeys = bytesMax - bytesMax / SPAN_SHARE;
        long ofRows = ofKeys - ofKeys / TABLE_SHARE;
        int segments = Math.toIntExact(ofRows / PARTS / SEGMENT_BYTES);
        for (int i = 0; i < PARTS && segments > 0; i++) {
            parts.add(new Part(segments));
        }
    }

    /// The size of its arrays, including those that the garbage collector took.
    public long bytes() {
        return bytes.get() + spanBudget.bytes();
    }

    SpanBudget spanBudget() {
        return spanBudget;
    }

    /// A new owner id, which has no rows.
    int newOwner() {
        return owners.incrementAndGet();
    }

    /// The owner's row with that key; null if it is not here.
    @Nullable ByteSlice get(int owner, ByteSlice key) {
        if (parts.isEmpty()) {
            return null;
        }
        int hash = key.hashCode();
        return partOf(hash).get(owner, key, hash);
    }

    /// @param isCurrent asked at a moment from which on [#update] finds the row
    void put(int owner, ByteSlice key, ByteSlice value, Current isCurrent) {
        if (!parts.isEmpty() && fits(key, value)) {
            int hash = key.hashCode();
            partOf(hash).put(owner, key, hash, value, isCurrent);
        }
    }

    /// Changes the owner's row with that key, if it is here.
    void update(int owner, ByteSlice key, HeadUpdate update) {
        if (parts.isEmpty()) {
            return;
        }
        int hash = key.hashCode();
        Part part = partOf(hash);
        part.lock.lock();
        try {
            ByteSlice before = part.get(owner, key, hash);
            ByteSlice after = before == null ? null : update.apply(before);
            if (after != null && fits(key, after)) {
                part.put(owner, key, hash, after, () -> true);
            } else if (before != null) {
                part.remove(hash);
            }
        } finally {
            part.lock.unlock();
        }
    }

    private static boolean fits(ByteSlice key, ByteSlice value) {
        return HEADER_BYTES + key.length() + value.length() <= ROW_BYTES_MAX;
    }

    private Part partOf(int hash) {
        return parts.get(hash & (PARTS - 1));
    }

    /// Whether what was read is still so.
    interface Current {
        boolean get();
    }

    private final class Part {
        private final ReentrantLock lock = new ReentrantLock();

        /// The last segments written, by their numbers modulo how many there are. Guarded by `lock`, as all below.
        private final List<SoftReference<byte[]>> segments;

        private final int tableSize;

        /// Made with the first row.
        private long @Nullable [] table;

        private byte[] current = new byte[0];

        /// Segments are counted from 1, so no position is 0.
        private long number;

        private int used;

        Part(int segmentCount) {
            segments = new ArrayList<>(segmentCount);
            for (int i = 0; i < segmentCount; i++) {
                segments.add(new SoftReference<>(null));
            }
            int rows = Math.max(WAYS, segmentCount * (SEGMENT_BYTES / ROW_BYTES_MIN));
            tableSize = Integer.highestOneBit(2 * rows - 1);
        }

        @Nullable ByteSlice get(int owner, ByteSlice key, int hash) {
            lock.lock();
            try {
                if (table == null) {
                    return null;
                }
                int bucket = bucketOf(hash);
                for (int place = bucket; place < bucket + WAYS; place++) {
                    if (isOf(hash, table[place])) {
                        long position = positionOf(table[place]);
                        byte[] segment = segmentAt(position);
                        int at = (int) (position % SEGMENT_BYTES);
                        if (segment != null && isAt(segment, at, owner, key)) {
                            return valueAt(segment, at);
                        }
                    }
                }
                return null;
            } finally {
                lock.unlock();
            }
        }

        void put(int owner, ByteSlice key, int hash, ByteSlice value, Current isCurrent) {
            lock.lock();
            try {
                if (!isCurrent.get()) {
                    return;
                }
                int length = HEADER_BYTES + key.length() + value.length();
                if (used + length > current.length) {
                    beginSegment();
                }
                INTS.set(current, used, owner);
                INTS.set(current, used + 4, key.length() << 16 | value.length());
                key.copyTo(current, used + HEADER_BYTES);
                value.copyTo(current, used + HEADER_BYTES + key.length());
                long position = number * SEGMENT_BYTES + used;
                table()[placeFor(hash)] = (long) (hash >>> 16) << POSITION_BITS | position;
                used += length;
            } finally {
                lock.unlock();
            }
        }

        void remove(int hash) {
            lock.lock();
            try {
                if (table == null) {
                    return;
                }
                int bucket = bucketOf(hash);
                for (int place = bucket; place < bucket + WAYS; place++) {
                    if (isOf(hash, table[place])) {
                        table[place] = 0;
                    }
                }
            } finally {
                lock.unlock();
            }
        }

        private long[] table() {
            if (table == null) {
                table = new long[tableSize];
                bytes.addAndGet((long) Long.BYTES * tableSize);
            }
            return table;
        }

        private void beginSegment() {
            number++;
            used = 0;
            int place = (int) (number % segments.size());
            byte[] oldest = segments.get(place).get();
            if (oldest == null) {
                oldest = new byte[SEGMENT_BYTES];
                if (number <= segments.size()) {
                    bytes.addAndGet(SEGMENT_BYTES);
                }
            }
            current = oldest;
            segments.set(place, new SoftReference<>(current));
        }

        private int bucketOf(int hash) {
            return (hash >>> PART_BITS) * WAYS & (tableSize - 1);
        }

        /// The slot for a row's new position: one with the same hash, or else the oldest.
        private int placeFor(int hash) {
            long[] places = table();
            int bucket = bucketOf(hash);
            int oldest = bucket;
            for (int place = bucket; place < bucket + WAYS; place++) {
                if (isOf(hash, places[place])) {
                    return place;
                }
                if (positionOf(places[place]) < positionOf(places[oldest])) {
                    oldest = place;
                }
            }
            return oldest;
        }

        private byte @Nullable [] segmentAt(long position) {
            long wanted = position / SEGMENT_BYTES;
            return wanted > number - segments.size()
                    ? segments.get((int) (wanted % segments.size())).get()
                    : null;
        }

        private static boolean isOf(int hash, long place) {
            return place != 0 && place >>> POSITION_BITS == hash >>> 16;
        }

        private static long positionOf(long place) {
            return place & (1L << POSITION_BITS) - 1;
        }

        private static boolean isAt(byte[] segment, int at, int owner, ByteSlice key) {
            int begin = at + HEADER_BYTES;
            return (int) INTS.get(segment, at) == owner
                    && (int) INTS.get(segment, at + 4) >>> 16 == key.length()
                    && key.equals(ByteSlice.wrap(segment, begin, key.length()));
        }

        private static ByteSlice valueAt(byte[] segment, int at) {
            int lengths = (int) INTS.get(segment, at + 4);
            int begin = at + HEADER_BYTES + (lengths >>> 16);
            return ByteSlice.wrap(Arrays.copyOfRange(segment, begin, begin + (lengths & 0xffff)));
        }
    }
}
