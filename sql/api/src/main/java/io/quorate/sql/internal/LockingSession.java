package io.quorate.sql.internal;

/// A session that can hold locks between its transactions.
public interface LockingSession {
    /// For the session's thread.
    boolean holdsAdvisoryLocks();
}
