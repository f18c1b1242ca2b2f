package io.quorate.sql.lock.model;

/// A family of locks with a lease of its own on each node.
public enum LockSpace {
    /// Short, since a dead node delays schema changes that long, plus an election if it was the host. Its locks guard only
    /// work inside the database, which the commit checks, so a late renewal loses nothing unless the host has revoked the
    /// lease meanwhile.
    TABLES(0, 2_500, 2_000),

    /// Long enough for an election. Its locks may guard work outside the database, so their sessions are ended before
    /// the host can revoke the lease.
    ADVISORY(1, 8_000, 6_500);

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final int code;
    private final long leaseMillis;
    private final long trustedMillis;

    LockSpace(int code, long leaseMillis, long trustedMillis) {
        this.code = code;
        this.leaseMillis = leaseMillis;
        this.trustedMillis = trustedMillis;
    }

    /// Stored with the leases and sent between nodes.
    public int code() {
        return code;
    }

    public long leaseMillis() {
        return leaseMillis;
    }

    public long leaseNanos() {
        return leaseMillis * NANOS_PER_MILLI;
    }

    /// How long a node relies on a renewal, from when it asked for it.
    public long trustedNanos() {
        return trustedMillis * NANOS_PER_MILLI;
    }
}
