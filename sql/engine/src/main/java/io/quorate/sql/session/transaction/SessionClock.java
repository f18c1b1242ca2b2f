package io.quorate.sql.session.transaction;

import io.quorate.common.env.Clock;
import io.quorate.sql.type.datetime.DateTimes;
import org.jspecify.annotations.Nullable;

/// The times that SQL functions show, in microseconds since 2000-01-01 UTC.
public final class SessionClock {
    private static final long MICROS_PER_MILLI = 1000;

    private final Clock clock;
    private boolean hasTransactionTime;
    private long transactionMicros;
    private boolean isFirstStatement;
    private long statementMicros;
    private boolean isInRoutine;
    private long lastTick = Long.MIN_VALUE;

    /// When a forwarded statement was sent, by its gateway's clock.
    private long sentMicros;

    /// When a forwarded statement arrived, by the monotonic clock; null in a client's session.
    private volatile @Nullable Long arrivedNanos;

    public SessionClock(Clock clock) {
        this.clock = clock;
    }

    /// For any thread.
    public long nowMicros() {
        Long arrived = arrivedNanos;
        if (arrived != null) {
            return sentMicros + (clock.nanos() - arrived) / 1_000_000 * MICROS_PER_MILLI;
        }
        return DateTimes.fromWallMillis(clock.wallMillis());
    }

    /// Fixed when it is first asked for, usually while a statement is bound, so the literal `now` and the function agree.
    public long transactionMicros() {
        if (!hasTransactionTime) {
            hasTransactionTime = true;
            transactionMicros = nowMicros();
            isFirstStatement = true;
        }
        return transactionMicros;
    }

    /// Makes readings of the clock strictly increasing.
    public long nextTick(long reading) {
        lastTick = Math.max(lastTick + 1, reading);
        return lastTick;
    }

    public long statementMicros() {
        return statementMicros;
    }

    /// For a statement of the client. The first begins at the same time as its transaction.
    public void beginStatement() {
        if (arrivedNanos != null || isInRoutine) {
            return;
        }
        long begun = transactionMicros();
        statementMicros = isFirstStatement ? begun : nowMicros();
        isFirstStatement = false;
    }

    /// Goes on from the times of a gateway, so that its session sees one clock.
    public void follow(
            long gatewayTransactionMicros, long gatewayStatementMicros, long gatewayNowMicros) {
        hasTransactionTime = true;
        transactionMicros = gatewayTransactionMicros;
        statementMicros = gatewayStatementMicros;
        sentMicros = Math.max(gatewayNowMicros, gatewayTransactionMicros);
        arrivedNanos = clock.nanos();
    }

    /// The statements of a routine have the time of the client's.
    void setInRoutine(boolean isInside) {
        isInRoutine = isInside;
    }

    void endTransaction() {
        hasTransactionTime = false;
    }
}
