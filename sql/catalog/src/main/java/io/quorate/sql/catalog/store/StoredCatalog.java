package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DatabaseCodec;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.codec.ObjectFormat;
import io.quorate.sql.catalog.codec.RoleCodec;
import io.quorate.sql.catalog.part.CommentTarget;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies stored rows to a catalog, sorting them by scope.
final class StoredCatalog {
    private Catalog known;
    private final Catalog similar;

    private final Map<Long, SchemaObjects> changed = new TreeMap<>();

    /// @param similar whose objects are used in place of equal ones that are read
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
            long scope = CatalogRow.scopeOf(key);
            changed.put(scope, withRow(scope, CatalogRow.withoutScope(key), value));
            return;
        }
        DatabaseDescriptor database = value == null ? null : DatabaseCodec.read(value);
        known =
                database == null
                        ? known.withoutDatabase(CatalogRow.DATABASES.oid(key))
                        : known.with(database);
    }

    private SchemaObjects withRow(long scope, ByteSlice key, @Nullable ByteSlice value) {
        SchemaObjects objects = changed.getOrDefault(scope, known.objects(scope));
        SchemaObjects others = similar.objects(scope);
        if (CatalogRow.COMMENTS.has(key)) {
            CommentTarget target = CatalogRow.commentTarget(key);
            String text = value == null ? null : DescriptorCodec.readComment(value).text();
            return objects.withComment(
                    target, text == null ? null : shared(text, others.comments().get(target)));
        }
        if (CatalogRow.RIGHTS.has(key)) {
            long oid = CatalogRow.RIGHTS.oid(key);
            return value == null
                    ? objects.withoutRights(oid)
                    : objects.with(shared(RoleCodec.readRights(value), others.rights().get(oid)));
        }
        for (ObjectFormat<?> format : ObjectFormat.ALL) {
            CatalogRow row = CatalogRow.of(format.prefix());
            if (row.has(key)) {
                CatalogObject read = value == null ? null : format.reader().apply(value);
                return read == null
                        ? objects.with(format.kind(), row.oid(key), null)
                        : objects.with(sharedObject(read, others.descriptor(read.oid())));
            }
        }
        throw new CorruptBytes("the catalog has a key of an unknown kind: " + key);
    }

    /// Compares a table's version and block first, since its statistics may be large.
    private static CatalogObject sharedObject(
            CatalogObject read, @Nullable CatalogObject existing) {
        return read instanceof TableDescriptor table
                        && existing instanceof TableDescriptor old
                        && (table.version() != old.version()
                                || table.blockedIn() != old.blockedIn())
                ? read
                : shared(read, existing);
    }

    private static <T> T shared(T read, @Nullable T existing) {
        return existing != null && existing.equals(read) ? existing : read;
    }

    Catalog catalog(long version) {
        Catalog catalog = known.withVersion(version);
        for (Map.Entry<Long, SchemaObjects> scope : changed.entrySet()) {
            if (scope.getKey() == Catalog.SHARED || catalog.database(scope.getKey()) != null) {
                catalog = catalog.with(scope.getKey(), scope.getValue());
            }
        }
        return catalog;
    }
}
