package io.quorate.sql.lock.node;

import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;

/// A weak lock that nobody waits for: the node revokes it before it acknowledges a conflicting mark, and when it loses its lease.
/// The host never hears of it.
public final class LockWatch {
    final LockTag tag;
    final TableLockMode mode;

    private final LockLease lease;
    private final Runnable onRevoke;
    private volatile boolean isRevoked;

    LockWatch(LockTag tag, TableLockMode mode, LockLease lease, Runnable onRevoke) {
        this.tag = tag;
        this.mode = mode;
        this.lease = lease;
        this.onRevoke = onRevoke;
    }

    public LockLease lease() {
        return lease;
    }

    public boolean isRevoked() {
        return isRevoked;
    }

    void revoke() {
        isRevoked = true;
        onRevoke.run();
    }
}
