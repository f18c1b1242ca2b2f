package io.quorate.sql.catalog.store;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.DatabaseDescriptor;
import java.util.List;

/// Where the descriptors of one database are stored.
public final class DatabaseRanges {
    private DatabaseRanges() {}

    public static List<KeyRange> of(long database) {
        if (database != DatabaseDescriptor.FIRST_OID) {
            return List.of(KeyRange.prefix(CatalogRow.SCOPED.key(database)));
        }
        return CatalogRow.prefixes()
                .filter(prefix -> CatalogRow.scopeOf(prefix) == database)
                .map(KeyRange::prefix)
                .toList();
    }
}
