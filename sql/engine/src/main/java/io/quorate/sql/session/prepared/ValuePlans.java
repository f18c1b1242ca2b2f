package io.quorate.sql.session.prepared;

import io.quorate.common.cache.CacheBudget;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.RuntimePruning;
import io.quorate.sql.plan.ValueDependence;
import io.quorate.sql.session.plancache.PlanSpace;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.value.HeapSize;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the variant of a generic plan for the values of a run, and makes it if the cache has none. Three steps each lead to a
/// variant of the last: for the values that are needed as constants, for the partitions, and for the selectivities. Constants come
/// first because they may change which values choose the partitions.
final class ValuePlans {
    /// For the scan of a partition, which has no expressions of its own in the bound statement.
    private static final int TABLE_BYTES = 2 << 10;

    /// The variants of one plan may fill this fraction of the cache. Beyond it, partitions are pruned only as the plan runs,
    /// and variants for other classes start anew.
    private static final int SHARE_OF_BUDGET = 4;

    private final SessionScope session;
    private final CacheBudget budget;
    private final BiFunction<CompiledPlan, Function<Planner, PhysicalPlan>, CompiledPlan> optimizer;

    private record Key(Object valueClass, StageChoice stages, PlanSettings settings) {}

    /// @param isCustom false if it differs from the generic plan at most in its partitions
    record Chosen(CompiledPlan plan, boolean isCustom) {}

    /// @param optimizer makes a variant of a plan
    ValuePlans(
            SessionScope session,
            CacheBudget budget,
            BiFunction<CompiledPlan, Function<Planner, PhysicalPlan>, CompiledPlan> optimizer) {
        this.session = session;
        this.budget = budget;
        this.optimizer = optimizer;
    }

    Chosen choose(CompiledPlan generic, @Nullable Object[] values) {
        CompiledPlan simplified = simplified(generic, values);
        CompiledPlan pruned = pruned(simplified, values);
        CompiledPlan plan = estimated(pruned, values, pruned != simplified);
        return new Chosen(plan, simplified != generic || plan != pruned);
    }

    /// Repeats the step for constants until it finds nothing new: once `coalesce($1, a) = 0` has become `$1 = 0`, that can be decided too.
    private CompiledPlan simplified(CompiledPlan generic, @Nullable Object[] values) {
        CompiledPlan plan = generic;
        List<?> previous = null;
        while (true) {
            ValueDependence dependence = plan.physical().byConstants();
            List<?> valueClass = dependence == null ? null : dependence.classOf(values);
            if (dependence == null || valueClass == null || valueClass.equals(previous)) {
                return plan;
            }
            plan =
                    variant(
                            plan,
                            valueClass,
                            values,
                            planner -> planner.plan(dependence.statementFor(values)));
            previous = valueClass;
        }
    }

    /// The plan without the partitions that the run does not need, so that it does not lock them.
    CompiledPlan pruned(CompiledPlan plan, @Nullable Object[] values) {
        RuntimePruning pruning = plan.physical().pruning();
        if (pruning == null) {
            return plan;
        }
        SessionFormat format = session.format();
        return variant(
                plan,
                pruning.chooser().outcome(values, format),
                values,
                planner -> planner.planPruned(pruning.statement(), values, format));
    }

    private CompiledPlan estimated(CompiledPlan plan, @Nullable Object[] values, boolean isPruned) {
        ValueDependence dependence = plan.physical().bySelectivity();
        List<?> valueClass = dependence == null ? null : dependence.classOf(values);
        if (dependence == null || valueClass == null) {
            return plan;
        }
        return variant(
                plan,
                valueClass,
                values,
                planner -> {
                    BoundStatement statement = dependence.statementFor(values);
                    return isPruned
                            ? planner.planPruned(statement, values, session.format())
                            : planner.plan(statement);
                });
    }

    private CompiledPlan variant(
            CompiledPlan plan,
            Object valueClass,
            @Nullable Object[] values,
            Function<Planner, PhysicalPlan> planning) {
        Key key = new Key(valueClass, session.stages(), session.planSettings());
        CompiledPlan variant = plan.variants().get(key);
        if (variant != null) {
            return variant;
        }
        boolean hasRoom = plan.variants().bytes() < budget.bytesMax() / SHARE_OF_BUDGET;
        if (!hasRoom && valueClass instanceof RuntimePruning.Outcome) {
            return plan;
        }
        variant = optimizer.apply(plan, planning);
        if (!hasRoom) {
            plan.variants().clear();
        }
        long bytes =
                PlanSpace.planBytes()
                        + HeapSize.of(values)
                        + (long) TABLE_BYTES * variant.physical().access().scanned().size();
        plan.variants().put(key, variant, bytes, budget);
        return variant;
    }
}
