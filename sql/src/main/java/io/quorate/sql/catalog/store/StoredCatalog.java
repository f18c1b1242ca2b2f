package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies stored rows to a catalog, sorting them by scope.
final class StoredCatalog {
    private final Catalog known;
    private final Catalog similar;
    private final Map<Long, DatabaseDescriptor> databases = new TreeMap<>();
    private final Map<Long, StoredObjects> changed = new TreeMap<>();

    /// @param similar as in [StoredObjects]
    StoredCatalog(Catalog known, Catalog similar) {
        this.similar = similar;
        this.known = known;
        known.databases().forEach(database -> databases.put(database.oid(), database));
    }

    /// @param value null where there is no row
    void take(ByteSlice key, @Nullable ByteSlice value) {
        if (!CatalogRow.DATABASES.has(key)) {
            changed.computeIfAbsent(
                            CatalogRow.scopeOf(key),
                            scope ->
                                    new StoredObjects(known.objects(scope), similar.objects(scope)))
                    .take(CatalogRow.withoutScope(key), value);
            return;
        }
        DatabaseDescriptor database = value == null ? null : DatabaseCodec.read(value);
        if (database == null) {
            databases.remove(CatalogRow.DATABASES.oid(key));
        } else {
            databases.put(database.oid(), database);
        }
    }

    Catalog catalog(long version, Schema.SystemViews systemViews) {
        Map<Long, SchemaObjects> scopes = new TreeMap<>();
        scopes.put(Catalog.SHARED, objects(Catalog.SHARED));
        databases.keySet().forEach(oid -> scopes.put(oid, objects(oid)));
        return new Catalog(version, databases, scopes, systemViews);
    }

    private SchemaObjects objects(long scope) {
        StoredObjects objects = changed.get(scope);
        return objects == null ? known.objects(scope) : objects.objects();
    }
}
