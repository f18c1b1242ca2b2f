package io.quorate.sql.session.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.type.encoding.RecordImages;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `suppress_redundant_updates_trigger`.
public final class RedundantUpdates {
    private RedundantUpdates() {}

    /// The new row, or null if it is identical to the old one.
    public static @Nullable Object suppress(TriggerCall call) {
        if (call.event() != TriggerDescriptor.Event.UPDATE) {
            throw misused("on update");
        }
        if (!call.trigger().isBefore()) {
            throw misused("before update");
        }
        if (call.oldRow() instanceof List<?> before && call.newRow() instanceof List<?> after) {
            return RecordImages.compare(before, after) == 0 ? null : after;
        }
        throw misused("for each row");
    }

    private static QuorateException misused(String when) {
        return new QuorateException(
                ErrorCode.TRIGGER_PROTOCOL_VIOLATED,
                "suppress_redundant_updates_trigger: must be called " + when);
    }
}
