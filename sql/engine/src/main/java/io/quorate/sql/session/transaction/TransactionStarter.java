package io.quorate.sql.session.transaction;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StatementSettings.ReadConsistency;
import io.quorate.sql.session.transaction.ActiveTransaction.Snapshot;
import io.quorate.sql.session.transaction.TransactionBlock.Level;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Begins a session's transactions, and the statements in them. As in PostgreSQL, a transaction takes its snapshot with the
/// first statement that needs one.
public final class TransactionStarter {
    /// The schema lease protects what a SERIALIZABLE transaction reads here.
    private static final KeyRange CATALOG = KeyRange.prefix(ByteSlice.utf8("m"));

    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final SchemaGuard guard;
    private final TransactionManager manager;
    private final SchemaManager schemas;
    private final SchemaPublisher publisher;
    private final Settings settings;
    private final TemporaryObjects temporary;
    private final SessionLocks locks;
    private final Settlement settlement;
    private final Reservation changeMemory;
    private final boolean needsMajority;

    /// Whether the transaction has yet to run a statement.
    private boolean isUnused;

    /// Whether `transaction_mode` was `optimistic` when the transaction began.
    private boolean beganOptimistic;

    /// Begins the transactions of a delegate; null in a client's session.
    private @Nullable Function<TransactionOptions, Transaction> delegated;

    private Runnable onSessionUse = () -> {};
    private long sessionUses;
    private Function<ByteSlice, @Nullable DuplicateError> duplicateErrors = _ -> null;

    TransactionStarter(
            ActiveTransaction active,
            TransactionBlock block,
            VisibleSchema visibleSchema,
            SchemaGuard guard,
            TransactionManager manager,
            SchemaManager schemas,
            SchemaPublisher publisher,
            Settings settings,
            TemporaryObjects temporary,
            SessionLocks locks,
            Settlement settlement,
            Reservation changeMemory,
            boolean needsMajority) {
        this.needsMajority = needsMajority;
        this.active = active;
        this.block = block;
        this.visibleSchema = visibleSchema;
        this.guard = guard;
        this.manager = manager;
        this.schemas = schemas;
        this.publisher = publisher;
        this.settings = settings;
        this.temporary = temporary;
        this.locks = locks;
        this.settlement = settlement;
        this.changeMemory = changeMemory;
    }

    /// The transaction for a statement bound against `bound`, with a snapshot not older than that schema.
    public Transaction forStatement(Schema bound) {
        Transaction open = open();
        if (block.level() == Level.READING_ROUTINE) {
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

    /// The schema changes of this transaction, which begin with the first call.
    public SchemaTransaction changes() {
        active.applyLockTimeout();
        SchemaTransaction own = active.changes();
        if (own == null) {
            guard.readLocks().beginWriting();
            own =
                    new SchemaTransaction(
                            schemas,
                            publisher,
                            forStatement(visibleSchema.schema()),
                            active.isolation(),
                            temporary,
                            guard::pin,
                            changeMemory);
            active.setChanges(own);
        }
        return own;
    }

    /// Begins the transaction of a COPY that stands alone. Where other rows have no say in it, the rows are locked and
    /// checked at the commit only, all at once.
    public Transaction beginLoad(Schema bound, List<TableDescriptor> tables) {
        Check.that(block.isFresh(), "a load that stands alone begins its transaction");
        LockMode mode =
                tables.stream().allMatch(TableDescriptor::isCheckedByItself)
                        ? LockMode.OPTIMISTIC
                        : active.lockMode();
        adopt(manager.begin(options(false, mode)));
        return forStatement(bound);
    }

    /// Begins a transaction for one statement, which [TransactionCompletion#commitAlone] or `abandonAlone` ends before the Sync.
    public Transaction beginAlone(LockMode mode) {
        Check.that(block.isFresh(), "a statement that stands alone begins its transaction");
        // Only a statement without locks is checked as a whole and can run again at its commit.
        Transaction begun = manager.begin(options(mode == LockMode.OPTIMISTIC, mode));
        isUnused = false;
        activate(begun);
        return begun;
    }

    /// Whether the session allows the transaction to begin on a stale snapshot.
    public boolean mayReadStale() {
        return isStaleAllowed()
                && !active.hasSnapshot()
                && visibleSchema.schema().temporaryNamespace() == null;
    }

    /// Begins the transaction on a stale snapshot. False if there is none with the schema that its query was bound against.
    public boolean beginStale(Schema bound) {
        TransactionManager.Stale stale = manager.beginStale(stalenessNanosMax());
        if (stale == null) {
            return false;
        }
        block.startImplicit();
        active.set(stale.transaction());
        beganOptimistic = false;
        if (schemas.store().version(stale.transaction()) == bound.version()) {
            guard.fixConfirmed(bound.catalog());
            active.setSnapshot(Snapshot.STALE, stale.lagNanos());
            isUnused = true;
            return true;
        }
        active.set(null);
        stale.transaction().rollback();
        return false;
    }

    /// Catches up with schema changes that this node may have missed. That needs other nodes, so not while it may
    /// read stale data without them.
    public void refreshSchema() {
        if (needsMajority
                && active.readLagNanos() == 0
                && !(isStaleAllowed() && manager.staleLagNanos() <= stalenessNanosMax())) {
            schemas.refresh();
        }
    }

    private boolean isStaleAllowed() {
        return settings.forStatements().readConsistency() == ReadConsistency.STALE;
    }

    private long stalenessNanosMax() {
        return settings.forStatements().stalenessMillisMax() * 1_000_000;
    }

    /// Whether a statement that reads one row may read its newest version, instead of a snapshot's.
    public boolean mayReadNewest() {
        return active.isolation() == Isolation.READ_COMMITTED
                && settings.forStatements().readConsistency() == ReadConsistency.LEADER
                && block.level() != Level.READING_ROUTINE
                && (!isDelegate() || block.isInRoutine());
    }

    /// Begins the transaction at a snapshot whose schema is `catalog`.
    public void beginAt(Timestamp at, Catalog catalog, Snapshot source) {
        Check.that(!active.hasSnapshot(), "a snapshot is chosen before the first query");
        allowFollowerReads(adopt(manager.beginAt(options(false, active.lockMode()), at)));
        guard.fixConfirmed(catalog);
        active.chooseSnapshot(source, catalog);
    }

    /// Closing it resumes the session's own transaction.
    public interface Suspension extends AutoCloseable {
        @Override
        void close();
    }

    /// Sets the running transaction aside. Statements run as after BEGIN AS OF SYSTEM TIME until the result is closed.
    ///
    /// @param catalog that of the reader's snapshot
    public Suspension readPast(Transaction reader, Catalog catalog) {
        Runnable resumeOwn = active.suspend(reader, catalog);
        boolean wasUnused = isUnused;
        Runnable resumeGuard = guard.suspend(catalog);

        return () -> {
            resumeGuard.run();
            resumeOwn.run();
            isUnused = wasUnused;
        };
    }

    Transaction open() {
        active.applyLockTimeout();
        if (active.hasSnapshot()) {
            checkModes();
            return active.require();
        }
        TransactionOptions options = options(false, active.lockMode());
        if (delegated != null) {
            return allowFollowerReads(adopt(delegated.apply(options)));
        }
        Transaction begun = manager.begin(options);
        begun.acceptSpareStart();
        return allowFollowerReads(adopt(begun));
    }

    /// Refuses to go on if the settings now promise more than the transaction began with.
    private void checkModes() {
        String raised = null;
        if (beganOptimistic && active.lockMode() != LockMode.OPTIMISTIC) {
            raised = "transaction_mode";
        } else if (active.readsStale() && !isStaleAllowed()) {
            raised = "read_consistency";
        } else if (active.readsStale() && active.readLagNanos() > stalenessNanosMax()) {
            raised = "max_staleness";
        }
        if (raised != null) {
            throw new QuorateException(
                            ErrorCode.ACTIVE_SQL_TRANSACTION,
                            "\"" + raised + "\" must be set before any query of the transaction")
                    .withHint("End the transaction, and run the statement in a new one.");
        }
    }

    private Transaction adopt(Transaction begun) {
        block.startImplicit();
        isUnused = true;
        activate(begun);
        if (begun.isOptimistic()) {
            begun.reportDuplicatesBy(duplicateErrors);
        }
        return begun;
    }

    private Transaction allowFollowerReads(Transaction begun) {
        begun.setFollowerReads(
                settings.forStatements().readConsistency() != ReadConsistency.LEADER);
        return begun;
    }

    private void activate(Transaction begun) {
        active.set(begun);
        settlement.begin(begun);
        beganOptimistic = active.lockMode() == LockMode.OPTIMISTIC;
        locks.runs(begun);
        if (active.isolation() == Isolation.SERIALIZABLE && !active.isReadOnly()) {
            begun.excludeFromValidation(CATALOG);
            guard.pinReads();
        }
    }

    private void fixSchema(Schema bound) {
        if (active.isolation() != Isolation.READ_COMMITTED) {
            guard.fix(bound.catalog());
        }
    }

    private TransactionOptions options(boolean autocommit, LockMode mode) {
        long lockTimeoutMillis = settings.forStatements().lockTimeoutMillis();
        boolean isReadOnly = active.beginsReadOnly();
        if (isReadOnly
                && (visibleSchema.schema().temporaryNamespace() != null
                        || !active.isDeclaredReadOnly())) {
            // It may write temporary tables or a standby's schema, but no shared rows, so nothing
            // needs validation.
            Isolation weaker =
                    active.isolation() == Isolation.SERIALIZABLE
                            ? Isolation.REPEATABLE_READ
                            : active.isolation();
            return new TransactionOptions(weaker, mode, false, autocommit, lockTimeoutMillis);
        }
        return new TransactionOptions(
                active.isolation(), mode, isReadOnly, autocommit, lockTimeoutMillis);
    }

    /// Whether a delegate could stand in for the session: it sees the same shared objects and rows, and needs no lock that
    /// conflicts with the session's.
    public boolean mayForward(Schema bound) {
        Catalog now = schemas.catalog();
        return settings.forStatements().readConsistency() == ReadConsistency.LEADER
                && !active.readsPast()
                && !active.hasChosenSnapshot()
                && !settings.forStatements().isReplica()
                && !active.changesSchema()
                && !guard.hasAdvanced()
                && bound.catalog() == now
                && !temporary.hasCachingSequence()
                && schemas.leases().isLeased(now)
                && !schemas.mayHaveBlockedTables(now)
                && locks.holdsOnlyWeakTableLocks();
    }

    /// The root of forwarded statements. It draws no timestamp.
    public Transaction forLeaves(Schema bound) {
        Transaction open = open();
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
    public void delegateTo(Function<TransactionOptions, Transaction> source) {
        delegated = source;
    }

    /// Precedes what only the client's own session knows or may do. A delegate sends its statement back, and a gateway keeps it.
    public void requireGateway() {
        if (isDelegate()) {
            throw Restart.NEEDS_GATEWAY.error();
        }
        sessionUses++;
        onSessionUse.run();
    }

    /// Keeps a routine that will probably need its session on the gateway. A delegate goes on, since the call may take another branch.
    public void expectSessionUse() {
        onSessionUse.run();
    }

    /// Counts the calls of [#requireGateway] in a client's session.
    public long sessionUses() {
        return sessionUses;
    }

    /// Tells a listener of each [#requireGateway] and [#expectSessionUse] in a client's session.
    public void onSessionUse(Runnable listener) {
        onSessionUse = listener;
    }

    /// Sets the errors of [Transaction#reportDuplicatesBy] for the session's optimistic transactions.
    public void reportDuplicatesBy(Function<ByteSlice, @Nullable DuplicateError> errors) {
        duplicateErrors = errors;
    }

    public boolean isDelegate() {
        return delegated != null;
    }
}
