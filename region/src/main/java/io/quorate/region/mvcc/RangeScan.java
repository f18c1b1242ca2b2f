package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.layout.KeyRecords;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a range of keys in order, forwards or backwards: first the versions, then the locks on the part
/// of the range that was read. Locks come and go, and RocksDB steps over each that is gone: looking for
/// them beyond that part would make every page of a table that was just written as dear as the table.
///
/// It walks the newest change of each key, and looks into the history only where that is after the reader's timestamp. Keys
/// without a row are reported to the [SkippingCursor], so that the next scan jumps them. The keys of [DecidedLocks] are
/// merged into that walk, since a new row has only its lock.
public final class RangeScan implements AutoCloseable {

    private final SkippingSnapshot snapshot;
    private final KeyRange range;
    private final ReadView view;
    private final boolean reverse;
    private final SkippingCursor writes;

    private final KeyRecords history;

    /// The keys with decided locks that are not visited yet, in the scan's direction.
    private final ArrayDeque<ByteSlice> decidedKeys;

    /// Whether [#advanceTo] was called.
    private boolean isPositioned;

    /// Opened by the first [#front].
    private @Nullable SkippingCursor frontLocks;

    /// The newest change of the key that was visited last.
    private Timestamp newestOfKey = Timestamp.ZERO;

    /// What [#look] returned last.
    private @Nullable ByteSlice lookedUpTo;

    private RangeScan(SkippingSnapshot snapshot, KeyRange range, ReadView view, boolean reverse) {
        this.snapshot = snapshot;
        this.range = range;
        this.view = view;
        this.reverse = reverse;
        writes = snapshot.versions(range, view.read(), reverse);
        history = new KeyRecords(snapshot.engine(), range);
        List<ByteSlice> decided = view.decided().keysIn(range);
        decidedKeys = new ArrayDeque<>(reverse ? decided.reversed() : decided);
    }

    /// What a scan found. Where a lock was met nothing else is told.
    ///
    /// @param resumeAt null when the range is done; else the first key not looked at (backwards: the
    ///     key below which it goes on)
    public record Page(
            @Nullable LockInfo blocking, List<KeyValue> rows, @Nullable ByteSlice resumeAt) {}

    /// Reads up to `limit` rows, and stops after the row that makes it `bytesMax` bytes. Backwards, the locks
    /// of committed transactions stand in the way as others do.
    public static Page scan(
            SkippingSnapshot snapshot,
            KeyRange range,
            boolean reverse,
            int limit,
            int bytesMax,
            ReadView view) {
        try (RangeScan scan = new RangeScan(snapshot, range, view.opaque(), reverse)) {
            return view.committed().isEmpty() || reverse
                    ? scan.page(limit, bytesMax)
                    : new OverlaidScan(snapshot, range, view, scan).page(limit, bytesMax);
        }
    }

    /// For reading parts of the range in ascending order, by [#front] or key by key. Close it.
    static RangeScan over(SkippingSnapshot snapshot, KeyRange range, ReadView view) {
        return new RangeScan(snapshot, range, view.opaque(), false);
    }

    /// For [#look] at the newest versions. Close it.
    static RangeScan ofNewest(SkippingSnapshot snapshot, KeyRange range) {
        return new RangeScan(snapshot, range, new ReadView(Timestamp.MAX, List.of()), false);
    }

    @Override
    public void close() {
        if (frontLocks != null) {
            frontLocks.close();
        }
        history.close();
        writes.close();
    }

    /// Moves forwards to the first key from `start` on. It needs no seek if the last part ended there.
    void advanceTo(ByteSlice start) {
        if (!isPositioned || isBefore(writes, start)) {
            writes.beginAt(start);
            isPositioned = true;
        }
        while (!decidedKeys.isEmpty() && decidedKeys.getFirst().compareTo(start) < 0) {
            decidedKeys.removeFirst();
        }
    }

    /// The key to [visit][#visit] next; null at the end of the part.
    @Nullable ByteSlice nextKeyIn(KeyRange part) {
        if (!hasNext()) {
            return null;
        }
        ByteSlice key = nextKey();
        ByteSlice end = part.end();
        return end == null || key.compareTo(end) < 0 ? key : null;
    }

    private boolean hasNext() {
        return writes.valid() || !decidedKeys.isEmpty();
    }

    /// The key to [visit][#visit] next.
    private ByteSlice nextKey() {
        ByteSlice decided = decidedKeys.peekFirst();
        if (decided == null) {
            return writes.key();
        }
        if (!writes.valid()) {
            return decided;
        }
        int order = decided.compareTo(writes.key());
        return (reverse ? order > 0 : order < 0) ? decided : writes.key();
    }

    /// See [SkippingCursor#newestSkipped].
    Timestamp newestSkipped() {
        return writes.newestSkipped();
    }

    Timestamp newestOfKey() {
        return newestOfKey;
    }

    /// What the versions alone show of up to `keysMax` keys from one on; the value is null where there is none.
    ///
    /// @return the first key not looked at; null at the end of the range
    @Nullable ByteSlice look(
            ByteSlice from, int keysMax, BiConsumer<ByteSlice, @Nullable ByteSlice> places) {
        if (!from.equals(lookedUpTo)) {
            writes.beginAt(from);
        }
        for (int keys = 0; keys < keysMax && writes.valid(); keys++) {
            ByteSlice key = writes.key();
            places.accept(key, visitVersions(key));
        }
        lookedUpTo = writes.valid() ? writes.key() : null;
        return lookedUpTo;
    }

    private Page page(int limit, int bytesMax) {
        List<KeyValue> rows = new ArrayList<>();
        long bytes = 0;
        writes.begin();
        while (hasNext() && rows.size() < limit && bytes < bytesMax) {
            ByteSlice key = nextKey();
            ByteSlice value = visit(key);
            if (value != null) {
                rows.add(new KeyValue(key, value));
                bytes += key.length() + value.length();
            }
        }
        if (rows.isEmpty() || (rows.size() < limit && bytes < bytesMax)) {
            return page(firstBlocking(range), rows, null);
        }
        ByteSlice last = rows.getLast().key();
        ByteSlice behind = reverse ? last : last.successor();
        KeyRange before = new KeyRange(range.start(), behind);
        KeyRange after = new KeyRange(behind, range.end());
        LockInfo blocking = firstBlocking(reverse ? after : before);
        if (blocking != null) {
            return page(blocking, rows, null);
        }
        boolean isDone = !hasNext() && firstBlocking(reverse ? before : after) == null;
        return page(null, rows, isDone ? null : behind);
    }

    /// Reads up to `limit` rows of a part of the range, or about `bytesMax` bytes. Parts come in ascending order.
    Page front(KeyRange part, int limit, int bytesMax) {
        advanceTo(part.start());
        List<KeyValue> rows = new ArrayList<>();
        long bytes = 0;
        while (rows.size() < limit && bytes < bytesMax && hasNextIn(part)) {
            ByteSlice key = nextKey();
            ByteSlice value = visit(key);
            if (value != null) {
                rows.add(new KeyValue(key, value));
                bytes += (long) key.length() + value.length();
            }
        }
        SkippingCursor locks = frontLocks == null ? snapshot.locks(range, false) : frontLocks;
        boolean isBehind = frontLocks == null || isBefore(locks, part.start());
        frontLocks = locks;
        if (isBehind) {
            locks.beginAt(part.start());
        }
        for (; isBefore(locks, part.end()); locks.passLock()) {
            LockRecord lock = view.lockToJudge(locks.key(), locks.value());
            if (view.isBlockedBy(locks.key(), lock)) {
                return new Page(lock.info(locks.key()), List.of(), null);
            }
        }
        return new Page(null, rows, hasNextIn(part) ? rows.getLast().key().successor() : null);
    }

    private boolean hasNextIn(KeyRange part) {
        return nextKeyIn(part) != null;
    }

    private static boolean isBefore(SkippingCursor cursor, @Nullable ByteSlice end) {
        return cursor.valid() && (end == null || cursor.key().compareTo(end) < 0);
    }

    private static Page page(
            @Nullable LockInfo blocking, List<KeyValue> rows, @Nullable ByteSlice resumeAt) {
        return blocking == null
                ? new Page(null, rows, resumeAt)
                : new Page(blocking, List.of(), null);
    }

    private @Nullable LockInfo firstBlocking(KeyRange read) {
        return firstBlocking(read, _ -> {});
    }

    /// @param passed told the keys of the locks before it
    @Nullable LockInfo firstBlocking(KeyRange read, Consumer<ByteSlice> passed) {
        try (SkippingCursor locks = snapshot.locks(read, reverse)) {
            for (locks.begin(); locks.valid(); locks.passLock()) {
                LockRecord lock = view.lockToJudge(locks.key(), locks.value());
                if (view.isBlockedBy(locks.key(), lock)) {
                    return lock.info(locks.key());
                }
                passed.accept(locks.key());
                Cancellation.step();
            }
        }
        return null;
    }

    /// The value of the [next key][#nextKey], or null. Moves past that key.
    @Nullable ByteSlice visit(ByteSlice key) {
        if (decidedKeys.isEmpty() || !key.equals(decidedKeys.getFirst())) {
            return visitVersions(key);
        }
        decidedKeys.removeFirst();
        newestOfKey = Timestamp.ZERO;
        ByteSlice stored = writes.valid() && key.equals(writes.key()) ? visitVersions(key) : null;
        ByteSlice locks =
                AttachedKeys.isAttached(key) ? null : snapshot.engine().get(Family.LOCK, key);
        LockRecord lock = locks == null ? null : view.lockToJudge(key, locks);
        return lock != null && view.seesThrough(key, lock)
                ? snapshot.engine().value(key, WriteRecord.committing(lock))
                : stored;
    }

    /// Returns the value of the key on which the cursor stands, and moves to the next key. An attached
    /// key counts as deleted.
    private @Nullable ByteSlice visitVersions(ByteSlice key) {
        Cancellation.step();
        ByteSlice newest = writes.value();
        newestOfKey = NewestSection.commit(newest);
        boolean isVisible = !newestOfKey.isAfter(view.read());
        ByteSlice value =
                AttachedKeys.isAttached(key)
                        ? null
                        : snapshot.engine()
                                .value(
                                        key,
                                        isVisible
                                                ? newest
                                                : history.olderChangeAt(
                                                        key, view.read(), view.read(), newest));
        writes.pass(key, isVisible && value == null ? newestOfKey : null);
        return value;
    }
}
