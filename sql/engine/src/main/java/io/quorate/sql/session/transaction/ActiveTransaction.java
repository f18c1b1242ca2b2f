package io.quorate.sql.session.transaction;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.PastAccess;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.session.setting.Settings;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.Transaction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The storage transaction that a session's statements use now, with its modes and schema changes. [TransactionStarter] sets
/// it, and [TransactionCompletion] clears it.
public final class ActiveTransaction {
    private final Settings settings;
    private final StandbyGuard standby;

    /// Whether the transaction began under the [StandbyGuard]. It then stays read-only.
    private boolean beganOnStandby;

    /// Whether a statement runs that may change a standby's schema.
    private boolean changesStandbySchema;

    private @Nullable Transaction transaction;

    private @Nullable SchemaTransaction changes;

    private Snapshot snapshot = Snapshot.CURRENT;

    /// The catalog of a snapshot that the client has named; null for any other.
    private @Nullable Catalog chosen;

    /// The role that has called the outermost running SECURITY DEFINER routine, at such a snapshot.
    private @Nullable Principal borrower;

    private int hiddenRows;

    /// The age of a stale transaction's snapshot when it began; 0 for any other.
    private long readLagNanos;

    /// Where the transaction's snapshot comes from.
    public enum Snapshot {
        CURRENT,
        STALE,
        /// From SET TRANSACTION SNAPSHOT, which can name any time.
        IMPORTED,
        /// Imported from an exporter that still holds it, or taken with a new replication slot.
        SHARED,
        AS_OF
    }

    ActiveTransaction(Settings settings, StandbyGuard standby) {
        this.settings = settings;
        this.standby = standby;
    }

    public StandbyGuard standby() {
        return standby;
    }

    /// Null while there is none.
    public @Nullable Transaction current() {
        return transaction;
    }

    public boolean hasSnapshot() {
        return transaction != null;
    }

    /// Whether the client named the snapshot, by AS OF SYSTEM TIME or SET TRANSACTION SNAPSHOT.
    public boolean hasChosenSnapshot() {
        return chosen != null;
    }

    /// Whether the client may have named any time of the past as the snapshot.
    public boolean hasArbitrarySnapshot() {
        return chosen != null && snapshot != Snapshot.SHARED;
    }

    public @Nullable Principal borrower() {
        return borrower;
    }

    /// Runs a routine that lends its owner's rights to the caller, who is the [#borrower] meanwhile.
    public @Nullable Object lendingTo(Principal caller, Supplier<@Nullable Object> routine) {
        if (chosen == null || borrower != null) {
            return routine.get();
        }
        borrower = caller;
        try {
            return routine.get();
        } finally {
            borrower = null;
        }
    }

    /// Returns the rights of a role at the snapshot that the client has named; null without one.
    public @Nullable PastAccess pastAccessOf(Principal now) {
        return chosen == null
                ? null
                : new PastAccess(
                        now,
                        Principal.of(chosen.schema(now.schema().databaseOid()), now.oid()),
                        snapshot == Snapshot.SHARED);
    }

    /// Whether the transaction reads a stale snapshot or one of AS OF SYSTEM TIME, and so takes no table locks and cannot write.
    public boolean readsPast() {
        return snapshot == Snapshot.STALE || snapshot == Snapshot.AS_OF;
    }

    boolean readsStale() {
        return snapshot == Snapshot.STALE;
    }

    public long readLagNanos() {
        return readLagNanos;
    }

    public LockMode lockMode() {
        return settings.forStatements().lockMode();
    }

    public boolean isReadOnly() {
        return isDeclaredReadOnly() || isOnStandby();
    }

    /// Whether the transaction would be read-only in a database that is no standby.
    public boolean isDeclaredReadOnly() {
        return snapshot == Snapshot.AS_OF || settings.forStatements().isReadOnly();
    }

    /// Whether the transaction is read-only because of the [StandbyGuard].
    public boolean isOnStandby() {
        return (transaction != null && beganOnStandby) || standby.refusesWrites();
    }

    /// Whether the session may repeat a schema change of the primary on a standby.
    public boolean mayChangeStandbySchema() {
        return !isDeclaredReadOnly() && standby.allowsSchemaChanges();
    }

    /// Runs a statement that may change a standby's schema, and draw values for a new column.
    /// The statements inside it still cannot change rows.
    public <T> T changingStandbySchema(Supplier<T> statement) {
        boolean before = changesStandbySchema;
        changesStandbySchema = true;
        try {
            return statement.get();
        } finally {
            changesStandbySchema = before;
        }
    }

    /// Whether the running statement is that of [#changingStandbySchema].
    public boolean changesStandbySchema() {
        return changesStandbySchema;
    }

    /// Returns whether a transaction that begins now is read-only, and fixes a standby's part in that.
    boolean beginsReadOnly() {
        beganOnStandby = standby.refusesWrites();
        return beganOnStandby || isDeclaredReadOnly();
    }

    /// Returns the error for a write in a read-only transaction.
    public QuorateException readOnlyError(String action) {
        QuorateException error =
                new QuorateException(
                        ErrorCode.READ_ONLY_SQL_TRANSACTION,
                        "cannot " + action + " in a read-only transaction");
        return isOnStandby() ? standby.explain(error) : error;
    }

    public Isolation isolation() {
        Isolation chosen = settings.forStatements().isolation();
        return snapshot == Snapshot.AS_OF && chosen == Isolation.READ_COMMITTED
                ? Isolation.REPEATABLE_READ
                : chosen;
    }

    /// `lock_timeout` may have changed since the transaction began.
    void applyLockTimeout() {
        if (transaction != null) {
            transaction.setLockTimeout(settings.forStatements().lockTimeoutMillis());
        }
    }

    public boolean changesSchema() {
        return changes != null && changes.isOpen();
    }

    /// Whether this transaction has created or changed a shared table.
    public boolean hasChanged(TableDescriptor table) {
        return changes != null && changes.hasChanged(table);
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

    /// See [io.quorate.sql.ddl.schema.SchemaLoads#allowsLoadInto].
    public boolean allowsLoadInto(TableDescriptor table) {
        return changes != null
                && changes.loads().allowsLoadInto(table, settings.forStatements().isReplica());
    }

    /// The result undoes the writes from now on, for another attempt of a statement. It keeps those of earlier statements,
    /// also if the attempt fails before it has begun its own.
    Runnable restartPoint() {
        if (transaction != null) {
            return transaction.restartPoint();
        }
        return () -> {
            if (transaction != null) {
                transaction.restartStatement();
            }
        };
    }

    /// The result undoes the writes and row locks from now on. A transaction that begins later is left to its caller to roll back.
    Runnable rollbackPoint() {
        return transaction == null ? () -> {} : transaction.rollbackPoint();
    }

    Transaction require() {
        return Check.present(transaction, "a transaction has begun");
    }

    void set(@Nullable Transaction begun) {
        transaction = begun;
    }

    /// Null before the first schema change.
    @Nullable SchemaTransaction changes() {
        return changes;
    }

    void setChanges(@Nullable SchemaTransaction begun) {
        changes = begun;
    }

    void setSnapshot(Snapshot source, long lagNanos) {
        snapshot = source;
        readLagNanos = lagNanos;
        chosen = null;
    }

    void chooseSnapshot(Snapshot source, Catalog catalog) {
        setSnapshot(source, 0);
        chosen = catalog;
    }

    /// Puts a reader of the past in the transaction's place. The result ends that.
    Runnable suspend(Transaction reader, Catalog catalog) {
        Transaction own = require();
        SchemaTransaction ownChanges = changes;
        Snapshot ownSnapshot = snapshot;
        Catalog ownChosen = chosen;
        chosen = catalog;
        transaction = reader;
        changes = null;
        snapshot = Snapshot.AS_OF;
        return () -> {
            transaction = own;
            changes = ownChanges;
            snapshot = ownSnapshot;
            chosen = ownChosen;
        };
    }

    void end() {
        transaction = null;
        changes = null;
        beganOnStandby = false;
        hiddenRows = 0;
        setSnapshot(Snapshot.CURRENT, 0);
    }
}
