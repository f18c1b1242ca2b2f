package io.quorate.txn.lock;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;

/// The errors of a transaction that lost to another one. They name no key: the client may lack the right to read it.
public final class Conflicts {
    private Conflicts() {}

    /// A row has a version newer than the statement's snapshot. `rerun` where running the statement
    /// again on a new snapshot helps.
    public static QuorateException newerRow(boolean rerun) {
        return conflict("a row was changed by another transaction since it was read", rerun);
    }

    /// Something that a SERIALIZABLE transaction read was changed before its commit. `rerun` as above.
    public static QuorateException readChanged(boolean rerun) {
        return conflict(
                "could not serialize access: another transaction changed what this one read",
                rerun);
    }

    /// A statement would overwrite what a function or trigger inside it has written, without having read that.
    public static QuorateException changedByNested() {
        return new QuorateException(
                ErrorCode.TRIGGERED_DATA_CHANGE_VIOLATION,
                "tuple was already modified by an operation triggered by the current command");
    }

    public static QuorateException lostLock() {
        return rolledBack("a row lock was lost and another transaction took it", false);
    }

    /// The transaction was ended: its locks' time ran out, a region was out of reach, or it stood in a
    /// deadlock. `rerun` as above.
    public static QuorateException rolledBack(String why, boolean rerun) {
        return conflict("the transaction was rolled back: " + why, rerun);
    }

    /// Ends a forwarded statement, which then runs in its root transaction.
    public static QuorateException leafCannotRelease() {
        return new QuorateException(
                ErrorCode.LOCK_NOT_AVAILABLE, "a forwarded statement cannot release row locks");
    }

    private static QuorateException conflict(String message, boolean rerun) {
        QuorateException error =
                rerun
                        ? Restart.NEWER_ROW.error(message)
                        : new QuorateException(ErrorCode.SERIALIZATION_FAILURE, message);
        return error.withHint("Run the transaction again.");
    }
}
