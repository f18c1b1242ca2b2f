package io.quorate.sql.session.plancache;

import io.quorate.sql.access.AppliedPolicies;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The plans for one text: several only where roles have different row-level security policies. Immutable.
///
/// @param plans the newest first
record PlanVariants(List<CachedPlan> plans) {
    private static final int PLANS_MAX = 16;

    /// A new plan with those of `before` that still serve other roles.
    static PlanVariants of(CachedPlan plan, @Nullable PlanVariants before, Schema schema) {
        AppliedPolicies policies = plan.plan().privileges().policies();
        if (before == null || !policies.dependOnRole()) {
            return new PlanVariants(List.of(plan));
        }
        Stream<CachedPlan> others =
                before.plans.stream()
                        .filter(each ->
                                each.plan().reads().holdIn(schema)
                                        && !each.plan().privileges().policies().areLike(policies));
        return new PlanVariants(Stream.concat(Stream.of(plan), others).limit(PLANS_MAX).toList());
    }

    /// Makes no object for a plan without policies.
    @Nullable CachedPlan find(Schema schema, Principal role) {
        for (int i = 0; i < plans.size(); i++) {
            if (plans.get(i).plan().holdsFor(schema, role)) {
                return plans.get(i);
            }
        }
        return null;
    }

    boolean areOutdatedIn(Schema schema) {
        return plans.stream().noneMatch(each -> each.plan().reads().holdIn(schema));
    }
}
