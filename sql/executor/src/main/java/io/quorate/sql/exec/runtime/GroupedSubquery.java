package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.LateGroupedPlan;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes and compiles the [GroupedPlan] of a subquery at its first use, and keeps it for all runs
/// of a cached plan. Thread-safe, and compared by identity.
public final class GroupedSubquery {
    /// A plan with its expressions.
    private record Compiled(GroupedPlan plan, Evaluators evaluators) {}

    /// Names the plan in the frame of a statement.
    private record PlanKey(GroupedSubquery subquery) {}

    private final LateGroupedPlan late;
    private final List<CommonTable.Key> outerTables;
    private final Function<GroupedPlan, Evaluators> compiler;

    /// Sessions that plan at the same time get equivalent results, and either stays.
    private volatile @Nullable Compiled compiled;

    public GroupedSubquery(LateGroupedPlan late, Function<GroupedPlan, Evaluators> compiler) {
        this.late = late;
        this.compiler = compiler;
        outerTables = late.outerTables().stream().map(CommonTable.Key::new).toList();
    }

    LateGroupedPlan late() {
        return late;
    }

    List<CommonTable.Key> outerTables() {
        return outerTables;
    }

    /// Returns the plan, and adds its expressions to those of the frame's run. A run always gets
    /// the same plan.
    GroupedPlan planFor(Frame frame) {
        return frame.statement()
                .kept(
                        new PlanKey(this),
                        () -> {
                            Compiled known = compiled();
                            frame.run().addBatched(known.evaluators());
                            return known.plan();
                        });
    }

    private Compiled compiled() {
        Compiled known = compiled;
        if (known == null) {
            GroupedPlan plan = late.planner().get();
            known = new Compiled(plan, compiler.apply(plan));
            // After a cancel, constants may be left unfolded, and such a plan must not be kept.
            Cancellation.check();
            compiled = known;
        }
        return known;
    }
}
