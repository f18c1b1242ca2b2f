package io.quorate.sql.exec.runtime;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// A function that a change calls may write the same rows.

public final class NestedChanges {
    private NestedChanges() {}

    /// The change has computed its row from a version that is gone.
    ///
    /// @param verb `updated`, `deleted`
    public static QuorateException alreadyModified(String verb) {
        return new QuorateException(
                        ErrorCode.TRIGGERED_DATA_CHANGE_VIOLATION,
                        "tuple to be "
                                + verb
                                + " was already modified by an operation triggered by the current"
                                + " command")
                .withHint(
                        "Consider using an AFTER trigger instead of a BEFORE trigger to propagate"
                                + " changes to other rows.");
    }
}
