package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [recheck][Rel.Recheck] of a plan node. Few runs need it, so its subqueries are planned at its first use. Thread-safe, and
/// compared by identity.
public final class RecheckPlan {
    private final Rel.Recheck bound;
    private final Function<List<Expr>, List<Scalar>> planner;

    /// Sessions that plan it at the same time get equivalent results, and either stays.
    private volatile @Nullable Planned planned;

    /// The expressions of [Rel.Recheck].
    public record Planned(List<Scalar> conditions, List<Scalar> values) {}

    /// @param planner may be called by any thread
    public RecheckPlan(Rel.Recheck bound, Function<List<Expr>, List<Scalar>> planner) {
        this.bound = bound;
        this.planner = planner;
    }

    public List<Rel.Scan> tables() {
        return bound.tables();
    }

    public boolean mayReplaceRestart() {
        return bound.mayReplaceRestart();
    }

    public Planned planned() {
        Planned known = planned;
        if (known == null) {
            known = new Planned(planner.apply(bound.conditions()), planner.apply(bound.values()));
            planned = known;
        }
        return known;
    }
}
