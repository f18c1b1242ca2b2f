package io.quorate.region.mvcc;

import io.quorate.region.api.KeyRange;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.List;

/// Scans with a row cache that holds nothing.
public final class Uncached {
    private Uncached() {}

    public static RangeScan.Page scanEach(
            SkippingSnapshot snapshot,
            List<KeyRange> ranges,
            int limit,
            int bytesMax,
            ReadView view) {
        ReplicaCache none = new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), new RowCache(0));
        try (MultiRangeScan scan = new MultiRangeScan(snapshot, ranges, view)) {
            return scan.page(limit, bytesMax, none.rows().spans(), null);
        }
    }
}
