package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Trace;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.cache.CachedRange;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Feeds a program from the engine, and puts what it decodes into the column cache.
final class FillingScan {
    static final int ENTRY_KEYS_MAX = 1_024;

    /// An entry is made of about this many bytes of rows at most. A run must buffer them all to make its memo.
    static final int ENTRY_BYTES_MAX = 768 << 10;

    private static final int KEYS_PER_PAUSE = 128;
    private static final int NEWER_KEYS_MAX = 16;

    private final RangeScan scan;
    private final KeyRange range;
    private final Timestamp read;
    private final RowPrograms.Run run;
    private final BooleanSupplier hasTime;
    private final ReplicaCache.Fill fill;

    /// They enter the cache once the locks in their ranges are known.
    private final List<CachedRange> entries = new ArrayList<>();

    private boolean wantsMore = true;
    private boolean isInTime = true;
    private int work;
    private int keysRead;

    /// @param scan at `read`, of a range that contains this one; it has not passed the start
    FillingScan(
            RangeScan scan,
            KeyRange range,
            Timestamp read,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill) {
        this.scan = scan;
        this.range = range;
        this.read = read;
        this.run = run;
        this.hasTime = hasTime;
        this.fill = fill;
    }

    /// As [ProgramFeed#run].
    ///
    /// @param outdated of the entry that the new ones replace; null if there is none
    ProgramFeed.Fed feed(int keysMax, RowPrograms.@Nullable Memo outdated) {
        scan.advanceTo(range.start());
        ByteSlice at = scan.nextKeyIn(range) == null ? null : range.start();
        while (at != null) {
            at = feedEntry(at, Math.min(keysMax, ENTRY_KEYS_MAX), outdated);
            if (!wantsMore || !isInTime || work >= keysMax || !run.flush()) {
                break;
            }
        }
        LockInfo blocking =
                scan.firstBlocking(
                        at == null ? range : new KeyRange(range.start(), at), fill::exclude);
        for (CachedRange entry : entries) {
            ByteSlice end = entry.range().end();
            if (blocking == null || end != null && end.compareTo(blocking.key()) <= 0) {
                fill.keep(entry);
            }
        }
        Trace.current().addKeysRead(keysRead);
        return new ProgramFeed.Fed(blocking, blocking == null ? at : null, work);
    }

    /// Returns where the next entry starts; null if the range is done.
    private @Nullable ByteSlice feedEntry(
            ByteSlice from, int keysMax, RowPrograms.@Nullable Memo outdated) {
        boolean caches = fill.hasRoom();
        if (caches) {
            run.beginMemo();
        }
        List<ByteSlice> rowKeys = new ArrayList<>();
        Timestamp newest = Timestamp.ZERO;
        ByteSlice key;
        ByteSlice following = Check.present(scan.nextKeyIn(range), "an entry has a key");
        int keys = 0;
        int newerKeys = 0;
        long bytes = 0;
        long bytesMax = Math.min(ENTRY_BYTES_MAX, keysMax * ProgramFeed.BYTES_PER_KEY);
        do {
            key = following;
            ByteSlice value = scan.visit(key);
            if (scan.newestOfKey()
                    .isAfter(read)) { // An old snapshot must not replace an entry by a much staler
                // one.
                caches &= ++newerKeys <= NEWER_KEYS_MAX;
                if (caches) {
                    fill.exclude(key);
                }
            } else {
                newest = Timestamp.max(newest, scan.newestOfKey());
            }
            if (value != null) {
                if (caches) {
                    rowKeys.add(key);
                }
                wantsMore = run.take(key, value);
                bytes += value.length();
            }
            if (++keys % KEYS_PER_PAUSE == 0) {
                isInTime = hasTime.getAsBoolean();
            }
            following = scan.nextKeyIn(range);
        } while (keys < keysMax && bytes < bytesMax && wantsMore && following != null);
        if (keys < KEYS_PER_PAUSE && bytes >= ENTRY_BYTES_MAX) {
            isInTime = hasTime.getAsBoolean();
        }
        int cost = keys + (int) (bytes / ProgramFeed.BYTES_PER_KEY);
        work += cost;
        keysRead += keys;
        ByteSlice next = wantsMore && following == null ? null : key.successor();
        if (caches && fill.isWorth(cost)) {
            RowPrograms.Memo memo = outdated == null ? run.memo(null) : run.memoReplacing(outdated);
            if (memo != null) {
                // An older reader may see rows in a span that was jumped.
                newest = Timestamp.max(newest, scan.newestSkipped());
                KeyRange filled = new KeyRange(from, next == null ? range.end() : next);
                entries.add(fill.pack(new ReplicaCache.Candidate(filled, rowKeys, newest, memo)));
            }
        }
        return next;
    }
}
