package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.CatalogSize;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.store.CatalogVersions;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.load.PageWriter;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.RoleLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The changes that one transaction makes to the schema: seen by itself at once, by others after its
/// commit. They lie on top of the newest committed catalog.
///
/// A statement runs against one version and then locks its [Footprint]. If a change that committed
/// meanwhile conflicts with that, the statement runs again, now with the locks. A conflict with an earlier
/// statement means that a lock was lost, and fails the transaction. Temporary objects need no locks.
public final class SchemaTransaction {
    private static final Logger log = LoggerFactory.getLogger(SchemaTransaction.class);

    private final SchemaManager manager;
    private final SchemaPublisher publisher;
    private final SessionLocks locks;
    private final InternalTransaction transaction;
    private final boolean keepsSnapshot;
    private final TemporaryObjects temporary;
    private final Supplier<@Nullable SchemaPin> writes;

    private final Reservation memory;
    private final CatalogOverlay overlay;
    private final StorageChanges storageChanges = new StorageChanges();

    /// Of the statements so far; all locked.
    private final List<Footprint> footprints = new ArrayList<>();

    /// The tables whose changes rely on their write blocks.
    private final List<Long> takenOver = new ArrayList<>();

    /// By table, the version in which this transaction blocked it; also where that was given up.
    private final Map<Long, Long> blocks = new TreeMap<>();

    private final Set<Long> created = new TreeSet<>();

    private final OldCounters oldCounters = new OldCounters();

    /// Numbers under which this transaction put what was a table before.
    private final Set<Long> emptied = new TreeSet<>();

    /// As of the last statement; null before the first.
    private @Nullable CatalogSize size;

    private boolean isInStatement;
    private boolean allowsNesting;
    private boolean hasLostLock;

    /// The version that the commit writes.
    private @Nullable Catalog result;

    /// The changes up to one moment.
    public record Mark(int edits, int footprints, int takenOver) {
        public static final Mark NONE = new Mark(0, 0, 0);
    }

    /// @param writes gives the pin of the rows that the transaction wrote, if any
    /// @param memory for the changed descriptors; released when the transaction ends
    public SchemaTransaction(
            SchemaManager manager,
            SchemaPublisher publisher,
            InternalTransaction transaction,
            Isolation isolation,
            TemporaryObjects temporary,
            Supplier<@Nullable SchemaPin> writes,
            Reservation memory) {
        this.manager = manager;
        this.publisher = publisher;
        this.locks = publisher.locks();
        this.transaction = transaction;
        this.keepsSnapshot = isolation != Isolation.READ_COMMITTED;
        this.temporary = temporary;
        this.writes = writes;
        this.memory = memory;
        this.overlay = new CatalogOverlay(manager.store(), manager.catalog());
    }

    /// The session's database as changed so far.
    public Schema known() {
        return temporary.over(catalog());
    }

    /// All databases as changed so far. During a DDL statement, others' changes do not show.
    public Catalog catalog() {
        if (!isInStatement) {
            follow(manager.catalog());
        }
        return overlay.working();
    }

    /// Another version of the catalog, with the changes so far.
    public Catalog over(Catalog committed) {
        return overlay.over(committed);
    }

    /// Whether a DDL statement runs, so that [#known] stays at its version.
    public boolean isInStatement() {
        return isInStatement;
    }

    /// Whether statements have to be bound against [#known].
    public boolean isOpen() {
        return isInStatement || !overlay.isEmpty();
    }

    /// Whether the transaction has created or changed the table, so that no other change can reach it.
    public boolean hasChanged(TableDescriptor table) {
        return overlay.hasTable(table.oid());
    }

    /// The session's temporary objects as changed so far.
    public TemporaryObjects temporary() {
        return temporary;
    }

    /// An oid or storage number that nothing else ever has.
    public long newId() {
        return manager.newId();
    }

    public InternalTransaction transaction() {
        return transaction;
    }

    public StorageChanges storageChanges() {
        return storageChanges;
    }

    /// Whether the transaction goes on seeing what it saw first.
    public boolean keepsSnapshot() {
        return keepsSnapshot;
    }

    // Statements.

    /// Runs a DDL statement once. If it fails, its changes of the catalog are taken back.
    public <T> T runStatement(Supplier<T> statement) {
        if (isInStatement) {
            return runNested(statement);
        }
        Catalog before = catalog();
        requireValid();
        Mark mark = mark();
        boolean isDone = false;
        isInStatement = true;
        try {
            T answer = statement.get();
            requireRoom(before);
            memory.resize(overlay.bytes());
            lockFootprint(before);
            isDone = true;
            return answer;
        } finally {
            isInStatement = false;
            if (!isDone) {
                rollbackTo(mark);
            }
        }
    }

    /// Runs a query of the running statement whose functions may change temporary objects.
    public <T> T allowingNesting(Supplier<T> query) {
        allowsNesting = true;
        try {
            return query.get();
        } finally {
            allowsNesting = false;
        }
    }

    /// Whether a function may run a DDL statement inside the running one.
    public boolean allowsNesting() {
        return allowsNesting;
    }

    /// Temporary objects need no locks, so the statement adds nothing to the footprint of the one around it.
    private <T> T runNested(Supplier<T> statement) {
        Check.that(allowsNesting, "the running DDL statement allows another");
        Mark mark = mark();
        allowsNesting = false;
        try {
            T answer = statement.get();
            if (overlay.mark() != mark.edits()) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "a function that CREATE TABLE AS calls can change the definitions of temporary objects only")
                        .withHint("Create the table WITH NO DATA, and fill it with INSERT.");
            }
            return answer;
        } finally {
            allowsNesting = true;
            rollbackTo(mark);
        }
    }

    private void requireRoom(Catalog before) {
        if (!overlay.isEmpty()) {
            CatalogSize old = size(before);
            CatalogSize grown = old.measure(overlay.working());
            grown.requireRoom(old);
            size = grown;
        }
    }

    /// The size of the catalog as changed so far.
    public CatalogSize size() {
        return size(overlay.working());
    }

    private CatalogSize size(Catalog catalog) {
        return (size == null ? manager.sizeOf(overlay.base()) : size).measure(catalog);
    }

    /// Tables come first, since there a transaction that already uses one may pass the queue.
    private void lockFootprint(Catalog before) {
        Catalog after = overlay.working();
        Footprint footprint = CatalogDiff.ofOwn(before, after);
        if (footprint.exclusive().isEmpty()) {
            return;
        }
        long database = temporary.database();
        lockViews(
                after
                        .objects(database)
                        .views()
                        .changesSince(before.objects(database).views())
                        .stream()
                        .map(Change::key)
                        .toList());
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(before)) {
            TableDescriptor old = overlay.base().table(change.key());
            TableDescriptor now = change.after();
            if (old != null
                    && overlay.hasTable(old.oid())
                    && !takenOver.contains(old.oid())
                    && (now != null || after.database(databaseOf(old)) != null)) {
                requireInSnapshot(old);
                lock(
                        List.of(old.oid()),
                        now != null && now.acceptsWritesOf(old.version())
                                ? TableLockMode.SHARE_UPDATE_EXCLUSIVE
                                : TableLockMode.ALTER);
            }
            lockFormerlyReferenced(change);
        }
        lockSequences(
                after
                        .objects(database)
                        .sequences()
                        .changesSince(before.objects(database).sequences())
                        .stream()
                        .map(Change::key)
                        .toList());
        lock(
                footprint.tables().stream().filter(oid -> !overlay.hasTable(oid)).toList(),
                TableLockMode.ACCESS_SHARE);
        lockObjects(footprint.exclusiveLocks(), TableLockMode.EXCLUSIVE);
        lockObjects(footprint.shared(), TableLockMode.SHARE);
        restartIfOvertaken(footprint, manager.reload());
        footprints.add(footprint);
    }

    /// Locks the tables that dropped foreign keys referred to. Otherwise their writers would wait for the referring table while
    /// they hold rows.
    private void lockFormerlyReferenced(Change<Long, TableDescriptor> change) {
        TableDescriptor old = change.before();
        TableDescriptor now = change.after();
        if (old == null) {
            return;
        }
        for (ForeignKeyDescriptor key : old.foreignKeys()) {
            TableDescriptor referenced = known().table(key.referencedTable());
            if (referenced != null
                    && old.inheritance().originOf(key.oid()) == 0
                    && (now == null
                            || now.foreignKeys().stream()
                                    .noneMatch(kept -> kept.oid() == key.oid()))) {
                lock(committed(Hierarchy.withPartitions(referenced, known())), TableLockMode.ALTER);
            }
        }
    }

    /// Waits for the writing transactions that use these views, and keeps out new ones.
    private void lockViews(List<Long> views) {
        lock(
                views.stream()
                        .filter(overlay.base().objects(temporary.database()).views()::containsKey)
                        .toList(),
                TableLockMode.ALTER);
    }

    /// Waits for the transactions that have called `nextval` or `setval` on these sequences, and keeps out new ones.
    public void lockSequences(List<Long> sequences) {
        lock(
                sequences.stream()
                        .filter(
                                overlay.base().objects(temporary.database()).sequences()
                                        ::containsKey)
                        .toList(),
                TableLockMode.SHARE_ROW_EXCLUSIVE);
    }

    private long databaseOf(TableDescriptor table) {
        return overlay.base().databaseOfTable(table.oid(), Catalog.SHARED);
    }

    private void lock(Collection<Long> tables, TableLockMode mode) {
        locks.lockAll(tables.stream().map(LockTag::relation).toList(), mode, Scope.TRANSACTION);
    }

    private void lockObjects(Collection<String> names, TableLockMode mode) {
        locks.lockAll(names.stream().map(LockTag::object).toList(), mode, Scope.TRANSACTION);
    }

    /// Keeps out other transactions that lock the same name, until this one ends.
    public void lockExclusively(String name) {
        lockObjects(List.of(name), TableLockMode.EXCLUSIVE);
    }

    /// Keeps the roles of a large object from being dropped until this transaction ends.
    public void keepRolesOf(LargeObject object) {
        object.roles()
                .forEach(role ->
                        RoleLocks.keep(role, locks, () -> temporary.over(over(manager.catalog()))));
    }

    private void restartIfOvertaken(Footprint footprint, Catalog newest) {
        if (newest.version() > overlay.base().version()
                && CatalogDiff.ofCommitted(overlay.base(), newest).conflictsWith(footprint)) {
            throw restart();
        }
    }

    /// The error that makes the running DDL statement begin again on the newest catalog.
    public QuorateException restart() {
        return Restart.STALE_CATALOG.mark(SchemaPin.schemaChanged());
    }

    /// Moves the changes on top of a newer catalog.
    private void follow(Catalog newer) {
        if (hasLostLock || newer.version() <= overlay.base().version()) {
            return;
        }
        if (!footprints.isEmpty()) {
            Footprint others = CatalogDiff.ofCommitted(overlay.base(), newer);
            hasLostLock =
                    footprints.stream().anyMatch(others::conflictsWith)
                            || !takenOver.stream()
                                    .map(newer::table)
                                    .allMatch(table ->
                                            table != null
                                                    && SchemaPublisher.isOneOf(blocks, table));
        }
        if (!hasLostLock) {
            overlay.rebase(newer);
        }
    }

    /// Throws SERIALIZATION_FAILURE if another change got past one of this transaction's locks.
    public void requireValid() {
        if (hasLostLock) {
            throw SchemaPin.schemaChanged();
        }
        SchemaPin pin = writes.get();
        if (pin != null) {
            pin.requireValidIn(overlay.base(), _ -> false);
        }
    }

    public Mark mark() {
        return new Mark(overlay.mark(), footprints.size(), takenOver.size());
    }

    /// Takes back the changes since a mark. Their blocks stay until a writer or the end lifts them.
    public void rollbackTo(Mark mark) {
        footprints.subList(mark.footprints(), footprints.size()).clear();
        takenOver.subList(mark.takenOver(), takenOver.size()).clear();
        overlay.rollbackTo(mark.edits());
        memory.force(overlay.bytes());
    }

    // Tables that others use.

    /// Waits for the transactions that write to these tables or have locked them, and keeps out new ones
    /// until this transaction ends. Queries go on. New and temporary tables need nothing.
    public void takeOver(Collection<TableDescriptor> tables) {
        takeOver(tables, TableLockMode.ALTER, true);
    }

    /// As [#takeOver], for changes that leave columns, rows and existing indexes alone. Locking clauses and the checks of
    /// foreign keys go on.
    public void blockWrites(Collection<TableDescriptor> tables) {
        takeOver(tables, TableLockMode.SHARE_ROW_EXCLUSIVE, true);
    }

    /// Takes only the locks of [#blockWrites], for tables that may stay as they are.
    public void lockAgainstWrites(Collection<TableDescriptor> tables) {
        lockCurrent(committed(tables), TableLockMode.SHARE_ROW_EXCLUSIVE);
    }

    /// Takes only the lock of [#takeOver], for a table or view that may stay as it is.
    public void lockToAlter(Relation relation) {
        if (definitionIn(overlay.base(), relation.oid()) != null) {
            lockCurrent(List.of(relation.oid()), TableLockMode.ALTER);
        }
    }

    /// Keeps schema changes away from a table or view whose definition the statement copies.
    public void lockToRead(long relation) {
        lockToUse(relation, TableLockMode.ACCESS_SHARE);
    }

    /// As [#lockToRead], in any mode of a query or a change of rows.
    public void lockToUse(long relation, TableLockMode mode) {
        if (definitionIn(overlay.base(), relation) != null) {
            lockCurrent(List.of(relation), mode);
        }
    }

    /// Locks relations, and restarts the statement if one has changed since it was looked up.
    private void lockCurrent(Collection<Long> relations, TableLockMode mode) {
        long waits = locks.waits();
        lock(relations, mode);
        Catalog newest = locks.waits() == waits ? manager.catalog() : manager.reload();
        for (long oid : relations) {
            if (!Objects.equals(definitionIn(overlay.base(), oid), definitionIn(newest, oid))) {
                throw restart();
            }
        }
    }

    /// The version of a table, or the descriptor of a view.
    private @Nullable Object definitionIn(Catalog catalog, long relation) {
        TableDescriptor table = catalog.table(relation);
        return table != null
                ? table.version()
                : catalog.objects(temporary.database()).views().get(relation);
    }

    /// As [#takeOver], but ACCESS SHARE locks do not conflict.
    public void blockWritesAndRowLocks(Collection<TableDescriptor> tables) {
        takeOver(tables, TableLockMode.EXCLUSIVE, true);
    }

    /// As [#changeChildrenOf], where PostgreSQL locks the parent exclusively. Writers then wait at the parent, and hold no
    /// partition that the change needs.
    public void changeChildrenExclusively(TableDescriptor parent) {
        if (parent.isPartitioned()) {
            takeOver(List.of(parent), TableLockMode.ALTER, false);
        } else {
            changeChildrenOf(parent);
        }
    }

    /// Before a table gains or loses a child. A partitioned table has no writers of its own, so nobody is waited for but
    /// other schema changes. Its block makes statements check at their snapshot which partitions it has.
    public void changeChildrenOf(TableDescriptor parent) {
        takeOver(
                List.of(parent),
                parent.isPartitioned()
                        ? TableLockMode.SHARE_UPDATE_EXCLUSIVE
                        : TableLockMode.EXCLUSIVE,
                !parent.isPartitioned());
    }

    public void requireKnownEverywhere(AvailableExtension extension) {
        CatalogVersions.check(extension, manager.env().clusterVersion());
    }

    public boolean allows(ClusterFeature feature) {
        return feature.isActive(manager.env());
    }

    /// As [#takeOver], for tables whose rows do not matter any more.
    public void takeOverToDiscard(Collection<TableDescriptor> tables) {
        takeOver(tables, TableLockMode.ALTER, false);
    }

    /// As [#takeOverToDiscard], but ACCESS SHARE locks do not conflict.
    public void takeOverToRefresh(TableDescriptor view) {
        takeOver(List.of(view), TableLockMode.EXCLUSIVE, false);
    }

    private void takeOver(
            Collection<TableDescriptor> tables, TableLockMode mode, boolean needsRows) {
        Set<Long> oids = committed(tables);
        if (oids.isEmpty()) {
            return;
        }
        lock(oids, mode);
        takenOver.forEach(oids::remove);
        if (oids.isEmpty()) {
            return;
        }
        Catalog blocking = publisher.block(oids, blocks);
        restartIfOvertaken(footprintOf(oids), blocking);
        if (!keepsSnapshot) {
            transaction.beginStatement();
        }
        for (long oid : oids) {
            if (keepsSnapshot && needsRows) {
                requireRowsInSnapshot(Check.present(overlay.base().table(oid), "it is committed"));
            }
            takenOver.add(oid);
            TableDescriptor table = overlay.working().table(oid);
            if (table != null) {
                // A new version even if the descriptor stays: its rows are validated or moved.
                put(table.change().build());
            }
        }
    }

    /// Keeps other schema changes away from a table until this transaction ends. Writers go on.
    public void lockAgainstChanges(TableDescriptor table) {
        Set<Long> oids = committed(List.of(table));
        if (!oids.isEmpty()) {
            lock(oids, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
            restartIfOvertaken(footprintOf(oids), manager.reload());
        }
    }

    /// In the caller's order, which is that of their locks: a parent comes before its partitions, as it does for writers.
    private Set<Long> committed(Collection<TableDescriptor> tables) {
        Set<Long> oids = new LinkedHashSet<>();
        for (TableDescriptor table : tables) {
            if (overlay.base().table(table.oid()) != null) {
                oids.add(table.oid());
            }
        }
        return oids;
    }

    /// Conflicts with every change of the tables and with their new dependents.
    private Footprint footprintOf(Set<Long> tables) {
        Footprint footprint = new Footprint();
        for (long oid : tables) {
            long database = overlay.base().databaseOfTable(oid, Catalog.SHARED);
            footprint.exclusive().add(Footprint.row(CatalogDiff.TABLE, database, oid));
            footprint.exclusive().add(Footprint.object(oid));
        }
        return footprint;
    }

    /// Before a DDL statement reads tables at the transaction's current snapshot: makes sure that their
    /// descriptors are those of that snapshot.
    public void admitReads(Collection<TableDescriptor> tables) {
        Set<Long> oids = committed(tables);
        takenOver.forEach(oids::remove);
        if (oids.isEmpty()) {
            return;
        }
        Catalog atSnapshot = manager.catalogAt(transaction.statement().readTimestamp());
        for (long oid : oids) {
            TableDescriptor table = Check.present(overlay.base().table(oid), "it is committed");
            if (!hasVersionOf(table, atSnapshot)) {
                throw keepsSnapshot ? SnapshotCheck.changedSinceSnapshot(table) : restart();
            }
        }
    }

    private static boolean hasVersionOf(TableDescriptor table, Catalog catalog) {
        TableDescriptor found = catalog.table(table.oid());
        return found != null && found.version() == table.version();
    }

    /// The transaction goes on to read a table that it changed through its own descriptor, which must
    /// therefore derive from the snapshot's.
    private void requireInSnapshot(TableDescriptor table) {
        if (keepsSnapshot
                && !hasVersionOf(
                        table, manager.catalogAt(transaction.statement().readTimestamp()))) {
            throw SnapshotCheck.changedSinceSnapshot(table);
        }
    }

    private void requireRowsInSnapshot(TableDescriptor table) {
        Timestamp snapshot = transaction.statement().readTimestamp();
        TableDescriptor then = manager.catalogAt(snapshot).table(table.oid());
        if (then != null && SchemaPublisher.isOneOf(blocks, then)) {
            return;
        }
        requireInSnapshot(table);
        InternalTransaction now = manager.begin(true);
        try {
            SnapshotCheck.requireSameRows(table, manager.readAt(snapshot), now);
        } finally {
            now.rollback();
        }
    }

    // Changing objects.

    public void create(TableDescriptor table) {
        created.add(table.oid());
        put(table);
    }

    /// Puts a table in its place whose rows go under a number that nobody used before.
    public void empty(TableDescriptor table, long storage) {
        emptied.add(storage);
        put(table.withStorage(storage));
    }

    /// Whether rows may be loaded into a table outside this transaction: nobody else can see them before it commits, and
    /// it has not touched the table's keys itself, nor could a function of the table do so.
    public boolean allowsLoadInto(TableDescriptor table, boolean isReplica) {
        boolean isUnseen =
                !temporary.has(table)
                        && (created.contains(table.oid())
                                || emptied.contains(table.primary().storage()));
        return isUnseen
                && isLoadable(table, known(), isReplica)
                && !keepsSnapshot
                && Keys.ofTable(table).stream().noneMatch(transaction::hasTouched);
    }

    /// Whether the table's definition allows a bulk load.
    public static boolean isLoadable(TableDescriptor table, Schema schema, boolean isReplica) {
        return !table.isPartitioned()
                && table.isCheckedByItself(isReplica)
                && !Uses.callRoutine(table, schema);
    }

    /// Begins a load under key prefixes that no committed schema knows.
    ///
    /// @param indexes the secondary ones to fill
    public TableLoad newLoad(
            TableRows rows,
            List<IndexDescriptor> indexes,
            Workspace workspace,
            TableLoad.Duplicates duplicates) {
        return new TableLoad(
                rows, indexes, newSink(workspace), workspace, duplicates, manager::newTimestamp);
    }

    /// Takes keys under prefixes that no committed schema knows.
    public KeySink newSink(Workspace workspace) {
        // A transaction that keeps its snapshot would not see pages that commit by themselves.
        return keepsSnapshot ? KeySink.in(transaction) : newPageWriter(workspace);
    }

    public PageWriter newPageWriter(Workspace workspace) {
        return new PageWriter(manager.env(), manager.loader(), transaction, workspace);
    }

    /// Adds an object, or replaces the one with its oid. Throws 0A000 if some node could not read it.
    public void put(CatalogObject object) {
        CatalogVersions.check(object, manager.env().clusterVersion());
        if (object.catalogKind().storage() == CatalogKind.Storage.EMBEDDED) {
            putDatabase(known().database().with(object));
        } else if (object instanceof DatabaseDescriptor database) {
            putDatabase(database);
        } else if (object instanceof TableDescriptor table) {
            storageChanges.noteReplaced(overlay.working().table(table.oid()), table);
            changeScopeOf(table, objects -> objects.with(table.withBlockedIn(0)));
        } else {
            if (object instanceof SequenceDescriptor sequence
                    && known().object(sequence.oid()) instanceof SequenceDescriptor before
                    && before.counter() != sequence.counter()) {
                oldCounters.add(before);
            }
            changeScopeOf(object, objects -> objects.with(object));
        }
    }

    /// Removes an object with its comments and privileges. Its dependents are left to the caller.
    public void remove(CatalogObject object) {
        if (object.catalogKind().storage() == CatalogKind.Storage.EMBEDDED) {
            comment(object.address(), null);
            changeIn(temporary.database(), objects -> objects.withoutRights(object.oid()));
            putDatabase(known().database().without(object));
        } else if (object instanceof DatabaseDescriptor database) {
            removeDatabase(database);
        } else {
            if (object instanceof SequenceDescriptor sequence) {
                oldCounters.add(sequence);
            }
            changeScopeOf(object, objects -> objects.without(object));
        }
    }

    public void put(RightsDescriptor rights) {
        boolean isOfDatabase = catalog().database(rights.object()) != null;
        changeIn(
                isOfDatabase ? Catalog.SHARED : temporary.database(),
                objects -> objects.with(rights));
    }

    public void put(Replication replication) {
        if (!replication.equals(known().replication())) {
            put(known().database().with(replication));
        }
    }

    private void putDatabase(DatabaseDescriptor database) {
        requireInStatement();
        if (!database.equals(catalog().database(database.oid()))) {
            overlay.changeDatabases(out -> out.put(database), catalog().with(database));
        }
    }

    /// @param value null to reset the cluster's setting
    public void putSetting(String name, @Nullable String value) {
        requireInStatement();
        overlay.changeDatabases(
                out -> out.putSetting(name, value), catalog().withSetting(name, value));
    }

    /// Removes a database with everything in it. Its rows are left to [DeadStorages].
    private void removeDatabase(DatabaseDescriptor database) {
        long oid = database.oid();
        comment(database.address(), null);
        changeIn(Catalog.SHARED, all -> all.withoutRights(oid));
        catalog().objects(oid).sequences().values().forEach(oldCounters::add);
        InternalTransaction reader = manager.begin(true);
        try {
            overlay.changeDatabases(
                    out -> out.remove(database, reader), catalog().withoutDatabase(oid));
        } finally {
            reader.rollback();
        }
    }

    /// @param text null to take the comment away
    public void comment(CommentTarget target, @Nullable String text) {
        UnaryOperator<SchemaObjects> change = objects -> objects.withComment(target, text);
        if (temporary.has(target)) {
            temporary.change(change);
        } else {
            changeIn(target.isShared() ? Catalog.SHARED : temporary.database(), change);
        }
    }

    /// Changes the set that an object belongs to: the session's temporary objects, the cluster's, or a database's.
    private void changeScopeOf(CatalogObject object, UnaryOperator<SchemaObjects> change) {
        if (object.catalogKind().storage() == CatalogKind.Storage.CLUSTER) {
            changeIn(Catalog.SHARED, change);
        } else if (temporary.isNamespace(
                object instanceof CatalogObject.InSchema member
                        ? member.schema()
                        : object.name())) {
            temporary.queries().note(object, this::known);
            temporary.change(change);
        } else {
            changeIn(catalog().databaseOfTable(object.oid(), temporary.database()), change);
        }
    }

    /// Changes the objects of a scope of the [Catalog].
    public void changeIn(long scope, UnaryOperator<SchemaObjects> change) {
        requireInStatement();
        if (scope != Catalog.SHARED && catalog().database(scope) == null) {
            throw Catalog.databaseDropped();
        }
        overlay.change(scope, change);
    }

    private void requireInStatement() {
        Check.that(isInStatement, "the catalog changes only in a DDL statement");
    }

    // Ending.

    /// Writes the changes as the next version, under the version lock. Waits until no node uses a version
    /// before the newest.
    public void beforeCommit() {
        if (overlay.isEmpty()) {
            // Its rows commit under a lease, which a block that it gave up would refuse.
            if (!blocks.isEmpty()) {
                publisher.unblock(blocks);
                blocks.clear();
            }
            return;
        }
        publisher.lockVersion();
        InternalTransaction reader = manager.begin(true);
        try {
            follow(manager.catalogAt(reader));
            requireValid();
            // Others may have filled the catalog meanwhile.
            size().requireRoom(manager.sizeOf(overlay.base()));
            // The version's row orders this commit before any later block, so no lease has to.
            SchemaPin pin = writes.get();
            if (pin != null) {
                pin.requireValidIn(
                        overlay.base(),
                        table -> table.writesBlocked() && !SchemaPublisher.isOneOf(blocks, table));
                pin.requireReadsValidIn(overlay.base());
                pin.written().keySet().forEach(storageChanges::noteWritten);
            }
            if (allows(ClusterFeature.ROWS_CHANGED_WITH_SCHEMA)) {
                storageChanges.markChangedRows(overlay, locks);
            }
            publisher.awaitEveryoneAt(overlay.base().version());
            storageChanges.beforeCommit(overlay.base(), overlay.working(), transaction, reader);
            result =
                    overlay.writeTo(
                            transaction,
                            reader.statement().readTimestamp(),
                            manager.env().clusterVersion());
        } finally {
            reader.rollback();
        }
    }

    /// After the commit: waits until every node works with the new version.
    public void afterCommit() {
        publisher.unlockVersion();
        memory.release();
        Catalog committed = result;
        if (committed != null) {
            manager.announce(committed);
            takenOver.forEach(blocks::remove);
            oldCounters.delete(manager.counters(), committed, temporary);
        }
        unblock();
    }

    /// After a rollback: others may write again to what was taken over.
    public void afterRollback() {
        publisher.unlockVersion();
        memory.release();
        unblock();
    }

    /// Goes on in the background if the session is cancelled.
    private void unblock() {
        if (blocks.isEmpty()) {
            return;
        }
        Cancellation.seeThrough(
                manager.env(),
                "unblock-writes",
                () -> {
                    try {
                        manager.inBackground(background -> background.unblock(blocks));
                    } catch (QuorateException unreachable) {
                        log.info(
                                "tables are left to their next writer to unblock oids={}",
                                blocks.keySet(),
                                unreachable);
                    }
                });
    }
}
