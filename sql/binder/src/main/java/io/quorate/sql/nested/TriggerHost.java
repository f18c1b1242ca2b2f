package io.quorate.sql.nested;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session behind the [io.quorate.sql.function.CallContext] of a statement that changes rows.
public interface TriggerHost {
    /// False for the statements by which a schema change moves rows.
    boolean firesTriggers();

    /// Whether the trigger is to fire: its WHEN holds, and the statement's run is not stale.
    boolean holds(TriggerCall call);

    /// Calls the trigger's function, and returns its row or null.
    @Nullable Object fire(TriggerCall call);

    /// The role as which a trigger is to run that is deferred now; null for the one that is current
    /// when it fires.
    @Nullable Long roleOfDeferred();

    /// Fires a deferred trigger as its [#roleOfDeferred].
    void fireDeferred(TriggerCall call, @Nullable Long role);

    /// Runs the action of a foreign key with the privileges of the owner of the table that it changes. It counts in
    /// `pg_trigger_depth()`.
    <T> T runReferentialAction(long tableOid, Supplier<T> action);

    /// Whether `session_replication_role` is `replica`.
    boolean isReplica();

    /// The innermost trigger that is running; null if none is.
    @Nullable TriggerCall firing();
}
