package io.quorate.sql.lock.node;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;

/// A node's lease in one space. Written under the mutex of [NodeClaims], read by any thread.
public final class LockLease {
    final long id;
    volatile Timestamp until = Timestamp.ZERO;

    /// By [io.quorate.common.env.Clock#bootNanos].
    volatile long trustedUntilNanos;

    volatile boolean isLost;

    LockLease(long id) {
        this.id = id;
    }

    /// The timestamp at which the host granted it.
    public long id() {
        return id;
    }

    /// The last timestamp at which a holder of its locks may commit.
    public Timestamp until() {
        return until;
    }

    /// Whether its locks may have been granted to others.
    public boolean isLost() {
        return isLost;
    }

    /// The error of a transaction whose locks were under a lost lease.
    public static QuorateException lostError() {
        return new QuorateException(
                        ErrorCode.SERIALIZATION_FAILURE, "the transaction has lost its locks")
                .withDetail("This node could not renew its lock lease in time.")
                .withHint("Run the transaction again.");
    }

    /// Whether the host cannot have revoked it yet.
    public boolean isTrusted(long bootNanos) {
        return !isLost && bootNanos - trustedUntilNanos < 0;
    }
}
