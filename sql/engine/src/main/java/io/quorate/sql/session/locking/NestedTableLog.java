package io.quorate.sql.session.locking;

import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.plan.PhysicalPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects the [NestedTables] of the client's statement, from [#start] to [#end]. For the session's thread.
public final class NestedTableLog {
    /// So many statements tell where a routine should run.
    private static final int RUNS_MAX = 8;

    /// The most plans that are recognized when a loop repeats them.
    private static final int PLANS_MAX = 16;

    private static final Comparator<Lock> ORDER =
            Comparator.comparingLong(Lock::table).thenComparing(Lock::mode);

    private final SortedSet<Long> changed = new TreeSet<>();
    private final SortedSet<Long> scanned = new TreeSet<>();
    private final SortedSet<Lock> locks = new TreeSet<>(ORDER);
    private final List<PlanKeys.Run> runs = new ArrayList<>(0);

    /// The first plans whose tables and locks have been collected.
    private final List<PhysicalPlan> collected = new ArrayList<>(0);

    private @Nullable Consumer<CompiledPlan> listener;
    private boolean isStarted;
    private boolean writes;
    private boolean locksOnDemand;

    /// Null until a statement has run.
    private @Nullable PhysicalPlan last;

    public void start() {
        clear();
        isStarted = true;
    }

    /// Shows a listener each plan before it runs; null for none. The listener may throw.
    public void setListener(@Nullable Consumer<CompiledPlan> next) {
        listener = next;
    }

    /// A routine is about to run this plan.
    public void add(CompiledPlan compiled, @Nullable Object[] parameters) {
        collect(compiled, parameters);
        if (listener != null) {
            listener.accept(compiled);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A loop repeats its plans.
    private void collect(CompiledPlan compiled, @Nullable Object[] parameters) {
        PhysicalPlan plan = compiled.physical();
        if (!isStarted || plan == last) {
            return;
        }
        last = plan;
        if (runs.size() < RUNS_MAX && !compiled.forwardability().keys().isEmpty()) {
            runs.add(new PlanKeys.Run(compiled.forwardability().keys(), parameters));
        }
        for (int i = 0; i < collected.size(); i++) {
            if (collected.get(i) == plan) {
                return;
            }
        }
        if (collected.size() < PLANS_MAX) {
            collected.add(plan);
        }
        writes |= plan.writes();
        plan.changedTables().forEach(table -> changed.add(table.oid()));
        plan.access().scanned().forEach(table -> scanned.add(table.oid()));
        locks.addAll(compiled.locks().all());
        locksOnDemand |= compiled.locks().hasOnDemandMembers();
    }

    /// The first statements on tables so far.
    public List<PlanKeys.Run> runs() {
        return List.copyOf(runs);
    }

    public NestedTables end() {
        NestedTables tables =
                last == null
                        ? NestedTables.NONE
                        : new NestedTables(
                                true,
                                writes,
                                locksOnDemand,
                                List.copyOf(changed),
                                List.copyOf(scanned),
                                List.copyOf(locks));
        clear();
        return tables;
    }

    /// Ends without a result.
    public void clear() {
        isStarted = false;
        if (last != null) {
            last = null;
            writes = false;
            locksOnDemand = false;
            changed.clear();
            scanned.clear();
            locks.clear();
            runs.clear();
            collected.clear();
        }
    }
}
