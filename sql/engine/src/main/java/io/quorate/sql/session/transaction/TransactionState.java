package io.quorate.sql.session.transaction;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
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
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.feed.log.CapturedChanges;
import io.quorate.sql.feed.log.ChangeLog;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StatementSettings.ReadConsistency;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NodeTransactions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session's transaction: none, an implicit one that ends with the next Sync, or an explicit one from BEGIN to COMMIT.
/// As in PostgreSQL, it takes its snapshot with the first statement that needs one.
public final class TransactionState {
    /// The schema lease protects what a SERIALIZABLE transaction reads here.
    private static final KeyRange CATALOG = KeyRange.prefix(ByteSlice.utf8("m"));

    private final NodeTransactions manager;
    private final SchemaManager schemas;
    private final Settings settings;
    private final TemporaryObjects temporary;
    private final Client client;
    private final SessionChannels channels;
    private final CapturedChanges captured;
    private final SessionLocks locks;
    private final SessionClock clock;
    private final UndoLog undo = new UndoLog();
    private final Savepoints savepoints;
    private final DeferredChecks deferred;
    private final SchemaGuard guard;
    private final SchemaPublisher publisher;
    private final Reservation changeMemory;
    private final List<TransactionListener> listeners = new ArrayList<>(1);

    private Block block = Block.NONE;
    private @Nullable InternalTransaction transaction;
    private @Nullable SchemaTransaction changes;
    private Snapshot snapshot = Snapshot.CURRENT;

    /// Whether `transaction` has yet to run a statement.
    private boolean isUnused;

    private int hiddenRows;

    /// The age of a stale transaction's snapshot when it began; 0 for any other.
    private long readLagNanos;

    /// Whether a query with AS OF SYSTEM TIME is being fetched, and so occupies the transaction.
    private boolean refusesStatements;

    /// Replaces the schema during [#withCatalog].
    private @Nullable Catalog substitute;

    /// Whether the client's message has several statements, which form an implicit transaction block.
    private boolean isInScript;

    private boolean isSyncExpected;

    /// Begins the transactions of a delegate; null in a client's session.
    private @Nullable Function<TransactionOptions, InternalTransaction> delegated;

    private Level level = Level.CLIENT;

    /// Who runs the statements.
    public enum Level {
        CLIENT,
        /// A procedure, a DO block or a VOLATILE function.
        ROUTINE,
        /// Another function, whose statements keep the view of the calling one.
        READING_ROUTINE
    }

    private enum Block {
        NONE,
        IMPLICIT,
        EXPLICIT,
        FAILED
    }

    /// Where the transaction's snapshot comes from.
    private enum Snapshot {
        CURRENT,
        STALE,
        IMPORTED,
        AS_OF;

        /// Such a transaction takes no table locks and writes nothing.
        boolean isPast() {
            return this == STALE || this == AS_OF;
        }
    }

    /// @param running pays for deferred checks
    /// @param state pays for savepoints and uncommitted schema changes
    public TransactionState(
            NodeTransactions manager,
            SchemaManager schemas,
            Settings settings,
            TemporaryObjects temporary,
            Client client,
            SessionChannels channels,
            ChangeLog changeLog,
            SessionLocks locks,
            MemoryAccount running,
            MemoryAccount state) {
        this.manager = manager;
        this.schemas = schemas;
        this.settings = settings;
        this.temporary = temporary;
        this.client = client;
        this.channels = channels;
        this.locks = locks;
        clock = new SessionClock(schemas.env().clock());
        savepoints = new Savepoints(state);
        deferred = new DeferredChecks(running);
        captured =
                new CapturedChanges(
                        changeLog,
                        temporary.database(),
                        () -> Check.present(transaction, "rows change in a transaction"),
                        running.open("the change log"));
        publisher =
                new SchemaPublisher(
                        schemas, locks, () -> settings.forStatements().lockTimeoutMillis());
        guard = new SchemaGuard(schemas, locks, temporary, publisher, () -> changes);
        changeMemory = state.open("a schema change");
        registerUndo();
    }

    private void registerUndo() {
        Set<UndoLog.Scope> always = EnumSet.allOf(UndoLog.Scope.class);
        Set<UndoLog.Scope> savepoint = Set.of(UndoLog.Scope.SAVEPOINT);
        undo.register(
                Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.SCHEMA_RETRY),
                () -> open().savepoint(),
                mark ->
                        Check.present(transaction, "a savepoint belongs to a transaction")
                                .rollbackTo(mark));
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY), () -> this, TransactionState::restartStatement);
        undo.register(always, deferred::mark, deferred::rollbackTo);
        undo.register(
                always,
                temporary::mark,
                temporary::rollbackTo,
                (mark, earlier) -> mark == earlier ? 0 : temporary.markBytes());
        undo.register(always, settings::mark, settings::rollbackTo, Settings.Mark::bytesBeyond);
        undo.register(always, channels::mark, channels::rollbackTo);
        undo.register(
                always, captured::mark, captured::rollbackTo, CapturedChanges.Mark::bytesBeyond);
        undo.register(
                // A function that the statement called may have changed the schema.
                Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.ROW_RETRY),
                () -> changes == null ? SchemaTransaction.Mark.NONE : changes.mark(),
                mark -> {
                    if (changes != null) {
                        changes.rollbackTo(mark);
                    }
                });
        undo.register(savepoint, guard::markWritten, guard::restoreWritten);
        undo.register(savepoint, locks::mark, locks::rollbackTo);
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                locks::statementMark,
                locks::restartStatement);
    }

    private void restartStatement() {
        if (transaction != null) {
            transaction.restartStatement();
        }
    }

    public void addListener(TransactionListener listener) {
        listeners.add(listener);
    }

    // The block.

    public TransactionStatus status() {
        return switch (block) {
            case NONE, IMPLICIT -> TransactionStatus.IDLE;
            case EXPLICIT -> TransactionStatus.IN_TRANSACTION;
            case FAILED -> TransactionStatus.FAILED;
        };
    }

    public boolean isExplicit() {
        return block == Block.EXPLICIT || block == Block.FAILED;
    }

    /// Whether the running statement is in a transaction block, explicit or implicit, or in a routine.
    public boolean isInBlock() {
        return isInScript || isExplicit() || isInRoutine();
    }

    /// Whether nothing has run in the transaction yet.
    public boolean isFresh() {
        return block == Block.NONE && transaction == null;
    }

    public void setInScript(boolean hasSeveralStatements) {
        isInScript = hasSeveralStatements;
    }

    /// The next statement is the last before a Sync.
    public void expectSync() {
        isSyncExpected = true;
    }

    /// Whether the running statement is its whole transaction. Asked once per statement.
    public boolean takeStandsAlone() {
        boolean isLast = isSyncExpected;
        isSyncExpected = false;
        return isLast && isFresh() && !isInRoutine();
    }

    /// At a Sync or an error.
    public void endMessages() {
        isInScript = false;
        isSyncExpected = false;
    }

    /// Whether a statement may run now; 25P02 after an error. Also throws if the session has lost a lock.
    public void requireUsable() {
        if (block == Block.FAILED) {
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

    /// Throws if the transaction is read-only and the plan writes or locks more than temporary tables.
    public void requireWritable(PhysicalPlan plan, String command) {
        if (plan.writes()
                && isReadOnly()
                && (snapshot.isPast()
                        || schema().temporaryNamespace() == null
                        || !plan.changedTables().stream().allMatch(temporary::has)
                        || (plan.changedTables().isEmpty()
                                && !plan.access().locksRows()
                                && !plan.access().scanned().stream().allMatch(temporary::has))
                        || !plan.access().locked().stream().allMatch(temporary::has))) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + command + " in a read-only transaction");
        }
    }

    /// Until the transaction ends.
    public void refuseStatements() {
        refusesStatements = true;
    }

    /// BEGIN; false if there is a block already. A running implicit transaction becomes explicit.
    public boolean begin() {
        if (isExplicit()) {
            return false;
        }
        block = Block.EXPLICIT;
        return true;
    }

    public LockMode lockMode() {
        return settings.forStatements().lockMode();
    }

    public boolean isReadOnly() {
        return snapshot == Snapshot.AS_OF || settings.forStatements().isReadOnly();
    }

    public Isolation isolation() {
        Isolation chosen = settings.forStatements().isolation();
        return snapshot == Snapshot.AS_OF && chosen == Isolation.READ_COMMITTED
                ? Isolation.REPEATABLE_READ
                : chosen;
    }

    // The schema.

    /// The schema to bind the next statement against: with the transaction's own changes, that of its snapshot, or the
    /// newest.
    public Schema schema() {
        if (substitute != null) {
            return temporary.over(substitute);
        }
        return guard.schema();
    }

    /// Where privileges are looked up: unlike rows, they are never those of an older snapshot.
    public Schema newestSchema() {
        return changes != null && changes.isOpen()
                ? (substitute != null ? schema() : changes.known())
                : schemas.catalog().schema(temporary.database());
    }

    /// Runs work for which [#schema] is another catalog's.
    public <T> T withCatalog(Catalog catalog, Supplier<T> work) {
        substitute = catalog;
        try {
            return work.get();
        } finally {
            substitute = null;
        }
    }

    /// Looks up names. If that fails only because the snapshot is older than what they name, the client is told to retry.
    ///
    /// @param schema as [#schema] gave it
    public <T> T resolve(Schema schema, Function<Schema, T> lookup) {
        try {
            return lookup.apply(schema);
        } catch (QuorateException error) {
            Catalog newest = schemas.catalog();
            if (!guard.isFixed()
                    || hasChosenSnapshot()
                    || substitute != null
                    || schema.version() >= newest.version()) {
                throw error;
            }
            try {
                withCatalog(newest, () -> lookup.apply(schema()));
            } catch (QuorateException again) {
                throw error;
            }
            throw SchemaPin.schemaChanged()
                    .withDetail("In the transaction's snapshot, " + error.message() + ".");
        }
    }

    /// Catches up with schema changes that this node may have missed. That needs other nodes, so not while it may
    /// read stale data without them.
    public void refreshSchema() {
        if (readLagNanos == 0
                && !(isStaleAllowed() && manager.staleLagNanos() <= stalenessNanosMax())) {
            schemas.refresh();
        }
    }

    /// The schema changes of this transaction, which begin with the first call.
    public SchemaTransaction changes() {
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

    public boolean changesSchema() {
        return changes != null && changes.isOpen();
    }

    /// Whether this transaction has created or changed a shared table.
    public boolean hasChanged(TableDescriptor table) {
        return changes != null && changes.hasChanged(table);
    }

    /// See [SchemaTransaction#allowsLoadInto]. A rollback to a savepoint could not take such rows back.
    public boolean allowsLoadInto(TableDescriptor table) {
        return changes != null
                && savepoints.size() == 0
                && !isInRoutine()
                && changes.allowsLoadInto(table);
    }

    // Beginning.

    /// The transaction for a statement bound against `bound`, with a snapshot not older than that schema.
    public InternalTransaction forStatement(Schema bound) {
        InternalTransaction open = open();
        if (level == Level.READING_ROUTINE) {
            return open;
        }
        if (!isUnused) {
            open.beginStatement();
        } else if (!guard.isFixed()) {
            fixSchema(bound);
        }
        isUnused = false;
        return open;
    }

    /// Begins the transaction of a COPY that stands alone. Where other rows have no say in it, the rows are locked and
    /// checked at the commit only, all at once.
    public InternalTransaction beginLoad(Schema bound, List<TableDescriptor> tables) {
        Check.that(isFresh(), "a load that stands alone begins its transaction");
        LockMode mode =
                tables.stream().allMatch(TableDescriptor::isCheckedByItself)
                        ? LockMode.OPTIMISTIC
                        : lockMode();
        adopt(manager.begin(options(false, mode)));
        return forStatement(bound);
    }

    /// Begins a transaction for one statement, which [#commitAlone] or [#abandonAlone] ends before the Sync.
    public InternalTransaction beginAlone(LockMode mode) {
        Check.that(isFresh(), "a statement that stands alone begins its transaction");
        // Only a statement without locks is checked as a whole and can run again at its commit.
        InternalTransaction begun = manager.begin(options(mode == LockMode.OPTIMISTIC, mode));
        transaction = begun;
        isUnused = false;
        locks.runs(begun);
        prepareValidation(begun);
        return begun;
    }

    /// Before a query that is its whole transaction, or the first of a read-only one: begins that on a stale snapshot,
    /// if the session allows it and there is one with the schema that the query was bound against.
    public void beginStaleIfAllowed(Schema bound) {
        if (transaction != null || !isStaleAllowed() || bound.temporaryNamespace() != null) {
            return;
        }
        NodeTransactions.Stale stale = manager.beginStale(stalenessNanosMax());
        if (stale == null) {
            return;
        }
        startImplicit();
        transaction = stale.transaction();
        if (schemas.store().version(stale.transaction()) == bound.version()) {
            guard.fixConfirmed(bound.catalog());
            readLagNanos = stale.lagNanos();
            snapshot = Snapshot.STALE;
            isUnused = true;
        } else {
            transaction = null;
            stale.transaction().rollback();
        }
    }

    /// Begins the transaction at a snapshot whose schema is `catalog`.
    ///
    /// @param isPast whether it comes from AS OF SYSTEM TIME
    public void beginAt(Timestamp at, Catalog catalog, boolean isPast) {
        Check.that(transaction == null, "a snapshot is chosen before the first query");
        allowFollowerReads(adopt(manager.beginAt(options(false, lockMode()), at)));
        guard.fixConfirmed(catalog);
        snapshot = isPast ? Snapshot.AS_OF : Snapshot.IMPORTED;
    }

    /// Closing it resumes the session's own transaction.
    public interface Suspension extends AutoCloseable {
        @Override
        void close();
    }

    /// Sets the running transaction aside. Statements run as after BEGIN AS OF SYSTEM TIME until the result is closed.
    ///
    /// @param catalog that of the reader's snapshot
    public Suspension readPast(InternalTransaction reader, Catalog catalog) {
        InternalTransaction own = Check.present(transaction, "a statement of the session runs");
        SchemaTransaction ownChanges = changes;
        Snapshot ownSnapshot = snapshot;
        boolean wasUnused = isUnused;
        Runnable resumeGuard = guard.suspend(catalog);
        transaction = reader;
        changes = null;
        snapshot = Snapshot.AS_OF;
        return () -> {
            resumeGuard.run();
            transaction = own;
            changes = ownChanges;
            snapshot = ownSnapshot;
            isUnused = wasUnused;
        };
    }

    private InternalTransaction open() {
        applyLockTimeout();
        if (transaction != null) {
            return transaction;
        }
        TransactionOptions options = options(false, lockMode());
        return allowFollowerReads(
                adopt(delegated == null ? manager.begin(options) : delegated.apply(options)));
    }

    private InternalTransaction adopt(InternalTransaction begun) {
        startImplicit();
        transaction = begun;
        isUnused = true;
        locks.runs(begun);
        prepareValidation(begun);
        return begun;
    }

    private InternalTransaction allowFollowerReads(InternalTransaction begun) {
        begun.setFollowerReads(
                settings.forStatements().readConsistency() != ReadConsistency.LEADER);
        return begun;
    }

    private void prepareValidation(InternalTransaction begun) {
        if (isolation() == Isolation.SERIALIZABLE && !isReadOnly()) {
            begun.excludeFromValidation(CATALOG);
            guard.pinReads();
        }
    }

    private void fixSchema(Schema bound) {
        if (isolation() != Isolation.READ_COMMITTED) {
            guard.fix(bound.catalog());
        }
    }

    private void startImplicit() {
        if (block == Block.NONE) {
            block = Block.IMPLICIT;
        }
    }

    private TransactionOptions options(boolean autocommit, LockMode mode) {
        long lockTimeoutMillis = settings.forStatements().lockTimeoutMillis();
        if (isReadOnly() && schema().temporaryNamespace() != null) {
            // It may write temporary tables, which nobody else sees, so nothing needs validation.
            Isolation weaker =
                    isolation() == Isolation.SERIALIZABLE ? Isolation.REPEATABLE_READ : isolation();
            return new TransactionOptions(weaker, mode, false, autocommit, lockTimeoutMillis);
        }
        return new TransactionOptions(
                isolation(), mode, isReadOnly(), autocommit, lockTimeoutMillis);
    }

    /// `lock_timeout` may have changed since the transaction began.
    private void applyLockTimeout() {
        if (transaction != null) {
            transaction.setLockTimeout(settings.forStatements().lockTimeoutMillis());
        }
    }

    // Forwarding.

    /// Whether a delegate could stand in for the session: it sees the same shared objects and rows, and needs no lock that
    /// conflicts with the session's.
    public boolean mayForward(Schema bound) {
        Catalog now = schemas.catalog();
        return settings.forStatements().readConsistency() == ReadConsistency.LEADER
                && snapshot == Snapshot.CURRENT
                && !settings.forStatements().isReplica()
                && !isInRoutine()
                && !changesSchema()
                && !guard.hasAdvanced()
                && bound.catalog() == now
                && !temporary.hasCachingSequence()
                && schemas.leases().isLeased(now)
                && !schemas.mayHaveBlockedTables(now)
                && locks.holdsOnlyWeakTableLocks();
    }

    /// The root of forwarded statements. It draws no timestamp.
    public InternalTransaction forLeaves(Schema bound) {
        InternalTransaction open = open();
        if (isUnused && !guard.isFixed()) {
            fixSchema(bound);
        }
        return open;
    }

    /// The transaction has adopted a leaf, which has checked the schema at its snapshot.
    public void adoptedLeaf(Schema bound) {
        isUnused = false;
        if (guard.isFixed()) {
            guard.fixConfirmed(bound.catalog());
        }
    }

    /// Makes this the state of a delegate, whose next transaction comes from `source`.
    public void delegateTo(Function<TransactionOptions, InternalTransaction> source) {
        delegated = source;
    }

    public boolean isDelegate() {
        return delegated != null;
    }

    // The snapshot.

    /// Null while there is none.
    public @Nullable InternalTransaction current() {
        return transaction;
    }

    public boolean hasSnapshot() {
        return transaction != null;
    }

    /// Whether the client named the snapshot, by AS OF SYSTEM TIME or SET TRANSACTION SNAPSHOT.
    public boolean hasChosenSnapshot() {
        return snapshot == Snapshot.AS_OF || snapshot == Snapshot.IMPORTED;
    }

    /// Whether a statement that reads one row may read its newest version, instead of a snapshot's.
    public boolean mayReadNewest() {
        return isolation() == Isolation.READ_COMMITTED
                && settings.forStatements().readConsistency() == ReadConsistency.LEADER
                && level != Level.READING_ROUTINE
                && !isDelegate();
    }

    /// Whether the transaction reads a stale snapshot or one of AS OF SYSTEM TIME, and so cannot write.
    public boolean readsPast() {
        return snapshot.isPast();
    }

    public long readLagNanos() {
        return readLagNanos;
    }

    private boolean isStaleAllowed() {
        return settings.forStatements().readConsistency() == ReadConsistency.STALE;
    }

    private long stalenessNanosMax() {
        return settings.forStatements().stalenessMillisMax() * 1_000_000;
    }

    // Routines.

    public Level level() {
        return level;
    }

    public void setLevel(Level newLevel) {
        level = newLevel;
        clock.setInRoutine(isInRoutine());
    }

    public boolean isInRoutine() {
        return level != Level.CLIENT;
    }

    /// Whether the transaction is one of [#beginAlone], which commits nothing but its statement's rows.
    public boolean isAlone() {
        return block == Block.NONE && transaction != null;
    }

    // Savepoints.

    public void savepoint(String name) {
        savepoints.add(name, undo.mark(UndoLog.Scope.SAVEPOINT), isReadOnly());
    }

    public void release(String name) {
        release(savepoints.indexOf(name));
    }

    /// Keeps so many savepoints.
    public void release(int index) {
        if (isReadOnly() && !savepoints.get(index).wasReadOnly() && !snapshot.isPast()) {
            settings.set("transaction_read_only", "off", false, Settings.Phase.BEFORE_FIRST_QUERY);
        }
        savepoints.keep(index);
        listeners.forEach(listener -> listener.release(index));
    }

    public void rollbackTo(String name) {
        rollbackTo(savepoints.indexOf(name));
        block = Block.EXPLICIT;
    }

    /// @param index how many savepoints are before it
    public void rollbackTo(int index) {
        savepoints.keep(index + 1);
        savepoints.get(index).mark().restore();
        listeners.forEach(listener -> listener.rollbackTo(index));
    }

    public int savepointCount() {
        return savepoints.size();
    }

    // Ending.

    /// Commits and forgets the transaction. False if it had failed, and so was rolled back.
    ///
    /// @param checkDeferred runs the checks of deferred constraints
    public boolean commit(Runnable checkDeferred) {
        applyLockTimeout();
        if (block == Block.FAILED) {
            rollback();
            return false;
        }
        InternalTransaction open = transaction;
        SchemaTransaction own = changes;
        try {
            if (open != null) {
                listeners.forEach(TransactionListener::beforeCommit);
                checkDeferred.run();
                // A deferred trigger may have changed the schema.
                own = changes;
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

    /// The table locks and settings of the statement last until the Sync.
    public void commitAlone() {
        commitWithNotifications(Check.present(transaction, "the statement has begun one"));
        transaction = null;
        captured.clear();
        guard.end();
    }

    /// Does nothing if the statement has no transaction.
    public void abandonAlone() {
        InternalTransaction open = transaction;
        transaction = null;
        captured.clear();
        if (open != null) {
            open.rollback();
        }
        guard.end();
    }

    private void commitWithNotifications(InternalTransaction open) {
        boolean writes = open.hasWrites();
        if (writes && isExplicit()) {
            client.beforeCommit();
        }
        channels.commit(
                open,
                limit ->
                        locks.commit(fence ->
                                captured.commit(
                                        open,
                                        deadline ->
                                                guard.commit(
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

    public void rollback() {
        InternalTransaction open = transaction;
        SchemaTransaction own = changes;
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
        if (!isExplicit()) {
            rollback();
            return;
        }
        block = Block.FAILED;
        if (savepoints.size() > 0) {
            savepoints.get(savepoints.size() - 1).mark().restore();
            return;
        }
        InternalTransaction open = transaction;
        SchemaTransaction own = changes;
        transaction = null;
        changes = null;
        guard.end();
        captured.clear();
        rollBack(open, own);
        locks.rollbackTo(0);
    }

    private static void rollBack(
            @Nullable InternalTransaction open, @Nullable SchemaTransaction own) {
        if (open != null) {
            open.rollback();
        }
        if (own != null) {
            own.afterRollback();
        }
    }

    private void forget(boolean committed) {
        block = Block.NONE;
        snapshot = Snapshot.CURRENT;
        readLagNanos = 0;
        refusesStatements = false;
        transaction = null;
        changes = null;
        hiddenRows = 0;
        clock.endTransaction();
        savepoints.keep(0);
        deferred.clear();
        captured.clear();
        channels.rollbackTo(0);
        temporary.end(committed);
        guard.end();
        for (TransactionListener listener : listeners) {
            listener.endTransaction(committed);
        }
        settings.endTransaction(committed);
    }

    // What else lives as long as the transaction.

    public UndoLog undo() {
        return undo;
    }

    public SchemaGuard guard() {
        return guard;
    }

    public SchemaPublisher publisher() {
        return publisher;
    }

    public TemporaryObjects temporary() {
        return temporary;
    }

    public DeferredChecks deferred() {
        return deferred;
    }

    public SessionLocks locks() {
        return locks;
    }

    public SessionChannels channels() {
        return channels;
    }

    public CapturedChanges captured() {
        return captured;
    }

    public SessionClock clock() {
        return clock;
    }

    /// Numbers the rows of tables without a primary key.
    public int nextHiddenRow() {
        return hiddenRows++;
    }

    /// The next number of [#nextHiddenRow].
    public int hiddenRows() {
        return hiddenRows;
    }

    public void skipHiddenRowsTo(int next) {
        hiddenRows = Math.max(hiddenRows, next);
    }
}
