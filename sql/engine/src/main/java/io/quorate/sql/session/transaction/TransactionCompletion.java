package io.quorate.sql.session.transaction;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.session.setting.Settings;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Commits or rolls back a session's transaction, and ends all that lives as long as it.
public final class TransactionCompletion {
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final Savepoints savepoints;
    private final SchemaGuard guard;
    private final Settings settings;
    private final TemporaryObjects temporary;
    private final DeferredChecks deferred;
    private final CapturedChanges captured;
    private final SessionChannels channels;
    private final SessionLocks locks;
    private final Client client;
    private final Settlement settlement;
    private final List<TransactionListener> listeners;

    /// Whether a statement has committed ahead of the Sync. A lock that is lost from then on does not
    /// fail the Sync, since the client would take the commit for failed.
    private boolean isCommitted;

    /// The error with which another node has failed to commit that statement.
    private @Nullable QuorateException remoteCommitError;

    TransactionCompletion(
            ActiveTransaction active,
            TransactionBlock block,
            Savepoints savepoints,
            SchemaGuard guard,
            Settings settings,
            TemporaryObjects temporary,
            DeferredChecks deferred,
            CapturedChanges captured,
            SessionChannels channels,
            SessionLocks locks,
            Client client,
            Settlement settlement,
            List<TransactionListener> listeners) {
        this.active = active;
        this.block = block;
        this.savepoints = savepoints;
        this.guard = guard;
        this.settings = settings;
        this.temporary = temporary;
        this.deferred = deferred;
        this.captured = captured;
        this.channels = channels;
        this.locks = locks;
        this.client = client;
        this.settlement = settlement;
        this.listeners = listeners;
    }

    public void addListener(TransactionListener listener) {
        listeners.add(listener);
    }

    /// Commits and forgets the transaction. False if it had failed, and so was rolled back.
    ///
    /// @param checkDeferred runs the checks of deferred constraints
    public boolean commit(Runnable checkDeferred) {
        active.applyLockTimeout();
        if (block.status() == TransactionStatus.FAILED) {
            rollback();
            return false;
        }
        Transaction open = active.current();
        if (open != null
                && !InternalClient.needsMajority(client)
                && open.startedAt() == null
                && !open.hasWrites()) {
            // It has read and written nothing, and a commit would ask the oracle for a timestamp.
            rollback();
            settlement.beforeEffect();
            return true;
        }
        SchemaTransaction own = active.changes();
        try {
            if (remoteCommitError != null) {
                throw remoteCommitError;
            }
            if (open != null) {
                listeners.forEach(TransactionListener::beforeCommit);
                checkDeferred.run();
                // A deferred trigger may have changed the schema.
                own = active.changes();
                temporary.beforeCommit();
                if (own != null) {
                    own.commit().beforeCommit();
                }
                commitWithNotifications(open);
            } else {
                if (!isCommitted) {
                    locks.requireHeld();
                }
                channels.commit(null, _ -> {});
            }
        } catch (QuorateException refused) {
            if (refused.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                listeners.forEach(TransactionListener::commitUnknown);
            }
            rollback();
            throw settlement.settled(refused);
        }
        try {
            forget(true);
            isCommitted = true;
            if (own != null) {
                own.commit().afterCommit();
            }
        } finally {
            locks.endTransaction();
        }
        if (own != null) {
            own.loads()
                    .awaitMoves(message ->
                            settings.send(new Notice("WARNING", "01000", message, null, null)));
        }
        return true;
    }

    /// The table locks and settings of the statement last until the Sync.
    public void commitAlone() {
        commitWithNotifications(active.require());
        isCommitted = true;
        active.set(null);
        captured.clear();
        guard.end();
        locks.id().end();
    }

    /// Follows each Sync.
    public void endRequest() {
        isCommitted = false;
    }

    /// Notes that another node has committed the transaction. A lock that is lost from now on does not fail the Sync.
    public void noteCommittedElsewhere() {
        isCommitted = true;
        settlement.noteCommitted();
        client.afterCommit();
    }

    /// Notes that another node has run the transaction's only statement and failed to commit it.
    /// [#commit] throws the error.
    public void noteCommitFailedElsewhere(QuorateException error) {
        remoteCommitError = error;
    }

    /// Does nothing if the statement has no transaction.
    public void abandonAlone() {
        Transaction open = active.current();
        active.set(null);
        captured.clear();
        if (open != null) {
            open.rollback();
        }
        guard.end();
        locks.id().end();
    }

    /// Commits without waiting for memory, since readers of the rows wait for the commit.
    private void commitWithNotifications(Transaction open) {
        StatementMemory.claim().withoutWaiting(() -> commitAndNotify(open));
    }

    private void commitAndNotify(Transaction open) {
        boolean writes = open.hasWrites() || !captured.isEmpty();
        if (writes && block.isExplicit()) {
            client.beforeCommit();
        }
        channels.commit(
                open,
                limit ->
                        locks.commit(fence ->
                                captured.commit(
                                        open,
                                        locks.id().ifAssigned(),
                                        deadline ->
                                                commitWithin(
                                                        open,
                                                        () ->
                                                                Timestamp.min(
                                                                        deadline,
                                                                        Timestamp.min(
                                                                                limit.get(),
                                                                                fence.get()))))));
        if (writes) {
            client.afterCommit();
        }
    }

    private Timestamp commitWithin(Transaction open, Supplier<Timestamp> limit) {
        if (!open.hasWrites()) {
            // Without writes it needs no lease for its id.
            locks.id().end();
        }
        Timestamp commit =
                locks.id().isListed()
                        ? locks.id().commit(open, limit, noted -> guard.commit(open, noted))
                        : guard.commit(open, limit);
        settlement.noteCommitted();
        SchemaTransaction own = active.changes();
        if (own != null) {
            own.commit().noteCommitted(commit);
        }
        return commit;
    }

    public void rollback() {
        Transaction open = active.current();
        SchemaTransaction own = active.changes();
        try {
            forget(false);
            rollBack(open, own);
        } finally {
            locks.endTransaction();
        }
    }

    /// After an error: an implicit transaction is over, and an explicit one waits for its end or for ROLLBACK TO. What
    /// neither could keep is undone now, so that others need not wait for its locks.
    public void fail() {
        if (!block.isExplicit()) {
            rollback();
            return;
        }
        block.setFailed(true);
        if (savepoints.count() > 0) {
            savepoints.restoreLast();
            return;
        }
        Transaction open = active.current();
        SchemaTransaction own = active.changes();
        active.set(null);
        active.setChanges(null);
        guard.end();
        locks.id().end();
        captured.clear();
        settings.failTransaction();
        rollBack(open, own);
        locks.rollbackTo(0);
    }

    private static void rollBack(@Nullable Transaction open, @Nullable SchemaTransaction own) {
        if (open != null) {
            open.rollback();
        }
        if (own != null) {
            own.commit().afterRollback();
        }
    }

    private void forget(boolean committed) {
        isCommitted = false;
        remoteCommitError = null;
        block.end();
        active.end();
        savepoints.keep(0);
        deferred.clear();
        captured.clear();
        channels.rollbackTo(0);
        temporary.end(committed);
        guard.end();
        locks.id().end();
        for (TransactionListener listener : listeners) {
            listener.endTransaction(committed);
        }
        settings.endTransaction(committed);
    }
}
