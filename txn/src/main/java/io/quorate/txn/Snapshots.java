package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Shortcut;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.read.SnapshotReader;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Owns a transaction's [StatementView]. Code that needs a timestamp or a reader asks [#snapshot], which chooses one if
/// need be, under the transaction's hold on garbage collection. Only [#renew] gives a snapshot up.
///
/// A statement's plan is checked at its first snapshot by the caller. Every later snapshot comes from [#draw], which has
/// the plan checked again.
///
/// Timestamps are drawn as late as possible: the start with the first statement, a READ COMMITTED snapshot with the
/// first read of its statement. While a transaction only reads newest versions, it draws none.
final class Snapshots {
    private final Services services;
    private final TransactionLifetime lifetime;
    private final boolean isPerStatement;

    /// Null unless the commit validates reads.
    private final @Nullable ReadSet readSet;

    private final LongAdder keysRead = new LongAdder();

    private StatementView view = StatementView.INITIAL;

    /// Also read by threads that fetch ahead.
    private volatile boolean followerReads;

    private boolean isAheadOfOracle;

    private Timestamp latestRead = Timestamp.ZERO;

    /// Whether sibling leaves read the same snapshot, so that it must stay.
    private boolean isShared;

    /// Throws unless the running statement's plan is valid at the view; null outside [#runChecked].
    private @Nullable Runnable planCheck;

    /// Whether the running statement has asked for its snapshot.
    private boolean isUsed;

    private boolean hasNestedSnapshots;

    /// Whether the running statement reads at the last timestamp that this node has seen, instead of drawing one.
    private boolean acceptsRecent;

    Snapshots(
            Services services,
            Isolation isolation,
            TransactionLifetime lifetime,
            @Nullable ReadSet readSet) {
        this.services = services;
        this.lifetime = lifetime;
        this.isPerStatement = isolation == Isolation.READ_COMMITTED;
        this.readSet = readSet;
    }

    /// The statement's snapshot, which is chosen now if it has none.
    StatementView.Snapshot snapshot() {
        isUsed = true;
        if (view instanceof StatementView.Snapshot chosen) {
            return chosen;
        }
        if (!isPerStatement) {
            return choose(lifetime.transactionSnapshot());
        }
        StatementView.Snapshot drawn =
                acceptsRecent
                        ? checked(Timestamp.max(lifetime.start(), services.oracle().lastSeen()))
                        : draw();
        view = drawn;
        return drawn;
    }

    /// A snapshot of all that has committed by now, at which the running statement's plan is valid. SERIALIZABLE does not
    /// validate its reads.
    StatementView.Snapshot draw() {
        if (isShared) {
            throw Conflicts.newerRow(false);
        }
        return checked(lifetime.hasStarted() ? services.oracle().next() : lifetime.start());
    }

    private StatementView.Snapshot checked(Timestamp at) {
        StatementView.Snapshot drawn = new StatementView.Snapshot(at, newReader(at, null));
        if (planCheck != null && isPerStatement) {
            runAt(drawn, planCheck);
        }
        return drawn;
    }

    /// See [io.quorate.txn.internal.InternalTransaction#acceptRecentSnapshot].
    void acceptRecent(boolean isFresh) {
        acceptsRecent =
                isPerStatement
                        && lifetime.hasStarted()
                        && !(view instanceof StatementView.Snapshot)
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
            acceptsRecent = false;
            view = StatementView.UNCHOSEN;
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

    /// Throws NEWER_ROW if the view has the key's value without a timestamp, so that no commit could check it.
    void requireTimestampOf(ByteSlice key) {
        if (view instanceof StatementView.Newest newest && newest.key().equals(key)) {
            throw Conflicts.newerRow(true);
        }
    }

    Timestamp timestamp() {
        return snapshot().timestamp();
    }

    SnapshotReader reader() {
        return snapshot().reader();
    }

    /// Reads the snapshot without adding to what a SERIALIZABLE commit validates.
    SnapshotReader unvalidatedReader() {
        return readSet == null ? reader() : unvalidatedReader(timestamp());
    }

    /// The same at an earlier snapshot of this transaction.
    SnapshotReader unvalidatedReader(Timestamp snapshot) {
        return newReader(snapshot, null);
    }

    /// The timestamp of the statement's snapshot; null if it has none. Draws none.
    @Nullable Timestamp timestampIfChosen() {
        return view instanceof StatementView.Snapshot chosen ? chosen.timestamp() : null;
    }

    /// Reads at a timestamp. Unless it is this transaction's own, the caller holds garbage collection back.
    StatementView.Snapshot choose(Timestamp timestamp) {
        StatementView.Snapshot chosen =
                new StatementView.Snapshot(timestamp, newReader(timestamp, readSet));
        view = chosen;
        return chosen;
    }

    /// A snapshot for a constraint check, which SERIALIZABLE does not validate. It is the statement's own at READ COMMITTED,
    /// unless that is before `least`; otherwise a new one.
    StatementView.Snapshot forCheck(Timestamp least) {
        if (isPerStatement && !least.isAfter(timestamp())) {
            return snapshot();
        }
        lifetime.start();
        markAheadOfOracle();
        return draw();
    }

    /// Reads at the snapshot of the root transaction. What would replace it fails with SERIALIZATION_FAILURE.
    void share(Timestamp timestamp) {
        choose(timestamp);
        isShared = true;
    }

    /// At READ COMMITTED, makes later reads see all that has committed by now. At every level it starts the transaction,
    /// unless that [is put off][#isStartDeferred].
    void renew() {
        acceptsRecent = false;
        if (isShared) {
            throw Conflicts.newerRow(false);
        }
        if (!lifetime.hasStarted() && !isStartDeferred()) {
            Timestamp start = lifetime.start();
            if (isPerStatement) {
                choose(start);
            }
        } else if (isPerStatement) {
            view = StatementView.UNCHOSEN;
        }
    }

    /// Whether statements have run, and none of them needed a timestamp.
    boolean isStartDeferred() {
        return !lifetime.hasStarted()
                && switch (view) {
                    case StatementView.Unchosen _, StatementView.Newest _ -> true;
                    case StatementView.Initial _, StatementView.Snapshot _ -> false;
                };
    }

    /// Runs an action at another snapshot of this transaction, and then returns to the present view.
    <T extends @Nullable Object> T at(StatementView.Snapshot earlier, Supplier<T> action) {
        StatementView outer = view;
        view = earlier;
        try {
            return action.get();
        } finally {
            view = outer;
        }
    }

    void runAt(StatementView.Snapshot other, Runnable action) {
        this.<@Nullable Void>at(
                other,
                () -> {
                    action.run();
                    return null;
                });
    }

    /// Puts the view aside while other statements run inside this one; the result restores it. The transaction's hold on
    /// garbage collection covers it meanwhile.
    Runnable suspend() {
        hasNestedSnapshots = isPerStatement;
        StatementView suspended = view;
        Runnable check = planCheck;
        boolean wasUsed = isUsed;
        planCheck = null;
        return () -> {
            boolean hasBegunSince =
                    suspended instanceof StatementView.Initial
                            && !(view instanceof StatementView.Initial);
            acceptsRecent = false;
            view = hasBegunSince ? StatementView.UNCHOSEN : suspended;
            planCheck = check;
            isUsed = wasUsed;
        };
    }

    /// Whether a statement of this transaction has run others inside it, which take snapshots of their own.
    boolean hasNestedSnapshots() {
        return hasNestedSnapshots;
    }

    /// The committed value of a key in the view.
    @Nullable ByteSlice get(ByteSlice key) {
        return view instanceof StatementView.Newest newest && newest.key().equals(key)
                ? newest.value()
                : reader().get(key);
    }

    /// See [Transaction#prefetchNewest].
    ///
    /// @param isOwnWrite whether the transaction wrote the key, so that there is nothing to fetch
    boolean chooseNewest(ByteSlice key, boolean isOwnWrite) {
        if (!isPerStatement || view instanceof StatementView.Snapshot || followerReads) {
            return false;
        }
        if (isOwnWrite) {
            view = StatementView.UNCHOSEN;
            return true;
        }
        List<@Nullable ByteSlice> newest =
                SnapshotReader.newest(services.calls(), key, services.oracle().lastSeen());
        if (newest == null) {
            return false;
        }
        countKeyRead();
        showNewest(key, newest.getFirst());
        return true;
    }

    /// Makes a key's newest version, which has just been fetched, all that the statement sees.
    void showNewest(ByteSlice key, @Nullable ByteSlice value) {
        view = new StatementView.Newest(key, value);
        markAheadOfOracle();
    }

    /// Whether the view is the newest version of this key, and that is a row.
    boolean showsNewestRow(ByteSlice key) {
        return view instanceof StatementView.Newest newest
                && newest.key().equals(key)
                && newest.value() != null;
    }

    /// Records that the transaction read, locked or depends on a version that may be newer than every timestamp it drew.
    void markAheadOfOracle() {
        isAheadOfOracle = true;
    }

    boolean isAheadOfOracle() {
        return isAheadOfOracle;
    }

    /// The latest snapshot of any statement, routine, cursor or check so far. A version that was read without a snapshot is
    /// [marked][#markAheadOfOracle] instead.
    Timestamp latestRead() {
        return latestRead;
    }

    void setFollowerReads(boolean allowed) {
        followerReads = allowed;
    }

    /// Counts a key that was read without a reader.
    void countKeyRead() {
        keysRead.increment();
    }

    long keysRead() {
        return keysRead.sum();
    }

    private SnapshotReader newReader(Timestamp snapshot, @Nullable ReadSet recorded) {
        latestRead = Timestamp.max(latestRead, snapshot);
        Supplier<Timestamp> source =
                services.faults().readLatest() ? services.oracle()::next : () -> snapshot;
        return new SnapshotReader(
                services.calls(),
                services.resolver(),
                source,
                keysRead,
                () -> followerReads,
                recorded);
    }
}
