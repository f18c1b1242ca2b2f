package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Clock;
import io.quorate.common.metrics.KeyObserver;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.monitor.RecordedKeys;
import io.quorate.sql.row.Keys;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the sampled and the contended keys of tables, from any thread. Only the keys that are kept get their names looked up.
///
/// The sums of a contended key are a weight, the waits, their microseconds, and the conflicts.
final class KeySeries implements KeyObserver {
    private static final int KEY_BYTES_MAX = 128;
    private static final int KEY_CHARS_MAX = 160;

    /// A conflict weighs as much as a wait of this length.
    private static final long CONFLICT_MICROS = 1_000;

    private final Tally sampled = new Tally(Series.KEY_RANGES, Series.KEY_RANGES.stepBytesMax());
    private final Tally contended = new Tally(Series.CONTENTION, Series.CONTENTION.stepBytesMax());
    private final Clock clock;
    private final RecordedKeys names;
    private final AtomicLong lastWaitNumber = new AtomicLong();
    private final Map<Long, Unfinished> unfinished = new ConcurrentHashMap<>();

    private record Unfinished(ByteSlice key, long sinceNanos) {}

    KeySeries(Clock clock, Supplier<@Nullable Catalog> catalogs) {
        this.clock = clock;
        names = new RecordedKeys(catalogs);
    }

    @Override
    public void sampled(ByteSlice key, long requests) {
        add(sampled, key, 0, requests);
    }

    @Override
    public void conflicted(ByteSlice key) {
        add(contended, key, 0, CONFLICT_MICROS, 0L, 0L, 1L);
    }

    @Override
    public Runnable waiting(ByteSlice key, long sinceNanos) {
        long number = lastWaitNumber.incrementAndGet();
        unfinished.put(number, new Unfinished(shortCopy(key), sinceNanos));
        return () -> unfinished.remove(number);
    }

    void waited(ByteSlice key, long micros) {
        addWait(contended, key, micros);
    }

    /// Returns the waits that go on, with their lengths so far. They are not stored, since each
    /// counts whole when its statement ends.
    List<Entry> unfinishedWaits(Catalog catalog) {
        Tally waits = new Tally(Series.CONTENTION, Series.CONTENTION.stepBytesMax());
        for (Unfinished wait : unfinished.values()) {
            addWait(waits, wait.key(), (clock.nanos() - wait.sinceNanos()) / 1000);
        }
        Tally described = new Tally(Series.CONTENTION, Series.CONTENTION.stepBytesMax());
        waits.take().forEach(entry -> describe(entry, catalog, described));
        return described.take();
    }

    private static void addWait(Tally tally, ByteSlice key, long micros) {
        add(tally, key, micros, micros, 1L, micros, 0L);
    }

    private static ByteSlice shortCopy(ByteSlice key) {
        return ByteSlice.wrap(key.slice(0, Math.min(key.length(), KEY_BYTES_MAX)).toByteArray());
    }

    private static void add(Tally tally, ByteSlice key, long peak, Long... sums) {
        if (key.startsWith(Keys.ROWS) && key.length() >= Keys.INDEX_PREFIX_BYTES) {
            tally.add(Entry.of(shortCopy(key), peak, sums));
        }
    }

    /// Passes on what was collected since the last call.
    void moveTo(Tally ranges, Tally contention, Catalog catalog) {
        sampled.take().forEach(entry -> describe(entry, catalog, ranges));
        contended.take().forEach(entry -> describe(entry, catalog, contention));
    }

    private void describe(Entry entry, Catalog catalog, Tally described) {
        RecordedKeys.Named key = names.name(entry.key(), catalog);
        if (key != null) {
            String text = Entry.cut(key.text(), KEY_CHARS_MAX);
            described.add(Place.describe(entry, catalog, key.table(), key.index(), text));
        }
    }

    static void fillContention(Entry entry, HistoryRow row, VisibleKeys keys) {
        Place place = Place.of(entry);
        place.addNamesTo(row);
        row.add(keys.textOf(entry), entry.sum(1));
        row.addMicros(entry.sum(2), entry.peak());
        row.add(entry.sum(3));
    }
}
