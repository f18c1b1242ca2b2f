package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;

/// Locks the partitions of a change as its rows are routed to them.
public interface MemberLocks {
    /// For a run whose tables were all locked before it began.
    MemberLocks NONE = (_, _) -> {};

    /// Before a row is written to an on-demand member. Throws NEWER_ROW if that has changed since the statement was
    /// planned.
    void lock(PlanNode.Members members, int number);
}
