package io.quorate.sql.exec.runtime;

import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.plan.PlanNode;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Takes the table locks that only a statement's rows can choose. Locking asks for a restart if the plan no longer fits
/// the tables.
public interface OnDemandLocks {
    /// For a run whose tables were all locked before it began.
    OnDemandLocks NONE =
            new OnDemandLocks() {
                @Override
                public void lock(PlanNode.Members members, int number) {}

                @Override
                public void lock(ConstraintChecks.Pending check) {}
            };

    /// Before a row is written to an on-demand member.
    void lock(PlanNode.Members members, int number);

    /// Before a check or action runs. That of a foreign key locks the key's other table.
    void lock(ConstraintChecks.Pending check);

    /// Whether a referring row may be newer than the transaction's snapshot although the referenced key has no record of its lock.
    /// A rewrite or an index rebuild loses such records, and a row that precedes its foreign key never took the lock.
    default boolean mayLackLockRecords() {
        return false;
    }

    /// Extends checks to the partitions that the statement's triggers have added so far. Null if they have changed no definition.
    /// The result is the same object until they change another.
    default @Nullable UnaryOperator<ConstraintChecks.Pending> replanning() {
        return null;
    }
}
