package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Adds up the entries of one series in bounded room, and keeps the heaviest. For any thread.
final class Tally {
    private final Series series;
    private final long bytesMax;
    private final Map<ByteSlice, Entry> entries = new HashMap<>();
    private long bytes;

    /// @param bytesMax of the result. Until then it holds up to twice as much, so that a new entry has time to gain weight
    Tally(Series series, long bytesMax) {
        this.series = series;
        this.bytesMax = bytesMax;
    }

    synchronized void add(Entry entry) {
        Entry before = entries.get(entry.key());
        put(before == null ? entry : before.plus(entry));
        if (bytes > 2 * bytesMax) {
            take().forEach(this::put);
        }
    }

    /// Returns [#entries] and starts again.
    synchronized List<Entry> take() {
        List<Entry> taken = entries();
        entries.clear();
        bytes = 0;
        return taken;
    }

    /// Returns those that fit, heaviest first. Statements that do not are added up.
    synchronized List<Entry> entries() {
        List<Entry> all = new ArrayList<>(entries.values());
        if (series == Series.STATEMENTS) {
            return StatementSeries.fit(all, bytesMax, Entry::bytes);
        }
        if (series == Series.KEY_RANGES && bytes > bytesMax) {
            // Dropping the light keys would hide a load that is spread evenly.
            all = KeyRanges.thin(all, all.size() * bytesMax / bytes * 3 / 4);
        }
        all.sort(Entry.HEAVIEST_FIRST);
        List<Entry> kept = new ArrayList<>();
        long room = bytesMax;
        for (Entry entry : all) {
            int size = entry.bytes();
            if (size <= room) {
                kept.add(entry);
                room -= size;
            }
        }
        return kept;
    }

    private void put(Entry entry) {
        Entry replaced = entries.put(entry.key(), entry);
        bytes += entry.bytes() - (replaced == null ? 0 : replaced.bytes());
    }
}
