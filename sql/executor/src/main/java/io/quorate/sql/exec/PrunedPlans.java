package io.quorate.sql.exec;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.plan.RuntimePruning;
import io.quorate.sql.type.SessionFormat;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The variants of a generic plan that have only the partitions which some runs need. A run so locks no other partition.
/// They are held softly, since the plan cache does not count them. Thread-safe.
public final class PrunedPlans {
    /// Of all variants, each counting one more than it has tables. Further runs take the generic plan.
    private static final int WEIGHT_MAX = 8_192;

    private record Variants(
            Map<RuntimePruning.Outcome, CompiledPlan> plans, AtomicInteger weight) {}

    private final RuntimePruning pruning;
    private volatile SoftReference<@Nullable Variants> kept = new SoftReference<>(null);

    PrunedPlans(RuntimePruning pruning) {
        this.pruning = pruning;
    }

    /// The variant for one run; null if there is no room for it.
    public @Nullable CompiledPlan find(
            @Nullable Object[] parameters,
            SessionFormat format,
            Function<BoundStatement, CompiledPlan> planning) {
        Variants variants = kept.get();
        if (variants == null) {
            variants = new Variants(new ConcurrentHashMap<>(), new AtomicInteger());
            kept = new SoftReference<>(variants);
        }
        RuntimePruning.Outcome outcome = pruning.chooser().outcome(parameters, format);
        CompiledPlan plan = variants.plans().get(outcome);
        if (plan == null && variants.weight().get() < WEIGHT_MAX) {
            plan = planning.apply(pruning.statement());
            variants.plans().put(outcome, plan);
            variants.weight().addAndGet(1 + outcome.members());
        }
        return plan;
    }
}
