package io.quorate.txn.lock;

import io.quorate.common.env.Clock;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;

/// How long a transaction has been running.
///
/// @param startNanos when `start` was drawn, by this node's clock
public record TransactionAge(
        TimestampOracle oracle, Clock clock, Timestamp start, long startNanos) {
    /// A transaction that runs longer cannot commit.
    public static final long MILLIS_MAX = 3_600_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /// By the oracle's time, in which a lock's TTL is counted. That time may jump, and a node that has drawn no timestamp
    /// lately does not know it, so this is never less than [#elapsedMillis].
    public long millis() {
        return Math.max(oracle.lastSeen().millis() - start.millis(), elapsedMillis());
    }

    /// By this node's monotonic clock.
    public long elapsedMillis() {
        return Math.max(0, (clock.nanos() - startNanos) / NANOS_PER_MILLI);
    }

    /// A jump of the oracle does not count. If garbage collection has followed it, the regions refuse the transaction.
    public boolean isOverLimit() {
        return elapsedMillis() > MILLIS_MAX;
    }
}
