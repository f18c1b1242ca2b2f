package io.quorate.txn;

import io.quorate.common.env.Shortcut;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.collect.RunningTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.lock.TransactionAge;
import org.jspecify.annotations.Nullable;

/// When a transaction started and whether it has ended. A start timestamp is only handed out together with a hold on
/// garbage collection, which lasts until [#releaseHolds].
final class TransactionLifetime {
    private final Services services;
    private final boolean readOnly;
    private final RunningTransactions.Hold hold;

    /// Null until the start timestamp is drawn. Any thread may read it, and `ended`.
    private volatile @Nullable TransactionAge age;

    private volatile boolean ended;

    /// A snapshot other than the start.
    private @Nullable Timestamp imported;

    private boolean acceptsSpare;
    private boolean hasSpareStart;

    TransactionLifetime(Services services, boolean readOnly) {
        this.services = services;
        this.readOnly = readOnly;
        hold = services.running().newHold();
    }

    /// Draws the start timestamp if there is none yet.
    Timestamp start() {
        return age().start();
    }

    /// Draws the start timestamp if there is none yet.
    TransactionAge age() {
        if (age != null) {
            return age;
        }
        checkRunning();
        return startAt(services.oracle().next());
    }

    /// See [io.quorate.txn.internal.Transaction#acceptSpareStart].
    void acceptSpareStart() {
        acceptsSpare = true;
    }

    /// As [#start], for a caller that needs only a name for the transaction. A spare timestamp will do for that.
    Timestamp startWithoutSnapshot() {
        if (age == null && acceptsSpare && services.env().allows(Shortcut.SPARE_START)) {
            checkRunning();
            Timestamp spare = services.oracle().takeSpare();
            if (spare != null) {
                hasSpareStart = true;
                startAt(spare);
            }
        }
        return start();
    }

    boolean hasSpareStart() {
        return hasSpareStart;
    }

    TransactionAge startAt(Timestamp start) {
        return startAt(start, services.env().clock().nanos());
    }

    /// @param nanos when it was drawn, by this node's clock
    TransactionAge startAt(Timestamp start, long nanos) {
        TransactionAge begun =
                new TransactionAge(
                        services.oracle(), services.env().clock(), start, nanos, hold::isExpired);
        hold.keep(start);
        age = begun;
        return begun;
    }

    /// Draws another start timestamp, because the regions refuse one that they have rolled back. The snapshot stays.
    void renewStart() {
        Timestamp before = start();
        if (imported == null) {
            importSnapshot(before);
        }
        startAt(services.oracle().next());
    }

    boolean hasStarted() {
        return age != null;
    }

    /// See [Transaction#startedAt].
    @Nullable Timestamp startedAt() {
        TransactionAge begun = age;
        return begun == null || ended ? null : begun.start();
    }

    void importSnapshot(Timestamp snapshot) {
        imported = snapshot;
        hold.keep(snapshot);
    }

    /// What all statements read above READ COMMITTED: the imported snapshot, or else the start timestamp.
    Timestamp transactionSnapshot() {
        return imported == null ? start() : imported;
    }

    boolean hasEnded() {
        return ended;
    }

    void end() {
        ended = true;
    }

    /// Lets garbage collection pass the transaction's snapshots. Call it once, after [#end].
    void releaseHolds() {
        hold.release();
    }

    Runnable suspendAgeLimit() {
        return hold.suspendLimit();
    }

    void checkRunning() {
        if (ended) {
            throw new QuorateException(
                    ErrorCode.INVALID_TRANSACTION_STATE, "the transaction is over");
        }
    }

    void checkWritable() {
        checkRunning();
        if (readOnly) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION, "the transaction is read-only");
        }
    }
}
