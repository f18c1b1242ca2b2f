package io.quorate.sql.session.plancache;

import io.quorate.sql.access.AppliedPolicies;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plans for one text: several where parameters have different types, or roles have different row-level security policies.
/// Immutable.
///
/// @param plans the newest first
record PlanVariants(List<CachedPlan> plans) {
    private static final int PLANS_MAX = 16;

    /// A new plan with those of `before` that still serve others.
    static PlanVariants of(CachedPlan plan, @Nullable PlanVariants before, Schema schema) {
        AppliedPolicies policies = plan.plan().privileges().policies();
        List<CachedPlan> plans = new ArrayList<>(List.of(plan));
        for (CachedPlan each : before == null ? List.<CachedPlan>of() : before.plans) {
            boolean servesOthers =
                    !each.accepts(plan.declared())
                            || (policies.dependOnRole()
                                    && !each.plan().privileges().policies().areLike(policies));
            if (servesOthers && plans.size() < PLANS_MAX && each.plan().reads().holdIn(schema)) {
                plans.add(each);
            } else {
                each.plan().variants().clear();
            }
        }
        return new PlanVariants(plans);
    }

    /// Makes no object for a plan without policies.
    @Nullable CachedPlan find(Schema schema, Principal role, int[] declared) {
        for (int i = 0; i < plans.size(); i++) {
            if (plans.get(i).accepts(declared) && plans.get(i).plan().holdsFor(schema, role)) {
                return plans.get(i);
            }
        }
        return null;
    }

    boolean areOutdatedIn(Schema schema) {
        return plans.stream().noneMatch(each -> each.plan().reads().holdIn(schema));
    }

    long bytes() {
        return plans.stream().mapToLong(CachedPlan::bytes).sum();
    }

    void evict() {
        plans.forEach(each -> each.plan().variants().clear());
    }
}
