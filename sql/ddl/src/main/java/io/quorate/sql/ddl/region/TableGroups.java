package io.quorate.sql.ddl.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.Keys;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Groups the keys of a table with those of its indexes that follow it in the key space.
public final class TableGroups implements KeyGroups {
    private final Supplier<@Nullable Catalog> catalogs;
    private volatile @Nullable Layout layout;

    /// @param owners the oid of the table whose keys begin at each prefix; adjacent prefixes differ in it
    private record Layout(long version, NavigableMap<ByteSlice, Long> owners) {}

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
        Layout known = layout;
        if (known == null || known.version() != catalog.version()) {
            known = layoutOf(catalog);
            layout = known;
        }
        ByteSlice start = known.owners().floorKey(key);
        return start == null ? key : start;
    }

    private static Layout layoutOf(Catalog catalog) {
        NavigableMap<ByteSlice, Long> all = new TreeMap<>();
        for (TableDescriptor table : catalog.tables()) {
            for (KeyRange storage : Keys.ofTable(table)) {
                all.put(storage.start(), table.oid());
            }
        }
        NavigableMap<ByteSlice, Long> owners = new TreeMap<>();
        long previous = -1;
        for (Map.Entry<ByteSlice, Long> storage : all.entrySet()) {
            if (storage.getValue() != previous) {
                previous = storage.getValue();
                owners.put(storage.getKey(), previous);
            }
        }
        return new Layout(catalog.version(), owners);
    }
}
