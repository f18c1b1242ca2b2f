package io.quorate.sql.exec.runtime;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;

/// Slows down the writers of an index whose background maintenance lags.
@FunctionalInterface
public interface IndexBackpressure {
    /// For a run that writes no rows.
    IndexBackpressure NONE = (_, _) -> {};

    /// Returns once the caller may add one record to the index's queue. The wait is bounded, and
    /// fails only if the statement is cancelled.
    void admit(TableDescriptor table, IndexDescriptor index);
}
