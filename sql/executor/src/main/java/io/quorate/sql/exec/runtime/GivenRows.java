package io.quorate.sql.exec.runtime;

import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.row.LongValueReader;

/// The rows of a [io.quorate.sql.plan.PlanNode.Given], as a task reads them from its [io.quorate.sql.plan.RowOrigin].
public interface GivenRows {
    /// All of them from the first, for one thread.
    ///
    /// @param longValues for the long values that the rows leave unread
    RowSource open(LongValueReader longValues);

    /// The same, where rows without one of these numbers in a column may be missing.
    default GivenRows restricted(int slot, JoinKeys keys) {
        return this;
    }
}
