package io.quorate.txn.internal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs short transactions on the cluster's own state, apart from any client's transaction.
///
/// @param isRetried whether an error causes another attempt. The error of the last attempt is thrown
public record OwnTransactions(
        TransactionManager manager,
        TransactionOptions options,
        int attemptsMax,
        Predicate<QuorateException> isRetried) {
    /// Optimistic transactions at REPEATABLE READ, with one attempt each.
    public OwnTransactions(TransactionManager manager) {
        this(manager, Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC);
    }

    public OwnTransactions(TransactionManager manager, Isolation isolation, LockMode mode) {
        this(manager, new TransactionOptions(isolation, mode, false, false, 0), 1, _ -> false);
    }

    public OwnTransactions retrying(int attempts, Predicate<QuorateException> errors) {
        return new OwnTransactions(manager, options, attempts, errors);
    }

    public static boolean isConflict(QuorateException error) {
        return error.sqlState().equals(ErrorCode.SERIALIZATION_FAILURE.sqlState());
    }

    /// Commits what the body wrote.
    public <T extends @Nullable Object> T call(Function<Transaction, T> body) {
        for (int attempt = 1; ; attempt++) {
            Transaction transaction = manager.begin(options);
            try {
                T result = body.apply(transaction);
                if (transaction.hasWrites()) {
                    transaction.commit(Timestamp.MAX);
                }
                return result;
            } catch (QuorateException error) {
                if (attempt >= attemptsMax || !isRetried.test(error)) {
                    throw error;
                }
            } finally {
                transaction.rollback();
            }
            Cancellation.check();
        }
    }

    public void run(Consumer<Transaction> body) {
        call(transaction -> {
            body.accept(transaction);
            return true;
        });
    }

    /// Runs the body once, and rolls back what it wrote.
    public <T> T dryRun(Function<Transaction, T> body) {
        Transaction transaction = manager.begin(options);
        try {
            return body.apply(transaction);
        } finally {
            transaction.rollback();
        }
    }
}
