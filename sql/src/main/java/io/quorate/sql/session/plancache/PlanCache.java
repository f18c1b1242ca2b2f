package io.quorate.sql.session.plancache;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The plans of a node for its newest catalog, by database and search path. When the plans that were added exceed its
/// budget, it starts empty.
public final class PlanCache {
    /// Of pairs of database and search path; beyond it, all are forgotten.
    private static final int SPACES_MAX = 256;

    private volatile Newest newest = new Newest(null);

    private final long bytesMax;
    private final AtomicLong addedBytes = new AtomicLong();

    public PlanCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private record Key(long database, List<String> searchPath) {}

    private record Newest(@Nullable Catalog catalog, ConcurrentHashMap<Key, PlanSpace> spaces) {
        Newest(@Nullable Catalog catalog) {
            this(catalog, new ConcurrentHashMap<>());
        }
    }

    /// @param schema the newest that the node knows, and nothing that only one session sees
    public PlanSpace space(Schema schema, List<String> searchPath) {
        Newest now = newest;
        if (now.catalog() != schema.catalog() || now.spaces().size() > SPACES_MAX) {
            clear();
            now.spaces().values().forEach(PlanSpace::retire);
            now = new Newest(schema.catalog());
            newest = now;
        }
        return now.spaces()
                .computeIfAbsent(
                        new Key(schema.databaseOid(), searchPath),
                        _ -> new PlanSpace(schema, searchPath, this::added));
    }

    private void added(long bytes) {
        if (addedBytes.addAndGet(bytes) > bytesMax) {
            clear();
            addedBytes.addAndGet(bytes);
        }
    }

    /// Empties the spaces in place, since idle sessions refer to them.
    private void clear() {
        addedBytes.set(0);
        newest.spaces().values().forEach(PlanSpace::clear);
    }
}
