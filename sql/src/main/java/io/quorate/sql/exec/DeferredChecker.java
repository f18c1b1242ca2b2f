package io.quorate.sql.exec;

import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.dml.ConstraintChecker;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.plan.PlanNode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Runs a transaction's [DeferredChecks], and throws the first violation.
public final class DeferredChecker {
    private DeferredChecker() {}

    /// For COMMIT.
    public static void checkAll(DeferredChecks deferred, ExecutionContext context) {
        check(deferred.all(), context);
    }

    /// For SET CONSTRAINTS … IMMEDIATE.
    public static void checkImmediate(DeferredChecks deferred, ExecutionContext context) {
        check(deferred.immediate(), context);
        deferred.removeImmediate();
    }

    /// The checks come from many plans. Only NO ACTION is deferrable, so all that they run is the search for
    /// referring rows, and the index expressions that the error of an exclusion constraint shows.
    private static void check(ConstraintChecks checks, ExecutionContext context) {
        Set<PlanNode> searches = Collections.newSetFromMap(new IdentityHashMap<>());
        List<PlanNode> plans =
                checks.gone().stream()
                        .map(gone -> gone.dependent().rows())
                        .filter(searches::add)
                        .toList();
        Map<Long, PlanNode.ChangedTable> excluding = new TreeMap<>();
        checks.distinct().stream()
                .filter(check -> check.index().isExclusion())
                .forEach(check -> excluding.put(check.constraintOid(), check.table()));
        List<PlanNode.GeneratedColumn> generated =
                excluding.values().stream().flatMap(table -> table.generated().stream()).toList();
        ConstraintChecker.checkQueued(
                Operators.frame(
                        context.withoutDeferral(), PlanCompiler.compile(plans, generated), checks));
    }
}
