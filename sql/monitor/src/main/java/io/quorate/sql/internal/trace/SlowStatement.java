package io.quorate.sql.internal.trace;

import io.quorate.common.codec.Fixed;
import io.quorate.common.trace.Breakdown;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// One run of a statement that was slow or failed.
///
/// @param startMillis by its gateway's wall clock
/// @param node its gateway
/// @param sqlState null if it succeeded
/// @param nanos at least the sum of the breakdown
/// @param rows returned or changed
/// @param plan empty if it had none, or failed quickly
/// @param traceId null unless its transaction was traced
public record SlowStatement(
        long id,
        long startMillis,
        int node,
        Origin origin,
        @Fixed long queryId,
        String query,
        Stage stage,
        @Nullable String sqlState,
        long nanos,
        long rows,
        Breakdown breakdown,
        String plan,
        @Nullable String traceId,
        List<LockWait> waits) {

    public enum Stage {
        /// Parsing, planning or binding, with no execution after it.
        PREPARE,
        EXECUTE,

        /// The commit of the implicit transaction whose last statement it was.
        COMMIT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Returns the run without the keys of some of its waits.
    public SlowStatement withoutKeys(BiPredicate<Origin, LockWait> isErased) {
        return withWaits(
                waits.stream()
                        .map(wait -> isErased.test(origin, wait) ? wait.withoutKey() : wait)
                        .toList());
    }

    public SlowStatement withWaits(List<LockWait> newWaits) {
        return new SlowStatement(
                id,
                startMillis,
                node,
                origin,
                queryId,
                query,
                stage,
                sqlState,
                nanos,
                rows,
                breakdown,
                plan,
                traceId,
                newWaits);
    }
}
