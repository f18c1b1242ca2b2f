package io.quorate.sql.catalog.store;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.DatabaseDescriptor;
import java.util.List;
import java.util.stream.Stream;

/// Where the descriptors of one database are stored.
public final class DatabaseRanges {
    private DatabaseRanges() {}

    public static List<KeyRange> of(long database) {
        if (database != DatabaseDescriptor.FIRST_OID) {
            return List.of(KeyRange.prefix(CatalogRow.SCOPED.key(database)));
        }
        return Stream.of(CatalogRow.values())
                .filter(kind ->
                        kind != CatalogRow.CHANGES
                                && kind != CatalogRow.SCOPED
                                && CatalogRow.scopeOf(kind.prefix()) == database)
                .map(kind -> KeyRange.prefix(kind.prefix()))
                .toList();
    }
}
