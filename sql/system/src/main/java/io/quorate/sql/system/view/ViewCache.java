package io.quorate.sql.system.view;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.memory.MemoryPool;
import io.quorate.common.metrics.Metrics;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.Scan;
import io.quorate.sql.catalog.SystemView.SystemContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A node's cached rows of system relations: at most one current [ViewCopy] of each, within one memory limit. One session at a time
/// builds a relation's copy, and those that need the same one wait for it. A scan that gets no copy computes its own rows, and so
/// does one that finds its objects by [ViewKeys].
public final class ViewCache {
    private final MemoryPool pool;

    /// They and their fields are guarded by this object's monitor.
    private final List<Entry> entries = new ArrayList<>();

    private static final class Entry {
        /// What `copy` or `build` is for. With neither, the rows for this key did not fit.
        @Nullable Object key;

        @Nullable ViewCopy copy;
        @Nullable Promise<Boolean> build;

        /// The key of the last scan that computed its own rows instead of replacing the copy.
        @Nullable Object missedKey;

        void evict() {
            if (copy != null) {
                copy.release();
                copy = null;
                key = null;
            }
        }
    }

    public ViewCache(Metrics metrics, long bytesMax) {
        pool = new MemoryPool("system view cache", bytesMax, null);
        metrics.gauge("quorate_sql_system_view_cache_bytes", pool::heldBytes);
    }

    /// Caches rows that depend only on a key.
    public synchronized <K> SystemView.Rows register(
            Shape shape, Function<SystemContext, K> keyOf, BiConsumer<K, RowSet> content) {
        Entry entry = new Entry();
        entries.add(entry);
        ViewKeys keys = new ViewKeys(shape);
        return (context, scan) -> {
            K key = keyOf.apply(context);
            Consumer<RowSet> filler = rows -> content.accept(key, rows);
            Subjects found = keys.subjectsOf(scan, context.schema());
            if (found != null) {
                RowSet.stream(shape, context, found, scan, filler);
                return;
            }
            Principal reader = Principal.of(context);
            ViewCopy copy = acquire(entry, key, scan, empty -> empty.fill(shape, context, filler));
            if (copy == null) {
                RowSet.stream(shape, context, scan, filler);
            } else {
                scan.share(copy.visibleTo(reader), copy::release);
            }
        };
    }

    /// A copy that the caller has to release; null if the scan is to compute its own rows.
    private @Nullable ViewCopy acquire(
            Entry entry, Object key, Scan scan, Predicate<ViewCopy> fill) {
        Promise<Boolean> build;
        ViewCopy fresh = null;
        synchronized (this) {
            if (!key.equals(entry.key)) {
                if (entry.build != null || !isWorthReplacing(entry, key, scan)) {
                    entry.missedKey = key;
                    return null;
                }
                fresh = new ViewCopy(pool, this::evictAll, entry.copy);
                entry.evict();
                entry.key = key;
                entry.missedKey = null;
                entry.build = new Promise<>();
            }
            build = entry.build;
            if (build == null) {
                return entry.copy == null ? null : entry.copy.retain();
            }
        }
        if (fresh == null) {
            Cancellation.await(build);
            return acquire(entry, key, scan, fill);
        }
        try {
            return build(entry, fresh, fill);
        } finally {
            build.complete(true);
        }
    }

    /// Sessions with different search paths would replace each other's copy at every scan. So a scan with conditions builds all rows
    /// again only if its key has just missed, or if most rows can be reused.
    private static boolean isWorthReplacing(Entry entry, Object key, Scan scan) {
        return entry.key == null
                || key.equals(entry.missedKey)
                || (entry.copy != null && entry.copy.isIncremental())
                || !scan.hasConditions();
    }

    private @Nullable ViewCopy build(Entry entry, ViewCopy fresh, Predicate<ViewCopy> fill) {
        boolean fits = false;
        boolean hasFailed = true;
        try {
            fits = fill.test(fresh);
            hasFailed = false;
            return fits ? fresh : null;
        } finally {
            synchronized (this) {
                entry.build = null;
                if (hasFailed) {
                    entry.key = null;
                }
                if (fits) {
                    entry.copy = fresh.retain();
                } else {
                    fresh.release();
                }
            }
        }
    }

    private synchronized void evictAll() {
        entries.forEach(Entry::evict);
    }
}
