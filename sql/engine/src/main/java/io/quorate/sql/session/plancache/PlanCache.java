package io.quorate.sql.session.plancache;

import io.quorate.sql.catalog.Schema;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The plans of a node, by database and search path. When the plans that were added exceed its budget, it starts empty.
public final class PlanCache {
    /// Of pairs of database and search path; beyond it, all are forgotten.
    private static final int SPACES_MAX = 256;

    /// An outdated plan is never used, but it keeps old descriptors alive until so many versions have passed.
    private static final int VERSIONS_PER_SWEEP = 32;

    private final ConcurrentHashMap<Key, PlanSpace> spaces = new ConcurrentHashMap<>();
    private final long bytesMax;
    private final AtomicLong addedBytes = new AtomicLong();
    private final AtomicLong sweptVersion = new AtomicLong();

    public PlanCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private record Key(long database, List<String> searchPath) {}

    /// @param schema the newest that the node knows, and nothing that only one session sees
    public PlanSpace space(Schema schema, List<String> searchPath) {
        if (spaces.size() > SPACES_MAX) {
            clear();
            for (Key key : spaces.keySet()) {
                PlanSpace removed = spaces.remove(key);
                if (removed != null) {
                    removed.retire();
                }
            }
        }
        long swept = sweptVersion.get();
        if (schema.version() >= swept + VERSIONS_PER_SWEEP
                && sweptVersion.compareAndSet(swept, schema.version())) {
            spaces.replaceAll((key, space) -> space.in(schema.catalog().schema(key.database())));
            spaces.values().forEach(PlanSpace::removeOutdated);
        }
        return spaces.compute(
                new Key(schema.databaseOid(), searchPath),
                (_, space) ->
                        space == null
                                ? new PlanSpace(schema, searchPath, this::added)
                                : space.in(schema));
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
        spaces.values().forEach(PlanSpace::clear);
    }
}
