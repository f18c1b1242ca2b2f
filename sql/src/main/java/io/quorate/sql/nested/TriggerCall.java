package io.quorate.sql.nested;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor;
import org.jspecify.annotations.Nullable;

/// One firing of a trigger.
///
/// @param oldRow and `newRow`: values of the table's row type; null where the event has none
public record TriggerCall(
        TableDescriptor table,
        TriggerDescriptor trigger,
        TriggerDescriptor.Event event,
        @Nullable Object oldRow,
        @Nullable Object newRow) {}
