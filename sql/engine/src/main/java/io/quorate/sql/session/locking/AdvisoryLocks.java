package io.quorate.sql.session.locking;

import io.quorate.sql.function.LockCalls;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.List;
import java.util.function.Consumer;

/// The lock functions of one session.
///
/// @param database the oid of the session's database, to which its advisory locks belong
/// @param warn sends a warning to the client
public record AdvisoryLocks(
        ClusterLocks cluster, SessionLocks locks, long database, Consumer<String> warn)
        implements LockCalls {
    @Override
    public void lock(Advisory lock, boolean forTransaction) {
        locks.lock(tagOf(lock), modeOf(lock), forTransaction ? Scope.TRANSACTION : Scope.SESSION);
    }

    @Override
    public boolean tryLock(Advisory lock, boolean forTransaction) {
        return locks.tryLock(
                tagOf(lock), modeOf(lock), forTransaction ? Scope.TRANSACTION : Scope.SESSION);
    }

    @Override
    public boolean unlock(Advisory lock) {
        boolean wasHeld = locks.unlock(tagOf(lock), modeOf(lock));
        if (!wasHeld) {
            warn.accept("you don't own a lock of type " + modeOf(lock).label());
        }
        return wasHeld;
    }

    @Override
    public void unlockAll() {
        locks.unlockAdvisory();
    }

    @Override
    public List<Integer> blockingSessions(int processId) {
        return cluster.blockingSessions(processId);
    }

    private LockTag tagOf(Advisory lock) {
        return new LockTag.Advisory(database, lock.key(), lock.isPair());
    }

    private static TableLockMode modeOf(Advisory lock) {
        return lock.isShared() ? TableLockMode.SHARE : TableLockMode.EXCLUSIVE;
    }
}
