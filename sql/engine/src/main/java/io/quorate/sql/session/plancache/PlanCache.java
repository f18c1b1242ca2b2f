package io.quorate.sql.session.plancache;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.cache.CacheBudget;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The plans of a node, by database and search path.
public final class PlanCache {
    /// Of pairs of database and search path; beyond it, all are forgotten.
    private static final int SPACES_MAX = 256;

    /// An outdated plan is never used, but it keeps old descriptors alive until so many versions have passed.
    private static final int VERSIONS_PER_SWEEP = 32;

    private final ConcurrentHashMap<Key, PlanSpace> spaces = new ConcurrentHashMap<>();
    private final CacheBudget budget;
    private final AtomicLong sweptVersion = new AtomicLong();

    public PlanCache(HeapBudget heap) {
        budget = new CacheBudget(heap.preparedPlans(), heap.planCacheBytesMax());
    }

    /// For these plans, and the variants of any plan.
    public CacheBudget budget() {
        return budget;
    }

    private record Key(long database, List<String> searchPath) {}

    /// A space for one session with temporary objects, which has to retire it.
    public PlanSpace privateSpace(Schema schema, List<String> searchPath) {
        return new PlanSpace(schema, searchPath, budget);
    }

    /// @param schema the newest that the node knows, and nothing that only one session sees
    public PlanSpace space(Schema schema, List<String> searchPath) {
        if (spaces.size() > SPACES_MAX) {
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
                                ? new PlanSpace(schema, searchPath, budget)
                                : space.in(schema));
    }
}
