package io.quorate.sql.lock.model;

import io.quorate.tso.api.Timestamp;

/// What the lock service knows of the commits of schema versions. It travels with reports and
/// grants, so that a session need not read the catalog after each lock.
///
/// A version that an earlier holder of a lock has committed is either at most `version`, or was
/// committed by `uncertainUntil`.
///
/// @param version the newest that a node has reported to have committed
/// @param uncertainUntil the last timestamp at which a version may have committed without a report
/// @param everyoneAt no node has, or ever gets again, a lease on a version below this one
public record SchemaHint(long version, Timestamp uncertainUntil, long everyoneAt) {
    public static final SchemaHint NONE = new SchemaHint(0, Timestamp.ZERO, 0);

    public static SchemaHint committed(long version) {
        return new SchemaHint(version, Timestamp.ZERO, 0);
    }

    public static SchemaHint reachedEveryone(long version) {
        return new SchemaHint(version, Timestamp.ZERO, version);
    }

    public static SchemaHint uncertain(Timestamp until) {
        return new SchemaHint(0, until, 0);
    }

    /// Combines two hints into one that is true wherever either is.
    public SchemaHint merge(SchemaHint other) {
        return new SchemaHint(
                Math.max(version, other.version),
                Timestamp.max(uncertainUntil, other.uncertainUntil),
                Math.max(everyoneAt, other.everyoneAt));
    }

    /// Whether a version that was the newest at a timestamp includes all commits of this hint.
    public boolean isCoveredBy(long known, Timestamp newestAt) {
        return known >= version && newestAt.isAfter(uncertainUntil);
    }
}
