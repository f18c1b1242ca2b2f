package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CommentTarget;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.catalog.store.CatalogWriter;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.lease.SchemaWaiter;
import io.quorate.sql.row.Keys;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.WaitPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The changes that one transaction makes to the schema: seen by itself at once, by others after its
/// commit. From its first change to its end it has the turn: nobody else changes the schema. Changes of
/// temporary objects are the session's own affair and need no turn.
public final class SchemaTransaction {
    private static final Logger log = LoggerFactory.getLogger(SchemaTransaction.class);

    private static final long NO_VERSION = -1;

    /// How long a rollback waits behind other changes before it leaves its blocks to the next writer.
    private static final long UNBLOCK_WAIT_MILLIS = 1_000;

    private final SchemaManager manager;
    private final CatalogStore store;
    private final CatalogWriter writer;
    private final Transaction transaction;
    private final boolean keepsSnapshot;
    private final Set<Long> created = new TreeSet<>();
    private final Set<Long> droppedSequences = new TreeSet<>();
    private final Set<Long> takenOver = new TreeSet<>();
    private final Set<Long> written = new TreeSet<>();
    private final Set<Long> removed = new TreeSet<>();

    /// Tables that may be blocked on its behalf, also where taking them over was given up.
    private final Set<Long> blocked = new TreeSet<>();

    private final List<Pieces> loads = new ArrayList<>();

    /// Numbers under which this transaction put what was a table before.
    private final Set<Long> emptied = new TreeSet<>();

    private final TemporaryObjects temporary;
    private final Supplier<@Nullable SchemaPin> earlierWrites;

    /// The committed schema when the turn was taken; nobody else changes it afterwards.
    private @Nullable Catalog atTurn;

    private @Nullable Catalog working;
    private long baseVersion;
    private boolean hasTurn;
    private boolean changed;
    private boolean isLocal;
    private long lockTimeoutMillis;

    /// The version in which the running statement looked up names without having the turn.
    private long resolvedIn = NO_VERSION;

    private boolean mustRestart;

    /// Whether another change committed after this one took the turn. The turn is a row lock, which a
    /// failed leader can lose.
    private boolean lostTurn;

    /// @param earlierWrites gives the pin of the rows written before the first change, if any
    public SchemaTransaction(
            SchemaManager manager,
            Transaction transaction,
            Isolation isolation,
            TemporaryObjects temporary,
            Supplier<@Nullable SchemaPin> earlierWrites) {
        this(manager, transaction, isolation, temporary, earlierWrites, false);
    }

    /// @param hasTurn whether another transaction holds the turn on behalf of this one
    SchemaTransaction(
            SchemaManager manager,
            Transaction transaction,
            Isolation isolation,
            TemporaryObjects temporary,
            Supplier<@Nullable SchemaPin> earlierWrites,
            boolean hasTurn) {
        this.keepsSnapshot = isolation != Isolation.READ_COMMITTED;
        this.manager = manager;
        this.store = manager.store();
        this.transaction = transaction;
        this.writer = store.writer(transaction);
        this.temporary = temporary;
        this.earlierWrites = earlierWrites;
        this.hasTurn = hasTurn;
    }

    /// The schema to look names up in: the changed one, or the node's newest before the first change.
    public Schema known() {
        Catalog schema = working;
        return temporary.over(schema != null ? schema : manager.catalog());
    }

    /// Runs a DDL statement. If another change commits before it gets the turn, what it looked up until
    /// then is out of date, and it runs once more.
    public <T> T runStatement(Supplier<T> statement, Runnable beforeRestart) {
        requireWritesValid();
        TemporaryObjects.State before = temporary.mark();
        resolvedIn = isOpen() ? NO_VERSION : manager.catalog().version();
        mustRestart = false;
        try {
            return statement.get();
        } catch (QuorateException error) {
            if (!mustRestart) {
                throw error;
            }
        } finally {
            resolvedIn = NO_VERSION;
        }
        temporary.rollbackTo(before);
        beforeRestart.run();
        return statement.get();
    }

    /// @param ownVersions how many versions the statement committed itself on its way to the turn
    private void restartIfOvertaken(int ownVersions) {
        mustRestart = resolvedIn != NO_VERSION && resolvedIn + ownVersions != baseVersion;
        resolvedIn = NO_VERSION;
        if (mustRestart) {
            throw SchemaPin.schemaChanged();
        }
    }

    /// Sets the lock_timeout for waits on other schema changes and on writers; 0 for none.
    public void limitWaits(long millis) {
        lockTimeoutMillis = millis;
    }

    /// Whether the statements from now on are about temporary objects only.
    public void workLocally(boolean local) {
        isLocal = local;
    }

    /// The session's temporary objects as changed so far.
    public TemporaryObjects temporary() {
        return temporary;
    }

    /// An oid or storage number that nothing else ever has.
    public long newId() {
        return manager.newId();
    }

    public Transaction transaction() {
        return transaction;
    }

    /// Whether the transaction goes on seeing what it saw first.
    public boolean keepsSnapshot() {
        return keepsSnapshot;
    }

    public boolean isOpen() {
        return working != null;
    }

    /// The schema to change, after waiting for whoever changes it now.
    public Schema open() {
        if (!isLocal) {
            openCatalog();
        }
        return known();
    }

    /// All databases as changed so far, after waiting for whoever changes them now.
    public Catalog openCatalog() {
        Catalog schema = working;
        if (schema == null) {

            if (!hasTurn) {
                takeTurn();
            }
            load();
            requireWritesValid();
            restartIfOvertaken(0);
            schema = Check.present(working, "what was loaded is there");
        }
        return schema;
    }

    /// Rows are only validated or copied under the turn, so the turn protects earlier writes as their
    /// pin did. The pin is kept until then if the turn is free. Otherwise it is released first, since
    /// the holder may be waiting for it, and [#requireWritesValid] finds out what happened meanwhile.
    private void takeTurn() {
        SchemaPin pin = earlierWrites.get();
        if (pin != null) {
            lockTurn(WaitPolicy.NOWAIT);
            manager.leases().unpin(pin);
        }
        lockTurn(WaitPolicy.WAIT);
    }

    private void lockTurn(WaitPolicy wait) {
        while (!hasTurn) {
            try {
                store.takeTurn(transaction, wait);
                hasTurn = true;
            } catch (QuorateException error) {
                if (wait == WaitPolicy.NOWAIT && error.code() == ErrorCode.LOCK_NOT_AVAILABLE) {
                    return;
                }
                if (error.code() != ErrorCode.NEWER_ROW) {
                    throw error;
                }
                // The previous holder wrote the key after our snapshot.
                transaction.beginStatement();
            }
        }
    }

    /// Throws SERIALIZATION_FAILURE if a table written earlier changed before the turn was taken, or any
    /// table after it was lost. Rows may be gone then, even after a rollback to a savepoint.
    public void requireWritesValid() {
        if (lostTurn) {
            throw SchemaPin.schemaChanged();
        }
        SchemaPin pin = earlierWrites.get();
        if (pin != null && atTurn != null) {
            pin.requireUnchangedIn(atTurn);
        }
    }

    /// Loads what is there now, with what this transaction made of it. Tables that were taken over are
    /// blocked for everybody else only.
    ///
    /// @return the schema as it is stored
    private Catalog load() {
        transaction.beginStatement();
        Catalog stored = stored();
        if (atTurn == null) {
            atTurn = stored;
        } else {
            lostTurn |=
                    atTurn.tables().stream().anyMatch(table -> wasChangedByOthers(table, stored));
        }
        baseVersion = stored.version();
        Catalog unblocked = stored;
        for (long oid : blocked) {
            TableDescriptor table = stored.table(oid);
            if (table != null && table.writesBlocked()) {
                unblocked = unblocked.with(table.withWritesBlocked(false));
            }
        }
        working = unblocked;
        return stored;
    }

    private boolean wasChangedByOthers(TableDescriptor before, Catalog stored) {
        TableDescriptor now = stored.table(before.oid());
        return (now == null || now.version() != before.version())
                && !written.contains(before.oid())
                && !removed.contains(before.oid());
    }

    /// The schema as the transaction sees it in the catalog.
    private Catalog stored() {
        return changed ? store.load(transaction) : store.load(transaction, manager.catalog());
    }

    /// After the transaction's writes went back to a savepoint.
    public void restore() {
        dropPieces();
        if (hasTurn) {
            load();
        }
    }

    /// Makes sure that no other node writes to these tables any more, so that they may be changed here.
    /// Tables of this transaction's own making need nothing; for the others it takes a version of its own.
    public void takeOver(Collection<TableDescriptor> tables) {
        Set<Long> others = new TreeSet<>();
        for (TableDescriptor table : tables) {
            if (!created.contains(table.oid())
                    && !takenOver.contains(table.oid())
                    && !temporary.has(table)) {
                others.add(table.oid());
            }
        }
        if (others.isEmpty()) {
            return;
        }
        if (earlierWrites.get() != null) {
            // The block waits for every pin, ours included, so the turn must replace that first.
            openCatalog();
        }
        blocked.addAll(others);
        SchemaWaiter waiter = new SchemaWaiter(transaction, lockTimeoutMillis);
        long blockedIn = manager.blockWrites(others, hasTurn, waiter);
        if (!hasTurn) {
            takeTurn();
        }
        Catalog stored = load();
        if (stored.version() != blockedIn && !keepsSnapshot) {
            // Before we had the turn a writer may have lifted the block. Even if another change
            // has set it again since, the writers in between have yet to finish.
            blockedIn = manager.blockWrites(others, true, waiter);
            stored = load();
        }
        if (stored.version() != blockedIn || !areBlocked(stored, others)) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not change the table because of a concurrent schema change")
                    .withHint("Run the transaction again, at READ COMMITTED.");
        }
        requireWritesValid();
        takenOver.addAll(others);
        restartIfOvertaken(1);
    }

    /// Whether this transaction would see a block on the table that is committed now.
    public boolean canTakeOver(TableDescriptor table) {
        return !keepsSnapshot && !written.contains(table.oid());
    }

    public void create(TableDescriptor table) {
        created.add(table.oid());
        put(table);
    }

    public boolean isCreatedHere(TableDescriptor table) {
        return created.contains(table.oid());
    }

    /// Puts a table in its place whose rows go under a number that nobody used before.
    public void empty(TableDescriptor table, long storage) {
        emptied.add(storage);
        put(table.withStorage(storage));
    }

    /// Where to write the rows of a load into a table: where nobody else can see them before this
    /// transaction commits, they need not be part of it.
    ///
    /// @param mayGoBack whether the transaction may go back to before the load and yet commit
    public RowTarget targetFor(TableDescriptor table, boolean mayGoBack) {
        boolean isUnseen =
                working != null
                        && !temporary.has(table)
                        && (created.contains(table.oid())
                                || emptied.contains(table.primary().storage()));
        return isUnseen
                        && table.isCheckedByItself()
                        && !keepsSnapshot
                        && !mayGoBack
                        && Keys.ofTable(table).stream().noneMatch(transaction::hasTouched)
                ? newPieces()
                : RowTarget.in(transaction);
    }

    public RowTarget newPieces() {
        loads.add(new Pieces(manager, transaction));
        return loads.getLast();
    }

    private void dropPieces() {
        loads.forEach(Pieces::drop);
        loads.clear();
    }

    public void put(TableDescriptor table) {
        store(table.writesBlocked() ? table.withWritesBlocked(false) : table);
    }

    /// Puts a table that nobody may write to.
    void block(TableDescriptor table) {
        store(table.withWritesBlocked(true));
    }

    public void remove(TableDescriptor table) {
        takenOver.remove(table.oid());
        removed.add(table.oid());
        change(table.schema(), out -> out.remove(table), objects -> objects.without(table));
    }

    public void remove(Relation relation) {
        switch (relation) {
            case TableDescriptor table -> remove(table);
            case ViewDescriptor view -> remove(view);
            case TablePart _ -> throw Check.unreachable("a partition goes with its table");
            case SystemView _ -> throw Check.unreachable("the system's views stay");
        }
    }

    public void put(NamespaceDescriptor namespace) {
        change(namespace.name(), out -> out.put(namespace), objects -> objects.with(namespace));
    }

    public void remove(NamespaceDescriptor namespace) {
        change(
                namespace.name(),
                out -> out.remove(namespace),
                objects -> objects.without(namespace));
    }

    public void put(TypeDescriptor type) {
        change(type.schema(), out -> out.put(type), objects -> objects.with(type));
    }

    public void remove(TypeDescriptor type) {
        change(type.schema(), out -> out.remove(type), objects -> objects.without(type));
    }

    public void put(SequenceDescriptor sequence) {
        change(sequence.schema(), out -> out.put(sequence), objects -> objects.with(sequence));
    }

    public void remove(SequenceDescriptor sequence) {
        droppedSequences.add(sequence.oid());
        change(
                sequence.schema(),
                out -> out.remove(sequence),
                objects -> objects.without(sequence));
    }

    public void put(ViewDescriptor view) {
        change(view.schema(), out -> out.put(view), objects -> objects.with(view));
    }

    public void remove(ViewDescriptor view) {
        change(view.schema(), out -> out.remove(view), objects -> objects.without(view));
    }

    public void put(RoleDescriptor role) {
        changeIn(Catalog.SHARED, out -> out.put(role), objects -> objects.with(role));
    }

    public void remove(RoleDescriptor role) {
        changeIn(Catalog.SHARED, out -> out.remove(role), objects -> objects.without(role));
    }

    public void put(RightsDescriptor rights) {
        boolean isOfDatabase = openCatalog().database(rights.object()) != null;
        changeIn(
                isOfDatabase ? Catalog.SHARED : temporary.database(),
                out -> out.put(rights),
                objects -> objects.with(rights));
    }

    public void put(DatabaseDescriptor database) {
        Catalog catalog = openCatalog();
        writer.put(database);
        changed = true;
        working = catalog.with(database);
    }

    /// Removes a database with everything in it. Its rows are left to [DeadStorages].
    public void remove(DatabaseDescriptor database) {
        long oid = database.oid();
        comment(new CommentTarget(CommentTarget.DATABASE, oid, 0), null);
        changeIn(Catalog.SHARED, out -> out.removeRights(oid), all -> all.withoutRights(oid));
        Catalog catalog = openCatalog();
        removed.addAll(catalog.objects(oid).tables().keySet());
        droppedSequences.addAll(catalog.objects(oid).sequences().keySet());
        writer.remove(database);
        working = catalog.without(database);
    }

    /// @param text null to take the comment away
    public void comment(CommentTarget target, @Nullable String text) {
        Consumer<CatalogWriter> write =
                text == null
                        ? out -> out.removeComment(target)
                        : out -> out.putComment(target, text);
        UnaryOperator<SchemaObjects> change =
                objects ->
                        text == null
                                ? objects.withoutComment(target)
                                : objects.withComment(target, text);
        if (target.isShared()) {
            changeIn(Catalog.SHARED, write, change);
        } else {
            change(temporary.has(target) ? temporary.namespace() : "", write, change);
        }
    }

    /// Changes an object of the session's database, or a temporary one.
    ///
    /// @param namespace that the object is in
    /// @param write stores the change for all nodes
    private void change(
            String namespace, Consumer<CatalogWriter> write, UnaryOperator<SchemaObjects> change) {
        if (temporary.isNamespace(namespace)) {
            temporary.change(change);
        } else {
            changeIn(temporary.database(), write, change);
        }
    }

    /// Changes the objects of a scope of the [Catalog].
    public void changeIn(
            long scope, Consumer<CatalogWriter> write, UnaryOperator<SchemaObjects> change) {
        Catalog catalog = openCatalog();
        if (scope != Catalog.SHARED && catalog.database(scope) == null) {
            throw Catalog.databaseDropped();
        }
        CatalogWriter out = writer.in(scope);
        write.accept(out);
        SchemaObjects objects = change.apply(catalog.objects(scope));
        changed = true;
        working =
                catalog.with(
                        scope, scope == Catalog.SHARED ? objects : withoutOrphans(objects, out));
    }

    /// Makes the changes ready to commit. Waits until no node uses a version before the one this
    /// transaction started from.
    public void beforeCommit() {
        Catalog schema = working;
        if (schema == null) {
            return;
        }
        requireWritesValid();
        for (long oid : blocked) {
            TableDescriptor table = schema.table(oid);
            if (table != null) {
                // A new version even if the descriptor is the same: its rows were validated or
                // moved.
                put(table.change().build());
            }
        }
        if (changed) {
            if (store.version(transaction) != baseVersion) {
                // The turn was lost with a leader, by this transaction or by another one.
                throw SchemaPin.schemaChanged();
            }
            writer.finish(baseVersion + 1);
            manager.awaitEveryoneAt(baseVersion, lockTimeoutMillis);
        }
    }

    boolean hasChanges() {
        return changed;
    }

    /// The schema that the commit leaves.
    Catalog result() {
        Catalog schema = Check.present(working, "the schema was opened");
        return changed ? schema.withVersion(baseVersion + 1) : schema;
    }

    /// After the commit: waits until every node works with the new version.
    public void afterCommit() {
        if (changed) {
            manager.announce(result());
        } else {
            unblock();
        }
        deleteCounters();
    }

    /// Not part of the transaction, which would conflict with every write of a sequence's owner.
    private void deleteCounters() {
        try {
            for (long oid : droppedSequences) {
                // A rollback to a savepoint may have brought it back.
                if (known().sequence(oid) == null) {
                    manager.counters().delete(oid);
                }
            }
        } catch (QuorateException unreachable) {
            log.info("counters of dropped sequences remain oids={}", droppedSequences, unreachable);
        }
    }

    /// After a rollback: others may write again to what was taken over.
    public void afterRollback() {
        dropPieces();
        unblock();
    }

    /// Who never had the turn may have given up waiting for it, and does not wait for it now.
    private void unblock() {
        if (blocked.isEmpty()) {
            return;
        }
        Runnable unblocking =
                () -> {
                    try {
                        manager.unblockWrites(
                                blocked, new SchemaWaiter(null, hasTurn ? UNBLOCK_WAIT_MILLIS : 0));
                    } catch (QuorateException unreachable) {
                        log.info(
                                "tables are left to their next writer to unblock oids={}",
                                blocked,
                                unreachable);
                    }
                };
        if (hasTurn) {
            Cancellation.seeThrough(manager.env(), "unblock-writes", unblocking);
        } else {
            manager.env().tasks().start("unblock-writes", unblocking);
        }
    }

    private void store(TableDescriptor table) {
        written.add(table.oid());
        if (temporary.has(table)) {
            temporary.change(objects -> objects.with(table));
            return;
        }
        changeIn(
                openCatalog().databaseOfTable(table.oid(), temporary.database()),
                out -> out.put(table),
                objects -> objects.with(table));
    }

    private static SchemaObjects withoutOrphans(SchemaObjects objects, CatalogWriter out) {
        SchemaObjects kept = objects;
        for (CommentTarget orphan : objects.orphanedComments()) {
            out.removeComment(orphan);
            kept = kept.withoutComment(orphan);
        }
        for (long orphan : objects.orphanedRights()) {
            out.removeRights(orphan);
            kept = kept.withoutRights(orphan);
        }
        return kept;
    }

    private static boolean areBlocked(Catalog schema, Set<Long> tables) {
        return tables.stream()
                .map(schema::table)
                .allMatch(table -> table == null || table.writesBlocked());
    }
}
