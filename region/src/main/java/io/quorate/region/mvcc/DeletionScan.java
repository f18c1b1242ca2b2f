package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /// Returns the keys that a batch deletes, in ascending order.
    public static List<ByteSlice> deletedBy(EngineBatch batch) {
        List<ByteSlice> keys = new ArrayList<>();
        for (EngineBatch.Write write : batch.writes()) {
            if (isDeletion(write)) {
                keys.add(VersionKey.userKey(write.key()));
            }
        }
        keys.sort(null);
        return keys;
    }

    public static boolean isWorthIt(EngineBatch batch) {
        List<EngineBatch.Write> writes = batch.writes();
        int missing = DELETIONS_MIN;
        for (int i = 0; missing > 0 && missing <= writes.size() - i; i++) {
            missing -= isDeletion(writes.get(i)) ? 1 : 0;
        }
        return missing == 0;
    }

    private static boolean isDeletion(EngineBatch.Write write) {
        ByteSlice value = write.value();
        return write.family() == Family.WRITE && value != null && WriteRecord.isDeletion(value);
    }

    /// @param deleted one at least, in ascending order
    public static void run(SkippingSnapshot snapshot, KeyRange region, List<ByteSlice> deleted) {
        KeyRange range =
                region.intersect(new KeyRange(deleted.getFirst(), deleted.getLast().successor()));
        if (!range.isEmpty()) {
            new DeletionScan(snapshot).scan(range, deleted);
        }
    }

    private void scan(KeyRange range, List<ByteSlice> deleted) {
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
                from = behind == null ? null : ceiling(deleted, behind);
            }
        }
    }

    private static @Nullable ByteSlice ceiling(List<ByteSlice> sorted, ByteSlice key) {
        int found = Collections.binarySearch(sorted, key);
        int position = found < 0 ? -found - 1 : found;
        return position < sorted.size() ? sorted.get(position) : null;
    }

    private void crossRemovedLocks(KeyRange range) {
        try (SkippingCursor locks = snapshot.locks(range, false)) {
            locks.begin();
        }
    }
}
