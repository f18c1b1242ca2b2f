package io.quorate.sql.optimize.option;

import com.google.common.collect.Sets;
import java.util.Set;

/// The settings by which a session steers the optimizer. A plan is reused only under equal ones.
///
/// @param joinCollapseLimit the most relations of explicit joins that are ordered together
public record PlanSettings(Set<PlannerRule> disabledRules, int joinCollapseLimit) {
    /// The default of `join_collapse_limit`. It limits nothing, because join ordering bounds its own work.
    public static final int NO_COLLAPSE_LIMIT = 8;

    public static final PlanSettings DEFAULT = new PlanSettings(Set.of(), NO_COLLAPSE_LIMIT);

    public PlanSettings {
        disabledRules = Sets.immutableEnumSet(disabledRules);
        joinCollapseLimit = Math.min(joinCollapseLimit, NO_COLLAPSE_LIMIT);
    }

    /// Returns [#DEFAULT] itself for its values, so that most comparisons are of references.
    public static PlanSettings of(Set<PlannerRule> disabledRules, int joinCollapseLimit) {
        PlanSettings settings = new PlanSettings(disabledRules, joinCollapseLimit);
        return settings.equals(DEFAULT) ? DEFAULT : settings;
    }
}
