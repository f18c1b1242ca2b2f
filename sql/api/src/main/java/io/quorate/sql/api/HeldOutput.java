package io.quorate.sql.api;

/// The output that a session's client has yet to send.
///
/// A row lock can be granted on a commit that is not yet durable. What a statement computes from
/// such a row is *held*: the client keeps it until [Session#settle] has returned. So a transaction
/// that commits before its rows are sent does not wait for them. All calls come from the session's
/// thread.
public interface HeldOutput {
    /// Holds all output from now on.
    void hold();

    /// Lets the held output be sent.
    void release();

    /// Drops the held output. An error or a new run of its statement takes its place.
    void discard();
}
