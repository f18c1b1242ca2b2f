package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.metrics.KeyObserver;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.region.TableGroups;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the sampled and the contended keys of tables, from any thread. Only the keys that are kept get their names looked up.
///
/// The sums of a contended key are a weight, the waits, their microseconds, and the conflicts.
final class KeySeries implements KeyObserver {
    private static final Logger log = LoggerFactory.getLogger(KeySeries.class);
    private static final int KEY_BYTES_MAX = 128;
    private static final int KEY_CHARS_MAX = 160;

    /// A conflict weighs as much as a wait of this length.
    private static final long CONFLICT_MICROS = 1_000;

    private final Tally sampled = new Tally(Series.KEY_RANGES, Series.KEY_RANGES.stepBytesMax());
    private final Tally contended = new Tally(Series.CONTENTION, Series.CONTENTION.stepBytesMax());
    private final TableGroups tables;

    KeySeries(Supplier<@Nullable Catalog> catalogs) {
        tables = new TableGroups(catalogs);
    }

    @Override
    public void sampled(ByteSlice key, long requests) {
        add(sampled, key, 0, requests);
    }

    @Override
    public void conflicted(ByteSlice key) {
        add(contended, key, 0, CONFLICT_MICROS, 0L, 0L, 1L);
    }

    void waited(ByteSlice key, long micros) {
        add(contended, key, micros, micros, 1L, micros, 0L);
    }

    private static void add(Tally tally, ByteSlice key, long peak, Long... sums) {
        if (key.startsWith(Keys.ROWS) && key.length() >= Keys.INDEX_PREFIX_BYTES) {
            byte[] copy = key.slice(0, Math.min(key.length(), KEY_BYTES_MAX)).toByteArray();
            tally.add(Entry.of(ByteSlice.wrap(copy), peak, sums));
        }
    }

    /// Passes on what was collected since the last call.
    void moveTo(Tally ranges, Tally contention, Catalog catalog) {
        sampled.take().forEach(entry -> describe(entry, catalog, ranges));
        contended.take().forEach(entry -> describe(entry, catalog, contention));
    }

    /// Leaves out a key that is in no index of the catalog, such as a temporary table's.
    private void describe(Entry entry, Catalog catalog, Tally described) {
        TableDescriptor table = tables.tableAtOrBefore(entry.key(), catalog);
        if (table == null) {
            return;
        }
        for (IndexDescriptor index : table.indexes()) {
            if (Keys.ofIndex(table, index).contains(entry.key())) {
                described.add(
                        Place.describe(entry, catalog, table, index, textOf(entry.key(), table)));
            }
        }
    }

    /// Keys are cut short, or are the bounds of scans. A decoder that fails on one must not stop the node.
    private static String textOf(ByteSlice key, TableDescriptor table) {
        try {
            return Entry.cut(
                    new KeyText(List.of(table), SessionFormat.DEFAULT).of(key), KEY_CHARS_MAX);
        } catch (RuntimeException | InvariantBroken failure) {
            log.error("cannot print a key table={}", table.oid(), failure);
            return table.name() + "/?";
        }
    }

    static void fillContention(Entry entry, HistoryRow row) {
        Place place = Place.of(entry);
        place.addNamesTo(row);
        row.add(place.key(), entry.sum(1));
        row.addMicros(entry.sum(2), entry.peak());
        row.add(entry.sum(3));
    }
}
