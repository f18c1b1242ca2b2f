package io.quorate.labs.timeline;

import java.util.List;

/// One step of a timeline. A message is a step when it arrives, or when it is sent if it never does.
///
/// @param sentNanos equal to `nanos`, except for a message that has arrived
/// @param repeats how many later equal messages were left out
/// @param nodes the state after the step
public record Step(
        Action action,
        long sentNanos,
        long nanos,
        boolean isLost,
        int repeats,
        List<NodeState> nodes) {
    public enum Kind {
        /// The heading of a part.
        PART,
        /// Prose for the reader. All other kinds are things that happened.
        EXPLANATION,
        /// A moment at which the text shows the logs too.
        LOGS,
        EVENT,
        /// What the lab does to the cluster.
        FAULT,
        FAILED_CHECK,
        STATEMENT,
        RESULT,
        REQUEST,
        REPLY,
        RAFT;

        boolean isMessage() {
            return this == REQUEST || this == REPLY || this == RAFT;
        }
    }

    /// @param from a node or a client; empty for a step of the whole lab
    /// @param to equal to `from` unless something travels
    /// @param isDetail whether only the page has it
    public record Action(Kind kind, String from, String to, String text, boolean isDetail) {}

    Step with(List<NodeState> later) {
        return new Step(action, sentNanos, nanos, isLost, repeats, later);
    }

    Step repeated() {
        return new Step(action, sentNanos, nanos, isLost, repeats + 1, nodes);
    }
}
