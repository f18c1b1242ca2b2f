package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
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
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.table.ForeignKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The foreign keys from restored tables to live ones, whose rows may have changed since.
///
/// They come back NOT VALID, which needs no look at any row. A partitioned table cannot have such a key, so its keys are
/// checked at once. A key that cannot come back is left out with a warning, since the rows matter more.
final class RestoredForeignKeys {
    private final Schema past;
    private final Counterparts counterparts;
    private final Set<Long> restored;
    private final DdlSession session;

    /// By their old oid, with the live table's ids.
    private final Map<Long, ForeignKeyDescriptor> outward = new TreeMap<>();

    /// @param restored the old oids of the restored tables
    RestoredForeignKeys(RestoreSource source, Set<Long> restored, DdlSession session) {
        this.past = source.schema();
        this.counterparts = new Counterparts(source, session.changes().known());
        this.restored = restored;
        this.session = session;
    }

    /// The table without its keys that lead nowhere now.
    TableDescriptor resolve(TableDescriptor table) {
        List<ForeignKeyDescriptor> kept = new ArrayList<>();
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (restored.contains(key.referencedTable()) || findTarget(key, table)) {
                kept.add(key);
            }
        }
        return table.withForeignKeys(kept);
    }

    private boolean findTarget(ForeignKeyDescriptor key, TableDescriptor table) {
        TableDescriptor old =
                Check.present(past.table(key.referencedTable()), "a key has a target");
        String target = "table \"" + old.name() + "\"";
        if (!(counterparts.of(old) instanceof TableDescriptor now) || now.query() != null) {
            return leaveOut(key, table, target + " does not exist");
        }
        Map<Integer, Integer> columns = new HashMap<>();
        for (int id : key.referencedColumnIds()) {
            ColumnDescriptor column = counterparts.columnOf(now, old, id);
            if (column == null) {
                return leaveOut(
                        key, table, "the referenced columns of " + target + " have changed");
            }
            if (!session.principal()
                    .hasOnColumn(
                            RightsDescriptor.Right.REFERENCES, Securable.of(now), column.id())) {
                return leaveOut(key, table, "permission denied for " + target);
            }
            columns.put(id, column.id());
        }
        IndexDescriptor index =
                ForeignKeys.findKey(now, List.copyOf(columns.values()), counterparts.live(), false);
        if (index == null) {
            return leaveOut(key, table, "the referenced columns of " + target + " are not unique");
        }
        outward.put(
                key.oid(),
                key.withReferenced(
                        now.oid(),
                        index.oid(),
                        id -> Check.present(columns.get(id), "it was found")));
        return true;
    }

    private boolean leaveOut(ForeignKeyDescriptor key, TableDescriptor table, String reason) {
        if (table.inheritance().originOf(key.oid()) == 0) {
            session.warn(
                    "01000",
                    "foreign key \"%s\" of table \"%s\" is not restored: %s"
                            .formatted(key.name(), table.name(), reason));
        }
        return false;
    }

    /// Points the keys of a renumbered table at the live tables.
    ///
    /// @param old as [#resolve] returned it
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
        return table.hasPartitionKey() || table.inheritance().originOf(key.oid()) != 0;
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
    /// @param tables as [#resolve] returned them
    void validate(Collection<TableDescriptor> tables, Renumbering numbers) {
        for (TableDescriptor old : tables) {
            for (ForeignKeyDescriptor key : old.foreignKeys()) {
                if (outward.containsKey(key.oid())
                        && isOfPartitioned(key, old)
                        && old.inheritance().originOf(key.oid()) == 0) {
                    validateOrRemove(stored(numbers.id(old.oid())), numbers.id(key.oid()));
                }
            }
        }
    }

    private void validateOrRemove(TableDescriptor root, long keyOid) {
        List<Schema.Reference> copies = new ArrayList<>();
        Set<Long> oids = new HashSet<>(Set.of(keyOid));
        for (TableDescriptor table : Hierarchy.withPartitions(root, session.changes().known())) {
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                if (key.oid() == keyOid || oids.contains(table.inheritance().originOf(key.oid()))) {
                    oids.add(key.oid());
                    copies.add(new Schema.Reference(table, key));
                }
            }
        }
        try {
            for (Schema.Reference copy : copies) {
                if (!copy.table().isPartitioned()) {
                    ForeignKeys.validate(
                            copy.key(),
                            copy.table(),
                            stored(copy.key().referencedTable()),
                            session);
                }
            }
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.FOREIGN_KEY_VIOLATION) {
                throw error;
            }
            leaveOut(copies.getFirst().key(), root, "a row refers to one that no longer exists");
            for (Schema.Reference copy : copies) {
                List<ForeignKeyDescriptor> keys = new ArrayList<>(copy.table().foreignKeys());
                keys.remove(copy.key());
                session.changes().put(copy.table().withForeignKeys(keys));
            }
        }
    }

    private TableDescriptor stored(long oid) {
        return Check.present(session.changes().known().table(oid), "it is stored and locked");
    }
}
