package io.quorate.sql.changelog;

import io.quorate.tso.api.Timestamp;

/// Positions in the change log. Each millisecond of the oracle's time has 2^21 of them. Millisecond `m` holds the commits
/// after the timestamp `(m, 0)` and up to `(m + 1, 0)`, so its first position corresponds to a snapshot.
public final class Lsn {
    private static final int BITS = 21;

    static final long PER_MILLI = 1L << BITS;

    private Lsn() {}

    /// The first position of a millisecond, which no change has.
    public static long of(long millis) {
        return millis << BITS;
    }

    public static long millisOf(long lsn) {
        return lsn >>> BITS;
    }

    /// The snapshot that sees the commits before the position's millisecond, and no others.
    public static Timestamp snapshotOf(long lsn) {
        return Timestamp.of(millisOf(lsn), 0);
    }

    static long millisOfCommit(Timestamp commit) {
        return new Timestamp(commit.value() - 1).millis();
    }
}
