package io.quorate.sql.session.transaction;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaLocks;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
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
    private final ActiveTransaction active;
    private final ReadLocks readLocks;
    private @Nullable SchemaPin pin;

    /// Null unless the transaction keeps its snapshot.
    private @Nullable SnapshotSchema fixed;

    /// While a STABLE function runs statements, the catalog of its caller, whose snapshot they read.
    private @Nullable Catalog ofCaller;

    /// The last catalog that was read for such a snapshot.
    private @Nullable Loaded loaded;

    private record Loaded(Timestamp snapshot, Catalog catalog) {}

    /// The session's uncommitted and temporary definitions when a statement began. What its own triggers and functions change
    /// later must not outdate its plan, because each new run would change the same again.
    ///
    /// @param shared null if the transaction had changed no shared object
    public record OwnDefinitions(
            SchemaTransaction.@Nullable Mark shared, TemporaryObjects.State temporary) {}

    /// Whether the commit validates what the transaction reads.
    private boolean pinsReads;

    SchemaGuard(
            SchemaManager schemas,
            SessionLocks locks,
            TemporaryObjects temporary,
            SchemaPublisher publisher,
            ActiveTransaction active) {
        this.locks = locks;
        this.temporary = temporary;
        this.publisher = publisher;
        this.active = active;
        this.schemas = schemas;
        readLocks = new ReadLocks(schemas, locks, active, temporary.database());
    }

    public ReadLocks readLocks() {
        return readLocks;
    }

    /// The schema to bind statements against.
    Schema schema() {
        SchemaTransaction own = active.changes();
        if (own == null || !own.isOpen()) {
            return temporary.over(catalog());
        }
        return fixed == null && ofCaller != null ? temporary.over(own.over(ofCaller)) : own.known();
    }

    /// False where a snapshot, a calling statement or a running DDL statement fixes the schema.
    boolean followsChanges() {
        SchemaTransaction own = active.changes();
        return fixed == null && ofCaller == null && (own == null || !own.isInStatement());
    }

    private Catalog catalog() {
        return fixed != null ? fixed.catalog() : ofCaller != null ? ofCaller : schemas.catalog();
    }

    /// A routine begins to run statements. The result ends that.
    ///
    /// @param callers the catalog of the calling statement if they share its snapshot; null if they take their own
    public Runnable enterRoutine(@Nullable Catalog callers) {
        Catalog outer = ofCaller;
        ofCaller = callers == null || outer == null ? callers : outer;
        return () -> ofCaller = outer;
    }

    /// Before each call of a function or procedure.
    public void noteCall(RoutineDescriptor routine) {
        if (fixed != null) {
            fixed.noteCall(routine);
        }
    }

    /// See [ReadLocks#beginClientStatement].
    public void beginClientStatement(boolean isOnlyPlan) {
        readLocks.beginClientStatement(isOnlyPlan);
        if (fixed != null) {
            fixed.forgetCalls();
        }
    }

    /// A transaction that keeps its snapshot begins with this schema.
    void fix(Catalog schema) {
        fixed = new SnapshotSchema(schemas, locks, temporary.database(), schema, false);
    }

    /// Whether such a transaction binds against a catalog that is newer than its snapshot.
    boolean hasAdvanced() {
        return fixed != null && fixed.hasAdvanced();
    }

    /// Whether the transaction keeps its snapshot, and binds against later definitions, its own or committed ones.
    public boolean isAheadOfSnapshot() {
        return fixed != null && (fixed.hasAdvanced() || active.changesSchema());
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
        fixed = new SnapshotSchema(schemas, locks, temporary.database(), schema, true);
    }

    /// Guards a reader of the past instead of the session's transaction. The result ends that.
    Runnable suspend(Catalog past) {
        SchemaPin ownPin = pin;
        SnapshotSchema ownFixed = fixed;
        boolean pinnedReads = pinsReads;
        pin = null;
        pinsReads = false;
        fixConfirmed(past);
        return () -> {
            pin = ownPin;
            fixed = ownFixed;
            pinsReads = pinnedReads;
        };
    }

    /// Null if the transaction has pinned no table.
    @Nullable SchemaPin pin() {
        return pin;
    }

    /// Waits for a table lock.
    public void lock(NestedTables.Lock lock) {
        locks.lock(lock.tag(), readLocks.modeOf(lock), SessionLocks.Scope.TRANSACTION);
    }

    /// Takes a table lock unless that means waiting for another session.
    public boolean tryLock(NestedTables.Lock lock) {
        return locks.tryLock(lock.tag(), readLocks.modeOf(lock), SessionLocks.Scope.TRANSACTION);
    }

    /// Locks a sequence against schema changes until the transaction ends, and returns its newest definition. An older one may
    /// name a counter that a restart has replaced.
    public SequenceDescriptor lockSequence(SequenceDescriptor bound) {
        if (Schema.isTemporary(bound.schema())) {
            return bound;
        }
        long waits = locks.waits();
        lock(new NestedTables.Lock(bound.oid(), TableLockMode.ROW_EXCLUSIVE));
        catchUpAfter(waits);
        SequenceDescriptor sequence = findNewest(bound);
        if (sequence == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "relation \"" + bound.name() + "\" does not exist");
        }
        return sequence;
    }

    /// The definition whose counter has the sequence's position now; `bound` for a temporary or dropped sequence. Takes no lock.
    public SequenceDescriptor newestOf(SequenceDescriptor bound) {
        SequenceDescriptor newest = findNewest(bound);
        return newest == null ? bound : newest;
    }

    private @Nullable SequenceDescriptor findNewest(SequenceDescriptor bound) {
        SchemaTransaction own = active.changes();
        Catalog newest =
                own != null && own.isOpen() ? own.over(schemas.catalog()) : schemas.catalog();
        return newest.objects(temporary.database()).sequences().get(bound.oid());
    }

    /// Whether another transaction has created a table since a statement was bound, or has altered it before the statement's own
    /// trigger did.
    public boolean isNewerThan(Schema bound, TableDescriptor table) {
        TableDescriptor committed = schemas.catalog().table(table.oid());
        TableDescriptor known = bound.table(table.oid());
        return committed != null
                && (known == null
                        || (active.hasChanged(table) && committed.version() > known.version()));
    }

    /// Whether this schema is the node's newest, and leased.
    public boolean isNewest(Schema bound) {
        return schemas.leases().isLeased(bound.catalog());
    }

    /// Whether the node's newest schema is leased, and defines a relation as `bound` does.
    public boolean isUnchanged(Schema bound, long relation) {
        Catalog now = schemas.catalog();
        if (!schemas.leases().isLeased(now)) {
            return false;
        }
        Schema newest = temporary.over(now);
        TableDescriptor table = bound.table(relation);
        if (table != null) {
            return SnapshotSchema.isIn(now, table) && !isAnyBlocked(List.of(table), now);
        }
        SequenceDescriptor sequence = bound.sequence(relation);
        Relation view = bound.relation(relation);
        return sequence != null
                ? sequence.equals(newest.sequence(relation))
                : view != null && view.equals(newest.relation(relation));
    }

    /// Whether the session may have waited for a lock. If so, this reads the catalog: the holder may have committed a change
    /// without announcing it.
    ///
    /// @param waits an earlier value of [SessionLocks#waits]
    public boolean catchUpAfter(long waits) {
        if (locks.waits() == waits) {
            return false;
        }
        schemas.reload();
        return true;
    }

    /// True if the plan may write its tables now. The caller holds its table locks, so a block that is
    /// still there belongs to a change that has ended, and is lifted.
    public boolean awaitWritable(PhysicalPlan plan) {
        return awaitWritable(plan.changedTables());
    }

    private boolean awaitWritable(List<TableDescriptor> reached) {
        SchemaTransaction own = active.changes();
        if (own != null && !reached.isEmpty()) {
            own.loads().placeAfterRollback();
        }
        for (TableDescriptor table : reached) {
            if (temporary.has(table)) {
                publisher.placeTemporary(table, temporary.database());
            }
        }
        if (!schemas.catalog().hasBlockedTables()) {
            return true;
        }
        for (TableDescriptor planned : writtenAmong(reached)) {
            TableDescriptor table = schemas.catalog().table(planned.oid());
            if (table != null && table.writesBlocked() && !active.hasChanged(table)) {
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
            Schema bound, CompiledPlan plan, Transaction transaction, boolean isFirstTry) {
        return admit(bound, plan, transaction, isFirstTry, ownDefinitions());
    }

    /// The check of a plan that was just admitted, for each later snapshot of its run.
    public BooleanSupplier planCheck(Schema bound, CompiledPlan plan, Transaction transaction) {
        OwnDefinitions atStart = ownDefinitions();
        return () -> {
            // A change that a trigger has rolled back leaves its block behind.
            while (active.changes() != null && !awaitWritable(plan.physical())) {
                Cancellation.check();
            }
            return admit(bound, plan, transaction, false, atStart);
        };
    }

    public OwnDefinitions ownDefinitions() {
        SchemaTransaction own = active.changes();
        return new OwnDefinitions(
                own != null && own.isOpen() ? own.mark() : null, temporary.mark());
    }

    private boolean admit(
            Schema bound,
            CompiledPlan plan,
            Transaction transaction,
            boolean isFirstTry,
            OwnDefinitions atStart) {
        PhysicalPlan physical = plan.physical();
        List<TableDescriptor> read = shared(bound, physical.access().scanned());
        List<TableDescriptor> reached = physical.changedTables();
        List<TableDescriptor> written = noteWritten(bound, reached);
        List<TableDescriptor> checked =
                written.size() == reached.size() ? List.of() : checkedAmong(bound, reached);
        if (isValidAtSnapshot(bound, read, written, plan.locks().views(), transaction)
                && (fixed == null
                        ? hasDefinitionsOfSnapshot(bound, plan, atStart)
                        : !mustAdvance(bound, plan))
                && !(isFirstTry && isOutdated(bound))
                && pinAll(bound, written, checked)) {
            if (fixed != null || ofCaller != null) {
                readLocks.requireCurrentStorage(read);
            }
            noteReads(bound, read);
            noteLockedReads(bound, plan);
            return true;
        }
        restartIfInSchemaChange();
        return false;
    }

    /// Inside a DDL statement, no new plan would be bound against another version.
    private void restartIfInSchemaChange() {
        SchemaTransaction own = active.changes();
        if (own != null && own.isInStatement() && (ofCaller == null || fixed != null)) {
            throw SchemaLocks.restart();
        }
    }

    private void noteLockedReads(Schema bound, CompiledPlan plan) {
        noteLocks(bound, plan.locks().named());
        noteLocks(bound, plan.locks().implied());
    }

    /// Records the reads of a statement that holds these locks.
    public void noteLocks(Schema bound, List<NestedTables.Lock> planned) {
        readLocks.noteReads(bound, planned, fixed != null || ofCaller != null);
    }

    /// As [#admit], for work that reads tables without a plan.
    public boolean admit(Schema bound, List<TableDescriptor> scanned, Transaction transaction) {
        boolean isValid =
                isValidAtSnapshot(bound, shared(bound, scanned), List.of(), List.of(), transaction);
        if (isValid) {
            noteReads(bound, scanned);
        } else {
            restartIfInSchemaChange();
        }
        return isValid;
    }

    /// Whether an open cursor can read its tables at a later snapshot. It keeps the definitions that it was bound against.
    public boolean isStillReadable(Schema bound, CompiledPlan plan, Transaction transaction) {
        Catalog later = schemas.catalog();
        List<TableDescriptor> read = shared(bound, plan.physical().access().scanned());
        if (!schemas.leases().isLeased(later) || isAnyBlocked(read, later) || !areIn(later, read)) {
            later = schemas.catalogAt(transaction, later);
        }
        for (TableDescriptor planned : read) {
            TableDescriptor table = later.table(planned.oid());
            if (table == null || !table.acceptsReadsOf(planned)) {
                return false;
            }
        }
        return true;
    }

    /// Whether all that the plan was bound against has the same definition in the newest catalog.
    public boolean isCurrent(Schema bound, CompiledPlan plan, OwnDefinitions atStart) {
        return holdsIn(schemas.catalog(), bound, plan, atStart);
    }

    private boolean hasDefinitionsOfSnapshot(
            Schema bound, CompiledPlan plan, OwnDefinitions atStart) {
        // The bodies of trigger functions are looked up in `bound` as they fire.
        Catalog now = catalog();
        return holdsIn(now, bound, plan, atStart)
                && (now.version() == bound.version()
                        || !plan.triggers().exist()
                        || atStart.shared() != null
                        || now.objects(temporary.database())
                                .routines()
                                .changesSince(
                                        bound.catalog().objects(temporary.database()).routines())
                                .isEmpty());
    }

    private boolean holdsIn(
            Catalog committed, Schema bound, CompiledPlan plan, OwnDefinitions atStart) {
        if (committed.version() == bound.version()) {
            return true;
        }
        SchemaTransaction own = active.changes();
        SchemaTransaction.Mark mark = atStart.shared();
        Catalog shared = own == null || mark == null ? committed : own.over(committed, mark);
        return plan.reads().definitionsHoldIn(temporary.over(shared, atStart.temporary()));
    }

    /// Whether a transaction that keeps its snapshot would write by outdated definitions.
    public boolean mustAdvance(Schema bound, CompiledPlan plan) {
        SnapshotSchema kept = fixed;
        if (kept == null || !plan.physical().writes()) {
            return false;
        }
        Catalog newest = schemas.catalog();
        if (newest.version() == bound.version()) {
            return false;
        }
        kept.requireCallsCurrent(newest);
        return !holdsIn(newest, bound, plan, ownDefinitions())
                || ((plan.triggers().exist() || plan.reads().foundRoutine())
                        && kept.mayOutdateRoutines(newest));
    }

    /// Binds its later statements against the newest catalog. The caller has released the locks of the outdated plan.
    public void advance(Transaction transaction) {
        Check.present(fixed, "the transaction keeps its snapshot")
                .advance(schemas.catalog(), transaction.statement().readTimestamp());
    }

    /// Pins the tables of a statement that is about to be forwarded; its delegate checks the plan at the snapshot. False if
    /// they are being changed.
    ///
    /// The tables may have newer versions by now. A job misses this writer only if it has looked for lock holders already,
    /// which it does once all nodes have its version. The delegate then refuses the statement, and the pins go.
    public boolean admitForwarded(
            Schema bound, List<TableDescriptor> scanned, List<TableDescriptor> changed) {
        if (pin != null) {
            pin.requireAcceptedBy(bound.catalog());
        }
        noteReads(bound, scanned);
        return pinAll(bound, shared(bound, writtenAmong(changed)), checkedAmong(bound, changed));
    }

    /// Pins tables that a running statement has just locked. False if the statement needs a new plan for them.
    public boolean admitOnDemand(Schema bound, List<TableDescriptor> reached) {
        while (!awaitWritable(reached)) {
            Cancellation.check();
        }
        locks.fence();
        List<TableDescriptor> written = noteWritten(bound, reached);
        if (fixed != null && !fixed.covers(written, false)) {
            throw SchemaPin.schemaChanged();
        }
        // An index build has not waited for this writer, so an older version will not do.
        // A transaction that keeps its snapshot has no other.
        return (fixed != null || areIn(schemas.catalog(), written))
                && pinAll(bound, written, checkedAmong(bound, reached));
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
        return !active.changesSchema() && bound.catalog().version() < catalog().version();
    }

    /// The catalog that a query may rely on if it reads without a snapshot; null where it needs one. The read counts only if
    /// [#isStillCurrent] holds after it.
    public @Nullable Catalog admitWithoutSnapshot(Schema bound) {
        Catalog now = schemas.catalog();
        if (fixed != null
                || active.changesSchema()
                || bound.catalog() != now
                || schemas.mayHaveBlockedTables(now)) {
            return null;
        }
        if (pin != null) {
            pin.requireAcceptedBy(now);
        }
        locks.fence();
        return now;
    }

    /// Whether a read without a snapshot counts. If so, it is recorded.
    public boolean isStillCurrent(Catalog admitted, CompiledPlan plan) {
        if (areBeingChanged(plan.locks().views()) || !schemas.leases().isLeasedNow(admitted)) {
            return false;
        }
        noteLockedReads(temporary.over(admitted), plan);
        return true;
    }

    /// A view has no write block. Its lock shows that a change may have committed which this node has yet to learn of.
    private boolean areBeingChanged(List<Long> views) {
        for (int i = 0; i < views.size(); i++) {
            if (locks.isContended(LockTag.relation(views.get(i)), TableLockMode.ACCESS_SHARE)) {
                return true;
            }
        }
        return false;
    }

    /// A plan names all tables that its foreign keys and rows could reach. The locks tell which ones it uses so far.
    private List<TableDescriptor> writtenAmong(List<TableDescriptor> reached) {
        if (reached.isEmpty()) {
            return reached;
        }
        List<TableDescriptor> written = new ArrayList<>(reached.size());
        for (int i = 0; i < reached.size(); i++) {
            if (holds(reached.get(i), TableLockMode.ROW_EXCLUSIVE)) {
                written.add(reached.get(i));
            }
        }
        return written;
    }

    /// Returns the shared ones.
    private List<TableDescriptor> noteWritten(Schema bound, List<TableDescriptor> reached) {
        List<TableDescriptor> written = writtenAmong(reached);
        for (int i = 0; i < written.size(); i++) {
            temporary.wrote(written.get(i));
        }
        return shared(bound, written);
    }

    /// The shared tables in which it only checks foreign keys.
    private List<TableDescriptor> checkedAmong(Schema bound, List<TableDescriptor> reached) {
        List<TableDescriptor> checked = new ArrayList<>();
        for (TableDescriptor table : reached) {
            if (holds(table, TableLockMode.ROW_SHARE)
                    && !holds(table, TableLockMode.ROW_EXCLUSIVE)) {
                checked.add(table);
            }
        }
        return shared(bound, checked);
    }

    private boolean holds(TableDescriptor table, TableLockMode mode) {
        return locks.holds(LockTag.relation(table.oid()), mode);
    }

    private boolean isValidAtSnapshot(
            Schema bound,
            List<TableDescriptor> read,
            List<TableDescriptor> written,
            List<Long> views,
            Transaction transaction) {
        SchemaTransaction own = active.changes();
        if (own != null && own.isOpen()) {
            own.locks().requireValid();
        }
        SnapshotSchema kept = fixed;
        if (kept != null) {
            kept.confirm(transaction);
            if (!views.isEmpty()) {
                kept.confirmViews(transaction, areBeingChanged(views));
            }
            if (!active.changesSchema() && bound.version() != kept.catalog().version()) {
                return false;
            }
            if (!kept.covers(read, true) || !kept.covers(written, false)) {
                throw SchemaPin.schemaChanged();
            }
            return true;
        }
        if (read.isEmpty() && written.isEmpty()) {
            return true;
        }
        Catalog valid = atSnapshot(read, written, views, transaction);
        if (ofCaller != null) {
            ofCaller = valid;
        } else if (pin != null) {
            pin.requireAcceptedBy(valid);
        }
        return areIn(valid, read) && areIn(valid, written);
    }

    /// A leased schema is at most one version behind, and that version changes only blocked tables and locked views, or
    /// leaves the readers and writers of the older one valid.
    private Catalog atSnapshot(
            List<TableDescriptor> read,
            List<TableDescriptor> written,
            List<Long> views,
            Transaction transaction) {
        // A write by primary key may need no timestamp, and its pin is checked at the commit.
        if (areAmong(read, written)) {
            locks.fence();
        } else {
            transaction.statement().readTimestamp();
        }
        boolean areViewsCertain = !areBeingChanged(views);
        Catalog now = schemas.catalog();
        boolean isCertain =
                areViewsCertain && schemas.leases().isLeased(now) && !isAnyBlocked(read, now);
        Catalog callers = ofCaller;
        if (callers == null) {
            return isCertain ? now : schemas.catalogAt(transaction, now);
        }
        if (isCertain && callers.version() == now.version()) {
            return now;
        }
        Loaded last = loaded;
        if (last == null || !last.snapshot().equals(transaction.statement().readTimestamp())) {
            Timestamp snapshot = transaction.statement().readTimestamp();
            // The caller's catalog saves reads, unless it has uncommitted changes.
            last =
                    new Loaded(
                            snapshot,
                            schemas.catalogAt(
                                    schemas.readAt(snapshot),
                                    active.changes() == null ? callers : now));
            loaded = last;
        }
        return last.catalog();
    }

    private static boolean areAmong(List<TableDescriptor> tables, List<TableDescriptor> others) {
        for (int i = 0; i < tables.size(); i++) {
            boolean isFound = false;
            for (int j = 0; j < others.size(); j++) {
                isFound |= others.get(j).oid() == tables.get(i).oid();
            }
            if (!isFound) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAnyBlocked(List<TableDescriptor> tables, Catalog catalog) {
        return catalog.hasBlockedTables()
                && tables.stream()
                        .map(table -> catalog.table(table.oid()))
                        .anyMatch(table -> table != null && table.writesBlocked());
    }

    /// The tables in which foreign keys are only checked get no pin, so that they can be blocked and gain indexes. Their ROW
    /// SHARE locks keep out every change of their keys, and the transaction commits only while it holds those.
    private boolean pinAll(
            Schema bound, List<TableDescriptor> written, List<TableDescriptor> checked) {
        if (written.isEmpty() && checked.isEmpty()) {
            return true;
        }
        Catalog now = schemas.catalog();
        if (!checked.isEmpty() && (isAnyBlocked(checked, now) || !schemas.leases().isLeased(now))) {
            now = schemas.reload();
        }
        boolean isAccepted = fixed == null || fixed.covers(checked, false);
        for (int i = 0; i < checked.size(); i++) {
            TableDescriptor table = checked.get(i);
            TableDescriptor newest = now.table(table.oid());
            isAccepted &= newest != null && newest.acceptsChecksOf(table);
        }
        for (int i = 0; i < written.size(); i++) {
            TableDescriptor table = written.get(i);
            TableDescriptor newest = now.table(table.oid());
            isAccepted &= newest != null && newest.acceptsWritesOf(table.version());
        }
        if (!isAccepted && fixed != null) {
            throw SchemaPin.schemaChanged();
        }
        if (!isAccepted || isAnyBlocked(written, now)) {
            return false;
        }
        for (int i = 0; i < written.size(); i++) {
            openPin().add(written.get(i));
        }
        noteReads(bound, written);
        noteReads(bound, checked);
        return true;
    }

    /// The stored tables behind a plan's descriptors, which may be derived, without those that are
    /// temporary or changed by the transaction.
    private List<TableDescriptor> shared(Schema bound, List<TableDescriptor> tables) {
        if (tables.isEmpty()) {
            return tables;
        }
        List<TableDescriptor> shared = new ArrayList<>(tables.size());
        for (int i = 0; i < tables.size(); i++) {
            TableDescriptor table =
                    Check.present(
                            bound.table(tables.get(i).oid()), "a plan's table is in its schema");
            if (!temporary.has(table) && !active.hasChanged(table)) {
                shared.add(table);
            }
        }
        return shared;
    }

    private static boolean areIn(Catalog schema, List<TableDescriptor> tables) {
        for (int i = 0; i < tables.size(); i++) {
            if (!SnapshotSchema.isIn(schema, tables.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// Commits within the lease of a schema that allows the transaction's writes, and not after `limit`.
    Timestamp commit(Transaction transaction, Supplier<Timestamp> limit) {
        SchemaPin held = pin;
        if (held == null || active.changesSchema() || (pinsReads && !transaction.hasWrites())) {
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
        loaded = null;
        pinsReads = false;
        readLocks.endTransaction();
    }
}
