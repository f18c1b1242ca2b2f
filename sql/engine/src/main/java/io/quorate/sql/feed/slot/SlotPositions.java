package io.quorate.sql.feed.slot;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.feed.log.ChangeLog;
import io.quorate.sql.feed.log.LogReader;
import io.quorate.sql.feed.log.Lsn;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Relates the replication slots to the change log.
public record SlotPositions(SlotStore slots, ChangeLog log) {
    /// The value of `pg_current_wal_lsn`: behind every change that a slot can deliver, and not before any confirmed position.
    /// Positions are times, so the present would show an idle slot as gigabytes behind. It serves only without slots.
    public long end() {
        long now = log.current();
        List<Slot> all = slots.all();
        while (true) {
            try {
                return endOf(all, now);
            } catch (QuorateException error) {
                // Garbage collection may have followed a slot that has moved since it was read.
                List<Slot> moved = error.code() == ErrorCode.SNAPSHOT_TOO_OLD ? slots.all() : all;
                if (moved.equals(all)) {
                    throw error;
                }
                all = moved;
            }
        }
    }

    private long endOf(List<Slot> all, long now) {
        long end = 0;
        Map<Long, Long> restartByDatabase = new TreeMap<>();
        for (Slot slot : all) {
            end = Math.max(end, slot.confirmed());
            if (slot.state() != Slot.State.LOST) {
                restartByDatabase.merge(slot.database(), slot.restart(), Math::max);
            }
        }
        for (Map.Entry<Long, Long> restart : restartByDatabase.entrySet()) {
            long from = Math.max(end, restart.getValue());
            long last = log.endOfLast(restart.getKey(), from, now);
            end = last > from ? last : end;
        }
        return restartByDatabase.isEmpty() ? now : end;
    }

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
