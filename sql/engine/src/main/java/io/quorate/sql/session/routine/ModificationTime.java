package io.quorate.sql.session.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;

/// The trigger function of the extension `moddatetime`.
final class ModificationTime {
    private ModificationTime() {}

    /// Returns the new row, with the transaction's time in the column that the trigger names.
    static List<TypedDatum> stamp(TriggerCall call, SessionFormat format) {
        TriggerDescriptor trigger = call.trigger();
        if (!trigger.isBefore()
                || call.event() != TriggerDescriptor.Event.UPDATE
                || trigger.arguments().size() != 1
                || !(call.newRow() instanceof List<?> fields)) {
            throw new QuorateException(
                    ErrorCode.TRIGGER_PROTOCOL_VIOLATED,
                    "trigger \"%s\" must call moddatetime before an update of each row, with one column name"
                            .formatted(trigger.name()));
        }
        String name = trigger.arguments().getFirst();
        List<ColumnDescriptor> columns = call.table().visibleColumns();
        int position = columns.stream().map(ColumnDescriptor::name).toList().indexOf(name);
        if (position < 0) {
            throw new QuorateException(
                    ErrorCode.TRIGGERED_ACTION_EXCEPTION,
                    "\"%s\" has no attribute \"%s\"".formatted(call.table().name(), name));
        }
        SqlType type = columns.get(position).type();
        if (columns.get(position).domain() != 0
                || (type.kind() != TypeKind.TIMESTAMP && type.kind() != TypeKind.TIMESTAMPTZ)) {
            throw new QuorateException(
                    ErrorCode.TRIGGERED_ACTION_EXCEPTION,
                    "attribute \"%s\" of \"%s\" must be type TIMESTAMP or TIMESTAMPTZ"
                            .formatted(name, call.table().name()));
        }

        List<TypedDatum> row = new ArrayList<>();
        fields.forEach(field -> row.add((TypedDatum) field));
        row.set(position, new TypedDatum(name, type, TypeText.decode(type, "now", format)));
        return row;
    }
}
