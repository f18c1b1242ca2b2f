package io.quorate.sql.nested;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One firing of a trigger.
///
/// @param oldRow and `newRow`: values of the table's row type; null where the event has none
/// @param oldTable and `newTable`: the transition tables; null where the statement keeps none
/// @param updatedColumnIds those that an update sets; given only to a built-in BEFORE trigger
public record TriggerCall(
        TableDescriptor table,
        TriggerDescriptor trigger,
        TriggerDescriptor.Event event,
        @Nullable Object oldRow,
        @Nullable Object newRow,
        @Nullable RowStore oldTable,
        @Nullable RowStore newTable,
        Set<Integer> updatedColumnIds) {

    public TriggerCall(
            TableDescriptor table,
            TriggerDescriptor trigger,
            TriggerDescriptor.Event event,
            @Nullable Object oldRow,
            @Nullable Object newRow,
            @Nullable RowStore oldTable,
            @Nullable RowStore newTable) {
        this(table, trigger, event, oldRow, newRow, oldTable, newTable, Set.of());
    }

    /// One without transition tables.
    public TriggerCall(
            TableDescriptor table,
            TriggerDescriptor trigger,
            TriggerDescriptor.Event event,
            @Nullable Object oldRow,
            @Nullable Object newRow) {
        this(table, trigger, event, oldRow, newRow, null, null);
    }
}
