package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.time.Duration;
import java.util.function.Function;

/// Stores for how long scheduled work pauses after CANCEL JOB, under `jp`. Each row expires,
/// so that work which is never due again leaves nothing behind.
final class JobStore {
    private static final RecordTable<Row> TABLE =
            new RecordTable<>(ByteSlice.utf8("jp"), Codecs.versioned(1, Row.class));
    private static final int ATTEMPTS_MAX = 5;

    private final OwnTransactions transactions;

    /// @param expiryMillis by the oracle's time
    /// @param owner always 0
    /// @param content always empty
    record Row(long expiryMillis, @Fixed long owner, ByteSlice content) {}

    JobStore(TransactionManager transactions) {
        this.transactions =
                new OwnTransactions(transactions).retrying(ATTEMPTS_MAX, JobStore::isRetried);
    }

    Duration pauseLeft(String key) {
        return call(transaction -> {
            Row row = TABLE.row(key).read(transaction);
            return Duration.ofMillis(
                    row == null
                            ? 0
                            : Math.max(0, row.expiryMillis() - transaction.start().millis()));
        });
    }

    void pause(String key, Duration duration) {
        call(transaction -> {
            long nowMillis = transaction.start().millis();
            TABLE.deleteIf(transaction, (_, row) -> row.expiryMillis() < nowMillis);
            Row row = new Row(nowMillis + duration.toMillis(), 0, ByteSlice.EMPTY);
            TABLE.row(key).write(transaction, row);
            return row;
        });
    }

    /// Runs an idempotent transaction, again after a conflict or an unknown outcome.
    private <T> T call(Function<Transaction, T> body) {
        try {
            return transactions.call(body);
        } catch (QuorateException error) {
            if (isRetried(error)) {
                throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW, "could not store the state of a job", error);
            }
            throw error;
        }
    }

    private static boolean isRetried(QuorateException error) {
        return OwnTransactions.isConflict(error)
                || error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN;
    }
}
