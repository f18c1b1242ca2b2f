package io.quorate.sql.lock.host;

import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.rpc.LockSync.Decision;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import java.util.LinkedHashMap;
import java.util.Map;

/// What the host knows of one lease.
final class Member {
    final Lease lease;

    /// By tag and claim id.
    final Map<LockTag, Map<Long, LockQueue.Entry>> entries = new LinkedHashMap<>();

    /// By claim id, until the node shows that it has heard.
    final Map<Long, Decision> decisions = new LinkedHashMap<>();

    /// Whether [#entries] is all that it holds. False for a lease of an earlier term until it reports.
    boolean isKnown;

    /// Of the last report; 0 before the first of this term.
    long sequence;

    long marksSeen;
    Timestamp until = Timestamp.ZERO;
    long renewedNanos;

    /// Whether the host has noticed its silence, and when.
    boolean isSuspected;

    long suspectedNanos;

    /// It is never renewed again; its locks go once that is replicated.
    boolean isEnding;

    Member(Lease lease) {
        this.lease = lease;
    }
}
