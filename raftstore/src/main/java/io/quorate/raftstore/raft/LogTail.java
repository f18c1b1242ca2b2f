package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Entry;
import java.util.ArrayList;
import java.util.List;

/// The entries that are not known to be durable, in the batches in which they arrived: a batch passes to the disk and
/// to the followers without being copied. For an index that the storage also has, the tail is authoritative.
final class LogTail {
    /// Never empty.
    private record Batch(long first, List<Entry> entries) {
        long end() {
            return first + entries.size();
        }

        /// The part within `[low, high)`, which must overlap this batch.
        Batch clip(long low, long high) {
            long from = Math.max(low, first);
            long to = Math.min(high, end());
            return to - from == entries.size()
                    ? this
                    : new Batch(from, entries.subList((int) (from - first), (int) (to - first)));
        }
    }

    /// Contiguous, up to `end`.
    private final List<Batch> batches = new ArrayList<>();

    private long end;

    /// The last read that spanned batches; each follower and the disk repeat it.
    private List<Entry> cached = List.of();

    /// An empty tail that follows `lastIndex`.
    LogTail(long lastIndex) {
        this.end = lastIndex + 1;
    }

    /// The first index held; [#end()] if there is none.
    long first() {
        return batches.isEmpty() ? end : batches.getFirst().first();
    }

    long end() {
        return end;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    long term(long index) {
        Check.that(index < end, "entry %s is in the tail", index);
        Batch batch = batches.get(batchOf(index));
        return batch.entries().get((int) (index - batch.first())).term();
    }

    /// Entries `low` (inclusive) to `high` (exclusive).
    List<Entry> read(long low, long high) {
        Check.that(low >= first() && high <= end, "entries [%s, %s) are in the tail", low, high);
        if (low == high) {
            return List.of();
        }
        int last = batchOf(high - 1);
        if (batches.get(last).first() <= low) {
            return batches.get(last).clip(low, high).entries();
        }
        if (cached.size() != high - low || cached.getFirst().index() != low) {
            cached = new ArrayList<>((int) (high - low));
            for (Batch batch : batches.subList(batchOf(low), last + 1)) {
                cached.addAll(batch.clip(low, high).entries());
            }
        }
        return cached;
    }

    /// Makes `entries` the end of the log. They may start below [#first()], and must not be modified afterwards.
    void put(List<Entry> entries) {
        Batch batch = new Batch(entries.getFirst().index(), entries);
        Check.that(batch.first() <= end, "the log has no gap: %s after %s", batch.first(), end - 1);
        if (batch.first() < end) {
            retain(0, batch.first());
        }
        batches.add(batch);
        end = batch.end();
    }

    /// Drops the entries up to `index`, which the storage now has.
    void release(long index) {
        retain(index + 1, end);
    }

    private void retain(long low, long high) {
        int kept = 0;
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (batch.end() > low && batch.first() < high) {
                batches.set(kept++, batch.clip(low, high));
            }
        }
        while (batches.size() > kept) {
            batches.removeLast();
        }
        cached = List.of();
    }

    /// Searches from the newest batch, where most reads are.
    private int batchOf(long index) {
        int position = batches.size() - 1;
        while (batches.get(position).first() > index) {
            position--;
        }
        return position;
    }
}
