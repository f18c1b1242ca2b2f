package io.quorate.sql.session.plancache;

import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.ShortScan;
import java.lang.ref.WeakReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which plan a run of a prepared statement gets: the generic one, good for all values of its parameters,
/// or a custom one, made for the values of this run.
///
/// As in PostgreSQL the first five runs have custom plans. From then on the generic plan is taken if it
/// costs less than those did on average, their making included. Where no value can change the plan, which
/// PostgreSQL does not ask, the generic one is taken from the start: it is there, since a statement is
/// planned when it is prepared. It is also taken where the values make it a [ShortScan].
public final class PlanChoice {
    private static final String AUTO = "auto";
    private static final String CUSTOM = "force_custom_plan";

    /// What `plan_cache_mode` can be.

    private static final int CUSTOM_FIRST = 5;

    private long genericRuns;
    private CustomRuns customRuns = CustomRuns.NONE;

    /// What is known of the generic plan that was chosen from last.
    private @Nullable Judgement judgement;

    /// The runs that had custom plans.
    ///
    /// @param cost of all those plans and their making
    public record CustomRuns(long count, double cost) {
        public static final CustomRuns NONE = new CustomRuns(0, 0);

        CustomRuns plus(CustomRuns other) {
            return new CustomRuns(count + other.count, cost + other.cost);
        }

        public CustomRuns since(CustomRuns earlier) {
            return new CustomRuns(count - earlier.count, cost - earlier.cost);
        }
    }

    /// Does not keep a plan alive that its statement has dropped.
    private record Judgement(
            WeakReference<CompiledPlan> generic, boolean dependsOnValues, double cost) {
        Judgement(CompiledPlan generic) {
            this(
                    new WeakReference<>(generic),
                    generic.physical().dependsOnValues(),
                    generic.physical().planning().cost());
        }
    }

    /// @param mode the value of `plan_cache_mode`
    /// @param generic made without the values
    /// @param custom makes a plan for them
    public CompiledPlan choose(
            String mode,
            CompiledPlan generic,
            @Nullable Object[] values,
            Supplier<CompiledPlan> custom) {
        if (generic.physical().parameterTypes().isEmpty() || !wantsCustom(mode, generic, values)) {
            genericRuns++;
            return generic;
        }
        CompiledPlan plan = custom.get();
        double cost = plan.physical().planning().cost() + Planner.costOfMaking(plan.physical());
        customRuns = customRuns.plus(new CustomRuns(1, cost));
        return plan;
    }

    private boolean wantsCustom(String mode, CompiledPlan generic, @Nullable Object[] values) {
        if (!mode.equals(AUTO)) {
            return mode.equals(CUSTOM);
        }
        Judgement known = judgement;
        if (known == null || known.generic().get() != generic) {
            known = new Judgement(generic);
            judgement = known;
        }
        return known.dependsOnValues()
                && (customRuns.count() < CUSTOM_FIRST
                        || known.cost() >= customRuns.cost() / customRuns.count()
                        || ShortScan.searchesTerms(generic.physical()))
                && !ShortScan.serves(generic.physical(), values);
    }

    /// Has a delegate, which serves many sessions, choose as the gateway's statement would.
    public void continueFrom(CustomRuns atGateway) {
        customRuns = atGateway;
    }

    /// Counts one run on a delegate, which added these to its custom runs.
    public void countForwarded(CustomRuns added) {
        if (added.count() == 0) {
            genericRuns++;
        } else {
            customRuns = customRuns.plus(added);
        }
    }

    /// How many runs had the generic plan.
    public long genericRuns() {
        return genericRuns;
    }

    public CustomRuns customRuns() {
        return customRuns;
    }
}
