package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaLocks;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// FLASHBACK … TO BEFORE DROP. The objects get their old descriptors back, which name their old storage again, so no row is
/// read or written.
final class Undrop {
    private final UtilityStatement.Flashback statement;
    private final History history;
    private final DdlSession session;
    private final SchemaTransaction changes;

    Undrop(UtilityStatement.Flashback statement, History history, DdlSession session) {
        this.statement = statement;
        this.history = history;
        this.session = session;
        changes = session.changes();
    }

    void run() {
        if (statement.kind() == ObjectKind.DATABASE) {
            reviveDatabase(statement.names().getFirst());
            return;
        }
        // The log then shows every earlier flashback, so no two take the same storage.
        changes.locks()
                .lockExclusively("dropped tables of database " + changes.known().databaseOid());
        // The last first: an object is dropped after those that refer to it.
        Map<Timestamp, List<History.Drop>> byCommit = new TreeMap<>(Comparator.reverseOrder());
        for (QualifiedName name : statement.names()) {
            History.Drop drop = lastDrop(name);
            byCommit.computeIfAbsent(drop.commit().at(), _ -> new ArrayList<>()).add(drop);
        }
        List<LostDependents> lost = new ArrayList<>();
        byCommit.values().forEach(drops -> lost.add(revive(drops)));
        lost.forEach(each -> each.warn(session));
    }

    private History.Drop lastDrop(QualifiedName name) {
        String schema = ObjectNames.schemaOf(name);
        List<String> path = schema == null ? session.lastingPath() : List.of(schema);
        return switch (statement.kind()) {
            case DATABASE ->
                    lastDrop(
                            name,
                            entry -> entry.kind() == RemovalLog.Kind.DATABASE_DROPPED,
                            ErrorCode.INVALID_CATALOG_NAME);
            case SCHEMA ->
                    lastDrop(
                            name,
                            entry -> entry.kind() == RemovalLog.Kind.SCHEMA_DROPPED,
                            ErrorCode.INVALID_SCHEMA_NAME);
            default ->
                    lastDrop(
                            name,
                            entry -> entry.isDrop() && path.contains(entry.schema()),
                            ErrorCode.UNDEFINED_TABLE);
        };
    }

    private History.Drop lastDrop(
            QualifiedName name, Predicate<RemovalLog.Entry> matches, ErrorCode ifNone) {
        History.Drop drop =
                history.lastDrop(
                        matches.and(entry -> entry.name().equals(name.last())), changes.known());
        if (drop == null) {
            throw History.nothingToUndo(ifNone, "DROP", statement.kind(), name);
        }
        return drop;
    }

    private void reviveDatabase(QualifiedName name) {
        if (!session.principal().has(RoleDescriptor.Attribute.CREATEDB)) {
            throw Principal.refusal("permission denied to create database");
        }
        changes.locks().lockExclusively("dropped databases");
        History.Drop drop = lastDrop(name);
        try (History.Snapshot past = history.open(drop.commit().before(), drop.object())) {
            if (!new LargeObjectStore(past.reader(), drop.object()).isEmpty()) {
                changes.storageChanges().adopt(drop.commit().at());
            }
            new DatabaseRestore(past.source(), history.meta(), session)
                    .run(
                            Objects.requireNonNullElse(statement.newName(), name).last(),
                            drop::object,
                            true,
                            rowsOf(past, drop, _ -> true));
        }
    }

    /// @param drops of tables or schemas, by one transaction
    private LostDependents revive(List<History.Drop> drops) {
        History.Drop first = drops.getFirst();
        requireSnapshotAfter(first.commit().at());
        QualifiedName newName = statement.newName();
        try (History.Snapshot past =
                history.open(first.commit().before(), changes.known().databaseOid())) {
            RestoreSet set = new RestoreSet(past.schema());
            for (History.Drop drop : drops) {
                switch (past.schema().object(drop.object())) {
                    case TableDescriptor table ->
                            set.addTable(
                                    RestoreSet.Root.of(table, newName),
                                    each -> isMissing(each, first));
                    case NamespaceDescriptor schema ->
                            set.addSchema(
                                    schema,
                                    newName == null ? null : newName.last(),
                                    each -> isMissing(each, first));
                    case null, default ->
                            throw Check.unreachable("a dropped object existed before its drop");
                }
            }
            new ObjectRestore(past.source(), set, history.meta(), session)
                    .run(true, rowsOf(past, first, first.untouched()::contains));
            return new LostDependents(past.schema(), set.objects());
        }
    }

    /// False for an object that was moved before the drop, or has come back since.
    private boolean isMissing(CatalogObject object, History.Drop drop) {
        if (changes.known().object(object.oid()) != null) {
            return false;
        }
        if (!(object instanceof TableDescriptor table) || drop.tables().contains(table.oid())) {
            return true;
        }
        if (history.schemas().catalog().table(table.oid()) != null && !changes.hasChanged(table)) {
            // It came back while this statement waited for its lock.
            throw SchemaLocks.restart();
        }
        session.warn(
                "01000",
                session.described(table)
                        + " was dropped by a later transaction, and is not restored");
        return false;
    }

    /// @param isUntouched whether a table's storage holds exactly its last rows
    private FlashbackRows rowsOf(
            History.Snapshot past, History.Drop drop, LongPredicate isUntouched) {
        Timestamp droppedAt = drop.commit().at();
        boolean isKept = history.keepsStorageDroppedAt(droppedAt);
        return new FlashbackRows(
                past,
                session,
                table -> {
                    boolean isIntact = isKept && isUntouched.test(table.oid());
                    if (isIntact) {
                        changes.storageChanges()
                                .revive(past.schema().databaseOid(), table, droppedAt);
                    }
                    return isIntact;
                });
    }

    /// The transaction goes on to read the table's storage, so it must see the last writes there.
    private void requireSnapshotAfter(Timestamp dropped) {
        Transaction transaction = changes.transaction();
        if (!changes.keepsSnapshot()) {
            transaction.beginStatement();
        } else if (transaction.statement().readTimestamp().isBefore(dropped)) {
            throw SchemaPin.schemaChanged();
        }
    }
}
