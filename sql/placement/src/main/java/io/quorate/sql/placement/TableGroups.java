package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.Keys;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Groups the keys of a table with those of its indexes that follow it in the key space.
public final class TableGroups implements KeyGroups {
    private final Supplier<@Nullable Catalog> catalogs;
    private volatile Layout layout =
            new Layout(PersistentTreeMap.empty(), PersistentTreeMap.empty());

    /// @param owners the oid of the table whose keys begin at each prefix
    private record Layout(
            PersistentTreeMap<Long, TableDescriptor> tables,
            PersistentTreeMap<ByteSlice, Long> owners) {}

    /// @param catalogs gives null until this node has loaded one
    public TableGroups(Supplier<@Nullable Catalog> catalogs) {
        this.catalogs = catalogs;
    }

    @Override
    public ByteSlice startOf(ByteSlice key) {
        Catalog catalog = catalogs.get();
        if (catalog == null || !key.startsWith(Keys.ROWS)) {
            return key;
        }
        PersistentTreeMap<ByteSlice, Long> owners = ownersIn(catalog);
        Map.Entry<ByteSlice, Long> storage = owners.entryBefore(key, true);
        Long table = storage == null ? null : storage.getValue();
        ByteSlice start = key;
        while (storage != null && storage.getValue().equals(table)) {
            start = storage.getKey();
            storage = owners.entryBefore(start, false);
        }
        return start;
    }

    /// The table whose storage holds the key, or else precedes it.
    public @Nullable TableDescriptor tableAtOrBefore(ByteSlice key, Catalog catalog) {
        Map.Entry<ByteSlice, Long> storage = ownersIn(catalog).entryBefore(key, true);
        return storage == null ? null : catalog.table(storage.getValue());
    }

    /// Updates the last layout by the tables that have changed. Removals come first, since storage can pass to another table.
    private PersistentTreeMap<ByteSlice, Long> ownersIn(Catalog catalog) {
        Layout known = layout;
        PersistentTreeMap<ByteSlice, Long> owners = known.owners();
        List<Change<Long, TableDescriptor>> changes =
                catalog.tablesByOid().changesSince(known.tables());
        for (Change<Long, TableDescriptor> change : changes) {
            for (KeyRange storage : storageOf(change.before())) {
                owners = owners.without(storage.start());
            }
        }
        for (Change<Long, TableDescriptor> change : changes) {
            for (KeyRange storage : storageOf(change.after())) {
                owners = owners.with(storage.start(), change.key());
            }
        }
        layout = new Layout(catalog.tablesByOid(), owners);
        return owners;
    }

    private static List<KeyRange> storageOf(@Nullable TableDescriptor table) {
        return table == null ? List.of() : Keys.ofTable(table);
    }
}
