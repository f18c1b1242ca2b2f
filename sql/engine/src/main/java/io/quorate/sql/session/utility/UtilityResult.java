package io.quorate.sql.session.utility;

import io.quorate.sql.api.Portal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What came of a statement without a plan.
sealed interface UtilityResult {
    record Done(String tag) implements UtilityResult {}

    record Rows(List<@Nullable Object[]> rows, String tag) implements UtilityResult {}

    /// EXECUTE and FETCH: the rows come from another portal.
    record Delegated(Portal portal) implements UtilityResult {}

    /// The data follows, in either direction.
    record Copy(Portal.Outcome outcome) implements UtilityResult {}
}
