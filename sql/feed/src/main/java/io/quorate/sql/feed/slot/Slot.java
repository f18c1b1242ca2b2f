package io.quorate.sql.feed.slot;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockTag;
import org.jspecify.annotations.Nullable;

/// A replication slot. Its positions are [Lsn]s.
///
/// @param id tells it from other slots that had its name
/// @param keepMillis how old its oldest unconfirmed change may get; 0 if a recovery invalidated it
/// @param confirmed the consumer has every transaction whose commit position is below this one
/// @param sent how far its last stream had come when that was stored
/// @param emptyUntil nothing is logged between `confirmed` and this position
/// @param statistics null until it is read at cluster version 4
public record Slot(
        String name,
        @Fixed long id,
        long database,
        boolean isTemporary,
        long keepMillis,
        State state,
        @Fixed long confirmed,
        @Fixed long sent,
        @Fixed long emptyUntil,
        @Added(1) @Nullable SlotStatistics statistics) {
    public static final String PLUGIN = "pgoutput";

    /// Numbered by position in stored forms.
    public enum State {
        /// It has no consistent point yet.
        CREATING,
        VALID,
        /// It fell too far behind, and holds nothing any more.
        LOST
    }

    /// The session that uses a slot holds this lock. The creator of a temporary slot keeps it.
    public static LockTag lockOf(String name) {
        return LockTag.object("replication slot " + name);
    }

    /// The process id of the session that uses it; null if none does.
    public @Nullable Integer userIn(LockListing listing) {
        return listing.locks().stream()
                .filter(lock -> lock.isGranted() && lock.tag().equals(lockOf(name)))
                .map(LockListing.Lock::session)
                .findAny()
                .orElse(null);
    }

    /// Whether it ends with the session that holds its lock.
    public boolean needsSession() {
        return isTemporary || state == State.CREATING;
    }

    /// Where reading has to begin.
    public long restart() {
        return Math.max(confirmed, emptyUntil);
    }

    /// Throws if it is lost.
    public Slot requireValid() {
        if (state == State.LOST) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "can no longer get changes from replication slot \"" + name + "\"")
                    .withDetail(
                            keepMillis == 0
                                    ? "This slot has been invalidated because the cluster was recovered after a lost majority."
                                    : "This slot has been invalidated because a change stayed unconfirmed for longer than its max_slot_keep_time of "
                                            + keepMillis / 1_000
                                            + " s.")
                    .withHint("Drop the slot, create it again, and copy the tables anew.");
        }
        return this;
    }

    public Slot in(State next) {
        return new Slot(
                name,
                id,
                database,
                isTemporary,
                keepMillis,
                next,
                confirmed,
                sent,
                emptyUntil,
                statistics);
    }

    Slot lostInRecovery() {
        return new Slot(
                name,
                id,
                database,
                isTemporary,
                0,
                State.LOST,
                confirmed,
                sent,
                emptyUntil,
                statistics);
    }

    /// A confirmation is never taken back.
    public Slot advanced(long newConfirmed, long newSent) {
        return new Slot(
                name,
                id,
                database,
                isTemporary,
                keepMillis,
                state,
                Math.max(confirmed, newConfirmed),
                newSent,
                emptyUntil,
                statistics);
    }

    Slot withEmptyUntil(long position) {
        return new Slot(
                name,
                id,
                database,
                isTemporary,
                keepMillis,
                state,
                confirmed,
                sent,
                Math.max(emptyUntil, position),
                statistics);
    }

    public Slot plus(SlotStatistics report) {
        return new Slot(
                name,
                id,
                database,
                isTemporary,
                keepMillis,
                state,
                confirmed,
                sent,
                emptyUntil,
                statistics == null ? report : statistics.plus(report));
    }
}
