package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A trigger of a table or view.
///
/// @param events in their order
/// @param columnIds of `UPDATE OF`; empty for any update
/// @param expressionSql of WHEN, as bound SQL over the rows `old` and `new`; null for none
/// @param oldTable and `newTable`: the names that REFERENCING gives to the transition tables; null for none
/// @param constraint null unless it is a constraint trigger
/// @param origin the oid of the partitioned table's trigger that it is a clone of; 0 if it is the table's own
public record TriggerDescriptor(
        long oid,
        String name,
        long functionOid,
        Timing timing,
        boolean isForEachRow,
        List<Event> events,
        List<Integer> columnIds,
        @Nullable String expressionSql,
        List<String> arguments,
        State state,
        @Nullable String oldTable,
        @Nullable String newTable,
        @Nullable Constraint constraint,
        long origin) {

    public TriggerDescriptor {
        events = List.copyOf(events);
        columnIds = List.copyOf(columnIds);
        arguments = List.copyOf(arguments);
    }

    /// The order is that of the stored numbers.
    public enum Timing {
        AFTER,
        BEFORE,
        INSTEAD_OF;

        public String sql() {
            return name().replace('_', ' ');
        }
    }

    /// The order is that of the stored numbers, and of the bits in `pg_trigger.tgtype`.
    public enum Event {
        INSERT,
        DELETE,
        UPDATE,
        TRUNCATE
    }

    /// The order is that of the stored numbers.
    public enum State {
        /// It fires unless `session_replication_role` is `replica`.
        ENABLED,
        DISABLED,
        /// It fires only if `session_replication_role` is `replica`.
        REPLICA,
        ALWAYS
    }

    /// The constraint has the name and the oid of its trigger.
    ///
    /// @param referencedTable of FROM; 0 for none
    public record Constraint(Deferral deferral, long referencedTable) {}

    public boolean firesOn(Event event, boolean isReplica) {
        return (state == State.ALWAYS || state == (isReplica ? State.REPLICA : State.ENABLED))
                && events.contains(event);
    }

    public boolean isBefore() {
        return timing == Timing.BEFORE;
    }

    /// Whether it can set columns of an updated row that the statement leaves alone.
    public boolean rewritesUpdates() {
        return isBefore() && isForEachRow && events.contains(Event.UPDATE);
    }

    public boolean hasTransitionTables() {
        return oldTable != null || newTable != null;
    }

    public boolean isClone() {
        return origin != 0;
    }

    public Deferral deferral() {
        return constraint == null ? Deferral.NOT_DEFERRABLE : constraint.deferral();
    }

    /// The table of a constraint trigger's FROM; 0 for none.
    public long referencedTable() {
        return constraint == null ? 0 : constraint.referencedTable();
    }

    public String level() {
        return isForEachRow ? "ROW" : "STATEMENT";
    }

    public TriggerDescriptor withName(String newName) {
        return RecordCopy.of(this).set(TriggerDescriptor::name).to(newName).build();
    }

    public TriggerDescriptor withState(State newState) {
        return RecordCopy.of(this).set(TriggerDescriptor::state).to(newState).build();
    }

    /// Its clone for a partition, whose columns have other ids.
    public TriggerDescriptor cloned(
            long newOid, List<Integer> newColumnIds, @Nullable String newCondition) {
        return new TriggerDescriptor(
                newOid,
                name,
                functionOid,
                timing,
                isForEachRow,
                events,
                newColumnIds,
                newCondition,
                arguments,
                state,
                oldTable,
                newTable,
                constraint,
                oid);
    }

    public TriggerDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(TriggerDescriptor::oid, ids::id)
                .map(TriggerDescriptor::functionOid, ids::id)
                .map(TriggerDescriptor::expressionSql, ids::expression)
                .map(
                        TriggerDescriptor::constraint,
                        old -> new Constraint(old.deferral, ids.id(old.referencedTable)))
                .map(TriggerDescriptor::origin, ids::id)
                .build();
    }
}
