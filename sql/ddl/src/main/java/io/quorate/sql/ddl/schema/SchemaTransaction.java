package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.CatalogSize;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.store.CatalogVersions;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The changes that one transaction makes to the schema: seen by itself at once, by others after its
/// commit. They lie on top of the newest committed catalog.
///
/// This class runs DDL statements and keeps their edits. [SchemaLocks] guards those against other transactions, [SchemaLoads] fills new
/// storage, and [SchemaCommit] makes them the next version.
public final class SchemaTransaction {

    private final SchemaManager manager;
    private final Transaction transaction;
    private final boolean keepsSnapshot;
    private final TemporaryObjects temporary;

    private final Reservation memory;
    private final CatalogOverlay overlay;
    private final StorageChanges storageChanges = new StorageChanges();
    private final SchemaLocks locks;
    private final SchemaLoads loads;
    private final SchemaCommit commit;

    /// The rows that the running statement has set to the values that they had. They are not written, but locked as if they were: a
    /// concurrent change must not outlast this one.
    private final List<CatalogDiff.Row> unchanged = new ArrayList<>();

    /// As of the last statement; null before the first.
    private @Nullable CatalogSize size;

    private boolean isInStatement;
    private boolean allowsNesting;

    /// The changes up to one moment.
    public record Mark(int edits, int ownedChanges, SchemaLocks.Mark locks) {
        public static final Mark NONE = new Mark(0, 0, new SchemaLocks.Mark(0, 0));
    }

    /// @param writes gives the pin of the rows that the transaction wrote, if any
    /// @param memory for the changed descriptors; released when the transaction ends
    public SchemaTransaction(
            SchemaManager manager,
            SchemaPublisher publisher,
            Transaction transaction,
            Isolation isolation,
            TemporaryObjects temporary,
            Supplier<@Nullable SchemaPin> writes,
            Reservation memory) {
        this.manager = manager;
        this.transaction = transaction;
        this.keepsSnapshot = isolation != Isolation.READ_COMMITTED;
        this.temporary = temporary;
        this.memory = memory;
        this.overlay = new CatalogOverlay(manager.store(), manager.catalog());
        locks =
                new SchemaLocks(
                        manager, publisher, transaction, keepsSnapshot, temporary, overlay, writes);
        loads = new SchemaLoads(manager, publisher, this, overlay);
        commit = new SchemaCommit(manager, publisher, this, overlay, writes, memory);
    }

    /// The session's database as changed so far.
    public Schema known() {
        return temporary.over(catalog());
    }

    /// All databases as changed so far. During a DDL statement, others' changes do not show.
    public Catalog catalog() {
        if (!isInStatement) {
            locks.follow(manager.catalog());
        }
        return overlay.working();
    }

    /// Another version of the catalog, with the changes so far.
    public Catalog over(Catalog committed) {
        return overlay.over(committed);
    }

    /// As [#over(Catalog)], without the changes since a mark.
    public Catalog over(Catalog committed, Mark mark) {
        return overlay.over(committed, mark.edits());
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

    /// Allocates consecutive ids, and returns the first.
    public long newIds(int count) {
        return manager.newIds(count);
    }

    public Transaction transaction() {
        return transaction;
    }

    public Env env() {
        return manager.env();
    }

    public SchemaLocks locks() {
        return locks;
    }

    public SchemaLoads loads() {
        return loads;
    }

    public SchemaCommit commit() {
        return commit;
    }

    /// Logs a DROP OWNED or REASSIGN OWNED with the commit, if the cluster's version allows that.
    public void log(OwnedChange change) {
        if (ClusterFeature.OWNED_CHANGES.isActive(manager.env())) {
            overlay.ownedChanges().add(change);
        }
    }

    /// What [#log] has got so far.
    public List<OwnedChange> ownedChanges() {
        return List.copyOf(overlay.ownedChanges());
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
        locks.requireValid();
        loads.beginStatement();
        Mark mark = mark();
        boolean isDone = false;
        isInStatement = true;
        try {
            Schema original = known();
            T answer = statement.get();
            new NotNullNames(this).update(original);
            requireRoom(before);
            memory.resize(overlay.bytes());
            loads.placeChanges();
            locks.lockFootprint(before, unchanged);
            isDone = true;
            return answer;
        } finally {
            isInStatement = false;
            unchanged.clear();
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

    public Mark mark() {
        return new Mark(overlay.mark(), overlay.ownedChanges().size(), locks.mark());
    }

    /// Takes back the changes since a mark. Their blocks stay until a writer or the end lifts them.
    public void rollbackTo(Mark mark) {
        if (overlay.mark() != mark.edits()) {
            loads.noteUndoneChanges();
        }
        locks.rollbackTo(mark.locks());
        List<OwnedChange> owned = overlay.ownedChanges();
        owned.subList(Math.min(mark.ownedChanges(), owned.size()), owned.size()).clear();
        overlay.rollbackTo(mark.edits());
        memory.force(overlay.bytes());
    }

    // Relations that others use.

    /// Locks tables for a kind of change, in the given order, until the transaction ends. The statement restarts if one has changed since it was
    /// looked up.
    public void lock(DdlLock kind, Collection<TableDescriptor> tables) {
        lockAll(kind, SchemaLocks.oidsOf(tables));
    }

    public void lock(DdlLock kind, Relation relation) {
        lock(kind, relation.oid());
    }

    public void lock(DdlLock kind, long relation) {
        lockAll(kind, List.of(relation));
    }

    /// Locks a table for a change of its definition, and returns its new version.
    public TableDescriptor takeOver(TableDescriptor table) {
        lock(DdlLock.ALTER, table);
        return current(table);
    }

    /// Returns a table as the transaction has left it so far. Throws 42P01 if it is gone.
    public TableDescriptor current(TableDescriptor found) {
        TableDescriptor table = known().table(found.oid());
        if (table == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "relation \"" + found.name() + "\" does not exist");
        }
        return table;
    }

    private void lockAll(DdlLock kind, List<Long> relations) {
        for (long takenOver : locks.acquire(kind, relations)) {
            TableDescriptor table = overlay.working().table(takenOver);
            if (table != null) {
                // A new version even if the descriptor stays: its rows are validated or moved.
                put(table.change().build());
            }
        }
    }

    // The cluster version.

    public boolean allows(ClusterFeature feature) {
        return feature.isActive(manager.env());
    }

    /// Marks a new table as one in which upgrades have nothing to check.
    public TableDescriptor markedAsNew(TableDescriptor table) {
        return table.withModifiersChecked()
                .withComputed(ComputedData.at(manager.env().clusterVersion()));
    }

    // Changing objects.

    public void create(TableDescriptor table) {
        loads.noteCreated(table.oid());
        put(table);
    }

    /// Puts a table in its place whose rows go under a number that nobody used before.
    public void empty(TableDescriptor table, long storage) {
        loads.noteEmptied(storage);
        put(table.withStorage(storage));
    }

    /// Adds an object, or replaces the one with its oid. Throws 0A000 if some node could not read it.
    public void put(CatalogObject object) {
        CatalogVersions.check(object, manager.catalog(), manager.env().clusterVersion());
        if (object.catalogKind().storage() == CatalogKind.Storage.EMBEDDED) {
            putDatabase(known().database().with(object));
        } else if (object instanceof DatabaseDescriptor database) {
            putDatabase(database);
        } else if (object instanceof TableDescriptor table) {
            TableDescriptor before = overlay.working().table(table.oid());
            storageChanges.noteReplaced(before, table);
            changeScopeOf(table, objects -> objects.with(table.withBlockedIn(0)));
        } else {
            if (object instanceof SequenceDescriptor sequence
                    && known().object(sequence.oid()) instanceof SequenceDescriptor before
                    && before.counter() != sequence.counter()) {
                commit.oldCounters().add(before);
            }
            changeScopeOf(object, objects -> objects.with(object));
        }
    }

    /// Removes an object with its comments and privileges. Its dependents are left to the caller.
    public void remove(CatalogObject object) {
        if (object.catalogKind().storage() == CatalogKind.Storage.EMBEDDED) {
            comment(object.address(), null);
            changeIn(temporary.database(), objects -> objects.withoutRights(object.oid()));
            if (object instanceof DatabaseDescriptor.Extension extension) {
                for (Securable function : Securable.functionsOf(extension, known())) {
                    changeIn(
                            temporary.database(), objects -> objects.withoutRights(function.oid()));
                }
            }
            putDatabase(known().database().without(object));
        } else if (object instanceof DatabaseDescriptor database) {
            removeDatabase(database);
        } else {
            if (object instanceof SequenceDescriptor sequence) {
                commit.oldCounters().add(sequence);
            }
            changeScopeOf(object, objects -> objects.without(object));
        }
    }

    public void put(RightsDescriptor rights) {
        if (temporary.hasObject(rights.object())) {
            temporary.change(objects -> objects.with(rights));
            return;
        }
        boolean isOfDatabase = catalog().database(rights.object()) != null;
        changeRow(
                new CatalogDiff.Row(
                        CatalogDiff.PRIVILEGES,
                        isOfDatabase ? Catalog.SHARED : temporary.database(),
                        rights.object()),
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
        } else {
            unchanged.add(
                    new CatalogDiff.Row(CatalogDiff.DATABASE, Catalog.SHARED, database.oid()));
        }
    }

    /// @param value null to reset the cluster's setting
    public void putSetting(String name, @Nullable String value) {
        requireInStatement();
        Catalog changed = catalog().withSetting(name, value);
        for (ClusterDefaults level : ClusterDefaults.values()) {
            if (value != null && level.has(name)) {

                level.checkSize(changed.settings());
            }
        }
        overlay.putSetting(name, value);
    }

    /// Removes a database with everything in it. Its rows are left to [DeadStorages].
    private void removeDatabase(DatabaseDescriptor database) {
        long oid = database.oid();
        comment(database.address(), null);
        changeIn(Catalog.SHARED, all -> all.withoutRights(oid));
        catalog().objects(oid).sequences().values().forEach(commit.oldCounters()::add);
        Transaction reader = manager.begin(true);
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
            changeRow(
                    new CatalogDiff.Row(
                            CatalogDiff.COMMENT,
                            target.isShared() ? Catalog.SHARED : temporary.database(),
                            target),
                    change);
        }
    }

    /// Changes the set that an object belongs to: the session's temporary objects, the cluster's, or a database's.
    private void changeScopeOf(CatalogObject object, UnaryOperator<SchemaObjects> change) {
        String kind = object.catalogKind().noun();
        if (object.catalogKind().storage() == CatalogKind.Storage.CLUSTER) {
            changeRow(new CatalogDiff.Row(kind, Catalog.SHARED, object.oid()), change);
        } else if (temporary.isNamespace(
                object instanceof CatalogObject.InSchema member
                        ? member.schema()
                        : object.name())) {
            temporary.change(change);
        } else {
            long scope = catalog().databaseOfTable(object.oid(), temporary.database());
            changeRow(new CatalogDiff.Row(kind, scope, object.oid()), change);
        }
    }

    private void changeRow(CatalogDiff.Row row, UnaryOperator<SchemaObjects> change) {
        int edits = overlay.mark();
        changeIn(row.scope(), change);
        if (overlay.mark() == edits) {
            unchanged.add(row);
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
}
