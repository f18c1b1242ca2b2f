package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.DeferredChecker;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.locking.PlanLocks;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StatementSettings.ReadConsistency;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionManager;
import io.quorate.txn.api.TransactionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session's transaction: none, an implicit one that ends with the next sync, or an explicit one
/// from BEGIN to COMMIT. The transaction below begins with the first statement that needs it, as
/// PostgreSQL takes its snapshot then.
final class TransactionState {
    private static final int TRIES = 100;
    private static final int SAVEPOINT_BYTES = 192;

    /// The schema lease protects what a SERIALIZABLE transaction reads here.
    private static final KeyRange CATALOG = KeyRange.prefix(ByteSlice.utf8("m"));

    private final TransactionManager manager;
    private final SchemaManager schemas;
    private final Settings settings;
    private final Cursors cursors;
    private final Supplier<ExecutionContext> contexts;
    private final List<Savepoint> savepoints = new ArrayList<>();
    private final DeferredChecks deferred;
    private final Reservation savepointMemory;
    private final TemporaryObjects temporary;
    private final SchemaGuard guard;
    private final SchemaPublisher publisher;
    private final Reservation changeMemory;
    private final Client client;
    private final SessionChannels channels;
    private final SessionLocks locks;
    private boolean explicit;
    private boolean implicit;
    private boolean failed;
    private boolean firstStatement;
    private @Nullable Transaction transaction;
    private @Nullable SchemaTransaction changes;

    private int hiddenRows;
    private long number;

    /// The age of a stale transaction's snapshot when it began; 0 for any other.
    private long readLagNanos;

    private boolean readsThePast;

    /// Whether the client named the snapshot, by AS OF SYSTEM TIME or SET TRANSACTION SNAPSHOT.
    private boolean hasChosenSnapshot;

    /// Whether a query with AS OF SYSTEM TIME is being fetched, and so occupies the transaction.
    private boolean refusesStatements;

    /// Replaces the schema while such a query is described.
    private @Nullable Catalog pastCatalog;

    /// @param bytes of this savepoint and those before it
    private record Savepoint(
            String name,
            int mark,
            DeferredChecks.Mark deferred,
            TemporaryObjects.State temporary,
            SchemaTransaction.Mark schema,
            Settings.Mark settings,
            int channels,
            int locks,
            boolean isReadOnly,
            long bytes) {}

    /// @param contexts makes one for a new statement of this transaction
    TransactionState(
            TransactionManager manager,
            SchemaManager schemas,
            Settings settings,
            Cursors cursors,
            Supplier<ExecutionContext> contexts,
            TemporaryObjects temporary,
            SessionMemory memory,
            Client client,
            SessionChannels channels,
            SessionLocks locks) {
        this.locks = locks;
        this.client = client;
        this.channels = channels;
        deferred = new DeferredChecks(memory.running());
        savepointMemory = memory.state().open("a savepoint");
        this.temporary = temporary;
        this.contexts = contexts;
        this.cursors = cursors;
        this.manager = manager;
        this.schemas = schemas;
        this.settings = settings;
        this.guard = new SchemaGuard(this, schemas);
        publisher =
                new SchemaPublisher(
                        schemas, locks, () -> settings.forStatements().lockTimeoutMillis());
        changeMemory = memory.state().open("a schema change");
    }

    TransactionStatus status() {
        if (!explicit) {
            return TransactionStatus.IDLE;
        }
        return failed ? TransactionStatus.FAILED : TransactionStatus.IN_TRANSACTION;
    }

    boolean isExplicit() {
        return explicit;
    }

    /// Whether a statement may run now; 25P02 after an error. Also throws if the session has lost a lock.
    void requireUsable() {
        if (failed) {
            throw new QuorateException(
                    ErrorCode.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
        if (refusesStatements) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "a query with AS OF SYSTEM TIME must end before another statement begins");
        }
        locks.requireHeld();
    }

    /// Until the transaction ends.
    void refuseStatements() {
        refusesStatements = true;
    }

    /// BEGIN; false if there is one already. A running implicit transaction becomes explicit.
    boolean begin() {
        if (explicit) {
            return false;
        }

        explicit = true;
        implicit = false;
        return true;
    }

    /// The schema to bind the next statement against: the transaction's own changes, what a
    /// REPEATABLE READ transaction began with, or the newest.
    Schema schema() {
        if (pastCatalog != null) {
            return temporary.over(pastCatalog);
        }
        SchemaTransaction own = changes;
        if (own != null && own.isOpen()) {
            return own.known();
        }
        return temporary.over(guard.catalog());
    }

    SchemaGuard guard() {
        return guard;
    }

    private void beginWith(Schema bound) {
        if (isolation() != Isolation.READ_COMMITTED) {
            guard.fix(bound.catalog());
        }
    }

    /// The transaction for a statement bound against `bound`, with a snapshot not older than that
    /// schema.
    Transaction forStatement(Schema bound) {
        Transaction open = open();
        if (!firstStatement) {
            open.beginStatement();
        } else if (!guard.isFixed()) {
            beginWith(bound);
        }
        firstStatement = false;
        return open;
    }

    /// The transaction, which takes its snapshot with its first statement.
    private Transaction open() {
        applyLockTimeout();
        Transaction open = transaction;
        if (open == null) {
            startImplicit();
            open = begin(options(false, lockMode()));
            open.setFollowerReads(
                    settings.forStatements().readConsistency() != ReadConsistency.LEADER);
            transaction = open;
            locks.runs(open);
            firstStatement = true;
        }
        return open;
    }

    /// Before a query that is its whole transaction, or the first of a read-only one: begins that on a stale snapshot,
    /// if the session allows it and there is one with the schema that the query was bound against.
    void beginStaleIfAllowed(Schema bound) {
        if (transaction != null || !isStaleAllowed() || bound.temporaryNamespace() != null) {
            return;
        }
        TransactionManager.Stale stale = manager.beginStale(stalenessNanosMax());
        if (stale == null) {
            return;
        }
        startImplicit();
        transaction = stale.transaction();
        if (schemas.store().version(stale.transaction()) == bound.version()) {
            guard.fixConfirmed(bound.catalog());
            readLagNanos = stale.lagNanos();
            readsThePast = true;
            firstStatement = true;
        } else {
            transaction = null;
            stale.transaction().rollback();
        }
    }

    /// Begins the transaction at a snapshot whose schema is `catalog`.
    ///
    /// @param isPast whether it takes no table locks
    void beginAt(Timestamp snapshot, Catalog catalog, boolean isPast) {
        Check.that(transaction == null, "a snapshot is chosen before the first query");
        startImplicit();
        Transaction begun = manager.beginAt(options(false, lockMode()), snapshot);
        prepareValidation(begun);
        hasChosenSnapshot = true;
        begun.setFollowerReads(
                settings.forStatements().readConsistency() != ReadConsistency.LEADER);
        transaction = begun;
        locks.runs(begun);
        guard.fixConfirmed(catalog);
        readsThePast = isPast;
        firstStatement = true;
    }

    /// Whether a statement that reads one row may read its newest version, instead of a snapshot's.
    boolean mayReadNewest() {
        return isolation() == Isolation.READ_COMMITTED
                && settings.forStatements().readConsistency() == ReadConsistency.LEADER;
    }

    /// Plans against another schema than the transaction's.
    <T> T withCatalog(Catalog catalog, Supplier<T> planning) {
        pastCatalog = catalog;
        try {
            return planning.get();
        } finally {
            pastCatalog = null;
        }
    }

    /// Whether [#withCatalog] is at work.
    boolean isSubstituted() {
        return pastCatalog != null;
    }

    boolean hasChosenSnapshot() {
        return hasChosenSnapshot;
    }

    /// Looks up names in [#schema]. If that fails only because the snapshot is older than what they name, the client is
    /// told to retry.
    <T> T resolve(Supplier<T> lookup) {
        try {
            return lookup.get();
        } catch (QuorateException error) {
            Catalog newest = schemas.catalog();
            if (!guard.isFixed()
                    || hasChosenSnapshot
                    || pastCatalog != null
                    || schema().version() >= newest.version()) {
                throw error;
            }
            try {
                withCatalog(newest, lookup);
            } catch (QuorateException again) {
                throw error;
            }
            throw SchemaPin.schemaChanged()
                    .withDetail("In the transaction's snapshot, " + error.message() + ".");
        }
    }

    /// Throws if the transaction is read-only and the plan writes or locks more than temporary tables.
    void requireWritable(PhysicalPlan plan, String command) {
        if (plan.writes()
                && isReadOnly()
                && (readsThePast
                        || schema().temporaryNamespace() == null
                        || !plan.changedTables().stream().allMatch(temporary::has)
                        || !plan.access().locked().stream().allMatch(temporary::has))) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + command + " in a read-only transaction");
        }
    }

    /// Catches up with schema changes that this node may have missed. That needs other nodes, so not while it may
    /// read stale data without them.
    void refreshSchema() {
        if (readLagNanos == 0
                && !(isStaleAllowed() && manager.staleLagNanos() <= stalenessNanosMax())) {
            schemas.refresh();
        }
    }

    long readLagNanos() {
        return readLagNanos;
    }

    private boolean isStaleAllowed() {
        return settings.forStatements().readConsistency() == ReadConsistency.STALE;
    }

    private long stalenessNanosMax() {
        return settings.forStatements().stalenessMillisMax() * 1_000_000;
    }

    /// Begins a transaction to load rows into a table, which ends with that. Where other rows have no say in
    /// it, they are locked and checked at the commit only, all at once.
    Transaction forLoad(Schema bound, TableDescriptor table) {
        Check.that(isFresh(), "a load that stands alone begins its transaction");
        startImplicit();
        LockMode mode = table.isCheckedByItself() ? LockMode.OPTIMISTIC : lockMode();
        Transaction begun = begin(options(false, mode));
        transaction = begun;
        locks.runs(begun);
        beginWith(bound);
        firstStatement = false;
        return begun;
    }

    /// A transaction for one statement alone, which this state does not keep.
    Transaction alone(LockMode mode) {

        // Only a statement without locks is checked as a whole and can run again at its commit.
        Transaction begun = begin(options(mode == LockMode.OPTIMISTIC, mode));
        locks.runs(begun);
        return begun;
    }

    /// Whether nothing ran yet, so that a statement may run alone.
    boolean isFresh() {
        return !explicit && !implicit && transaction == null;
    }

    LockMode lockMode() {
        return settings.forStatements().lockMode();
    }

    boolean isReadOnly() {
        return settings.forStatements().isReadOnly();
    }

    /// The schema changes of this transaction.
    SchemaTransaction changes() {
        applyLockTimeout();
        SchemaTransaction own = changes;
        if (own == null) {
            own =
                    new SchemaTransaction(
                            schemas,
                            publisher,
                            forStatement(schema()),
                            isolation(),
                            temporary,
                            guard::pin,
                            changeMemory);
            changes = own;
        }
        return own;
    }

    /// Runs a DDL statement in this transaction.
    ///
    /// @param beforeRestart takes back what the statement did outside the transaction
    <T> T changeSchema(Supplier<T> statement, Runnable beforeRestart) {
        DeferredChecks.Mark pending = deferred.mark();
        return changes()
                .runStatement(
                        statement,
                        () -> {
                            deferred.rollbackTo(pending);
                            beforeRestart.run();
                        });
    }

    /// Whether this transaction has created or changed a shared table.
    boolean hasChanged(TableDescriptor table) {
        return changes != null && changes.hasChanged(table);
    }

    SchemaPublisher publisher() {
        return publisher;
    }

    /// See [SchemaTransaction#allowsLoadInto]. A rollback to a savepoint could not take such rows back.
    boolean allowsLoadInto(TableDescriptor table) {
        return changes != null && savepoints.isEmpty() && changes.allowsLoadInto(table);
    }

    /// The session's temporary objects.
    TemporaryObjects temporary() {
        return temporary;
    }

    /// The transaction that is open; null where there is none.
    @Nullable Transaction current() {
        return transaction;
    }

    /// What the transaction owes to deferred constraints.
    DeferredChecks deferred() {
        return deferred;
    }

    /// Looks into what is owed, on newer snapshots while it meets newer rows.
    void checkDeferred(Consumer<ExecutionContext> check) {
        for (int attempt = 0; !deferred.isEmpty(); attempt++) {
            try {
                check.accept(contexts.get());
                return;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW || attempt + 1 >= TRIES) {
                    throw error;
                }
            }
        }
    }

    boolean changesSchema() {
        return changes != null && changes.isOpen();
    }

    int nextHiddenRow() {
        return hiddenRows++;
    }

    /// How many transactions of the session came before this one, or the next if none runs.
    long number() {
        return number;
    }

    boolean hasSnapshot() {
        return transaction != null;
    }

    void savepoint(String name) {
        Transaction open = open();
        Savepoint last = savepoints.isEmpty() ? null : savepoints.getLast();
        Settings.Mark changed = settings.mark();
        savepointMemory.grow(
                SAVEPOINT_BYTES
                        + changed.bytesBeyond(last == null ? null : last.settings())
                        + (last != null && last.temporary() == temporary.mark()
                                ? 0
                                : temporary.markBytes()));
        savepoints.add(
                new Savepoint(
                        name,
                        open.savepoint(),
                        deferred.mark(),
                        temporary.mark(),
                        changes == null ? SchemaTransaction.Mark.NONE : changes.mark(),
                        changed,
                        channels.mark(),
                        locks.mark(),
                        isReadOnly(),
                        savepointMemory.bytes()));
    }

    void release(String name) {
        int index = indexOf(name);
        if (isReadOnly() && !savepoints.get(index).isReadOnly() && !readsThePast) {
            settings.set("transaction_read_only", "off", false, Settings.Phase.BEFORE_FIRST_QUERY);
        }
        keepSavepoints(index);
        cursors.release(index);
    }

    void rollbackTo(String name) {
        int index = indexOf(name);
        Savepoint savepoint = savepoints.get(index);
        keepSavepoints(index + 1);
        Transaction open = Check.present(transaction, "a savepoint belongs to a transaction");
        open.rollbackTo(savepoint.mark());
        deferred.rollbackTo(savepoint.deferred());
        temporary.rollbackTo(savepoint.temporary());
        settings.rollbackTo(savepoint.settings());
        channels.rollbackTo(savepoint.channels());
        SchemaTransaction own = changes;
        if (own != null) {
            own.rollbackTo(savepoint.schema());
        }
        failed = false;
        cursors.rollbackTo(index);
        locks.rollbackTo(savepoint.locks());
    }

    private void keepSavepoints(int count) {
        while (savepoints.size() > count) {
            savepoints.removeLast();
        }
        savepointMemory.resize(count == 0 ? 0 : savepoints.getLast().bytes());
    }

    int savepointCount() {
        return savepoints.size();
    }

    boolean hasSavepoints() {
        return !savepoints.isEmpty();
    }

    /// Commits and forgets the transaction. False if it had failed, and so was rolled back.
    boolean commit() {
        applyLockTimeout();
        if (failed) {
            rollback();
            return false;
        }
        Transaction open = transaction;
        SchemaTransaction own = changes;
        try {
            if (open != null) {
                cursors.beforeCommit();
                checkDeferred(context -> DeferredChecker.checkAll(deferred, context));
                temporary.beforeCommit();
                if (own != null) {
                    own.beforeCommit();
                }
                commitWithNotifications(open);
            } else {
                locks.requireHeld();
                channels.commit(null, _ -> {});
            }
        } catch (QuorateException refused) {
            rollback();
            throw refused;
        }
        try {
            forget(true);
            if (own != null) {
                own.afterCommit();
            }
        } finally {
            locks.endTransaction();
        }
        return true;
    }

    /// Commits a transaction together with the pending LISTEN and NOTIFY commands.
    void commitWithNotifications(Transaction open) {
        boolean writes = open.hasWrites();
        if (writes && explicit) {
            client.beforeCommit();
        }
        channels.commit(
                open,
                limit ->
                        locks.commit(fence ->
                                guard.commit(open, () -> Timestamp.min(limit, fence.get()))));
        if (writes) {
            client.afterCommit();
        }
    }

    SessionLocks locks() {
        return locks;
    }

    /// Takes the table locks of a statement. False if it has to be planned again, since it may have waited. A read of
    /// the past takes none.
    boolean lockTables(PhysicalPlan plan) {
        return readsThePast || PlanLocks.take(plan, locks);
    }

    SessionChannels channels() {
        return channels;
    }

    void rollback() {
        Transaction open = transaction;
        SchemaTransaction own = changes;
        try {
            forget(false);
            if (open != null) {
                open.rollback();
            }
            if (own != null) {
                own.afterRollback();
            }
        } finally {
            locks.endTransaction();
        }
    }

    /// After an error: an implicit transaction is over; an explicit one waits for its end, or for
    /// ROLLBACK TO.
    void fail() {
        if (!explicit) {
            rollback();
            return;
        }
        failed = true;
        if (savepoints.isEmpty() && transaction != null) {
            // Nothing can revive it: let its locks go now.
            Transaction open = transaction;
            SchemaTransaction own = changes;
            transaction = null;
            changes = null;
            guard.end();
            open.rollback();
            if (own != null) {
                own.afterRollback();
            }
        } else if (transaction != null) {
            // Others need not wait for the ROLLBACK TO that has to follow.
            transaction.rollbackTo(savepoints.getLast().mark());
        }
        if (changes != null && !savepoints.isEmpty()) {
            // They cannot outlive their locks.
            changes.rollbackTo(savepoints.getLast().schema());
        }
        locks.rollbackTo(savepoints.isEmpty() ? 0 : savepoints.getLast().locks());
    }

    private void forget(boolean committed) {
        number++;
        readLagNanos = 0;
        readsThePast = false;
        hasChosenSnapshot = false;
        refusesStatements = false;
        transaction = null;
        changes = null;

        keepSavepoints(0);
        deferred.clear();
        channels.rollbackTo(0);
        temporary.end(committed);
        explicit = false;
        implicit = false;
        failed = false;
        hiddenRows = 0;
        guard.end();
        cursors.endTransaction(committed);
        settings.endTransaction(committed);
    }

    private void startImplicit() {
        if (!explicit && !implicit) {
            implicit = true;
        }
    }

    /// `lock_timeout` may have changed since the transaction began.
    private void applyLockTimeout() {
        if (transaction != null) {
            transaction.setLockTimeout(settings.forStatements().lockTimeoutMillis());
        }
    }

    private Transaction begin(TransactionOptions options) {
        Transaction begun = manager.begin(options);
        prepareValidation(begun);
        return begun;
    }

    private void prepareValidation(Transaction begun) {
        if (isolation() == Isolation.SERIALIZABLE && !isReadOnly()) {
            begun.excludeFromValidation(CATALOG);
            guard.pinReads();
        }
    }

    private TransactionOptions options(boolean autocommit, LockMode mode) {
        long lockTimeoutMillis = settings.forStatements().lockTimeoutMillis();
        if (isReadOnly() && schema().temporaryNamespace() != null) {
            // It may write temporary tables, which nobody else sees, so nothing needs validation.
            Isolation level =
                    isolation() == Isolation.SERIALIZABLE ? Isolation.REPEATABLE_READ : isolation();
            return new TransactionOptions(level, mode, false, autocommit, lockTimeoutMillis);
        }
        return new TransactionOptions(
                isolation(), mode, isReadOnly(), autocommit, lockTimeoutMillis);
    }

    private Isolation isolation() {
        return settings.forStatements().isolation();
    }

    private int indexOf(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new QuorateException(
                ErrorCode.INVALID_SAVEPOINT_SPECIFICATION,
                "savepoint \"" + name + "\" does not exist");
    }
}
