package io.quorate.sql.statistics;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageCounter.Kind;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The usage counters of this node's sessions since it started. Adding to one takes no lock.
///
/// They also give the rows that have changed since each table was last analyzed. That count belongs to one version of the
/// table's statistics, so an ANALYZE resets it everywhere without a message.
final class NodeUsage {
    private static final List<Kind> CHANGES = List.of(Kind.INSERTS, Kind.UPDATES, Kind.DELETES);

    private final Map<UsageCounter, Cell> cells = new ConcurrentHashMap<>();
    private final Map<Long, Baseline> baselines = new ConcurrentHashMap<>();

    /// The values of the counters that [hold a time][Kind#isTime], until they are taken to be saved.
    private final Map<UsageCounter, Long> unsavedTimes = new ConcurrentHashMap<>();

    /// @param analyzedMillis identifies the statistics
    record Changes(long table, long analyzedMillis, long rows) {}

    /// @param catalogVersion with which `analyzedMillis` was last compared
    /// @param rows the changes that those statistics cover
    private record Baseline(long catalogVersion, long analyzedMillis, long rows) {}

    private static final class Cell {
        final LongAdder total = new LongAdder();

        /// Of a catalog that has the object.
        final long catalogVersion;

        final boolean isSecondaryIndex;

        /// The part of the total that was taken to be saved.
        volatile long taken;

        /// The part of the total that was taken for the history.
        volatile long recorded;

        /// Whether anything was taken since the last reset.
        volatile boolean isKnownUsed;

        Cell(long catalogVersion, boolean isSecondaryIndex) {
            this.catalogVersion = catalogVersion;
            this.isSecondaryIndex = isSecondaryIndex;
        }
    }

    /// False if the catalog lacks the object, which is then not counted.
    boolean add(Count count, Catalog catalog) {
        UsageCounter counter = count.counter();
        Cell cell = cells.get(counter);
        if (cell == null) {
            if (!exists(counter, catalog)) {
                return false;
            }
            if (counter.kind().isTime()) {
                unsavedTimes.merge(counter, count.value(), Math::max);
                return true;
            }
            TableDescriptor table = counter.index() == 0 ? null : catalog.table(counter.object());
            boolean isSecondary = table != null && table.primary().oid() != counter.index();
            cell = cells.computeIfAbsent(counter, _ -> new Cell(catalog.version(), isSecondary));
        }
        if (CHANGES.contains(counter.kind())) {
            baselineOf(counter.object(), catalog);
        }
        cell.total.add(count.value());
        return true;
    }

    /// As [#add], for a count of the transaction that created the table. If that also analyzed it, no ANALYZE becomes due.
    boolean addInitial(Count count, Catalog catalog) {
        boolean isAdded = add(count, catalog);
        long table = count.counter().object();
        if (isAdded
                && CHANGES.contains(count.counter().kind())
                && analyzedMillis(catalog.table(table)) != 0) {
            addUnanalyzed(table, -count.value(), catalog);
        }
        return isAdded;
    }

    /// Corrects the rows that have changed since the table was analyzed, and no counter.
    private void addUnanalyzed(long table, long rows, Catalog catalog) {
        baselineOf(table, catalog);
        baselines.computeIfPresent(
                table,
                (_, old) ->
                        new Baseline(
                                old.catalogVersion(), old.analyzedMillis(), old.rows() - rows));
    }

    static boolean exists(UsageCounter counter, Catalog catalog) {
        if (counter.kind().isOfDatabase()) {
            return catalog.database(counter.object()) != null;
        }
        TableDescriptor table = catalog.table(counter.object());
        return table != null && (counter.index() == 0 || table.index(counter.index()) != null);
    }

    /// What was added since the last call. For one thread at a time.
    List<Count> takeUnsaved() {
        List<Count> counts = new ArrayList<>();
        cells.forEach((counter, cell) -> {
            long total = cell.total.sum();
            if (total > cell.taken) {
                counts.add(new Count(counter, total - cell.taken));
                cell.taken = total;
                cell.isKnownUsed = true;
            }
        });
        unsavedTimes.forEach((counter, time) -> {
            counts.add(new Count(counter, time));
            unsavedTimes.remove(counter, time);
        });
        return counts;
    }

    /// As [#takeUnsaved], for the node's history.
    List<Count> takeUnrecorded() {
        List<Count> counts = new ArrayList<>();
        cells.forEach((counter, cell) -> {
            long total = cell.total.sum();
            if (total > cell.recorded) {
                counts.add(new Count(counter, total - cell.recorded));
                cell.recorded = total;
            }
        });
        return counts;
    }

    /// Whether a crash now could make a used secondary index look unused.
    boolean hasUnsavedFirstUse() {
        return cells.values().stream()
                .anyMatch(cell ->
                        cell.isSecondaryIndex
                                && !cell.isKnownUsed
                                && cell.total.sum() > cell.taken);
    }

    /// Makes the next use of each index a first one.
    void noteReset() {
        cells.values().forEach(cell -> cell.isKnownUsed = false);
    }

    void removeDropped(Catalog catalog) {
        cells.entrySet()
                .removeIf(each ->
                        each.getValue().catalogVersion < catalog.version()
                                && !exists(each.getKey(), catalog));
        baselines
                .keySet()
                .removeIf(table -> catalog.table(table) == null && changedRows(table) == 0);
    }

    List<Changes> changes(Catalog catalog) {
        List<Changes> all = new ArrayList<>();
        for (long table : baselines.keySet()) {
            Baseline baseline = baselineOf(table, catalog);
            long rows = changedRows(table) - baseline.rows();
            if (rows > 0) {
                all.add(new Changes(table, baseline.analyzedMillis(), rows));
            }
        }
        return all;
    }

    /// 0 for a table without statistics.
    static long analyzedMillis(@Nullable TableDescriptor table) {
        return table == null || table.statistics() == null ? 0 : table.statistics().madeMillis();
    }

    private Baseline baselineOf(long table, Catalog catalog) {
        Baseline known = baselines.get(table);
        if (known != null && known.catalogVersion() >= catalog.version()) {
            return known;
        }
        long analyzed = analyzedMillis(catalog.table(table));
        return baselines.compute(
                table,
                (_, old) -> {
                    if (old != null && old.catalogVersion() >= catalog.version()) {
                        return old;
                    }
                    return new Baseline(
                            catalog.version(),
                            analyzed,
                            old != null && (analyzed == 0 || analyzed == old.analyzedMillis())
                                    ? old.rows()
                                    : changedRows(table));
                });
    }

    private long changedRows(long table) {
        long rows = 0;
        for (Kind kind : CHANGES) {
            Cell cell = cells.get(kind.of(table));
            rows += cell == null ? 0 : cell.total.sum();
        }
        return rows;
    }
}
