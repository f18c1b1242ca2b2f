package io.quorate.common.error;

import org.jspecify.annotations.Nullable;

/// Why work has to begin again. The reason travels with an error to the code that can repeat the work. The error's code and
/// message are only for the client, which gets them if no caller can. A reason never leaves its node.
public enum Restart {
    /// A row has changed since the statement's snapshot. The statement runs again at a new one.
    NEWER_ROW(ErrorCode.NEWER_ROW),

    /// A table has changed since the statement was planned. It runs again under a new plan.
    STALE_PLAN(ErrorCode.SERIALIZATION_FAILURE),

    /// A row of a COPY belongs to a partition that has changed. The earlier rows cannot be read again, so only this row is
    /// repeated under a new plan.
    STALE_PARTITION(ErrorCode.SERIALIZATION_FAILURE),

    /// A schema change has outdated what a DDL statement looked up. It runs again on the newest catalog, and keeps its locks.
    STALE_CATALOG(ErrorCode.SERIALIZATION_FAILURE),

    /// A function is about to write for a statement that was to commit by itself. That runs again in the session's transaction.
    NEEDS_SESSION_TRANSACTION(ErrorCode.SERIALIZATION_FAILURE),

    /// A forwarded statement needs something that only the client's own session has. It runs again on the gateway.
    NEEDS_GATEWAY(ErrorCode.FEATURE_NOT_SUPPORTED),
    /// The routines of a client's statement use keys that another node leads. It is undone, and forwarded there.
    NEEDS_LEADER(ErrorCode.SERIALIZATION_FAILURE),

    /// An expression asks for the session where there is none, as in a region or a task. The session evaluates it instead.
    NEEDS_SESSION(ErrorCode.FEATURE_NOT_SUPPORTED);

    private final ErrorCode code;

    Restart(ErrorCode code) {
        this.code = code;
    }

    /// Null for an ordinary error.
    public static @Nullable Restart of(QuorateException error) {
        return error.restart();
    }

    /// Whether the statement can succeed in the same transaction, with a new snapshot and a plan that is valid there.
    public static boolean needsNewSnapshot(QuorateException error) {
        Restart reason = of(error);
        return reason == NEWER_ROW || reason == STALE_PLAN;
    }

    /// An error with this reason, for a restart that always takes place.
    public QuorateException error() {
        return error("the statement has to run again (" + this + ")");
    }

    public QuorateException error(String message) {
        return mark(new QuorateException(code, message));
    }

    /// Gives this reason to a new error, and returns it.
    public QuorateException mark(QuorateException error) {
        error.setRestart(this);
        return error;
    }
}
