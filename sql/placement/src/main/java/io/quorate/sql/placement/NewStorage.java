package io.quorate.sql.placement;

import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.Keys;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the storages that a committed catalog lacks, each with the rule that it is to have.
public final class NewStorage {
    private final Catalog committed;
    private final SortedMap<Long, PlacementRule> rules = new TreeMap<>();

    public NewStorage(Catalog committed) {
        this.committed = committed;
    }

    /// Returns the rules by storage number.
    public SortedMap<Long, PlacementRule> rules() {
        return rules;
    }

    /// Adds the new storages of a table, which the schema need not have yet.
    public NewStorage add(TableDescriptor table, Schema schema) {
        if (table.isPartitioned() || Schema.isTemporary(table.schema())) {
            return this;
        }
        Set<Long> storages = Keys.storagesOf(table);
        TableDescriptor old = committed.table(table.oid());
        if (old != null) {
            storages.removeAll(Keys.storagesOf(old));
        }
        if (!storages.isEmpty()) {
            PlacementRule rule =
                    InheritedRules.ofTable(table, schema, InheritedRules.ofDatabase(schema));
            storages.forEach(storage -> rules.put(storage, InheritedRules.consistent(rule)));
        }
        return this;
    }

    /// Adds the new storages that have appeared, or may have got another rule, between two states of
    /// an uncommitted change.
    public NewStorage addChanges(Catalog before, Catalog after) {
        Catalog since = changesInheritedRules(before, after) ? committed : before;
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(since)) {
            TableDescriptor table = change.after();
            if (table != null) {
                add(table, after.schema(after.databaseOfTable(table.oid(), Catalog.SHARED)));
            }
        }
        for (Change<Long, DatabaseDescriptor> change :
                after.databasesByOid().changesSince(since.databasesByOid())) {
            if (change.after() != null && committed.database(change.key()) == null) {
                addLargeObjects(after.schema(change.key()));
            }
        }
        return this;
    }

    /// Adds the storages that an earlier catalog had, each with the rule that it had there.
    NewStorage addDropped(Catalog earlier) {
        for (Change<Long, TableDescriptor> change : committed.tablesChangedSince(earlier)) {
            TableDescriptor table = change.before();
            if (table != null) {
                add(table, earlier.schema(earlier.databaseOfTable(table.oid(), Catalog.SHARED)));
            }
        }
        for (Change<Long, DatabaseDescriptor> change :
                committed.databasesByOid().changesSince(earlier.databasesByOid())) {
            if (change.after() == null) {
                addLargeObjects(earlier.schema(change.key()));
            }
        }
        return this;
    }

    /// Adds all storages of a catalog that is to replace the committed one.
    public NewStorage addAll(Catalog restored) {
        for (Schema schema : restored.schemas()) {
            addLargeObjects(schema);
            schema.tables().forEach(table -> add(table, schema));
        }
        return this;
    }

    private void addLargeObjects(Schema schema) {
        rules.put(
                schema.databaseOid(), InheritedRules.consistent(InheritedRules.ofDatabase(schema)));
    }

    /// Returns whether tables that did not change themselves may have another rule.
    private static boolean changesInheritedRules(Catalog before, Catalog after) {
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(before)) {
            TableDescriptor old = change.before();
            TableDescriptor now = change.after();
            if (old != null
                    && now != null
                    && now.isPartitioned()
                    && !(now.placement().equals(old.placement())
                            && now.inheritance().parents().equals(old.inheritance().parents()))) {
                return true;
            }
        }
        return !after.databasesByOid().changesSince(before.databasesByOid()).isEmpty();
    }
}
