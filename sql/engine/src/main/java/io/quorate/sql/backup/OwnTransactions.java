package io.quorate.sql.backup;

import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NodeTransactions;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Short transactions on the state of backups and restores.
record OwnTransactions(NodeTransactions manager) {
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false, false, 0);

    /// Commits what the body wrote. A conflict is thrown: the client repeats its call.
    <T extends @Nullable Object> T call(Function<InternalTransaction, T> body) {
        InternalTransaction transaction = manager.begin(OPTIONS);
        try {
            T result = body.apply(transaction);
            if (transaction.hasWrites()) {
                transaction.commit(Timestamp.MAX);
            }
            return result;
        } finally {
            transaction.rollback();
        }
    }

    /// Rolls back what the body wrote.
    <T> T dryRun(Function<InternalTransaction, T> body) {
        InternalTransaction transaction = manager.begin(OPTIONS);
        try {
            return body.apply(transaction);
        } finally {
            transaction.rollback();
        }
    }

    void run(Consumer<InternalTransaction> body) {
        call(transaction -> {
            body.accept(transaction);
            return true;
        });
    }
}
