package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.List;

/// Reads with a row cache that holds nothing.
public final class Uncached {
    private Uncached() {}

    /// Reads a key as a request does, which judges the key's head first.
    public static MvccReader.Seen fromHead(EngineSnapshot snapshot, ByteSlice key, ReadView view) {
        PointReads.Found found =
                PointReads.read(
                        snapshot,
                        KeyRange.ALL,
                        List.of(key),
                        Integer.MAX_VALUE,
                        view,
                        empty().rows().reader());
        return new MvccReader.Seen(
                found.blocking(), found.values().isEmpty() ? null : found.values().getFirst());
    }

    private static ReplicaCache empty() {
        return new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), new RowCache(0));
    }

    public static RangeScan.Page scanEach(
            SkippingSnapshot snapshot,
            List<KeyRange> ranges,
            int limit,
            int bytesMax,
            ReadView view) {
        try (MultiRangeScan scan = new MultiRangeScan(snapshot, ranges, view)) {
            return scan.page(limit, bytesMax, empty().rows().spans(), null);
        }
    }
}
