package io.quorate.sql.feed.slot;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockTag;
import org.jspecify.annotations.Nullable;

/// A replication slot. Its positions are [Lsn]s.
///
/// @param id tells it from other slots that had its name
/// @param keepMillis how old its oldest unconfirmed change may get, or [#NO_LIMIT]. A lost slot has
///     0 if a recovery invalidated it, and [#NO_LIMIT] if a disk ran short
/// @param confirmed the consumer has every transaction whose commit position is below this one
/// @param sent how far its last stream had come when that was stored
/// @param emptyUntil nothing is logged between `confirmed` and this position
/// @param statistics null until it is read at cluster version 4
/// @param isLimitChosen false for a slot from before cluster version 8, whose limit may be the
///     default of that time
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
        @Added(1) @Nullable SlotStatistics statistics,
        @Added(2) boolean isLimitChosen) {
    public static final String PLUGIN = "pgoutput";

    /// The keep time of a slot that only a lack of disk space invalidates.
    public static final long NO_LIMIT = Long.MAX_VALUE;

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
                    .withDetail("This slot has been invalidated because " + causeOfLoss() + ".")
                    .withHint("Drop the slot, create it again, and copy the tables anew.");
        }
        return this;
    }

    String causeOfLoss() {
        if (keepMillis == 0) {
            return "the cluster was recovered after a lost majority";
        }
        return keepMillis == NO_LIMIT
                ? "it held back garbage collection while a disk was short of space"
                : "a change stayed unconfirmed for longer than its max_slot_keep_time of "
                        + keepMillis / 1_000
                        + " s";
    }

    public Slot in(State next) {
        return RecordCopy.of(this).set(Slot::state).to(next).build();
    }

    Slot lostInRecovery() {
        return withKeepMillis(0).in(State.LOST);
    }

    Slot lostForSpace() {
        return withKeepMillis(NO_LIMIT).in(State.LOST);
    }

    Slot withChosenLimit(long millis) {
        return RecordCopy.of(withKeepMillis(millis)).set(Slot::isLimitChosen).to(true).build();
    }

    private Slot withKeepMillis(long millis) {
        return RecordCopy.of(this).set(Slot::keepMillis).to(millis).build();
    }

    /// A confirmation is never taken back.
    public Slot advanced(long newConfirmed, long newSent) {
        return RecordCopy.of(this)
                .set(Slot::confirmed)
                .to(Math.max(confirmed, newConfirmed))
                .set(Slot::sent)
                .to(newSent)
                .build();
    }

    Slot withEmptyUntil(long position) {
        return RecordCopy.of(this).set(Slot::emptyUntil).to(Math.max(emptyUntil, position)).build();
    }

    public Slot plus(SlotStatistics report) {
        return RecordCopy.of(this)
                .set(Slot::statistics)
                .to(statistics == null ? report : statistics.plus(report))
                .build();
    }
}
