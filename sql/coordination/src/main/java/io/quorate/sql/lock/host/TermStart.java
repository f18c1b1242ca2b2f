package io.quorate.sql.lock.host;

import org.jspecify.annotations.Nullable;

/// Remembers the first report that a node has handled in its latest term as the host. Thread-safe.
///
/// Inherited leases run from that moment. The hosts of all spaces share it, because the first report
/// of advisory locks may come hours later, and should not then wait a whole lease for a dead node.
public final class TermStart {
    private long term;
    private LockTable.@Nullable Now start;

    /// Returns the first moment that was given for a term, or `now` if a later term has begun.
    synchronized LockTable.Now of(long term, LockTable.Now now) {
        if (start == null || term > this.term) {
            this.term = term;
            start = now;
        }
        return term == this.term ? start : now;
    }
}
