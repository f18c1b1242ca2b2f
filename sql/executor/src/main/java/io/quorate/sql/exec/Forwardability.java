package io.quorate.sql.exec;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.exec.route.SingleRequest;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.cast.TypedLiteral;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Whether a plan's statement may run on another node, and is worth sending there.
public final class Forwardability {
    /// In rows read. A longer statement gains nothing from saving a few round trips.
    private static final double COST_MAX = 200_000;

    private static final double ROWS_MAX = 10_000;

    /// So many runs stay on the gateway after a refusal.
    public static final int RUNS_AFTER_REFUSAL = 16;

    private final PhysicalPlan plan;
    private final boolean isSuited;
    private final boolean isSingleRequest;
    private final boolean isPlainInsert;
    private final boolean usesReferenceTable;
    private final AtomicInteger skippedRunsLeft = new AtomicInteger();
    private volatile List<TypedLiteral> literals = List.of();
    private volatile NestedTables nested = NestedTables.NONE;

    /// Made when first asked for.
    private volatile @Nullable PlanKeys keys;

    private volatile @Nullable PlanKeys routineKeys;

    Forwardability(PhysicalPlan plan, PlanTriggers triggers) {
        this.plan = plan;
        isSingleRequest = !triggers.exist() && SingleRequest.suffices(plan);
        isPlainInsert = !triggers.exist() && SingleRequest.isPlainInsert(plan);
        usesReferenceTable =
                Stream.concat(plan.access().scanned().stream(), plan.changedTables().stream())
                        .anyMatch(TableDescriptor::isReference);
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
        if (!nested.ranStatements() && used.ranStatements()) {
            // It was sent without these tables, which explains a refusal.
            skippedRunsLeft.set(0);
        }
        if (!nested.equals(used)) {
            nested = used;
        }
    }

    /// Those that the plan itself uses.
    public PlanKeys keys() {
        PlanKeys known = keys;
        if (known == null) {
            known = PlanKeys.of(plan);
            keys = known;
        }
        return known;
    }

    /// Such a table is not among its [#keys].
    public boolean usesReferenceTable() {
        return usesReferenceTable;
    }

    /// Whether it is a query of reference tables alone, which every node can answer.
    public boolean readsOnlyCopies() {
        return usesReferenceTable && !plan.writes() && !nested.ranStatements() && keys().isEmpty();
    }

    /// Of a plan without keys of its own: those of its routines, learned from a run on this node. Null before.
    public @Nullable PlanKeys routineKeys() {
        return routineKeys;
    }

    public void setRoutineKeys(@Nullable PlanKeys learned) {
        routineKeys = learned;
    }

    /// See [SingleRequest].
    public boolean isSingleRequest() {
        return isSingleRequest;
    }

    /// See [SingleRequest#isPlainInsert].
    public boolean isPlainInsert() {
        return isPlainInsert;
    }

    /// Whether its next run stays on the gateway because of a refusal.
    public boolean wasRefusedLately() {
        return skippedRunsLeft.get() > 0;
    }

    /// Whether this run should be forwarded; counts it.
    public boolean claimRun() {
        return !(wasRefusedLately() && skippedRunsLeft.getAndDecrement() > 0);
    }

    /// The statement needed its session, or was too large. That is likely to happen again.
    public void noteRefusal() {
        skippedRunsLeft.set(RUNS_AFTER_REFUSAL);
    }
}
