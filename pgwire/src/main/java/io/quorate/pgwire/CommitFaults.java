package io.quorate.pgwire;

/// Failures that a test injects into the commits of clients. Asked by any session's thread, once for each
/// transaction that has written.
public interface CommitFaults {
    CommitFaults NONE = new CommitFaults() {};

    /// Whether a transaction block fails with 40001 instead of committing.
    default boolean conflicts() {
        return false;
    }

    /// Whether the connection breaks between a commit and its reply.
    default boolean losesReply() {
        return false;
    }
}
