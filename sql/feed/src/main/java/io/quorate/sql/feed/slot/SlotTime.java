package io.quorate.sql.feed.slot;

import io.quorate.sql.changelog.Lsn;
import io.quorate.tso.internal.RunningTime;

/// The moment at which the ages of slots are measured. Only the time that the cluster has run
/// counts, since no consumer could read in the rest.
///
/// @param now an [Lsn]
record SlotTime(long now, RunningTime running) {
    /// Returns the age of the slot's oldest unconfirmed change.
    long ageMillis(Slot slot) {
        return running.between(Lsn.millisOf(slot.restart()), Lsn.millisOf(now));
    }
}
