package io.quorate.sql.function;

import java.util.List;

/// What functions ask of the calling session's locks.
public interface LockCalls {
    /// @param isPair whether the key was given as two integers
    record Advisory(long key, boolean isPair, boolean isShared) {}

    /// @param forTransaction otherwise until it is unlocked or the session ends
    void lock(Advisory lock, boolean forTransaction);

    boolean tryLock(Advisory lock, boolean forTransaction);

    /// False, and a warning, if the session does not hold it.
    boolean unlock(Advisory lock);

    void unlockAll();

    /// The process ids of the sessions that a session of the cluster waits for.
    List<Integer> blockingSessions(int processId);
}
