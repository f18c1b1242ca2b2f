package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.option.PlannerRule;
import java.util.Set;

/// Normalizes one query. Its subqueries are normalized when they are planned or decorrelated.
public final class QueryNormalizer {
    private QueryNormalizer() {}

    public static Rel apply(Rel query, Set<PlannerRule> rules) {
        Rel folded = ConstantFolding.apply(VolatileOutputs.postponed(query));
        return rules.contains(PlannerRule.FACTOR_CONDITIONS)
                ? Disjunctions.factored(folded)
                : folded;
    }
}
