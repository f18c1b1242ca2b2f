package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import org.jspecify.annotations.Nullable;

/// Describes the requests of the commit protocol that concern table rows.
final class CommitMessages {
    private static final ByteSlice ROWS = ByteSlice.utf8("t");

    private CommitMessages() {}

    /// A request with its answer; null for other traffic, such as reads and redirects.
    static @Nullable String describe(Object request, Object reply) {
        if (!(reply instanceof RegionReply.Answer answer)) {
            return null;
        }
        if (answer.error() instanceof KeyError.Locked locked && isRow(locked.lock().primary())) {
            return "read: the row is locked";
        }
        String asked =
                switch (request) {
                    case RegionRequest.Prewrite prewrite when isRow(prewrite.primary()) ->
                            prewrite.onePhase()
                                    ? "one-phase commit"
                                    : hasPrimary(prewrite)
                                            ? "prewrite the primary key"
                                            : "prewrite a secondary key";
                    case RegionRequest.Commit commit when isRow(commit.keys().getFirst()) ->
                            "commit";
                    case RegionRequest.Rollback rollback when isRow(rollback.keys().getFirst()) ->
                            "roll back";
                    case RegionRequest.CheckTxnStatus check when isRow(check.primary()) ->
                            "status of the primary key?";
                    case RegionRequest.ResolveLock resolve when isRow(resolve.keys().getFirst()) ->
                            resolve.commit() == null
                                    ? "roll the lock back"
                                    : "roll the lock forward";
                    case RegionRequest.ResolveRange resolve ->
                            resolve.commit() == null
                                    ? "roll its other locks in the region back"
                                    : "roll its other locks in the region forward";
                    default -> null;
                };
        return asked == null ? null : asked + ": " + outcome(answer);
    }

    static boolean isRow(ByteSlice key) {
        return key.startsWith(ROWS);
    }

    private static boolean hasPrimary(RegionRequest.Prewrite prewrite) {
        return prewrite.mutations().stream()
                .anyMatch(mutation -> mutation.key().equals(prewrite.primary()));
    }

    private static String outcome(RegionReply.Answer answer) {
        KeyError error = answer.error();
        if (error != null) {
            return error instanceof KeyError.Committed committed
                    ? "already committed at " + committed.commit()
                    : error.getClass().getSimpleName();
        }
        return switch (answer) {
            case RegionReply.Prewritten prewritten ->
                    prewritten.committedAt() == null
                            ? "locked"
                            : "committed at " + prewritten.committedAt();
            case RegionReply.Status status ->
                    switch (status.status()) {
                        case TxnStatus.Committed committed -> "committed at " + committed.commit();
                        case TxnStatus.RolledBack _ -> "expired and rolled back";
                        case null, default -> "undecided";
                    };
            default -> "done";
        };
    }
}
