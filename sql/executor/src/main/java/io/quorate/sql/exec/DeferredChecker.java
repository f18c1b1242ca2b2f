package io.quorate.sql.exec;

import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.dml.AfterEvents;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Runs a transaction's [DeferredChecks], and throws the first violation.
public final class DeferredChecker {
    private DeferredChecker() {}

    /// The checks come from many plans. Only NO ACTION is deferrable, so all that they run is the search for
    /// referring rows, and the index expressions that the error of an exclusion constraint shows.
    public static void check(List<ConstraintChecks.Pending> pending, ExecutionContext context) {
        ConstraintChecks checks = new ConstraintChecks(null);
        Set<PlanNode> searches = Collections.newSetFromMap(new IdentityHashMap<>());
        List<PlanNode> plans = new ArrayList<>();
        Map<Long, PlanNode.ChangedTable> excluding = new TreeMap<>();
        for (ConstraintChecks.Pending check : pending) {
            checks.add(check);
            if (check instanceof ConstraintChecks.Gone gone
                    && searches.add(gone.dependent().rows())) {
                plans.add(gone.dependent().rows());
            } else if (check instanceof ConstraintChecks.Distinct row
                    && row.index().isExclusion()) {
                excluding.put(row.constraintOid(), row.table());
            }
        }
        List<PlanNode.GeneratedColumn> generated =
                excluding.values().stream().flatMap(table -> table.generated().stream()).toList();
        AfterEvents.runQueued(
                Operators.frame(
                        context.withoutDeferral(), PlanCompiler.compile(plans, generated), checks));
    }
}
