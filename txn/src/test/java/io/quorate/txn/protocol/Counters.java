package io.quorate.txn.protocol;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Transactions that add one to rows, and accept pending versions of them.
final class Counters {
    static final String COMMITTED = "committed";

    private static final TransactionOptions LOCKING =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);

    private Counters() {}

    static Transaction begin(OneLeader cluster) {
        return begin(cluster.transactions);
    }

    static Transaction begin(Transactions gateway) {
        Transaction transaction = gateway.begin(LOCKING);
        transaction.acceptPendingVersions(true);
        return transaction;
    }

    /// Adds one to each row, in a statement of its own, and returns the new value of the last.
    static int increment(Transaction transaction, ByteSlice... rows) {
        int value = 0;
        for (ByteSlice row : rows) {
            transaction.beginStatement();
            value = valueOf(transaction.statement().lockNewest(row, RowLock.NO_KEY_UPDATE)) + 1;
            transaction.statement().put(row, ByteSlice.utf8("" + value));
            transaction.statement().checkWrites();
        }
        return value;
    }

    static int valueOf(@Nullable ByteSlice value) {
        return Integer.parseInt(Objects.requireNonNull(value).toUtf8());
    }

    /// Returns [#COMMITTED] or a SQLSTATE.
    static String commit(Transaction transaction) {
        try {
            transaction.commit(Timestamp.MAX);
            return COMMITTED;
        } catch (QuorateException error) {
            return error.sqlState();
        }
    }
}
