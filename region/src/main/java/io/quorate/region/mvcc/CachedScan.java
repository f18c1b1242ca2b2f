package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedSpans;
import io.quorate.region.cache.SpanRow;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One page of a scan: from [CachedSpans] as far as they reach, and then from the engine.
///
/// A cached head may be newer than the snapshot. That is safe because each key is judged by one source alone, locks and
/// versions together, and either source has everything that the read must see.
public final class CachedScan {
    /// Only pages of so many rows are cached. A long scan's later pages are larger.
    private static final int FILL_ROWS_MIN = 2;

    private static final int FILL_ROWS_MAX = 128;

    /// A span with more dead keys than this beyond its rows is left to the engine's scan, which jumps them.
    private static final int DEAD_KEYS_MAX = 32;

    /// Removed versions that one move of a fill may pass.
    private static final int TOMBSTONES_MAX = 256;

    private final CachedSpans spans;
    private final SkippingSnapshot snapshot;
    private final KeyRange range;
    private final boolean reverse;
    private final ReadView view;
    private final List<KeyValue> rows = new ArrayList<>();
    private long bytes;
    private int deadKeys;
    private @Nullable LockInfo blocking;

    public CachedScan(
            CachedSpans spans,
            SkippingSnapshot snapshot,
            KeyRange range,
            boolean reverse,
            ReadView view) {
        this.spans = spans;
        this.snapshot = snapshot;
        this.range = range;
        this.reverse = reverse;
        this.view = view;
    }

    /// As [RangeScan#scan]; once.
    ///
    /// @param engine of the snapshot, to fill the cache from
    public RangeScan.Page page(int limit, int bytesMax, StorageEngine engine) {
        return page(
                limit,
                bytesMax,
                engine,
                FILL_ROWS_MIN,
                (rest, rowsLeft, bytesLeft) ->
                        RangeScan.scan(snapshot, rest, reverse, rowsLeft, bytesLeft, view));
    }

    /// Reads what the cache lacks.
    interface Source {
        RangeScan.Page read(KeyRange range, int limit, int bytesMax);
    }

    /// @param fillRowsMin a page of fewer rows is not cached
    RangeScan.Page page(
            int limit, int bytesMax, StorageEngine engine, int fillRowsMin, Source source) {
        KeyRange rest = range;
        try (MvccReader older = new MvccReader(snapshot.engine(), range)) {
            while (rest != null && deadKeys <= DEAD_KEYS_MAX + rows.size()) {
                CachedSpans.Rows span = spans.at(rest, reverse);
                if (span == null) {
                    break;
                }
                if (!read(span, rest, older, limit, bytesMax)) {
                    return endedEarly();
                }
                rest = behind(span.range(), rest);
            }
        }
        if (rest == null) {
            return new RangeScan.Page(null, rows, null);
        }
        RangeScan.Page stored = source.read(rest, limit - rows.size(), (int) (bytesMax - bytes));
        if (stored.blocking() != null) {
            return stored;
        }
        rows.addAll(stored.rows());
        if (rows.size() >= fillRowsMin
                && rows.size() <= FILL_ROWS_MAX
                && Priority.current() != Priority.BULK
                && spans.admits()) {
            spans.fill(scanned(rest, stored.resumeAt()), gap -> load(engine, gap));
        }
        return new RangeScan.Page(null, rows, stored.resumeAt());
    }

    /// False if a lock or the page's size ends the scan.
    private boolean read(
            CachedSpans.Rows span, KeyRange rest, MvccReader older, int limit, int bytesMax) {
        SpanRow[] heads = span.rows();
        int from = SpanRow.firstFrom(heads, rest.start());
        int to = rest.end() == null ? heads.length : SpanRow.firstFrom(heads, rest.end());
        for (int i = 0; i < to - from; i++) {
            SpanRow row = heads[reverse ? to - 1 - i : from + i];
            ByteSlice key = row.key();
            if (AttachedKeys.isAttached(key)) {
                continue;
            }
            MvccReader.Seen seen = KeyHead.decode(row.head()).seenBy(key, view);
            if (seen == null) {
                seen = older.look(key, view);
            }
            blocking = seen.blocking();
            ByteSlice value = seen.value();
            if (value == null) {
                deadKeys++;
            } else {
                rows.add(new KeyValue(key, value));
                bytes += (long) key.length() + value.length();
            }
            if (blocking != null || rows.size() >= limit || bytes >= bytesMax) {
                forgetIfDead(span);
                return false;
            }
        }
        Cancellation.step();
        forgetIfDead(span);
        return true;
    }

    private void forgetIfDead(CachedSpans.Rows span) {
        if (deadKeys > DEAD_KEYS_MAX + rows.size()) {
            spans.invalidate(span.range());
        }
    }

    private RangeScan.Page endedEarly() {
        if (blocking != null) {
            return new RangeScan.Page(blocking, List.of(), null);
        }
        ByteSlice last = rows.getLast().key();
        return new RangeScan.Page(null, rows, reverse ? last : last.successor());
    }

    /// What is left of a range after the span at its front; null if nothing is.
    private @Nullable KeyRange behind(KeyRange span, KeyRange rest) {
        ByteSlice end = span.end();
        KeyRange left =
                reverse
                        ? new KeyRange(rest.start(), span.start())
                        : end == null ? null : new KeyRange(end, rest.end());
        return left == null || left.isEmpty() ? null : left;
    }

    private KeyRange scanned(KeyRange asked, @Nullable ByteSlice resumeAt) {
        if (resumeAt == null) {
            return asked;
        }
        return reverse
                ? new KeyRange(resumeAt, asked.end())
                : new KeyRange(asked.start(), resumeAt);
    }

    /// The heads of all keys of a range; null if there are too many, or too many without a row.
    private static @Nullable List<SpanRow> load(StorageEngine engine, KeyRange gap) {
        TreeMap<ByteSlice, KeyHead> heads = new TreeMap<>();
        try (EngineSnapshot now = engine.snapshot()) {
            if (!loadVersions(now, gap, heads)) {
                return null;
            }
            try (Cursor locks = now.cursor(Family.LOCK, gap.start(), gap.end())) {
                for (locks.seekToFirst(); locks.valid(); locks.next()) {
                    KeyHead head = heads.getOrDefault(locks.key(), KeyHead.NONE);
                    heads.put(locks.key(), head.withLocks(locks.value()));
                    if (heads.size() > CachedSpans.ROWS_MAX) {
                        return null;
                    }
                }
            }
        }
        List<SpanRow> loaded = new ArrayList<>(heads.size());
        heads.forEach((key, head) -> loaded.add(new SpanRow(key, head.encode())));
        return loaded;
    }

    private static boolean loadVersions(
            EngineSnapshot now, KeyRange gap, TreeMap<ByteSlice, KeyHead> heads) {
        int dead = 0;
        try (Cursor changes = VersionSnapshot.of(now).newestChanges(gap, TOMBSTONES_MAX)) {
            for (changes.seekToFirst(); changes.valid(); changes.next()) {
                ByteSlice key = changes.key();
                boolean isAttached = AttachedKeys.isAttached(key);
                KeyHead head = isAttached ? KeyHead.NONE : new KeyHead(null, changes.value(), null);
                heads.put(key, head);
                dead += isAttached || head.hasRow() ? 0 : 1;
                if (dead > DEAD_KEYS_MAX + heads.size() - dead
                        || heads.size() > CachedSpans.ROWS_MAX) {
                    return false;
                }
            }
            return !changes.gaveUp();
        }
    }
}
