package io.quorate.sql.session.plancache;

import io.quorate.sql.catalog.Schema;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The plans of a node for its newest schema, by search path. When the plans that were added exceed its
/// budget, it starts empty.
public final class PlanCache {
    /// Of search paths; beyond it, all are forgotten.
    private static final int SPACES_MAX = 64;

    private volatile Newest newest = new Newest(null);

    private final long bytesMax;
    private final AtomicLong addedBytes = new AtomicLong();

    public PlanCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private record Newest(
            @Nullable Schema schema, ConcurrentHashMap<List<String>, PlanSpace> spaces) {
        Newest(@Nullable Schema schema) {
            this(schema, new ConcurrentHashMap<>());
        }
    }

    /// @param schema the newest that the node knows, and nothing that only one session sees
    public PlanSpace space(Schema schema, List<String> searchPath) {
        Newest now = newest;
        if (now.schema() != schema || now.spaces().size() > SPACES_MAX) {
            clear();
            now.spaces().values().forEach(PlanSpace::retire);
            now = new Newest(schema);
            newest = now;
        }
        return now.spaces()
                .computeIfAbsent(searchPath, path -> new PlanSpace(schema, path, this::added));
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
