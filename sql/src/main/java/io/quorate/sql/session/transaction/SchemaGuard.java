package io.quorate.sql.session.transaction;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the statements of a session's transaction consistent with concurrent schema changes. A
/// statement is planned, calls [#awaitWritable], takes its snapshot and calls [#admit]; if either
/// answers false it starts over. Neither asks another node while the schema is leased and the
/// statement's tables are not being changed.
///
/// Tables that the transaction itself has changed need no check: it holds their locks, and its commit
/// notices if it lost one.
public final class SchemaGuard {
    private final SchemaManager schemas;
    private final SessionLocks locks;
    private final TemporaryObjects temporary;
    private final SchemaPublisher publisher;
    private final Supplier<@Nullable SchemaTransaction> changes;
    private @Nullable SchemaPin pin;

    /// The schema of a REPEATABLE READ transaction; provisional until it is confirmed.
    private @Nullable Catalog fixed;

    private boolean isConfirmed;

    /// Whether the commit validates what the transaction reads.
    private boolean pinsReads;

    /// @param changes gives the transaction's schema changes, if it has begun any
    SchemaGuard(
            SchemaManager schemas,
            SessionLocks locks,
            TemporaryObjects temporary,
            SchemaPublisher publisher,
            Supplier<@Nullable SchemaTransaction> changes) {
        this.locks = locks;
        this.temporary = temporary;
        this.publisher = publisher;
        this.changes = changes;
        this.schemas = schemas;
    }

    /// The committed schema to bind statements against.
    Catalog catalog() {
        return fixed != null ? fixed : schemas.catalog();
    }

    /// A transaction that keeps its snapshot begins with this schema.
    void fix(Catalog schema) {
        fixed = schema;
    }

    boolean isFixed() {
        return fixed != null;
    }

    /// The transaction that begins is SERIALIZABLE and may write.
    void pinReads() {
        pinsReads = true;
    }

    /// Pins tables that a statement reads. Validation would not notice a change whose writers use other keys.
    public void noteReads(Schema bound, List<TableDescriptor> tables) {
        if (pinsReads) {
            shared(bound, tables).forEach(table -> openPin().addRead(table));
        }
    }

    private SchemaPin openPin() {
        SchemaPin held = pin != null ? pin : new SchemaPin();
        pin = held;
        return held;
    }

    /// As [#fix], with a schema that is known to be the snapshot's.
    void fixConfirmed(Catalog schema) {
        fixed = schema;
        isConfirmed = true;
    }

    /// Guards a reader of the past instead of the session's transaction. The result ends that.
    Runnable suspend(Catalog past) {
        SchemaPin ownPin = pin;
        Catalog ownFixed = fixed;
        boolean wasConfirmed = isConfirmed;
        boolean pinnedReads = pinsReads;
        pin = null;
        pinsReads = false;
        fixConfirmed(past);
        return () -> {
            pin = ownPin;
            fixed = ownFixed;
            isConfirmed = wasConfirmed;
            pinsReads = pinnedReads;
        };
    }

    /// Null if the transaction has pinned no table.
    @Nullable SchemaPin pin() {
        return pin;
    }

    /// True if the plan may write its tables now. The caller holds its table locks, so a block that is
    /// still there belongs to a change that has ended, and is lifted.
    public boolean awaitWritable(PhysicalPlan plan) {
        return awaitWritable(lockedBy(plan));
    }

    private boolean awaitWritable(List<TableDescriptor> locked) {
        for (TableDescriptor planned : locked) {
            TableDescriptor table = schemas.catalog().table(planned.oid());
            if (table != null && table.writesBlocked() && !hasChanged(table)) {
                publisher.unblock(Map.of(table.oid(), table.blockedIn()));
                return false;
            }
        }
        return true;
    }

    /// Whether the plan is valid at the statement's snapshot. If so, the tables it writes are pinned.
    ///
    /// @param isFirstTry whether to refuse any outdated schema. A node that was cut off learns only now of revoked privileges
    ///     or replaced views. A second try is bound after the statement began, so a stream of changes cannot starve it
    public boolean admit(
            Schema bound, PhysicalPlan plan, Transaction transaction, boolean isFirstTry) {
        List<TableDescriptor> changed = lockedBy(plan);
        changed.forEach(temporary::wrote);
        return admit(bound, plan.access().scanned(), changed, transaction)
                && !(isFirstTry && isOutdated(bound));
    }

    /// Pins the tables of a statement that is about to be forwarded; its delegate checks the plan at the snapshot. False if
    /// they are being changed.
    ///
    /// The tables may have newer versions by now. A job misses this writer only if it has looked for lock holders already,
    /// which it does once all nodes have its version. The delegate then refuses the statement, and the pins go.
    public boolean admitForwarded(
            Schema bound, List<TableDescriptor> scanned, List<TableDescriptor> changed) {
        if (pin != null) {
            pin.requireValidIn(bound.catalog(), _ -> false);
        }
        List<TableDescriptor> written = shared(bound, lockedAmong(changed));
        noteReads(bound, scanned);
        noteReads(bound, written);
        return pinAll(written);
    }

    /// Pins a partition that a running statement has just locked, with the tables that its foreign keys reach. False if the
    /// statement needs a new plan for them.
    public boolean admitRouted(Schema bound, List<TableDescriptor> reached) {
        List<TableDescriptor> locked = lockedAmong(reached);
        while (!awaitWritable(locked)) {
            Cancellation.check();
        }
        locked.forEach(temporary::wrote);
        List<TableDescriptor> written = shared(bound, locked);
        // An index build has not waited for this writer, so an older version will not do. A
        // transaction that keeps its
        // snapshot has no other.
        if (fixed == null && !areIn(schemas.catalog(), written)) {
            return false;
        }
        noteReads(bound, written);
        return pinAll(written);
    }

    /// The versions of the tables that are pinned for writing.
    public Map<Long, Integer> markWritten() {
        return pin == null ? Map.of() : pin.written();
    }

    /// Unpins the tables of statements that did not run. A schema change does not wait for a writer without a table lock, so
    /// its pin could become outdated.
    public void restoreWritten(Map<Long, Integer> mark) {
        if (pin != null) {
            pin.restoreWritten(mark);
        }
    }

    private boolean isOutdated(Schema bound) {
        return !changesSchema() && bound.catalog().version() < catalog().version();
    }

    /// The catalog that a query may rely on if it reads without a snapshot; null where it needs one. The read counts only if
    /// [#isStillCurrent] holds after it.
    public @Nullable Catalog admitWithoutSnapshot(Schema bound) {
        Catalog now = schemas.catalog();
        if (fixed != null
                || changesSchema()
                || bound.catalog() != now
                || schemas.mayHaveBlockedTables(now)) {
            return null;
        }
        if (pin != null) {
            pin.requireValidIn(now, _ -> false);
        }
        locks.fence();
        return now;
    }

    public boolean isStillCurrent(Catalog admitted) {
        return schemas.leases().isLeasedNow(admitted);
    }

    /// The tables that a statement writes or checks foreign keys in. Its plan also names those that only
    /// another kind of statement could reach, and it has no lock on these.
    private List<TableDescriptor> lockedBy(PhysicalPlan plan) {
        return lockedAmong(plan.changedTables());
    }

    private List<TableDescriptor> lockedAmong(List<TableDescriptor> reached) {
        if (reached.size() <= 1) {
            return reached;
        }

        return reached.stream()
                .filter(table ->
                        locks.holds(LockTag.relation(table.oid()), TableLockMode.ROW_EXCLUSIVE)
                                || locks.holds(
                                        LockTag.relation(table.oid()), TableLockMode.ROW_SHARE))
                .toList();
    }

    public boolean admit(
            Schema bound,
            List<TableDescriptor> scanned,
            List<TableDescriptor> changed,
            Transaction transaction) {
        SchemaTransaction own = changes.get();
        if (own != null && own.isOpen()) {
            own.requireValid();
        }
        List<TableDescriptor> read = shared(bound, scanned);
        List<TableDescriptor> written = shared(bound, changed);
        if (fixed == null && read.isEmpty() && written.isEmpty()) {
            return true;
        }
        Catalog valid =
                fixed != null
                        ? confirm(fixed, transaction)
                        : atSnapshot(read, written, transaction);
        if (pin != null) {
            pin.requireValidIn(valid, _ -> false);
        }
        if (areIn(valid, read) && areIn(valid, written)) {
            noteReads(bound, read);
            noteReads(bound, written);
            return written.isEmpty() || pinAll(written);
        }
        if (fixed != null && changesSchema()) {
            // It binds against the newest catalog, which will not come closer to its snapshot.
            throw SchemaPin.schemaChanged();
        }
        return false;
    }

    private Catalog confirm(Catalog provisional, Transaction transaction) {
        if (isConfirmed) {
            return provisional;
        }
        transaction.readTimestamp();
        Catalog valid =
                schemas.leases().isLeased(provisional) && !schemas.mayHaveBlockedTables(provisional)
                        ? provisional
                        : schemas.catalogAt(transaction, provisional);
        fixed = valid;
        isConfirmed = true;
        return valid;
    }

    /// A leased schema is at most one version behind, and that version changes only blocked tables, or
    /// leaves the readers and writers of the older one valid.
    private Catalog atSnapshot(
            List<TableDescriptor> read, List<TableDescriptor> written, Transaction transaction) {
        // A write by primary key may need no timestamp, and its pin is checked at the commit.
        if (written.containsAll(read)) {
            locks.fence();
        } else {
            transaction.readTimestamp();
        }
        Catalog now = schemas.catalog();
        boolean isCertain = schemas.leases().isLeased(now);
        if (isCertain && schemas.mayHaveBlockedTables(now)) {
            isCertain =
                    read.stream()
                            .map(table -> now.table(table.oid()))
                            .noneMatch(table -> table != null && table.writesBlocked());
        }
        return isCertain ? now : schemas.catalogAt(transaction, now);
    }

    private boolean pinAll(List<TableDescriptor> written) {
        Catalog now = schemas.catalog();
        for (TableDescriptor table : written) {
            TableDescriptor newest = now.table(table.oid());
            boolean isAccepted = newest != null && newest.acceptsWritesOf(table.version());
            if (!isAccepted && fixed != null) {
                throw SchemaPin.schemaChanged();
            }
            if (newest == null || !isAccepted || newest.writesBlocked()) {
                return false;
            }
        }
        written.forEach(openPin()::add);
        return true;
    }

    /// The stored tables behind a plan's descriptors, which may be derived, without those that are
    /// temporary or changed by the transaction.
    private List<TableDescriptor> shared(Schema bound, List<TableDescriptor> tables) {
        List<TableDescriptor> shared = new ArrayList<>(tables.size());
        for (TableDescriptor planned : tables) {
            TableDescriptor table =
                    Check.present(bound.table(planned.oid()), "a plan's table is in its schema");
            if (!temporary.has(table) && !hasChanged(table)) {
                shared.add(table);
            }
        }
        return shared;
    }

    private boolean changesSchema() {
        SchemaTransaction own = changes.get();
        return own != null && own.isOpen();
    }

    private boolean hasChanged(TableDescriptor table) {
        SchemaTransaction own = changes.get();
        return own != null && own.hasChanged(table);
    }

    private static boolean areIn(Catalog schema, List<TableDescriptor> tables) {
        for (TableDescriptor table : tables) {
            TableDescriptor found = schema.table(table.oid());
            if (found == null || found.version() != table.version()) {
                return false;
            }
        }
        return true;
    }

    /// Commits within the lease of a schema that allows the transaction's writes, and not after `limit`.
    Timestamp commit(Transaction transaction, Supplier<Timestamp> limit) {
        SchemaPin held = pin;
        if (held == null || changesSchema() || (pinsReads && !transaction.hasWrites())) {
            // A schema change has validated its pin against the version that it replaces, and a
            // transaction that only read is serialized at its snapshot.
            return transaction.commit(limit);
        }
        Catalog now = schemas.catalog();
        for (long blocked : held.takeBlockedReads(now)) {
            transaction.countAsRead(CatalogStore.descriptorOf(blocked, now));
        }
        try {
            return transaction.commit(() -> Timestamp.min(limit.get(), schemas.maxCommit(held)));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                // The commit may still arrive, so it keeps its lease.
                pin = null;
            }
            throw error;
        }
    }

    /// The transaction is over.
    void end() {
        if (pin != null) {
            schemas.leases().endCommit(pin);
        }
        pin = null;
        fixed = null;
        isConfirmed = false;
        pinsReads = false;
    }
}
