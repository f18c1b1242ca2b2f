package io.quorate.sql.exec;

import io.quorate.common.check.Check;
import java.util.IdentityHashMap;

/// The compiled forms of a plan's expressions. Immutable, and shared by all runs of the plan.
final class Evaluators {
    private final IdentityHashMap<Scalar, Evaluator> compiled;

    /// @param compiled must not be changed afterwards
    Evaluators(IdentityHashMap<Scalar, Evaluator> compiled) {
        this.compiled = compiled;
    }

    Evaluator of(Scalar scalar) {
        return Check.present(
                compiled.get(scalar), "a plan's expressions are compiled before it runs");
    }
}
