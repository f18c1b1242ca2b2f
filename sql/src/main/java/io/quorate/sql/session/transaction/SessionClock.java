package io.quorate.sql.session.transaction;

import io.quorate.common.env.Clock;

/// The times that SQL functions show, in microseconds since 2000-01-01 UTC.
public final class SessionClock {
    private static final long MICROS_PER_MILLI = 1000;

    /// 2000-01-01 in milliseconds since 1970.
    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private final Clock clock;
    private boolean hasTransactionTime;
    private long transactionMicros;
    private boolean isFirstStatement;
    private long statementMicros;

    public SessionClock(Clock clock) {
        this.clock = clock;
    }

    /// For any thread.
    public long nowMicros() {
        return (clock.wallMillis() - EPOCH_MILLIS) * MICROS_PER_MILLI;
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

    public long statementMicros() {
        return statementMicros;
    }

    /// For a statement of the client. The first begins at the same time as its transaction.
    public void beginStatement() {
        long begun = transactionMicros();
        statementMicros = isFirstStatement ? begun : nowMicros();
        isFirstStatement = false;
    }

    void endTransaction() {
        hasTransactionTime = false;
    }
}
