package io.quorate.sql.ddl.trigger;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import org.jspecify.annotations.Nullable;

/// Reads and writes the triggers of tables and views alike. A view appears [as a table][ViewDescriptor#asTable].
public final class TriggerStore {
    private final SchemaTransaction changes;

    public TriggerStore(CatalogSession session) {
        changes = session.changes();
    }

    /// Null for a relation that is neither.
    static @Nullable TableDescriptor tableOf(@Nullable Relation relation) {
        return relation instanceof ViewDescriptor view
                ? view.asTable()
                : relation instanceof TableDescriptor table ? table : null;
    }

    /// Waits for the writers of a table and its partitions, so that no committed write misses a trigger.
    TableDescriptor takeOver(TableDescriptor table) {
        if (changes.known().table(table.oid()) != null) {
            changes.lock(DdlLock.EXTEND, Hierarchy.withPartitions(table, changes.known()));
        }
        return current(table);
    }

    /// As [#takeOver], in the stronger mode in which PostgreSQL drops and renames a trigger.
    TableDescriptor takeOverExclusively(TableDescriptor table) {
        changes.lock(DdlLock.ALTER, Hierarchy.withPartitions(table, changes.known()));
        return current(table);
    }

    TableDescriptor current(TableDescriptor table) {
        return Check.present(tableOf(changes.known().relation(table.oid())), "it is locked");
    }

    void put(TableDescriptor table, TriggerDescriptor trigger) {
        store(current(table).withTrigger(trigger));
    }

    public void removeIfThere(long relation, TriggerDescriptor trigger) {
        TableDescriptor table = tableOf(changes.known().relation(relation));
        if (table != null) {
            store(table.withoutTrigger(trigger.oid()));
        }
    }

    private void store(TableDescriptor table) {
        if (changes.known().relation(table.oid()) instanceof ViewDescriptor view) {
            changes.put(view.withTriggers(table.triggers()));
        } else {
            changes.put(table);
        }
    }
}
