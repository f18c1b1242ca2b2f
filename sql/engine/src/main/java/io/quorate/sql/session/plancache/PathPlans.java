package io.quorate.sql.session.plancache;

import io.quorate.common.cache.CacheMap;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.type.value.HeapSize;
import java.util.List;

/// The cached plans of one database, search path and plan settings, for all versions of the schema. It refers to no schema, so an idle one keeps
/// no old catalog alive.
final class PathPlans {
    /// Of this object and its empty maps.
    private static final int OWN_BYTES = 512;

    final long database;
    final List<String> searchPath;
    final PlanSettings settings;
    final CacheMap<String, PlanVariants> byText = new CacheMap<>(PlanVariants::evict);
    final CacheMap<TextKey, Shape> shapes = new CacheMap<>(shape -> shape.plans.clear());
    private volatile boolean isRetired;

    PathPlans(long database, List<String> searchPath, PlanSettings settings) {
        this.settings = settings;
        this.database = database;
        this.searchPath = searchPath;
    }

    /// Its size without the plans, which the budget counts one by one.
    long bytes() {
        return OWN_BYTES + searchPath.stream().mapToLong(HeapSize::of).sum();
    }

    void removeOutdatedIn(Schema schema) {
        byText.removeIf(known -> known.areOutdatedIn(schema));
        shapes.forEach(shape -> shape.plans.removeIf(known -> known.areOutdatedIn(schema)));
        shapes.removeIf(shape -> {
            SchemaReads reads = shape.refusal;
            return reads != null && !reads.holdIn(schema);
        });
    }

    boolean isRetired() {
        return isRetired;
    }

    void retire() {
        isRetired = true;
        byText.clear();
        shapes.clear();
    }
}
