package io.quorate.txn.internal;

import io.quorate.txn.api.OldTransactionManager;
import java.util.function.LongSupplier;

/// A [OldTransactionManager] whose transactions can run statements on other nodes.
public interface InternalTransactionManager extends OldTransactionManager {
    LeafTransactions leaves();

    /// Names the source of the [AgeLimit], which also applies to running transactions. It must not block.
    void setAgeLimit(LongSupplier seconds);

    /// Begins to keep copies of reference tables, and to revoke those of other nodes before a write.
    ///
    /// @return frees the copies, when the node stops
    Runnable copyReferenceTables(ReferenceTables.Source catalog, ReferenceLocks locks);
}
