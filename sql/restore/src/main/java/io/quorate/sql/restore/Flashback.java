package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.resolve.CrossDatabaseNames;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// FLASHBACK TABLE, SCHEMA and DATABASE. TO BEFORE DROP is an [Undrop]. Every other form copies the rows of its time into
/// new storage.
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
        ObjectKind kind = statement.kind();
        String tag = "FLASHBACK " + kind.sql();
        CrossDatabaseNames.refuseIn(statement, changes.known());
        List<QualifiedName> names = statement.names();
        for (QualifiedName name : names) {
            String schema = ObjectNames.schemaOf(name);
            if (schema != null) {
                session.principal().requireOnSchema(RightsDescriptor.Right.USAGE, schema);
            }
        }
        switch (statement.point()) {
            case BEFORE_DROP -> new Undrop(statement, history, session).run();
            case BEFORE_TRUNCATE -> beforeTruncate(names, statement.newName());
            case SYSTEM_TIME -> {
                Timestamp time = Check.present(at, "it has a time");
                if (kind == ObjectKind.TABLE) {
                    asOf(time, names, statement.newName());
                } else {
                    copyWhole(time, statement);
                }
            }
        }
        return tag;
    }

    /// Copies schemas or a database. They may hold tables that were dropped since, which only a superuser may copy.
    private void copyWhole(Timestamp at, UtilityStatement.Flashback statement) {
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal("must be superuser to copy a schema or database of the past")
                    .withHint("The owner of a dropped one may use TO BEFORE DROP.");
        }
        try (History.Snapshot past = history.open(at, changes.known().databaseOid())) {
            if (statement.kind() == ObjectKind.DATABASE) {
                copyDatabase(statement.names().getFirst(), statement.newName(), past);
            } else {
                copySchemas(statement.names(), statement.newName(), past);
            }
        }
    }

    private void copyDatabase(
            QualifiedName name, @Nullable QualifiedName newName, History.Snapshot past) {
        DatabaseDescriptor old = past.schema().catalog().database(name.last());
        if (old == null) {
            throw didNotExist(ErrorCode.INVALID_CATALOG_NAME, "database", name);
        }
        FlashbackRows rows = FlashbackRows.copied(past, session);
        new DatabaseRestore(past.sourceOf(old.oid()), history.meta(), session)
                .run(
                        Objects.requireNonNullElse(newName, name).last(),
                        () -> rows.copyLargeObjects(old.oid()),
                        false,
                        rows);
    }

    private void copySchemas(
            List<QualifiedName> names, @Nullable QualifiedName newName, History.Snapshot past) {
        RestoreSet set = new RestoreSet(past.schema());
        for (QualifiedName name : names) {
            NamespaceDescriptor old = past.schema().namespace(name.last());
            if (old == null) {
                throw didNotExist(ErrorCode.INVALID_SCHEMA_NAME, "schema", name);
            }
            set.addSchema(old, Objects.requireNonNullElse(newName, name).last(), _ -> true);
        }
        new ObjectRestore(past.source(), set, history.meta(), session)
                .run(false, FlashbackRows.copied(past, session));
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
                throw History.nothingToUndo(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "TRUNCATE",
                        ObjectKind.TABLE,
                        name);
            }
            if (newName == null) {
                rewind.add(table, commit.before(), History.truncatedBy(commit)::contains);
                continue;
            }
            try (History.Snapshot past =
                    history.open(commit.before(), changes.known().databaseOid())) {
                TableDescriptor old =
                        Check.present(past.schema().table(table.oid()), "it was truncated");
                copy(List.of(RestoreSet.Root.of(old, newName)), past);
            }
        }
        rewind.run();
    }

    private void asOf(Timestamp at, List<QualifiedName> names, @Nullable QualifiedName newName) {
        try (History.Snapshot past = history.open(at, changes.known().databaseOid())) {
            RowRewind rewind = new RowRewind(history, session);
            List<RestoreSet.Root> copied = new ArrayList<>();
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
                copied.add(RestoreSet.Root.of(old, newName));
            }
            rewind.run();
            if (!copied.isEmpty()) {
                copy(copied, past);
            }
        }
    }

    /// As for any read of the past, the role needs its rights both then and now.
    private void copy(List<RestoreSet.Root> roots, History.Snapshot past) {
        RestoreSet set = new RestoreSet(past.schema());
        for (RestoreSet.Root root : roots) {
            for (TableDescriptor old : Hierarchy.tree(root.table(), past.schema())) {
                TableDescriptor now = changes.known().table(old.oid());
                if (now != null) {
                    session.principal().requireOwner(Securable.of(now));
                } else if (!session.principal().isSuperuser()) {
                    throw Principal.refusal("must be superuser to copy dropped table " + old.name())
                            .withHint("Its last owner may use TO BEFORE DROP.");
                }
            }
            set.addTable(root, _ -> true);
        }
        new ObjectRestore(past.source(), set, history.meta(), session)
                .run(false, FlashbackRows.copied(past, session));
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
            throw didNotExist(ErrorCode.UNDEFINED_TABLE, "relation", name);
        }
        if (!(found instanceof TableDescriptor table)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\"" + found.name() + "\" is not a table with rows of its own");
        }
        return table;
    }

    private static QuorateException didNotExist(ErrorCode code, String noun, QualifiedName name) {
        return new QuorateException(
                        code,
                        "%s \"%s\" did not exist at that time"
                                .formatted(noun, String.join(".", name.parts())))
                .withPosition(name.position());
    }

    private static QuorateException undefined(QualifiedName name) {
        return new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist")
                .withPosition(name.position());
    }
}
