package io.quorate.sql.ddl.schema;

import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.Collection;
import java.util.function.Predicate;

/// Finds the tables of all databases that pass a test. Each call tests only the descriptors that differ from those of the call
/// before. For any thread.
public final class TableSelection {
    private final Predicate<TableDescriptor> test;
    private volatile State last = new State(PersistentTreeMap.empty(), PersistentTreeMap.empty());

    private record State(
            PersistentTreeMap<Long, TableDescriptor> all,
            PersistentTreeMap<Long, TableDescriptor> selected) {}

    /// @param test depends on the descriptor alone
    public TableSelection(Predicate<TableDescriptor> test) {
        this.test = test;
    }

    /// The selected tables of a catalog, in order of oid.
    public Collection<TableDescriptor> in(Catalog catalog) {
        State known = last;
        PersistentTreeMap<Long, TableDescriptor> selected = known.selected();
        for (Change<Long, TableDescriptor> change :
                catalog.tablesByOid().changesSince(known.all())) {
            TableDescriptor table = change.after();
            selected =
                    table != null && test.test(table)
                            ? selected.with(change.key(), table)
                            : selected.without(change.key());
        }
        last = new State(catalog.tablesByOid(), selected);
        return selected.values();
    }
}
