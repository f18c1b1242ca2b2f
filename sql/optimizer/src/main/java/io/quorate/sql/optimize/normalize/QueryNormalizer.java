package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.option.PlannerRule;
import java.util.Set;

/// Normalizes one query. Its subqueries are normalized when they are planned or decorrelated.
public final class QueryNormalizer {
    private QueryNormalizer() {}

    public static Rel apply(Rel query, Set<PlannerRule> rules) {
        Rel folded = ConstantFolding.apply(VolatileOutputs.postponed(query));
        Rel marked = ExcludedBranches.marked(folded, new ConstantFolding(null));
        if (marked != folded) {
            folded = ConstantFolding.apply(marked);
        }
        Rel normalized =
                rules.contains(PlannerRule.NORMALIZE_CONDITIONS)
                        ? ConditionForms.apply(folded)
                        : folded;
        if (normalized != folded) {
            // New conjuncts take their place in the order of evaluation.
            folded = ConstantFolding.apply(normalized);
        }
        if (rules.contains(PlannerRule.POSTPONE_SUBQUERIES)) {
            folded = LateSubqueries.postponed(folded);
        }
        return LateralGuards.placed(
                rules.contains(PlannerRule.FACTOR_CONDITIONS)
                        ? Disjunctions.factored(folded)
                        : folded);
    }
}
