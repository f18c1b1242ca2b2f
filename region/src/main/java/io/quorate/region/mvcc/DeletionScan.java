package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Steps over the keys that a batch deleted, and so notes their dead spans before a query meets them.
public final class DeletionScan {
    /// Fewer cost a query a fraction of a millisecond.
    private static final int DELETIONS_MIN = 256;

    private static final int KEYS_PER_STEP = 64;

    /// After so many steps that met a row the deletions are taken to be scattered, and to leave no spans.
    private static final int MISSES_MAX = 16;

    private final SkippingSnapshot snapshot;
    private boolean hasMetRow;

    private DeletionScan(SkippingSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    public static NavigableSet<ByteSlice> deletedBy(EngineBatch batch) {
        NavigableSet<ByteSlice> keys = new TreeSet<>();
        for (EngineBatch.Write write : batch.writes()) {
            if (isDeletion(write)) {
                keys.add(VersionKey.userKey(write.key()));
            }
        }
        return keys;
    }

    public static boolean isWorthIt(EngineBatch batch) {
        return batch.writes().size() >= DELETIONS_MIN
                && batch.writes().stream()
                                .filter(DeletionScan::isDeletion)
                                .limit(DELETIONS_MIN)
                                .count()
                        == DELETIONS_MIN;
    }

    private static boolean isDeletion(EngineBatch.Write write) {
        ByteSlice value = write.value();
        return write.family() == Family.WRITE && value != null && WriteRecord.isDeletion(value);
    }

    /// @param deleted one at least
    public static void run(
            SkippingSnapshot snapshot, KeyRange region, NavigableSet<ByteSlice> deleted) {
        KeyRange range =
                region.intersect(new KeyRange(deleted.first(), deleted.last().successor()));
        if (!range.isEmpty()) {
            new DeletionScan(snapshot).scan(range, deleted);
        }
    }

    private void scan(KeyRange range, NavigableSet<ByteSlice> deleted) {
        try (RangeScan versions = RangeScan.ofNewest(snapshot, range)) {
            ByteSlice from = range.start();
            for (int misses = 0;
                    from != null && range.contains(from) && misses < MISSES_MAX;
                    misses++) {
                ByteSlice behind = from;
                hasMetRow = false;
                while (behind != null && !hasMetRow) {
                    behind =
                            versions.look(
                                    behind,
                                    KEYS_PER_STEP,
                                    (_, value) -> hasMetRow |= value != null);
                }
                crossRemovedLocks(new KeyRange(from, behind == null ? range.end() : behind));
                from = behind == null ? null : deleted.ceiling(behind);
            }
        }
    }

    private void crossRemovedLocks(KeyRange range) {
        try (SkippingCursor locks = snapshot.locks(range, false)) {
            locks.begin();
        }
    }
}
