package io.quorate.sql.nested;

import io.quorate.common.bytes.ByteSlice;

/// Sends parts of a procedure that commits to the node that leads their data. A *part* is a command, or some rounds of a loop, within one
/// transaction. It runs in a leaf, and the gateway runs each COMMIT and ROLLBACK itself, so a part that is lost has had no effect.
public interface PartSender {
    sealed interface Reply {}

    /// The part has run on another node, and has left this state.
    record Ran(ByteSlice state) implements Reply {}

    /// The part has had no effect, and has to run here.
    ///
    /// @param isUnsuited whether it needs the session or is too large
    record Returned(boolean isUnsuited) implements Reply {}

    /// Whether a part could be sent now. The other methods require this.
    boolean isAvailable();

    /// Runs a command here. False if its statements were undone instead, because it should be [sent][#send].
    ///
    /// @param movesAtOnce whether an earlier run has shown that it is worth sending
    boolean runUnlessMoved(Runnable command, boolean movesAtOnce);

    /// Whether the last commands show that the next rounds of their loop should be [sent][#send].
    boolean shouldSendRounds(long stateBytes);

    /// Throws the part's error, which has the procedure's line of CONTEXT.
    ///
    /// @param source of the whole procedure
    /// @param state which part to run, and the variables, as the language encodes them
    Reply send(String source, ByteSlice state);
}
