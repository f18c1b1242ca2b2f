package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a range of keys in order, forwards or backwards: first the versions, then the locks on the part
/// of the range that was read. Locks come and go, and RocksDB steps over each that is gone: looking for
/// them beyond that part would make every page of a table that was just written as dear as the table.
///
/// Most keys have one version or few, so the cursor first walks a few steps to the version it wants
/// or to the next key, and seeks only when that was not enough: a seek costs as much as many steps. Keys without a row are
/// reported to the [SkippingCursor], so that the next scan jumps them.
public final class RangeScan implements AutoCloseable {
    /// Steps before a seek.
    private static final int STEPS_MAX = 8;

    private static final int KEYS_PER_PAUSE = 128;

    /// [#scanEach] stops inside a range only this far beyond its page. A reader that resumes there asks for the full limit
    /// again, and would read a long range to its end.
    private static final int PAGES_PER_RANGE_MAX = 8;

    /// The most keys in one entry of the column cache.
    private static final int KEYS_PER_CACHED_RANGE = 1_024;

    private final SkippingSnapshot snapshot;
    private final KeyRange range;
    private final ReadView view;
    private final boolean reverse;
    private final SkippingCursor writes;

    /// Of the records of the key that was visited last.
    private Timestamp newestOfKey = Timestamp.ZERO;

    /// What [#look] returned last.
    private @Nullable ByteSlice lookedUpTo;

    private RangeScan(SkippingSnapshot snapshot, KeyRange range, ReadView view, boolean reverse) {
        this.snapshot = snapshot;
        this.range = range;
        this.view = view;
        this.reverse = reverse;
        ByteSlice end = range.end();
        writes =
                snapshot.versions(
                        VersionKey.prefix(range.start()),
                        end == null ? null : VersionKey.prefix(end),
                        view.read(),
                        reverse);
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

    /// Reads up to `limit` rows of each range, and stops after the range that makes it `bytesMax` bytes, or
    /// inside one of wide rows.
    ///
    /// @param ranges one at least, in order, without overlaps
    public static Page scanEach(
            SkippingSnapshot snapshot,
            List<KeyRange> ranges,
            int limit,
            int bytesMax,
            ReadView view) {
        KeyRange all = new KeyRange(ranges.getFirst().start(), ranges.getLast().end());
        try (RangeScan scan = new RangeScan(snapshot, all, view.opaque(), false);
                SkippingCursor locks = snapshot.locks(all, false)) {
            return scan.fronts(ranges, limit, bytesMax, locks);
        }
    }

    /// As [ProgramFeed#run], for a range that is not cached.
    ///
    /// @param earlier of the rows of the whole range; null if there is none
    static ProgramFeed.Fed feed(
            SkippingSnapshot snapshot,
            KeyRange range,
            int keysMax,
            ReadView view,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill,
            RowPrograms.@Nullable Memo earlier) {
        try (RangeScan scan = new RangeScan(snapshot, range, view.opaque(), false)) {
            if (!view.committed().isEmpty()) {
                return new OverlaidScan(snapshot, range, view, scan).feed(keysMax, run, hasTime);
            }
            return scan.feed(keysMax, run, hasTime, fill, earlier);
        }
    }

    /// For [#look] at the newest versions. Close it.
    static RangeScan ofNewest(SkippingSnapshot snapshot, KeyRange range) {
        return new RangeScan(snapshot, range, new ReadView(Timestamp.MAX, List.of()), false);
    }

    @Override
    public void close() {
        writes.close();
    }

    private ProgramFeed.Fed feed(
            int keysMax,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill,
            RowPrograms.@Nullable Memo earlier) {
        boolean readsKeys = run.readsKeys();
        List<ReplicaCache.Candidate> candidates = new ArrayList<>();
        ByteSlice from = range.start();
        boolean wantsMore = true;
        boolean isInTime = true;
        int left = keysMax;
        writes.begin();
        while (left > 0 && isInTime && wantsMore && writes.valid()) {
            boolean caches = fill.hasRoom();
            if (caches) {
                run.beginMemo();
            }
            Timestamp newest = Timestamp.ZERO;
            ByteSlice last = VersionKey.prefixOf(writes.key());
            int keys = 0;
            long bytes = 0;
            while (keys < Math.min(left, KEYS_PER_CACHED_RANGE) && wantsMore && writes.valid()) {
                last = VersionKey.prefixOf(writes.key());
                ByteSlice value = visit(last);
                newest = Timestamp.max(newest, newestOfKey);
                if (value != null) {
                    ByteSlice key = readsKeys ? VersionKey.userKeyOf(last) : ByteSlice.EMPTY;
                    wantsMore = run.take(key, value);
                    bytes += value.length();
                }

                if (++keys % KEYS_PER_PAUSE == 0) {
                    isInTime = hasTime.getAsBoolean();
                }
            }
            // An older reader may see rows in a span that was jumped.
            newest = Timestamp.max(newest, writes.newestSkipped());
            left -= keys + (int) (bytes / ProgramFeed.BYTES_PER_KEY);
            boolean isLast = wantsMore && !writes.valid();
            ByteSlice behind = isLast ? range.end() : VersionKey.userKeyOf(last).successor();
            boolean isWorthIt = caches && fill.isWorth(keys);
            RowPrograms.Memo memo =
                    isWorthIt && !newest.isAfter(view.read())
                            ? run.memo(isLast && from.equals(range.start()) ? earlier : null)
                            : null;
            if (memo != null) {
                candidates.add(
                        new ReplicaCache.Candidate(new KeyRange(from, behind), keys, newest, memo));
            }
            if (behind != null) {
                from = behind;
            }
        }
        boolean isDone = wantsMore && !writes.valid();
        LockInfo blocking =
                firstBlocking(isDone ? range : new KeyRange(range.start(), from), fill::exclude);
        if (blocking != null) {
            return new ProgramFeed.Fed(blocking, null, keysMax);
        }
        candidates.forEach(fill::keep);
        return new ProgramFeed.Fed(null, isDone ? null : from, keysMax - left);
    }

    /// What the versions alone show of up to `keysMax` keys from one on; the value is null where there is none.
    ///
    /// @return the first key not looked at; null at the end of the range
    @Nullable ByteSlice look(
            ByteSlice from, int keysMax, BiConsumer<ByteSlice, @Nullable ByteSlice> places) {
        if (!from.equals(lookedUpTo)) {
            writes.beginAt(VersionKey.prefix(from));
        }
        for (int keys = 0; keys < keysMax && writes.valid(); keys++) {
            ByteSlice prefix = VersionKey.prefixOf(writes.key());
            places.accept(VersionKey.userKeyOf(prefix), visit(prefix));
        }
        lookedUpTo =
                writes.valid() ? VersionKey.userKeyOf(VersionKey.prefixOf(writes.key())) : null;
        return lookedUpTo;
    }

    private Page page(int limit, int bytesMax) {
        List<KeyValue> rows = new ArrayList<>();
        long bytes = 0;
        writes.begin();
        while (writes.valid() && rows.size() < limit && bytes < bytesMax) {
            ByteSlice prefix = VersionKey.prefixOf(writes.key());
            ByteSlice value = visit(prefix);
            if (value != null) {
                ByteSlice key = VersionKey.userKeyOf(prefix);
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
        boolean isDone = !writes.valid() && firstBlocking(reverse ? before : after) == null;
        return page(null, rows, isDone ? null : behind);
    }

    private Page fronts(List<KeyRange> ranges, int limit, int bytesMax, SkippingCursor locks) {
        List<KeyValue> rows = new ArrayList<>();
        long bytes = 0;
        for (KeyRange each : ranges) {
            if (bytes >= bytesMax) {
                return new Page(null, rows, each.start());
            }
            ByteSlice end = each.end();
            ByteSlice behind = end == null ? null : VersionKey.prefix(end);
            writes.beginAt(VersionKey.prefix(each.start()));
            ByteSlice resumeAt = null;
            for (int left = limit; left > 0 && isBefore(writes, behind); ) {
                if (bytes >= (long) PAGES_PER_RANGE_MAX * bytesMax) {
                    resumeAt = rows.getLast().key().successor();
                    break;
                }
                ByteSlice prefix = VersionKey.prefixOf(writes.key());
                ByteSlice value = visit(prefix);
                if (value != null) {
                    ByteSlice key = VersionKey.userKeyOf(prefix);
                    rows.add(new KeyValue(key, value));
                    bytes += key.length() + value.length();
                    left--;
                }
            }
            for (locks.beginAt(each.start()); isBefore(locks, end); locks.passLock()) {
                LockRecord lock = LockRecord.decode(locks.value());
                if (view.isBlockedBy(lock)) {
                    return new Page(lock.info(locks.key()), List.of(), null);
                }
            }
            if (resumeAt != null) {
                return new Page(null, rows, resumeAt);
            }
        }
        return new Page(null, rows, null);
    }

    private static boolean isBefore(Cursor cursor, @Nullable ByteSlice end) {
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
    private @Nullable LockInfo firstBlocking(KeyRange read, Consumer<ByteSlice> passed) {
        try (SkippingCursor locks = snapshot.locks(read, reverse)) {
            for (locks.begin(); locks.valid(); locks.passLock()) {
                LockRecord lock = LockRecord.decode(locks.value());
                if (view.isBlockedBy(lock)) {
                    return lock.info(locks.key());
                }
                passed.accept(locks.key());
                Cancellation.step();
            }
        }
        return null;
    }

    /// The value of the key on which the cursor stands, or null. Leaves it on the next key.
    private @Nullable ByteSlice visit(ByteSlice prefix) {
        ByteSlice value = reverse ? visibleBackwards(prefix) : visibleForwards(prefix);
        leaveKey(prefix);
        writes.passed(
                prefix, value == null && !newestOfKey.isAfter(view.read()) ? newestOfKey : null);
        return value;
    }

    /// Stands on the newest version of the key.
    private @Nullable ByteSlice visibleForwards(ByteSlice prefix) {
        Timestamp read = view.read();
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            if (!MvccReader.standsOn(writes, prefix)) {
                return null;
            }
            Timestamp version = VersionKey.timestamp(writes.key());
            if (steps == 0) {
                newestOfKey = version;
            }
            if (!version.isAfter(read)) {
                return changedValue(prefix);
            }
            writes.next();
        }
        writes.seek(VersionKey.withTimestamp(prefix, read));
        return changedValue(prefix);
    }

    /// Stands on the oldest version of the key; the last change met before `read` counts.
    private @Nullable ByteSlice visibleBackwards(ByteSlice prefix) {
        Timestamp read = view.read();
        WriteRecord visible = null;
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            boolean isOnKey = MvccReader.standsOn(writes, prefix);
            if (isOnKey) {
                newestOfKey = VersionKey.timestamp(writes.key());
            }
            if (!isOnKey || newestOfKey.isAfter(read)) {
                return visible == null
                        ? null
                        : MvccReader.value(snapshot.engine(), prefix, visible);
            }
            WriteRecord record = WriteRecord.decode(writes.value());
            switch (record.kind()) {
                case PUT, DELETE -> visible = record;
                case LOCK, ROLLBACK -> {}
            }
            writes.previous();
        }
        writes.seek(prefix);
        ByteSlice value = visibleForwards(prefix);
        writes.seekForPrevious(prefix);
        return value;
    }

    private @Nullable ByteSlice changedValue(ByteSlice prefix) {
        WriteRecord record = MvccReader.firstChange(writes, prefix);
        return record == null ? null : MvccReader.value(snapshot.engine(), prefix, record);
    }

    private void leaveKey(ByteSlice prefix) {
        Cancellation.step();
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            if (!MvccReader.standsOn(writes, prefix)) {
                break;
            }
            step(writes);
        }
        if (MvccReader.standsOn(writes, prefix)) {
            if (reverse) {
                writes.seekForPrevious(prefix);
            } else {
                writes.seek(VersionKey.withTimestamp(prefix, Timestamp.ZERO).successor());
            }
        }
    }

    private void step(Cursor cursor) {
        if (reverse) {
            cursor.previous();
        } else {
            cursor.next();
        }
    }
}
