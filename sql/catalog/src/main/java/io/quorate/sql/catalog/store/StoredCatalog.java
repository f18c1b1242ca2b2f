package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies stored rows to a catalog, sorting them by scope.
final class StoredCatalog {
    private Catalog known;
    private final Catalog similar;

    private final Map<Long, StoredObjects> changed = new TreeMap<>();

    /// @param similar as in [StoredObjects]
    StoredCatalog(Catalog known, Catalog similar) {
        this.similar = similar;
        this.known = known;
    }

    /// @param value null where there is no row
    void take(ByteSlice key, @Nullable ByteSlice value) {
        if (CatalogRow.SETTINGS.has(key)) {
            known =
                    known.withSetting(
                            key.slice(CatalogRow.SETTINGS.prefix().length()).toUtf8(),
                            value == null ? null : value.toUtf8());
            return;
        }
        if (!CatalogRow.DATABASES.has(key)) {
            changed.computeIfAbsent(
                            CatalogRow.scopeOf(key),
                            scope ->
                                    new StoredObjects(known.objects(scope), similar.objects(scope)))
                    .take(CatalogRow.withoutScope(key), value);
            return;
        }
        DatabaseDescriptor database = value == null ? null : DatabaseCodec.read(value);
        known =
                database == null
                        ? known.withoutDatabase(CatalogRow.DATABASES.oid(key))
                        : known.with(database);
    }

    Catalog catalog(long version) {
        Catalog catalog = known.withVersion(version);
        for (Map.Entry<Long, StoredObjects> scope : changed.entrySet()) {
            if (scope.getKey() == Catalog.SHARED || catalog.database(scope.getKey()) != null) {
                catalog = catalog.with(scope.getKey(), scope.getValue().objects());
            }
        }
        return catalog;
    }
}
