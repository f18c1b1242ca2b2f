package io.quorate.region.replica;

import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Keeps the lists of changed keys that a store's backups have used last, so that a backup reads a
/// region's list once. Thread-safe.
///
/// An entry describes a range of keys and a past period, and nothing of a replica. No commit, split,
/// merge or snapshot can therefore outdate it.
public final class ChangedKeysCache {
    private static final int ENTRIES_MAX = 128;
    private static final long BYTES_MAX = 16 << 20;

    /// The least recently used comes first.
    private final Deque<Entry> entries = new ArrayDeque<>();

    private long bytes;

    /// @param keys bounds the versions in the range that are or will be committed after `since` and up to `until`
    record Entry(KeyRange range, Timestamp since, Timestamp until, ChangedKeys keys) {}

    /// Returns a list for the period of a query that covers a range; null if there is none.
    synchronized @Nullable ChangedKeys find(KeyRange range, VersionQuery query) {
        for (Iterator<Entry> all = entries.descendingIterator(); all.hasNext(); ) {
            Entry entry = all.next();
            if (entry.since().equals(query.since())
                    && entry.until().equals(query.until())
                    && range.equals(range.intersect(entry.range()))) {
                all.remove();
                entries.addLast(entry);
                return entry.keys();
            }
        }
        return null;
    }

    synchronized void add(Entry entry) {
        entries.addLast(entry);
        bytes += entry.keys().bytes();
        while (entries.size() > ENTRIES_MAX || bytes > BYTES_MAX) {
            bytes -= entries.removeFirst().keys().bytes();
        }
    }
}
