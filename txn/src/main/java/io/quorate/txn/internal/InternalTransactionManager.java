package io.quorate.txn.internal;

import io.quorate.txn.api.TransactionManager;

/// A [TransactionManager] whose transactions can run statements on other nodes.
public interface InternalTransactionManager extends TransactionManager {
    LeafTransactions leaves();
}
