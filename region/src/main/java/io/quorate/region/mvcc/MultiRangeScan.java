package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.cache.CachedSpans;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the first rows of several ranges, each as a [CachedScan]. Those that miss the cache share one cursor.
public final class MultiRangeScan implements AutoCloseable {
    /// A scan stops inside a range only this far beyond its page. A reader that resumes there asks for the full limit
    /// again, and would read a long range to its end.
    private static final int PAGES_PER_RANGE_MAX = 8;

    /// A request for more ranges belongs to a large join, which would only flush the cache.
    private static final int CACHED_RANGES_MAX = 128;

    private final SkippingSnapshot snapshot;
    private final List<KeyRange> ranges;
    private final ReadView view;
    private @Nullable RangeScan stored;

    /// @param ranges one at least, in order, without overlaps
    public MultiRangeScan(SkippingSnapshot snapshot, List<KeyRange> ranges, ReadView view) {
        this.snapshot = snapshot;
        this.ranges = ranges;
        this.view = view.opaque();
    }

    /// Reads up to `limit` rows of each range, and stops after the range that makes it `bytesMax` bytes, or inside one of wide
    /// rows. Once.
    ///
    /// @param engine of the snapshot, to fill the cache from
    public RangeScan.Page page(int limit, int bytesMax, CachedSpans spans, StorageEngine engine) {
        List<KeyValue> rows = new ArrayList<>();
        CachedScan.Source source = this::readStored;
        long bytes = 0;
        for (KeyRange range : ranges) {
            if (bytes >= bytesMax) {
                return new RangeScan.Page(null, rows, range.start());
            }
            int bytesLeft =
                    Math.clamp((long) PAGES_PER_RANGE_MAX * bytesMax - bytes, 1, Integer.MAX_VALUE);
            RangeScan.Page front =
                    ranges.size() > CACHED_RANGES_MAX
                            ? readStored(range, limit, bytesLeft)
                            : new CachedScan(spans, snapshot, range, false, view)
                                    .page(limit, bytesLeft, engine, 0, source);
            if (front.blocking() != null) {
                return front;
            }
            for (KeyValue row : front.rows()) {
                rows.add(row);
                bytes += (long) row.key().length() + row.value().length();
            }
            ByteSlice resumeAt = front.resumeAt();
            if (front.rows().size() < limit && resumeAt != null && range.contains(resumeAt)) {
                return new RangeScan.Page(null, rows, resumeAt);
            }
        }
        return new RangeScan.Page(null, rows, null);
    }

    @Override
    public void close() {
        if (stored != null) {
            stored.close();
        }
    }

    private RangeScan.Page readStored(KeyRange part, int limit, int bytesMax) {
        if (stored == null) {
            stored =
                    RangeScan.over(
                            snapshot, new KeyRange(part.start(), ranges.getLast().end()), view);
        }
        return stored.front(part, limit, bytesMax);
    }
}
