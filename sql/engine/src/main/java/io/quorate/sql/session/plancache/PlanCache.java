package io.quorate.sql.session.plancache;

import io.quorate.common.cache.CacheBudget;
import io.quorate.common.cache.CacheMap;
import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.optimize.option.PlanSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The plans of a node, by database, search path and plan settings. Memory alone limits the number of paths: an unused one is evicted like a plan.
public final class PlanCache {
    /// An outdated plan is never used, but it keeps old descriptors alive until so many versions have passed.
    private static final int VERSIONS_PER_SWEEP = 32;

    private final CacheMap<Key, PathPlans> paths = new CacheMap<>(PathPlans::retire);
    private final CacheBudget budget;
    private final AtomicLong sweptVersion = new AtomicLong();

    public PlanCache(HeapBudget heap) {
        budget = new CacheBudget(heap.preparedPlans(), heap.planCacheBytesMax());
    }

    /// For these plans, and the variants of any plan.
    public CacheBudget budget() {
        return budget;
    }

    private record Key(long database, List<String> searchPath, PlanSettings settings) {}

    /// A space for one session with temporary objects, which has to retire it.
    public PlanSpace privateSpace(Schema schema, List<String> searchPath, PlanSettings settings) {
        return new PlanSpace(
                schema,
                new PathPlans(schema.databaseOid(), searchPath, settings),
                () -> {},
                budget);
    }

    /// @param schema the newest that the node knows, and nothing that only one session sees
    public PlanSpace space(Schema schema, List<String> searchPath, PlanSettings settings) {
        sweepIfDue(schema.catalog());
        Key key = new Key(schema.databaseOid(), searchPath, settings);
        PathPlans known = paths.get(key);
        PathPlans plans = known != null ? known : add(key);
        return new PlanSpace(schema, plans, paths.readMarker(key), budget);
    }

    private synchronized PathPlans add(Key key) {
        PathPlans plans = paths.get(key);
        if (plans == null) {
            plans = new PathPlans(key.database(), key.searchPath(), key.settings());
            paths.put(key, plans, plans.bytes(), budget);
        }
        return plans;
    }

    /// Removes outdated plans. With many paths it waits longer, so that a schema change pays for at most one of them on average.
    private void sweepIfDue(Catalog catalog) {
        long swept = sweptVersion.get();
        if (catalog.version() >= swept + Math.max(VERSIONS_PER_SWEEP, paths.size())
                && sweptVersion.compareAndSet(swept, catalog.version())) {
            paths.forEach(plans -> plans.removeOutdatedIn(catalog.schema(plans.database)));
        }
    }
}
