package io.quorate.sql.ddl.subscription;

import io.quorate.common.error.QuorateException;
import org.jspecify.annotations.Nullable;

/// The stored state of a subscription. Times are microseconds since 2000.
///
/// @param worker identifies the only worker that may commit
/// @param processId of that worker's session; 0 after a failure
/// @param position all transactions that commit before it are applied; 0 until the slot's position is known
/// @param received how far the worker had read at its last commit
/// @param sourceMicros the publisher's state at this time is applied
/// @param savedMicros the time of the worker's last commit
/// @param failure the last one, until the subscription gets further
public record SubscriptionProgress(
        long worker,
        int processId,
        long position,
        long received,
        long sourceMicros,
        long savedMicros,
        @Nullable Failure failure) {
    /// @param lsn the commit position of the transaction that failed; 0 if none is to blame
    public record Failure(
            String sqlState,
            String message,
            @Nullable String detail,
            @Nullable String context,
            long lsn) {
        private static final int CHARS_MAX = 2_000;

        public static Failure of(QuorateException error, long lsn) {
            String detail = error.detail();
            String context = error.context();
            return new Failure(
                    error.sqlState(),
                    cut(error.message()),
                    detail == null ? null : cut(detail),
                    context == null ? null : cut(context),
                    lsn);
        }

        private static String cut(String text) {
            return text.codePointCount(0, text.length()) <= CHARS_MAX
                    ? text
                    : text.substring(0, text.offsetByCodePoints(0, CHARS_MAX));
        }
    }

    public SubscriptionProgress claimedBy(long newWorker, int newProcessId) {
        return new SubscriptionProgress(
                newWorker, newProcessId, position, received, sourceMicros, savedMicros, failure);
    }

    public SubscriptionProgress advanced(
            long newPosition, long newReceived, long newSourceMicros, long nowMicros) {
        return new SubscriptionProgress(
                worker, processId, newPosition, newReceived, newSourceMicros, nowMicros, null);
    }

    public SubscriptionProgress withFailure(@Nullable Failure newFailure) {
        return new SubscriptionProgress(
                worker,
                newFailure == null ? processId : 0,
                position,
                received,
                sourceMicros,
                savedMicros,
                newFailure);
    }

    public long lagMicros(long nowMicros) {
        return Math.max(0, nowMicros - sourceMicros);
    }
}
