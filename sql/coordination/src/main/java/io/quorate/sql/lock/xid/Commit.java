package io.quorate.sql.lock.xid;

import io.quorate.tso.api.Timestamp;

/// A transaction that has ended, and that snapshots before its commit still list. Ordered by that commit.
///
/// @param latest the commit timestamp, or its limit if the outcome is unknown
record Commit(Timestamp latest, long id) implements Comparable<Commit> {
    /// One that every snapshot lists which lists either.
    Commit covering(Commit other) {
        return new Commit(Timestamp.max(latest, other.latest), Math.min(id, other.id));
    }

    @Override
    public int compareTo(Commit other) {
        int order = latest.compareTo(other.latest);
        return order != 0 ? order : Long.compare(id, other.id);
    }
}
