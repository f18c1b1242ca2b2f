package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.commit.CommitPlan;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.MoveMarkers;
import io.quorate.txn.read.SnapshotReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Buffers one statement's writes, each with its *floor*: the timestamp after which another transaction's version of the
/// key is a conflict.
///
/// A write is taken to be computed from the version of the key in its statement's view, or from its absence there. No
/// caller has a say in that. Without a lock the view's timestamp is the floor, which the commit checks. Under a lock the
/// version is checked here. Only the new keys of blind inserts have no floor.
final class StatementWrites {
    private static final int CHECKED_KEYS_MAX = 256;

    private final TransactionParts parts;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final StatementView view;
    private final VisibleWrites visible;
    private final StatementLocks locking;

    /// Whether the statement makes [blind inserts][ConstraintReads#beginBlindInserts].
    private boolean isBlind;

    /// The old keys of the moving rows that have no marker yet. The buffer holds the same keys. Looked up by key only.
    private @Nullable Set<ByteSlice> leaving;

    StatementWrites(
            TransactionParts parts,
            StatementView view,
            VisibleWrites visible,
            StatementLocks locking) {
        this.parts = parts;
        this.view = view;
        this.visible = visible;
        this.locking = locking;
        buffer = parts.buffer();
        locks = parts.locks();
    }

    boolean isBlind() {
        return isBlind;
    }

    void setBlind(boolean blind) {
        isBlind = blind;
    }

    void put(ByteSlice key, ByteSlice value) {
        beginWrite();
        requireOwnVersionRead(key);
        write(key, value, false);
    }

    void delete(ByteSlice key) {
        beginWrite();
        requireOwnVersionRead(key);
        write(key, null, false);
    }

    void noteLeaving(ByteSlice oldKey) {
        if (leaving == null) {
            leaving = new HashSet<>();
        }
        leaving.add(oldKey);
    }

    /// Writes the marker of a row that has changed its key.
    void noteMove(ByteSlice oldKey, ByteSlice newKey) {
        beginWrite();
        boolean isTakenEarly =
                leaving != null && leaving.remove(oldKey) && leaving.contains(newKey);
        write(
                MoveMarkers.keyOf(
                        oldKey,
                        departures(oldKey),
                        newKey,
                        departures(newKey) + (isTakenEarly ? 1 : 0)),
                null,
                false);
    }

    /// Counts the transaction's numbered markers under a key.
    private int departures(ByteSlice key) {
        ByteSlice last = buffer.lastKeyIn(MoveMarkers.numberedRangeOf(key));
        return last == null ? 0 : MoveMarkers.departureOf(key, last) + 1;
    }

    /// From its first write on, a statement reads all writes of its transaction.
    private void beginWrite() {
        parts.lifetime().checkWritable();
        visible.showAll();
    }

    /// The statement's view lacks the versions that its functions and triggers write. It may replace one only after reading it by key.
    private void requireOwnVersionRead(ByteSlice key) {
        if (visible.hasUnreadNested(key)) {
            throw Conflicts.changedByNested();
        }
    }

    void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        beginWrite();
        buffer.put(key, value, null, readAt);
        parts.snapshots().noteRead(readAt);
    }

    void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        writeWithRow(key, value, rowKey, false);
    }

    void addWithRow(ByteSlice key, ByteSlice value, ByteSlice rowKey) {
        writeWithRow(key, value, rowKey, true);
    }

    private void writeWithRow(
            ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey, boolean isNew) {
        beginWrite();
        if (isBlind && value != null && !buffer.has(key)) {
            buffer.put(key, value, null, CommitPlan.NO_FLOOR, isNew);
            return;
        }
        HeldLock row = locks.held(rowKey);
        if (parts.options().isolation() != Isolation.READ_COMMITTED
                || view.timestampIfChosen() != null
                || row == null
                || !row.mode().covers(RowLock.NO_KEY_UPDATE)
                || locks.held(key) != null
                || !parts.services().env().allows(Shortcut.ENTRY_WITH_ROW)) {
            write(key, value, isNew);
            return;
        }
        // The key's last writer wrote the row too, or was a backfill that ended before this node
        // learned of its index.
        Timestamp floor = Timestamp.max(row.since(), parts.services().oracle().lastSeen());
        Write before = buffer.get(key);
        buffer.put(
                key,
                value,
                before == null ? null : before.duplicate(),
                before == null ? floor : Timestamp.min(before.floor(), floor),
                isNew);
    }

    /// A key that must not exist at commit must still not, whatever is written over it.
    private void write(ByteSlice key, @Nullable ByteSlice value, boolean isNew) {
        Write before = buffer.get(key);
        HeldLock held = locks.held(key);
        Timestamp floor;
        if (held == null || held.mode() == RowLock.KEY_SHARE) {
            view.requireTimestampOf(key);
            floor = floorOver(before);
        } else {
            locking.requireNewest(key);
            floor = held.since();
        }
        noteReplaced(key, before);
        buffer.put(key, value, before == null ? null : before.duplicate(), floor, isNew);
        if (value == null && held != null) {
            locking.defer(key, RowLock.UPDATE);
        }
    }

    /// A put over this transaction's deletion replaces the row, which must still conflict with KEY SHARE. In
    /// pessimistic mode the deletion has seen to that.
    private void noteReplaced(ByteSlice key, @Nullable Write before) {
        if (!parts.isPessimistic() && before != null && before.value() == null) {
            locks.note(key, RowLock.UPDATE, before.floor());
        }
    }

    /// The floor of an unlocked key. What this transaction wrote there before came from an
    /// older snapshot, and the new value comes from that.
    private Timestamp floorOver(@Nullable Write before) {
        return before == null ? view.timestamp() : Timestamp.min(before.floor(), view.timestamp());
    }

    void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        beginWrite();
        Write before = buffer.get(key);
        if (before != null && before.value() != null) {
            throw duplicate.of(key, value);
        }
        // A row that this transaction deleted is one that it knows to exist.
        DuplicateError atCommit = before == null ? duplicate : before.duplicate();
        if (before == null
                && locking.covers(key, RowLock.NO_KEY_UPDATE)
                && view.reader().get(key) != null) {
            throw duplicate.of(key, value);
        }
        noteReplaced(key, before);
        Timestamp floor;
        if (before == null) {
            floor = isBlind ? CommitPlan.NO_FLOOR : view.timestamp();
        } else {
            floor = locks.holds(key, RowLock.NO_KEY_UPDATE) ? before.floor() : floorOver(before);
        }
        buffer.put(key, value, atCommit, floor, true);
        if (parts.isPessimistic()) {
            locking.defer(key, RowLock.NO_KEY_UPDATE);
        }
    }

    /// A key whose lock is held was checked when that was taken.
    void checkInserts() {
        for (int from = visible.start(); from < buffer.mark(); from += CHECKED_KEYS_MAX) {
            Cancellation.check();
            List<ByteSlice> keys =
                    IntStream.range(from, Math.min(buffer.mark(), from + CHECKED_KEYS_MAX))
                            .mapToObj(buffer::keyAt)
                            .filter(key ->
                                    buffer.mustNotExist(key)
                                            && !locks.holds(key, RowLock.NO_KEY_UPDATE))
                            .distinct()
                            .toList();
            Map<ByteSlice, ByteSlice> found =
                    keys.isEmpty()
                            ? Map.of()
                            : duplicateReader()
                                    .getAll(keys.stream().sorted().toList(), ValueBudget.ofLocks());
            for (ByteSlice key : keys) {
                if (found.containsKey(key)) {
                    throw Check.present(buffer.duplicateOf(key), "the key must not exist");
                }
            }
        }
    }

    /// At READ COMMITTED a key that was committed during the statement is a duplicate too.
    private SnapshotReader duplicateReader() {
        return parts.options().isolation() == Isolation.READ_COMMITTED
                ? parts.snapshots().unvalidatedReader(parts.services().oracle().next())
                : view.reader();
    }
}
