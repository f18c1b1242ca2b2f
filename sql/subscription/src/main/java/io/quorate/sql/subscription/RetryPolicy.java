package io.quorate.sql.subscription;

import io.quorate.common.error.QuorateException;
import java.util.List;

/// Decides how a worker goes on after a failure. A batch that lost to a local writer is repeated with locks. One that fails for its
/// data is repeated in ever smaller batches, until all before the failing transaction is applied and that one stands alone.
final class RetryPolicy {
    private static final long DELAY_NANOS_MIN = 100_000_000L;
    private static final long DELAY_NANOS_MAX = 5_000_000_000L;
    private static final long STALL_NANOS_USUAL = 5_000_000_000L;
    private static final int SPLIT = 16;

    /// A transient error is reported once it has come so often in a row.
    private static final int QUIET_FAILURES = 4;

    /// SQLSTATEs, or their classes, that say nothing about the data.
    private static final List<String> TRANSIENT =
            List.of("08", "40", "53100", "53200", "55P03", "57", "72");

    private int failures;
    private int transientFailures;
    private long narrowedUntil;
    private int narrowedTo;
    private boolean locks;
    private volatile long stallNanosMax = STALL_NANOS_USUAL;

    /// The commit position of the last transaction that was lost to a stall.
    private long stalledAt;

    /// The publisher's transactions in the open local one, and the commit position of the last.
    private int transactions;

    private long lastLsn;

    static boolean isTransient(QuorateException error) {
        return TRANSIENT.stream().anyMatch(error.code().sqlState()::startsWith);
    }

    void beginAttempt() {
        transactions = 0;
    }

    void beginTransaction(long lsn) {
        transactions++;
        lastLsn = lsn;
    }

    boolean isBatchFull() {
        return lastLsn <= narrowedUntil && transactions >= narrowedTo;
    }

    /// Once true it stays so, since the local writers probably go on.
    boolean locks() {
        return locks;
    }

    /// How long the applier may make no progress before the stream is closed. For any thread.
    long stallNanosMax() {
        return stallNanosMax;
    }

    /// Allows a longer stall until the open transactions have committed. Otherwise one that is slow by itself, and too large to be
    /// read ahead, would never get through.
    void stalled(long nanos) {
        if (transactions > 0 && nanos > 0) {
            stallNanosMax = Math.max(stallNanosMax, 2 * nanos);
            stalledAt = lastLsn;
        }
    }

    void committed() {
        if (lastLsn >= stalledAt) {
            stallNanosMax = STALL_NANOS_USUAL;
        }
        transactions = 0;
        failures = 0;
        transientFailures = 0;
    }

    /// Returns whether to report the error.
    boolean failed(QuorateException error) {
        failures++;
        if (isTransient(error)) {
            locks |= transactions > 0 && error.code().sqlState().startsWith("40");
            return ++transientFailures >= QUIET_FAILURES;
        }
        transientFailures = 0;
        if (transactions > 0) {
            narrowedUntil = lastLsn;
            narrowedTo = Math.ceilDiv(transactions, SPLIT);
        }
        return transactions <= 1;
    }

    /// The commit position of the transaction that caused a reported error; 0 if none did.
    long culpritOf(QuorateException error) {
        return transactions == 1 && !isTransient(error) ? lastLsn : 0;
    }

    long delayNanos() {
        return Math.min(DELAY_NANOS_MAX, DELAY_NANOS_MIN << Math.clamp(failures - 1L, 0, 10));
    }
}
