package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Trace;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.RowPrograms.Recall;
import io.quorate.region.cache.CachedRange;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Feeds the rows of a range to a program: from the column cache where possible, and otherwise from the engine.
public final class ProgramFeed {
    /// So many keys are recalled in the time in which one is read, or more.
    private static final int RECALLED_PER_KEY = 16;

    /// Reading so many bytes of values costs as much as a key: a request must end before its time is up, however
    /// long the rows are.
    static final long BYTES_PER_KEY = 1_024;

    private final SkippingSnapshot snapshot;
    private final KeyRange range;
    private final ReadView view;
    private final RowPrograms.Run run;
    private final BooleanSupplier hasTime;
    private final ReplicaCache.Fill fill;
    private boolean wantsMore = true;

    /// Opened for the first part that the cache cannot serve, and kept for the others: a new one would seek and read ahead again.
    private @Nullable RangeScan stored;

    private ProgramFeed(
            SkippingSnapshot snapshot,
            KeyRange range,
            ReadView view,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill) {
        this.snapshot = snapshot;
        this.range = range;
        this.view = view;
        this.run = run;
        this.hasTime = hasTime;
        this.fill = fill;
    }

    /// What came of [#run].
    ///
    /// @param blocking a lock that was met; nothing that was made of the rows counts then
    /// @param resumeAt null when the range is done; else the first key not looked at
    /// @param work as many keys as could have been read meanwhile
    public record Fed(@Nullable LockInfo blocking, @Nullable ByteSlice resumeAt, int work) {}

    /// From the first row on, until it took the work of reading `keysMax` keys, there is no more time, or the
    /// program wants no more. However little time there is, something is done.
    ///
    /// @param fill begun before the snapshot was taken
    /// @param hasTime asked now and then between rows; of one class in production, lest the loop be compiled again
    public static Fed run(
            SkippingSnapshot snapshot,
            KeyRange range,
            int keysMax,
            ReadView view,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill) {
        ProgramFeed feed = new ProgramFeed(snapshot, range, view, run, hasTime, fill);
        try {
            return feed.feed(keysMax);
        } finally {
            if (feed.stored != null) {
                feed.stored.close();
            }
        }
    }

    private Fed feed(int keysMax) {
        int work = 0;
        ByteSlice at = range.start();
        do {
            KeyRange rest = new KeyRange(at, range.end());
            CachedRange next = fill.next(rest, view.read());
            KeyRange part;
            Fed fed;
            if (next != null && next.range().contains(at)) {
                part = next.front(next.range().intersect(rest), keysMax);
                fed = recall(next, part);
                if (fed == null) {
                    fed =
                            scan(
                                    part,
                                    Math.max(2 * FillingScan.ENTRY_KEYS_MAX, keysMax - work),
                                    next);
                }
            } else {
                part = next == null ? rest : new KeyRange(at, next.range().start());
                fed =
                        scan(
                                part,
                                Math.max(
                                        keysMax - work,
                                        Math.min(keysMax, FillingScan.ENTRY_KEYS_MAX)),
                                null);
            }
            work += fed.work();
            if (keysMax < FillingScan.ENTRY_KEYS_MAX && next != null && next.range().contains(at)) {
                // A small request limits the size of its result, so cached rows count in full.
                work += next.rowsBefore(part.end()) - next.rowsBefore(at);
            }
            if (fed.blocking() != null || fed.resumeAt() != null) {
                return new Fed(fed.blocking(), fed.resumeAt(), work);
            }
            at = behind(part, range);
        } while (at != null
                && wantsMore
                && run.flush()
                && hasTime.getAsBoolean()
                && work < keysMax);
        return new Fed(null, at, work);
    }

    /// Feeds a part of a cached range, with the stale rows from the snapshot. Null if the part must be scanned instead.
    private @Nullable Fed recall(CachedRange cached, KeyRange part) {
        RowPrograms.Memo memo = cached.memo();
        if (memo == null) {
            return null;
        }
        List<ByteSlice> stale =
                cached.staleKeys(part).stream()
                        .filter(key -> !AttachedKeys.isAttached(key))
                        .toList();
        boolean isWhole = part.equals(cached.range());
        int work = 1 + cached.rows() / RECALLED_PER_KEY;
        if (isWhole && stale.isEmpty()) {
            Recall recall = run.recall(memo);
            if (recall == Recall.UNABLE) {
                return null;
            }
            Trace.current().addKeysRead(cached.rows());
            fill.use(cached);
            wantsMore = recall == Recall.MORE;
            return new Fed(null, null, work);
        }
        if (run.recall(memo, 0, 0) == Recall.UNABLE
                || isWhole && cached.isDueForRefill(stale.size()) && fill.hasRoom()) {
            return null;
        }
        PointReads.Found current =
                PointReads.read(
                        snapshot.engine(),
                        part,
                        stale,
                        FillingScan.ENTRY_BYTES_MAX,
                        view,
                        fill.heads());
        if (current.blocking() != null) {
            return new Fed(current.blocking(), null, work);
        }
        if (current.values().size() < stale.size()) {
            return null;
        }
        fill.use(cached);
        Trace.current().addKeysRead(stale.size());
        int row = cached.rowsBefore(part.start());
        for (int i = 0; i < stale.size(); i++) {
            ByteSlice key = stale.get(i);
            ByteSlice value = current.values().get(i);
            if (!recall(memo, row, cached.rowsBefore(key))) {
                return new Fed(null, key, work);
            }
            if (value != null && !run.take(key, value)) {
                return new Fed(null, key.successor(), work);
            }
            row = cached.rowsBefore(key.successor());
        }
        wantsMore = recall(memo, row, cached.rowsBefore(part.end()));
        return new Fed(null, null, work + stale.size());
    }

    private boolean recall(RowPrograms.Memo memo, int from, int to) {
        Trace.current().addKeysRead(to - from);
        return from == to || run.recall(memo, from, to) == Recall.MORE;
    }

    /// @param replaced the cached range that contains the part; null if there is none
    private Fed scan(KeyRange part, int keysMax, @Nullable CachedRange replaced) {
        if (!view.committed().isEmpty()) {
            try (RangeScan scan = RangeScan.over(snapshot, part, view)) {
                return new OverlaidScan(snapshot, part, view, scan).feed(keysMax, run, hasTime);
            }
        }
        if (stored == null) {
            stored = RangeScan.over(snapshot, range, view);
        }
        return new FillingScan(stored, part, view.read(), run, hasTime, fill)
                .feed(keysMax, replaced == null ? null : replaced.memo());
    }

    /// Where it goes on after a part of the range; null at its end.
    private static @Nullable ByteSlice behind(KeyRange part, KeyRange range) {
        ByteSlice end = part.end();
        return end == null || end.equals(range.end()) ? null : end;
    }
}
