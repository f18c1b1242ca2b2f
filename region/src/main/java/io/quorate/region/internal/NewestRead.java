package io.quorate.region.internal;

import io.quorate.tso.api.Timestamp;

/// The read timestamp of a request for the newest versions, whatever their timestamps.
///
/// It lies after every real timestamp, and carries the last one that the reader has seen. As after an ordinary read at
/// that one, no commit appears at or below it later. Leases rely on this: their holder may commit only up to a timestamp,
/// and its request may still be on the wire when the lease passes on.
public final class NewestRead {

    private static final long FLAG = 1L << 62;

    private NewestRead() {}

    /// @param seen a timestamp from the oracle
    public static Timestamp after(Timestamp seen) {
        return new Timestamp(FLAG | seen.value());
    }

    /// The timestamp at or below which no commit may appear after a read. [Timestamp#MAX] sets no such bound.
    public static Timestamp fenceOf(Timestamp read) {
        return read.equals(Timestamp.MAX) ? Timestamp.ZERO : new Timestamp(read.value() & ~FLAG);
    }
}
