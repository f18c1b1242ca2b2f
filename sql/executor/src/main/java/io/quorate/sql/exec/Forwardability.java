package io.quorate.sql.exec;

import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.cast.TypedLiteral;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Whether a plan's statement may run on another node, and is worth sending there.
public final class Forwardability {
    /// In rows read. A longer statement gains nothing from saving a few round trips.
    private static final double COST_MAX = 200_000;

    private static final double ROWS_MAX = 10_000;

    /// How many runs stay on the gateway after a refusal, at most.
    private static final int PAUSE_MAX = 1_024;

    private final boolean isSuited;
    private final AtomicInteger pausedRuns = new AtomicInteger();
    private volatile int pause = 1;
    private volatile List<TypedLiteral> literals = List.of();
    private volatile NestedTables nested = NestedTables.NONE;
    private volatile boolean hasRunStatements;

    Forwardability(PhysicalPlan plan) {
        isSuited =
                !plan.access().readsSystemViews()
                        && plan.planning().cost() <= COST_MAX
                        && plan.root().rows() <= ROWS_MAX
                        && !hasStages(plan.root());
    }

    private static boolean hasStages(PlanNode node) {
        return node instanceof PlanNode.Staged
                || PhysicalPlan.partsOf(node).stream().anyMatch(Forwardability::hasStages);
    }

    /// @param typed the plan's constants that were read with the session's settings or clock
    public void setLiterals(List<TypedLiteral> typed) {
        literals = typed;
    }

    List<TypedLiteral> literals() {
        return literals;
    }

    /// Whether the statement's text still stands for the plan's constants.
    public boolean readsAlike(SessionFormat format) {
        for (TypedLiteral literal : literals) {
            if (!literal.readsAlike(format)) {
                return false;
            }
        }
        return true;
    }

    /// Whether a delegate can run the plan, and soon enough.
    public boolean isSuited() {
        return isSuited;
    }

    /// Those of the last run on this node, as a guess for the next.
    public NestedTables nested() {
        return nested;
    }

    public void noteNested(NestedTables used) {
        if (nested.equals(used)) {
            return;
        }
        nested = used;
        if (!hasRunStatements) {
            // So far it was sent without these tables, which explains its refusals.
            hasRunStatements = true;
            pausedRuns.set(0);
        }
    }

    /// Whether this run should be forwarded; counts it.
    public boolean claimRun(SessionFormat format) {
        return isSuited
                && readsAlike(format)
                && !(pausedRuns.get() > 0 && pausedRuns.getAndDecrement() > 0);
    }

    /// The statement needed its session, or was too large. That is likely to happen again.
    public void noteRefusal() {
        int runs = Math.min(4 * pause, PAUSE_MAX);
        pause = runs;
        pausedRuns.set(runs);
    }

    public void noteSuccess() {
        if (pause > 1) {
            pause = 1;
        }
    }
}
