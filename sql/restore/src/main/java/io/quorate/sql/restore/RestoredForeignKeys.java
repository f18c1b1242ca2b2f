package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredCodeSession;
import io.quorate.sql.ddl.table.ForeignKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The foreign keys from restored tables to live ones, whose rows may have changed since.
///
/// They come back NOT VALID, which needs no look at any row. A partitioned table cannot have such a key, so its keys are
/// checked at once. A key that cannot come back fails the restore.
final class RestoredForeignKeys {
    private final Schema past;
    private final Counterparts counterparts;
    private final Set<Long> restored;
    private final StoredCodeSession session;

    /// By their old oid, with the live table's ids.
    private final Map<Long, ForeignKeyDescriptor> outward = new TreeMap<>();

    /// @param restored the old oids of the restored tables
    RestoredForeignKeys(RestoreSource source, Set<Long> restored, StoredCodeSession session) {
        this.past = source.schema();
        this.counterparts = new Counterparts(source, session.changes().known());
        this.restored = restored;
        this.session = session;
    }

    /// Finds the live targets of a table's keys, or throws.
    void resolve(TableDescriptor table) {
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (!restored.contains(key.referencedTable())) {
                findTarget(key, table);
            }
        }
    }

    private void findTarget(ForeignKeyDescriptor key, TableDescriptor table) {
        TableDescriptor old =
                Check.present(past.table(key.referencedTable()), "a key has a target");
        String target = "table \"" + old.name() + "\"";
        if (!(counterparts.of(old) instanceof TableDescriptor now) || now.query() != null) {
            throw refusal(
                    key,
                    table,
                    target + " does not exist",
                    "Restore both tables together, or first create a table of that name with the referenced key.");
        }
        if (now.isUnlogged() && !table.isUnlogged()) {
            throw refusal(
                    key,
                    table,
                    target + " is unlogged",
                    "Run ALTER TABLE ... SET LOGGED on it first.");
        }
        Map<Integer, Integer> columns = new HashMap<>();
        for (int id : key.referencedColumnIds()) {
            ColumnDescriptor column = counterparts.columnOf(now, old, id);
            if (column == null) {
                throw refusal(
                        key,
                        table,
                        "the referenced columns of " + target + " have changed",
                        "Create an empty table \"%s\", and restore this one under another name. That copy has no such keys."
                                .formatted(table.name()));
            }
            if (!session.principal()
                    .hasOnColumn(
                            RightsDescriptor.Right.REFERENCES, Securable.of(now), column.id())) {
                throw Principal.refusal("permission denied for table " + now.name())
                        .withDetail(
                                "Foreign key \"%s\" of table \"%s\" needs REFERENCES on it."
                                        .formatted(key.name(), table.name()));
            }
            columns.put(id, column.id());
        }
        IndexDescriptor index =
                ForeignKeys.findKey(now, List.copyOf(columns.values()), counterparts.live(), false);
        if (index == null) {
            throw refusal(
                    key,
                    table,
                    "the referenced columns of " + target + " are not unique",
                    "Add a unique constraint first.");
        }
        outward.put(
                key.oid(),
                key.withReferenced(
                        now.oid(),
                        index.oid(),
                        id -> Check.present(columns.get(id), "it was found")));
    }

    private static QuorateException refusal(
            ForeignKeyDescriptor key, TableDescriptor table, String reason, String remedy) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot restore foreign key \"%s\" of table \"%s\": %s"
                                .formatted(key.name(), table.name(), reason))
                .withHint(remedy);
    }

    /// Points the keys of a renumbered table at the live tables.
    ///
    /// @param old as it was given to [#resolve]
    TableDescriptor connect(TableDescriptor old, TableDescriptor renumbered) {
        List<ForeignKeyDescriptor> keys = new ArrayList<>(renumbered.foreignKeys());
        for (int i = 0; i < keys.size(); i++) {
            ForeignKeyDescriptor key = outward.get(old.foreignKeys().get(i).oid());
            if (key != null) {
                boolean isCheckedAtOnce = isOfPartitioned(key, old);
                keys.set(i, key.withOid(keys.get(i).oid()).withValidated(isCheckedAtOnce));
                if (key.validated() && !isCheckedAtOnce) {
                    session.notice(
                            "00000",
                            "foreign key \"%s\" of table \"%s\" is NOT VALID until ALTER TABLE ... VALIDATE CONSTRAINT"
                                    .formatted(key.name(), renumbered.name()));
                }
            }
        }
        return renumbered.withForeignKeys(keys);
    }

    private static boolean isOfPartitioned(ForeignKeyDescriptor key, TableDescriptor table) {
        return !table.partitionKeys().isEmpty() || table.inheritance().originOf(key.oid()) != 0;
    }

    /// Before the tables are stored: nobody may go on deleting what they refer to without looking there.
    void blockTargets() {
        Schema live = counterparts.live();
        session.changes()
                .lock(
                        DdlLock.EXTEND,
                        outward.values().stream()
                                .map(key ->
                                        Check.present(
                                                live.table(key.referencedTable()), "it was found"))
                                .flatMap(table -> Hierarchy.withPartitions(table, live).stream())
                                .toList());
    }

    /// Once the tables are stored with their rows: checks the keys of partitioned ones.
    ///
    /// @param tables as they were given to [#resolve]
    void validate(Collection<TableDescriptor> tables, Renumbering numbers) {
        for (TableDescriptor old : tables) {
            for (ForeignKeyDescriptor key : old.foreignKeys()) {
                if (outward.containsKey(key.oid())
                        && isOfPartitioned(key, old)
                        && !old.isPartitioned()) {
                    validate(stored(numbers.id(old.oid())), numbers.id(key.oid()));
                }
            }
        }
    }

    private void validate(TableDescriptor table, long keyOid) {
        ForeignKeyDescriptor key =
                table.foreignKeys().stream()
                        .filter(each -> each.oid() == keyOid)
                        .findAny()
                        .orElseThrow();
        try {
            ForeignKeys.validate(key, table, stored(key.referencedTable()), session);
        } catch (QuorateException error) {
            throw error.code() == ErrorCode.FOREIGN_KEY_VIOLATION
                    ? error.withHint(
                            "A partitioned table cannot have a NOT VALID key. Bring the referenced rows back first, or restore a copy of the whole database.")
                    : error;
        }
    }

    private TableDescriptor stored(long oid) {
        return Check.present(session.changes().known().table(oid), "it is stored and locked");
    }
}
