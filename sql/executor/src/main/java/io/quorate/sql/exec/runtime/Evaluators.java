package io.quorate.sql.exec.runtime;

import io.quorate.common.check.Check;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.IdentityHashMap;
import java.util.Set;

/// The compiled forms of a plan's expressions. Immutable, and shared by all runs of the plan.
public final class Evaluators {
    private final IdentityHashMap<Scalar, Evaluator> compiled;
    private final Batching batching;
    private final boolean callsVolatileRoutine;
    private final boolean dependsOnTiming;
    private final Set<PlanNode> rowByRow;

    /// @param compiled must not be changed afterwards, nor `batching`
    public Evaluators(
            IdentityHashMap<Scalar, Evaluator> compiled,
            Batching batching,
            boolean callsVolatileRoutine,
            boolean dependsOnTiming,
            Set<PlanNode> rowByRow) {
        this.dependsOnTiming = dependsOnTiming;
        this.rowByRow = rowByRow;
        this.callsVolatileRoutine = callsVolatileRoutine;
        this.batching = batching;
        this.compiled = compiled;
    }

    public boolean callsVolatileRoutine() {
        return callsVolatileRoutine;
    }

    /// Whether it matters when rows are computed: an expression is volatile, or reads a sequence or a setting.
    public boolean dependsOnTiming() {
        return dependsOnTiming;
    }

    /// See [Run#goesRowByRow].
    boolean goesRowByRow(PlanNode node) {
        return rowByRow.contains(node);
    }

    Batching batching() {
        return batching;
    }

    /// A copy that also has the expressions of another plan, which are not batched.
    Evaluators with(Evaluators other) {
        IdentityHashMap<Scalar, Evaluator> both = new IdentityHashMap<>(other.compiled);
        both.putAll(compiled);
        return new Evaluators(
                both,
                batching,
                callsVolatileRoutine || other.callsVolatileRoutine,
                dependsOnTiming || other.dependsOnTiming,
                rowByRow);
    }

    Evaluator of(Scalar scalar) {
        return Check.present(
                compiled.get(scalar), "a plan's expressions are compiled before it runs");
    }
}
