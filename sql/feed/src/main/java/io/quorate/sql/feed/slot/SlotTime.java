package io.quorate.sql.feed.slot;

import io.quorate.sql.feed.log.Lsn;

/// The moment at which the ages of slots are measured. No consumer could read in the time that the oracle skipped, and only its last
/// jump is recorded, so ages start again there.
///
/// @param now an [Lsn]
/// @param lastJumpMillis the time to which the oracle last jumped, after an outage or a step of the clocks
record SlotTime(long now, long lastJumpMillis) {
    /// Of the slot's oldest unconfirmed change.
    long ageMillis(Slot slot) {
        return Math.max(
                0, Lsn.millisOf(now) - Math.max(lastJumpMillis, Lsn.millisOf(slot.restart())));
    }
}
