package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NodeTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores for how long scheduled work pauses after CANCEL JOB, under `jp`. Each row expires,
/// so that work which is never due again leaves nothing behind.
final class JobStore {
    private static final KeyRange ROWS = KeyRange.prefix(ByteSlice.utf8("j"));
    private static final int ATTEMPTS_MAX = 5;
    private static final Codec<Row> CODEC = Codecs.versioned(1, Row.class);
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false, false, 0);

    private final NodeTransactions transactions;

    /// @param expiryMillis by the oracle's time
    /// @param owner always 0
    /// @param content always empty
    record Row(long expiryMillis, @Fixed long owner, ByteSlice content) {}

    JobStore(NodeTransactions transactions) {
        this.transactions = transactions;
    }

    Duration pauseLeft(String key) {
        return call(transaction -> {
            Row row = read(transaction, pauseKey(key));
            return Duration.ofMillis(
                    row == null
                            ? 0
                            : Math.max(0, row.expiryMillis() - transaction.start().millis()));
        });
    }

    void pause(String key, Duration duration) {
        run(transaction -> {
            deleteExpired(transaction);
            Row row =
                    new Row(transaction.start().millis() + duration.toMillis(), 0, ByteSlice.EMPTY);
            transaction.statement().put(pauseKey(key), Codecs.encode(CODEC, row));
        });
    }

    private static void deleteExpired(InternalTransaction transaction) {
        List<ByteSlice> expired = new ArrayList<>();
        try (Transaction.RowCursor rows = transaction.statement().scan(ROWS, false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                if (Codecs.decode(CODEC, row.value()).expiryMillis()
                        < transaction.start().millis()) {
                    expired.add(row.key());
                }
            }
        }
        expired.forEach(transaction.statement()::delete);
    }

    private static @Nullable Row read(InternalTransaction transaction, ByteSlice key) {
        ByteSlice value = transaction.statement().get(key);
        return value == null ? null : Codecs.decode(CODEC, value);
    }

    private static ByteSlice pauseKey(String key) {
        return ByteSlice.utf8("jp" + key);
    }

    private void run(Consumer<InternalTransaction> body) {
        call(transaction -> {
            body.accept(transaction);
            return true;
        });
    }

    /// Runs an idempotent transaction, again after a conflict or an unknown outcome.
    private <T> T call(Function<InternalTransaction, T> body) {
        for (int attempt = 1; ; attempt++) {
            InternalTransaction transaction = transactions.begin(OPTIONS);
            try {
                T result = body.apply(transaction);
                if (transaction.hasWrites()) {
                    transaction.commit(Timestamp.MAX);
                }
                return result;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                        && !error.sqlState().equals(ErrorCode.SERIALIZATION_FAILURE.sqlState())) {
                    throw error;
                }
                if (attempt == ATTEMPTS_MAX) {
                    throw new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW,
                            "could not store the state of a job",
                            error);
                }
            } finally {
                transaction.rollback();
            }
            Cancellation.check();
        }
    }
}
