package io.quorate.sql.monitor;

import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What is remembered of one transaction, so that a statement which waited for it can name it. Its session writes it, and any
/// thread reads it.
final class TransactionNote {
    private static final int STATEMENTS_MAX = 12;

    /// Statements that lock no rows are noted only among the first, since they matter only for table and advisory locks.
    private static final int READS_MAX = 4;

    /// Retries and sequences have storage transactions of their own.
    private static final int STARTS_MAX = 4;

    private static final int TEXT_CHARS_MAX = 1_000;

    private final List<StatementKey> statements = new ArrayList<>();

    /// A bit for each of `statements` that wrote or locked rows.
    private int locking;

    private final long[] starts = new long[STARTS_MAX];
    private int startCount;

    /// Null before its first statement.
    private @Nullable Origin origin;

    private long beganNanos;
    private long endedNanos;
    private boolean isEnded;
    private @Nullable String runningSql;

    /// @param owner with the role that may read all of its statements
    synchronized void beginStatement(Origin owner, @Nullable String sql, long nowNanos) {
        if (origin == null) {
            beganNanos = nowNanos;
        }
        origin = owner;
        runningSql = sql;
    }

    /// @param key null for a statement that only controls the transaction
    /// @param start of the storage transaction for which it locked keys; 0 if none
    synchronized void endStatement(@Nullable StatementKey key, boolean writes, long start) {
        runningSql = null;
        if (start != 0 && !hasStart(start)) {
            starts[Math.min(startCount, STARTS_MAX - 1)] = start;
            startCount = Math.min(startCount + 1, STARTS_MAX);
        }
        boolean locks = writes || start != 0;
        if (key != null
                && statements.size() < (locks ? STATEMENTS_MAX : READS_MAX)
                && !statements.contains(key)) {
            locking |= locks ? 1 << statements.size() : 0;
            statements.add(key);
        }
    }

    /// Returns whether another transaction can have waited for it. If not, the note is empty again and serves the next.
    synchronized boolean end(long nowNanos) {
        endedNanos = nowNanos;
        runningSql = null;
        isEnded =
                origin != null
                        && (startCount > 0
                                || nowNanos - beganNanos >= RecentTransactions.LONG_NANOS);
        if (!isEnded) {
            origin = null;
            statements.clear();
            locking = 0;
        }
        return isEnded;
    }

    /// 0 if it began after the caller had read the clock.
    synchronized long nanos(long nowNanos) {
        return Math.max(0, (isEnded ? endedNanos : nowNanos) - beganNanos);
    }

    private boolean hasStart(long start) {
        for (long each : starts) {
            if (each == start) {
                return true;
            }
        }
        return false;
    }

    /// Puts this note into `byStart` under each of its start timestamps that is in `wanted`.
    ///
    /// @param wanted start timestamps in ascending order
    synchronized void enterUnder(long[] wanted, Map<Long, TransactionNote> byStart) {
        for (int i = 0; i < startCount; i++) {
            if (Arrays.binarySearch(wanted, starts[i]) >= 0) {
                byStart.put(starts[i], this);
            }
        }
    }

    /// 0 before its first statement.
    synchronized int processId() {
        return origin == null ? 0 : origin.processId();
    }

    /// For how long it has been over; 0 while it is open.
    synchronized long ageNanos(long nowNanos) {
        return isEnded ? nowNanos - endedNanos : 0;
    }

    /// Null if it has no statement.
    ///
    /// @param ofRows whether only the statements that locked rows are of interest
    synchronized LockWait.@Nullable Holder describe(
            StatementTable table, boolean ofRows, long nowNanos) {
        if (origin == null) {
            return null;
        }
        Set<String> texts = new LinkedHashSet<>();
        for (int i = 0; i < statements.size(); i++) {
            String text = table.textOf(statements.get(i));
            if (text != null && (!ofRows || (locking & (1 << i)) != 0)) {
                texts.add(text);
            }
        }
        if (runningSql != null) {
            texts.add(new NormalizedStatement(runningSql).text());
        }
        return new LockWait.Holder(
                origin,
                NormalizedStatement.limit(String.join(";\n", texts), TEXT_CHARS_MAX),
                nanos(nowNanos));
    }
}
