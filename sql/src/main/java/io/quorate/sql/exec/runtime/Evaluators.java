package io.quorate.sql.exec.runtime;

import io.quorate.common.check.Check;
import io.quorate.sql.plan.Scalar;
import java.util.IdentityHashMap;

/// The compiled forms of a plan's expressions. Immutable, and shared by all runs of the plan.
public final class Evaluators {
    private final IdentityHashMap<Scalar, Evaluator> compiled;

    /// @param compiled must not be changed afterwards
    public Evaluators(IdentityHashMap<Scalar, Evaluator> compiled) {
        this.compiled = compiled;
    }

    Evaluator of(Scalar scalar) {
        return Check.present(
                compiled.get(scalar), "a plan's expressions are compiled before it runs");
    }
}
