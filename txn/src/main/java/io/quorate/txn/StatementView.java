package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Shortcut;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.IndexCopy;
import io.quorate.txn.read.SnapshotReader;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which committed versions a statement's reads see. The view is not chosen yet, or the newest version of one key, or a snapshot.
///
/// | From | To | When |
/// |---|---|---|
/// | not chosen | the newest version | a READ COMMITTED statement reads one key and nothing else |
/// | either | a snapshot | something needs a timestamp, and so asks [#snapshot] |
/// | any | not chosen | at READ COMMITTED, the statement locks a newer version before it has read ([#renew]) |
///
/// The caller checks a statement's plan at its first snapshot. Every later snapshot comes from [#draw], which has the plan checked
/// again. The transaction's hold on garbage collection covers all of them.
final class StatementView {
    private final TransactionParts parts;
    private final Services services;
    private final TransactionLifetime lifetime;
    private final Snapshots snapshots;
    private final boolean isPerStatement;

    private @Nullable Snapshot snapshot;

    /// Counts only while there is no snapshot.
    private @Nullable Newest newest;

    /// Throws unless the statement's plan is valid at the view; null outside [#runChecked].
    private @Nullable Runnable planCheck;

    /// Whether the statement has asked for its snapshot.
    private boolean isUsed;

    /// Whether the statement reads at the last timestamp that this node has seen, instead of drawing one.
    private boolean acceptsRecent;

    /// A lower bound on the time of the first view that the statement has left; null if it has left none.
    private @Nullable Timestamp earliest;

    /// The newest version of one key. It has no timestamp, and so needs no hold on garbage collection.
    ///
    /// @param value null if the key has none
    private record Newest(ByteSlice key, @Nullable ByteSlice value) {}

    StatementView(TransactionParts parts) {
        this.parts = parts;
        services = parts.services();
        lifetime = parts.lifetime();
        snapshots = parts.snapshots();
        isPerStatement = parts.options().isolation() == Isolation.READ_COMMITTED;
    }

    /// A view for another statement, which has the same snapshot until it is [renewed][#renew].
    StatementView copy() {
        StatementView copy = new StatementView(parts);
        copy.snapshot = snapshot;
        return copy;
    }

    /// The statement's snapshot, which is chosen now if it has none.
    Snapshot snapshot() {
        isUsed = true;
        if (snapshot != null) {
            return snapshot;
        }
        if (!isPerStatement) {
            return choose(lifetime.transactionSnapshot());
        }
        snapshot =
                acceptsRecent
                        ? checked(Timestamp.max(lifetime.start(), services.oracle().lastSeen()))
                        : draw();
        return snapshot;
    }

    /// A snapshot of all that has committed by now, at which the statement's plan is valid. SERIALIZABLE does not
    /// validate its reads.
    private Snapshot draw() {
        snapshots.requireUnshared();
        return checked(lifetime.hasStarted() ? services.oracle().next() : lifetime.start());
    }

    private Snapshot checked(Timestamp at) {
        Snapshot drawn = new Snapshot(at, snapshots.unvalidatedReader(at));
        if (planCheck != null && isPerStatement) {
            runAt(drawn, planCheck);
        }
        return drawn;
    }

    /// Reads at a timestamp. Unless it is this transaction's own, the caller holds garbage collection back.
    Snapshot choose(Timestamp timestamp) {
        snapshot = snapshots.at(timestamp);
        return snapshot;
    }

    /// At READ COMMITTED, makes later reads see all that has committed by now. At every level it starts the transaction,
    /// unless that [is put off][Snapshots#isStartDeferred].
    void renew() {
        acceptsRecent = false;
        snapshots.requireUnshared();
        if (!lifetime.hasStarted() && !snapshots.isStartDeferred()) {
            Timestamp start = lifetime.start();
            if (isPerStatement) {
                choose(start);
            }
        } else if (isPerStatement) {
            if (earliest == null && isUsed) {
                earliest = timestampIfChosen();
            }
            snapshot = null;
            newest = null;
        }
    }

    /// A snapshot for a constraint check, which SERIALIZABLE does not validate. It is the statement's own at READ COMMITTED,
    /// unless that is before `least`; otherwise a new one.
    Snapshot forCheck(Timestamp least) {
        if (isPerStatement && !least.isAfter(timestamp())) {
            return snapshot();
        }
        lifetime.start();
        snapshots.markAheadOfOracle();
        return draw();
    }

    /// See [io.quorate.txn.internal.TxnStatement#acceptRecentSnapshot].
    void acceptRecent(boolean isFresh) {
        acceptsRecent =
                isPerStatement
                        && lifetime.hasStarted()
                        && snapshot == null
                        && !services.env().node().equals(services.oracleLeader().node())
                        && services.env().allows(Shortcut.RECENT_SNAPSHOT);
        if (acceptsRecent && isFresh) {
            snapshot();
            acceptsRecent = false;
        }
    }

    /// Before a function runs statements: they must see all that has committed.
    void refuseRecent() {
        if (acceptsRecent) {
            renew();
        }
    }

    /// Runs a statement with a check of its plan, which each new snapshot has to pass.
    void runChecked(Runnable check, Runnable statement) {
        Runnable outer = planCheck;
        planCheck = check;
        isUsed = false;
        try {
            statement.run();
        } finally {
            planCheck = outer;
        }
    }

    /// Whether the statement of [#runChecked] may have read at its snapshot.
    boolean isUsed() {
        return isUsed;
    }

    Timestamp timestamp() {
        return snapshot().timestamp();
    }

    /// Returns a timestamp that no version which the statement has read was replaced before.
    Timestamp earliestTimestamp() {
        return earliest == null ? timestamp() : Timestamp.min(earliest, timestamp());
    }

    /// The timestamp of the statement's snapshot; null if it has none. Draws none.
    @Nullable Timestamp timestampIfChosen() {
        return snapshot == null ? null : snapshot.timestamp();
    }

    SnapshotReader reader() {
        return snapshot().reader();
    }

    /// Reads the snapshot without adding to what a SERIALIZABLE commit validates.
    SnapshotReader unvalidatedReader() {
        return parts.readSet() == null ? reader() : snapshots.unvalidatedReader(timestamp());
    }

    /// Runs an action at another snapshot of this transaction, and then returns to the present view.
    <T extends @Nullable Object> T at(Snapshot earlier, Supplier<T> action) {
        Snapshot outer = snapshot;
        snapshot = earlier;
        try {
            return action.get();
        } finally {
            snapshot = outer;
        }
    }

    void runAt(Snapshot other, Runnable action) {
        Snapshot outer = snapshot;
        snapshot = other;
        try {
            action.run();
        } finally {
            snapshot = outer;
        }
    }

    /// The committed value of a key in the view.
    @Nullable ByteSlice get(ByteSlice key) {
        Newest read = newestOf(key);
        return read != null ? read.value() : reader().get(key);
    }

    /// See [io.quorate.txn.internal.TxnStatement#chooseNewest].
    ///
    /// @param isOwnWrite whether the transaction wrote the key, so that there is nothing to fetch
    boolean chooseNewest(ByteSlice key, boolean isOwnWrite) {
        if (!isPerStatement || snapshot != null || snapshots.allowsFollowerReads()) {
            return false;
        }
        if (isOwnWrite) {
            newest = null;
            return true;
        }
        Timestamp seen = services.oracle().lastSeen();
        IndexCopy copy = snapshots.copyOf(key, seen);
        List<@Nullable ByteSlice> found =
                copy == null
                        ? SnapshotReader.newest(services.calls(), List.of(key), seen)
                        : Collections.<@Nullable ByteSlice>singletonList(copy.get(key));
        if (found == null) {
            return false;
        }
        snapshots.countKeysRead(1);
        earliest = seen;
        showNewest(key, found.getFirst());
        return true;
    }

    /// Makes a key's newest version, which has just been fetched, all that the statement sees.
    void showNewest(ByteSlice key, @Nullable ByteSlice value) {
        snapshot = null;
        newest = new Newest(key, value);
        snapshots.noteNewestRead();
        snapshots.markAheadOfOracle();
    }

    /// Whether the view is the newest version of one key.
    boolean isNewest() {
        return snapshot == null && newest != null;
    }

    /// Whether the view is the newest version of this key, and that is a row.
    boolean showsNewestRow(ByteSlice key) {
        Newest read = newestOf(key);
        return read != null && read.value() != null;
    }

    /// Throws NEWER_ROW if the view has the key's value without a timestamp, so that no commit could check it.
    void requireTimestampOf(ByteSlice key) {
        if (newestOf(key) != null) {
            throw Conflicts.newerRow(true);
        }
    }

    /// Null unless the view is the newest version of this key.
    private @Nullable Newest newestOf(ByteSlice key) {
        return snapshot == null && newest != null && newest.key().equals(key) ? newest : null;
    }
}
