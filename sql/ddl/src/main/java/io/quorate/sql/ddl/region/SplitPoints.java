package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.internal.SizeLimits;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Chooses the keys for SPLIT AT RANDOM, which is meant for testing: besides borders between rows, it makes
/// empty regions before, between and after them.
final class SplitPoints {
    private final Transaction transaction;
    private final SplittableRandom random;

    SplitPoints(Transaction transaction, long seed) {
        this.transaction = transaction;
        this.random = new SplittableRandom(seed);
    }

    /// The start of the range, a uniform sample of `count` of its keys, and borders of empty regions.
    SortedSet<ByteSlice> choose(KeyRange range, int count) {
        SortedSet<ByteSlice> points = new TreeSet<>(List.of(range.start()));
        List<ByteSlice> sample = new ArrayList<>();
        ByteSlice last = range.start();
        long seen = 0;
        try (Transaction.RowCursor cursor = transaction.statement().scan(range, false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                last = SizeLimits.boundaryOf(row.key());
                long slot = random.nextLong(++seen);
                if (sample.size() < count) {
                    sample.add(last);
                } else if (slot < count) {
                    sample.set((int) slot, last);
                }
                if (seen == 1 && random.nextBoolean()) {
                    points.add(last);
                }
            }
        }
        for (ByteSlice key : sample) {
            points.addAll(
                    random.nextBoolean()
                            ? List.of(key)
                            : List.of(key.successor(), key.successor().successor()));
        }
        if (random.nextBoolean()) {
            points.add(last.successor());
        }
        return points;
    }
}
