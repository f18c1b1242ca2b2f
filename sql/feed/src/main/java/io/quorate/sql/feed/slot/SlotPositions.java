package io.quorate.sql.feed.slot;

import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.changelog.LogReader;
import io.quorate.sql.changelog.Lsn;

/// Relates the replication slots to the change log.
public record SlotPositions(SlotStore slots, ChangeLog log) {
    /// The age of the slot's oldest unconfirmed change at or after a position; 0 if there is none.
    public long lagMillis(Slot slot, long position) {
        long now = log.readable();
        LogReader reader =
                log.reader(
                        slot.database(),
                        Math.max(position, slot.restart()),
                        () -> {
                            Slot stored = slots.find(slot.name());
                            return stored == null || stored.state() == Slot.State.LOST
                                    ? now
                                    : stored.restart();
                        });
        return Lsn.millisOf(now - reader.emptyUntil(now));
    }
}
