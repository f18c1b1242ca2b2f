package io.quorate.sql.exec.runtime;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;

/// The compiled forms of a plan's expressions. Immutable, and shared by all runs of the plan.
public final class Evaluators {
    private final IdentityHashMap<Scalar, Evaluator> compiled;
    private final IdentityHashMap<LateGroupedPlan, GroupedSubquery> grouped;
    private final Batching batching;
    private final ValueLoads valueLoads;
    private final boolean callsVolatileRoutine;
    private final boolean callsVolatileFunction;
    private final boolean usesSessionState;
    private final Set<PlanNode> rowByRow;

    /// @param compiled must not be changed afterwards, nor `grouped` or `batching`
    public Evaluators(
            IdentityHashMap<Scalar, Evaluator> compiled,
            IdentityHashMap<LateGroupedPlan, GroupedSubquery> grouped,
            Batching batching,
            ValueLoads valueLoads,
            boolean callsVolatileRoutine,
            boolean callsVolatileFunction,
            boolean usesSessionState,
            Set<PlanNode> rowByRow) {
        this.callsVolatileFunction = callsVolatileFunction;
        this.usesSessionState = usesSessionState;
        this.rowByRow = rowByRow;
        this.callsVolatileRoutine = callsVolatileRoutine;
        this.batching = batching;
        this.valueLoads = valueLoads;
        this.compiled = compiled;
        this.grouped = grouped;
    }

    /// Returns whether an expression of the plan calls a function that passes a test.
    public boolean calls(Predicate<Callee> test) {
        for (Scalar scalar : compiled.keySet()) {
            if (Exprs.any(scalar.expr(), each -> Exprs.callsItself(each, test))) {
                return true;
            }
        }
        return false;
    }

    public boolean callsVolatileRoutine() {
        return callsVolatileRoutine;
    }

    /// Whether an expression calls a volatile routine or a volatile built-in function.
    public boolean callsVolatileFunction() {
        return callsVolatileFunction;
    }

    /// Whether it matters when rows are computed: an expression is volatile, or reads a sequence or a setting.
    public boolean dependsOnTiming() {
        return callsVolatileFunction || usesSessionState;
    }

    /// See [Run#goesRowByRow].
    boolean goesRowByRow(PlanNode node) {
        return rowByRow.contains(node);
    }

    ValueLoads valueLoads() {
        return valueLoads;
    }

    Batching batching() {
        return batching;
    }

    /// A copy that also has the expressions of another plan, which are not batched.
    Evaluators with(Evaluators other) {
        return with(other, batching);
    }

    /// A copy that also has the expressions and the batching of another plan. That plan stays
    /// unbatched beside a volatile function, which may change what its later rows read.
    Evaluators withBatched(Evaluators other) {
        return with(other, callsVolatileFunction ? batching : batching.with(other.batching));
    }

    private Evaluators with(Evaluators other, Batching ofBoth) {
        return new Evaluators(
                union(compiled, other.compiled),
                union(grouped, other.grouped),
                ofBoth,
                valueLoads.with(other.valueLoads),
                callsVolatileRoutine || other.callsVolatileRoutine,
                callsVolatileFunction || other.callsVolatileFunction,
                usesSessionState || other.usesSessionState,
                rowByRow);
    }

    /// Returns the entries of two maps. Those of the first win.
    private static <K, V> IdentityHashMap<K, V> union(
            IdentityHashMap<K, V> first, IdentityHashMap<K, V> second) {
        IdentityHashMap<K, V> both = new IdentityHashMap<>(second);
        both.putAll(first);
        return both;
    }

    GroupedSubquery of(LateGroupedPlan late) {
        return Check.present(grouped.get(late), "a plan's subqueries are compiled before it runs");
    }

    Evaluator of(Scalar scalar) {
        return Check.present(
                compiled.get(scalar), "a plan's expressions are compiled before it runs");
    }
}
