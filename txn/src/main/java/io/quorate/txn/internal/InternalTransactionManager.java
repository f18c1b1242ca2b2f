package io.quorate.txn.internal;

import io.quorate.txn.api.TransactionManager;
import java.util.function.LongSupplier;

/// A [TransactionManager] whose transactions can run statements on other nodes.
public interface InternalTransactionManager extends TransactionManager {
    LeafTransactions leaves();

    /// Names the source of the [AgeLimit], which also applies to running transactions. It must not block.
    void setAgeLimit(LongSupplier seconds);
}
