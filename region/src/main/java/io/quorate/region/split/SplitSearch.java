package io.quorate.region.split;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.region.layout.VersionEngine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds the keys that cut a range into parts of a size, never among the versions of one key.
///
/// It halves the range until the engine estimates each piece at a small share of a part, and gives
/// the pieces to a [Cutter] as if each were one key. So it reads little of a large region.
///
/// Old versions weigh less than their bytes. They expire soon, but a split that they cause would keep
/// a small, busy table apart from its indexes, and each of its commits would take two phases.
final class SplitSearch {
    /// One search ends after this many keys; the rest is the next region's business.
    private static final int KEYS_MAX = 16;

    private static final int PIECES_PER_PART = 8;

    /// So many bytes of old versions weigh as much as one byte of a newest version.
    private static final int HISTORY_BYTES_PER_WEIGHT = 4;

    /// A range up to this size is read instead of halved. Estimates of its halves would read it too.
    private static final long SCANNED_BYTES_MAX = 2 << 20;

    private final VersionEngine engine;
    private final EngineSnapshot snapshot;
    private final long partBytes;
    private final Cutter cutter;
    private final List<ByteSlice> keys = new ArrayList<>();
    private long bytes;
    private long weight;

    /// @param bytes the size of the range, as far as it was searched
    /// @param weight the same, with old versions weighed
    record Result(List<ByteSlice> keys, long bytes, long weight) {}

    private SplitSearch(
            VersionEngine engine, EngineSnapshot snapshot, long partBytes, KeyGroups groups) {
        this.engine = engine;
        this.snapshot = snapshot;
        this.partBytes = partBytes;
        cutter = new Cutter(groups, partBytes);
    }

    /// Searches a range, as bulk work.
    static Result run(VersionEngine engine, KeyRange range, long partBytes, KeyGroups groups) {
        try (EngineSnapshot snapshot = engine.snapshot()) {
            SplitSearch search = new SplitSearch(engine, snapshot, partBytes, groups);
            return Priority.BULK.call(() -> search.search(range));
        }
    }

    private Result search(KeyRange range) {
        Deque<KeyRange> ahead = new ArrayDeque<>(List.of(range));
        while (!ahead.isEmpty() && !isFull()) {
            Cancellation.check();
            KeyRange piece = ahead.pop();
            long estimate = RegionSize.estimate(engine, piece);
            if (estimate <= SCANNED_BYTES_MAX && estimate > partBytes / PIECES_PER_PART) {
                scan(piece);
                continue;
            }
            SortedSet<ByteSlice> ends = outerKeys(piece);
            if (ends.size() > 1 && estimate > partBytes / PIECES_PER_PART) {
                ByteSlice middle = between(ends.getFirst(), ends.getLast());
                ahead.push(new KeyRange(middle, piece.end()));
                ahead.push(new KeyRange(piece.start(), middle));
            } else if (!ends.isEmpty()) {
                long history = engine.historyBytes(FamilyRanges.of(Family.WRITE, piece));
                add(ends.getFirst(), estimate, Math.min(history, estimate));
            }
        }
        if (!isFull() && cutter.bytes() < partBytes / 2 && keys.size() > 1) {
            keys.removeLast();
        }
        return new Result(keys, bytes, weight);
    }

    private void scan(KeyRange range) {
        try (Cursor records = cursor(Family.WRITE, range);
                Cursor values = cursor(Family.DEFAULT, range)) {
            records.seekToFirst();
            values.seekToFirst();
            ByteSlice lastRow = null;
            while (!isFull() && (records.valid() || values.valid())) {
                boolean isRecordNext =
                        !values.valid()
                                || (records.valid() && records.key().compareTo(values.key()) < 0);
                Cursor next = isRecordNext ? records : values;
                ByteSlice row = VersionKey.userKey(next.key());
                long entryBytes = (long) next.key().length() + next.value().length();
                add(row, entryBytes, isRecordNext && row.equals(lastRow) ? entryBytes : 0);
                lastRow = isRecordNext ? row : lastRow;
                next.next();
                Cancellation.step();
            }
        }
    }

    /// @param historyBytes the part of `keyBytes` that old versions take
    private void add(ByteSlice key, long keyBytes, long historyBytes) {
        long keyWeight = keyBytes - historyBytes + historyBytes / HISTORY_BYTES_PER_WEIGHT;
        ByteSlice cut = cutter.add(key, keyWeight);
        if (cut != null) {
            keys.add(cut);
        }
        bytes += keyBytes;
        weight += keyWeight;
    }

    private boolean isFull() {
        return keys.size() == KEYS_MAX;
    }

    /// Returns the first and the last user key of a range in each family that has any.
    private SortedSet<ByteSlice> outerKeys(KeyRange range) {
        SortedSet<ByteSlice> found = new TreeSet<>();
        for (Family family : List.of(Family.WRITE, Family.DEFAULT)) {
            try (Cursor cursor = cursor(family, range)) {
                cursor.seekToFirst();
                if (cursor.valid()) {
                    found.add(VersionKey.userKey(cursor.key()));
                    cursor.seekToLast();
                    found.add(VersionKey.userKey(cursor.key()));
                }
            }
        }
        return found;
    }

    private Cursor cursor(Family family, KeyRange range) {
        KeyRange stored = FamilyRanges.of(family, range);
        return snapshot.cursor(family, stored.start(), stored.end());
    }

    /// Returns a key after `first` and not after `last`, which halves the first byte that differs.
    private static ByteSlice between(ByteSlice first, ByteSlice last) {
        byte[] low = first.asReadOnlyArray();
        byte[] high = last.asReadOnlyArray();
        int at = Arrays.mismatch(low, high);
        int lowByte = at < low.length ? Byte.toUnsignedInt(low[at]) : -1;
        byte[] middle = Arrays.copyOf(high, at + 1);
        middle[at] = (byte) ((lowByte + Byte.toUnsignedInt(high[at]) + 1) / 2);
        return ByteSlice.wrap(middle);
    }
}
