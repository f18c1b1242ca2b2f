package io.quorate.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A trigger of a table.
///
/// @param events in their order
/// @param columnIds of `UPDATE OF`; empty for any update
/// @param expressionSql of WHEN, as bound SQL over the rows `old` and `new`; null for none
public record TriggerDescriptor(
        long oid,
        String name,
        long functionOid,
        boolean isBefore,
        boolean isForEachRow,
        List<Event> events,
        List<Integer> columnIds,
        @Nullable String expressionSql,
        List<String> arguments,
        State state) {
    public TriggerDescriptor {
        events = List.copyOf(events);
        columnIds = List.copyOf(columnIds);
        arguments = List.copyOf(arguments);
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
        ENABLED,
        DISABLED,
        /// It fires only where `session_replication_role` is `replica`, which it never is.
        REPLICA,
        ALWAYS
    }

    public boolean firesOn(Event event) {
        return (state == State.ENABLED || state == State.ALWAYS) && events.contains(event);
    }

    public String timing() {
        return isBefore ? "BEFORE" : "AFTER";
    }

    public String level() {
        return isForEachRow ? "ROW" : "STATEMENT";
    }

    public TriggerDescriptor withName(String newName) {
        return new TriggerDescriptor(
                oid,
                newName,
                functionOid,
                isBefore,
                isForEachRow,
                events,
                columnIds,
                expressionSql,
                arguments,
                state);
    }

    public TriggerDescriptor withState(State newState) {
        return new TriggerDescriptor(
                oid,
                name,
                functionOid,
                isBefore,
                isForEachRow,
                events,
                columnIds,
                expressionSql,
                arguments,
                newState);
    }
}
