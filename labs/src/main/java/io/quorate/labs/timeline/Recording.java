package io.quorate.labs.timeline;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One run of a lab.
///
/// @param isModel whether the nodes are a model of a protocol that Quorate does not use
/// @param rule the safety rule that the lab is about, if any
/// @param checks whether each claim held
public record Recording(
        String lab,
        String title,
        long seed,
        boolean isModel,
        @Nullable String rule,
        boolean isRuleOff,
        List<Step> steps,
        Map<String, Boolean> checks) {
    public boolean passed() {
        return !checks.isEmpty() && !checks.containsValue(false);
    }
}
