package io.quorate.sql.lock.node;

import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import org.jspecify.annotations.Nullable;

/// A session's hold on a lock, or its request for it. The mutable fields are guarded by the mutex of [NodeClaims].
public final class LocalClaim {
    final long id;

    /// Changes only while the claim is a reservation.
    volatile Owner owner;

    Claim.State state;

    /// Whether the host has to know of it.
    boolean isShared;

    long requestedMillis;

    /// When a reservation was granted or last put back, by the node's boot clock.
    long idleSinceNanos;

    private final LockTag tag;
    private final TableLockMode mode;
    private final LockLease lease;
    private final @Nullable Promise<Outcome> outcome;

    /// The session that a claim belongs to.
    public interface Owner {
        int processId();

        /// Its advisory locks are about to be granted to others. From any thread, perhaps several times.
        void advisoryLocksLost();
    }

    public enum Outcome {
        GRANTED,
        REFUSED,
        /// The lease ended first.
        LOST
    }

    LocalClaim(
            long id,
            Owner owner,
            LockTag tag,
            TableLockMode mode,
            Claim.State state,
            LockLease lease) {
        this.id = id;
        this.owner = owner;
        this.tag = tag;
        this.mode = mode;
        this.state = state;
        this.lease = lease;
        this.outcome = state == Claim.State.HELD ? null : new Promise<>();
    }

    public LockTag tag() {
        return tag;
    }

    public TableLockMode mode() {
        return mode;
    }

    public LockLease lease() {
        return lease;
    }

    /// Whether the node granted it by itself.
    public boolean isLocal() {
        return outcome == null;
    }

    public Promise<Outcome> outcome() {
        return Check.present(outcome, "only a request to the host has an outcome");
    }

    Claim reported(boolean isReservation) {
        return new Claim(id, isReservation ? Claim.RESERVED : owner.processId(), mode, state);
    }
}
