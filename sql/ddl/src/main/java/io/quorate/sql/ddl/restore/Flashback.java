package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.backfill.KeyCopies;
import io.quorate.sql.ddl.database.CrossDatabaseNames;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// FLASHBACK TABLE. A dropped table gets its old descriptor back, which names its old storage again, so no row is read or
/// written. Every other form copies the rows of its time into new storage.
public final class Flashback {
    private final History history;
    private final DdlSession session;
    private final SchemaTransaction changes;

    public Flashback(History history, DdlSession session) {
        this.history = history;
        this.session = session;
        this.changes = session.changes();
    }

    /// Returns the command tag.
    ///
    /// @param at the timestamp of AS OF SYSTEM TIME; null for the other forms
    public String run(UtilityStatement.Flashback statement, @Nullable Timestamp at) {
        ClusterFeature.DESTROYED_STORAGE.require(history.schemas().env(), "FLASHBACK TABLE");
        CrossDatabaseNames.refuseIn(statement, changes.known());
        for (QualifiedName name : statement.tables()) {
            String schema = ObjectNames.schemaOf(name);
            if (schema != null) {
                session.principal().requireOnSchema(RightsDescriptor.Right.USAGE, schema);
            }
        }
        List<QualifiedName> names = statement.tables();
        switch (statement.point()) {
            case BEFORE_DROP -> beforeDrop(names, statement.newName());
            case BEFORE_TRUNCATE -> beforeTruncate(names, statement.newName());
            case SYSTEM_TIME ->
                    asOf(Check.present(at, "it has a time"), names, statement.newName());
        }
        return "FLASHBACK TABLE";
    }

    private void beforeDrop(List<QualifiedName> names, @Nullable QualifiedName newName) {
        Schema live = changes.known();
        // The log then shows every earlier flashback, so no two take the same storage.
        changes.lockExclusively("dropped tables of database " + live.databaseOid());
        // The last first: a table is dropped after those that refer to it.
        Map<Timestamp, List<History.Drop>> byCommit = new TreeMap<>(Comparator.reverseOrder());
        for (QualifiedName name : names) {
            String schema = ObjectNames.schemaOf(name);
            History.Drop drop =
                    history.lastDrop(
                            schema == null ? session.lastingPath() : List.of(schema),
                            name.last(),
                            live);
            if (drop == null) {
                throw notInHistory(ErrorCode.UNDEFINED_TABLE, name, "DROP");
            }
            byCommit.computeIfAbsent(drop.commit().at(), _ -> new ArrayList<>()).add(drop);
        }
        byCommit.values().forEach(drops -> revive(drops, newName));
    }

    /// @param drops of one transaction
    private void revive(List<History.Drop> drops, @Nullable QualifiedName newName) {
        History.Drop first = drops.getFirst();
        Timestamp droppedAt = first.commit().at();
        requireSnapshotAfter(droppedAt);
        long database = changes.known().databaseOid();
        try (History.Snapshot past = history.open(first.commit().before(), database)) {
            TableRestore restore = new TableRestore(past.source(), history.meta(), session);
            for (History.Drop drop : drops) {
                TableDescriptor table =
                        Check.present(past.schema().table(drop.table()), "it was dropped");
                restore.add(rootOf(table, newName), first.tables()::contains);
            }
            boolean isKept = history.keepsStorageDroppedAt(droppedAt);
            List<TableDescriptor> revived = new ArrayList<>();
            Copies copies = new Copies(past.reader());
            restore.run(
                    true,
                    new TableRestore.Rows() {
                        @Override
                        public TableDescriptor place(
                                TableDescriptor old, TableDescriptor restored) {
                            revived.add(old);
                            if (!isKept || !first.untouched().contains(old.oid())) {
                                return copies.place(old, restored);
                            }
                            changes.storageChanges().revive(database, restored, droppedAt);
                            return restored;
                        }

                        @Override
                        public void finish() {
                            copies.finish();
                        }
                    });
            revived.forEach(table -> warnOfLostDependents(table, past.schema()));
        }
    }

    /// The transaction goes on to read the table's storage, so it must see the last writes there.
    private void requireSnapshotAfter(Timestamp dropped) {
        InternalTransaction transaction = changes.transaction();
        if (!changes.keepsSnapshot()) {
            transaction.beginStatement();
        } else if (transaction.readTimestamp().isBefore(dropped)) {
            throw SchemaPin.schemaChanged();
        }
    }

    /// What DROP … CASCADE took with the table.
    private void warnOfLostDependents(TableDescriptor table, Schema past) {
        Schema live = changes.known();
        for (Derived view : new DependencyGraph(past).readersOf(table.oid())) {
            if (live.relation(view.oid()) == null) {
                session.warn("01000", session.described(view.relation()) + " is not restored");
            }
        }
        for (Schema.Reference reference : Hierarchy.ownReferencesTo(table, past)) {
            if (live.table(reference.table().oid()) != null
                    && live.tableWithPart(reference.key().oid()) == null) {
                session.warn(
                        "01000",
                        "foreign key \"%s\" of table \"%s\" is not restored"
                                .formatted(reference.key().name(), reference.table().name()));
            }
        }
    }

    private void beforeTruncate(List<QualifiedName> names, @Nullable QualifiedName newName) {
        RowRewind rewind = new RowRewind(history, session);
        for (QualifiedName name : names) {
            TableDescriptor table = liveTable(name);
            if (table == null) {
                throw undefined(name);
            }
            if (changes.storageChanges().hasTruncated(table)) {
                throw new QuorateException(
                                ErrorCode.ACTIVE_SQL_TRANSACTION,
                                "table \"" + table.name() + "\" was truncated in this transaction")
                        .withHint("Use ROLLBACK.");
            }
            RemovalLog.Commit commit = history.lastTruncate(table.oid());
            if (commit == null) {
                throw notInHistory(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, name, "TRUNCATE");
            }
            if (newName == null) {
                rewind.add(table, commit.before(), History.truncatedBy(commit)::contains);
                continue;
            }
            try (History.Snapshot past =
                    history.open(commit.before(), changes.known().databaseOid())) {
                TableDescriptor old =
                        Check.present(past.schema().table(table.oid()), "it was truncated");
                copy(List.of(rootOf(old, newName)), past);
            }
        }
        rewind.run();
    }

    private void asOf(Timestamp at, List<QualifiedName> names, @Nullable QualifiedName newName) {
        try (History.Snapshot past = history.open(at, changes.known().databaseOid())) {
            RowRewind rewind = new RowRewind(history, session);
            List<TableRestore.Root> copied = new ArrayList<>();
            for (QualifiedName name : names) {
                TableDescriptor now = newName == null ? liveTable(name) : null;
                if (now != null) {
                    rewind.add(now, at, _ -> true);
                    continue;
                }
                TableDescriptor old = pastTable(name, past.schema());
                TableDescriptor renamed = changes.known().table(old.oid());
                if (newName == null && renamed != null) {
                    throw undefined(name)
                            .withDetail("It is now called \"" + session.shown(renamed) + "\".");
                }
                copied.add(rootOf(old, newName));
            }
            rewind.run();
            if (!copied.isEmpty()) {
                copy(copied, past);
            }
        }
    }

    /// As for any read of the past, the role needs its rights both then and now.
    private void copy(List<TableRestore.Root> roots, History.Snapshot past) {
        TableRestore restore = new TableRestore(past.source(), history.meta(), session);
        for (TableRestore.Root root : roots) {
            for (TableDescriptor old : Hierarchy.tree(root.table(), past.schema())) {
                TableDescriptor now = changes.known().table(old.oid());
                if (now != null) {
                    session.principal().requireOwner(Securable.of(now));
                } else if (!session.principal().isSuperuser()) {
                    throw Principal.refusal("must be superuser to copy dropped table " + old.name())
                            .withHint("Its last owner may use TO BEFORE DROP.");
                }
            }
            restore.add(root, _ -> true);
        }
        restore.run(false, new Copies(past.reader()));
    }

    private @Nullable TableDescriptor liveTable(QualifiedName name) {
        TableDescriptor table = Relations.findTable(name, session);
        if (table != null && Schema.isTemporary(table.schema())) {
            throw DdlErrors.unsupported("FLASHBACK of a temporary table", name.position());
        }
        return table;
    }

    /// The table that had the name then, or else the one that has it now.
    private TableDescriptor pastTable(QualifiedName name, Schema past) {
        Relation found = past.find(ObjectNames.schemaOf(name), name.last(), session.lastingPath());
        TableDescriptor now = found == null ? liveTable(name) : null;
        if (now != null) {
            found = past.table(now.oid());
        }
        if (found == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "relation \""
                                    + String.join(".", name.parts())
                                    + "\" did not exist at that time")
                    .withPosition(name.position());
        }
        if (!(found instanceof TableDescriptor table)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\"" + found.name() + "\" is not a table with rows of its own");
        }
        return table;
    }

    private static TableRestore.Root rootOf(
            TableDescriptor table, @Nullable QualifiedName newName) {
        return newName == null
                ? new TableRestore.Root(table, null, table.name())
                : new TableRestore.Root(table, ObjectNames.schemaOf(newName), newName.last());
    }

    private static QuorateException undefined(QualifiedName name) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist")
                .withPosition(name.position());
    }

    private static QuorateException notInHistory(
            ErrorCode code, QualifiedName name, String command) {
        return new QuorateException(
                        code,
                        "the history has no %s of table \"%s\" to undo"
                                .formatted(command, String.join(".", name.parts())))
                .withHint(
                        "It reaches back for history_retention. For an earlier state, use quorate restore --table.")
                .withPosition(name.position());
    }

    /// Copies the keys of a past snapshot into new storage.
    private final class Copies implements TableRestore.Rows {
        private final InternalTransaction reader;
        private final KeySink sink = changes.newSink(session.workspace());

        Copies(InternalTransaction reader) {
            this.reader = reader;
        }

        @Override
        public TableDescriptor place(TableDescriptor old, TableDescriptor restored) {
            TableDescriptor moved = RestoreSource.movedTo(restored, changes.newId());
            KeyCopies.copy(reader, old, moved, sink);
            return moved;
        }

        @Override
        public void finish() {
            sink.finish();
        }
    }
}
