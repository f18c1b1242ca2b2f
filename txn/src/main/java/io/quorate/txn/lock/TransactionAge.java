package io.quorate.txn.lock;

import io.quorate.common.env.Clock;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.function.BooleanSupplier;

/// How long a transaction has been running.
///
/// @param startNanos when `start` was drawn, by this node's clock
/// @param hasExpired whether its hold on garbage collection has exceeded the limit
public record TransactionAge(
        TimestampOracle oracle,
        Clock clock,
        Timestamp start,
        long startNanos,
        BooleanSupplier hasExpired) {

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

    /// Such a transaction cannot commit. A jump of the oracle does not count.
    public boolean isOverLimit() {
        return hasExpired.getAsBoolean();
    }
}
