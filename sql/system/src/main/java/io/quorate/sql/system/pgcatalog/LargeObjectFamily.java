package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.txn.internal.Transaction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_largeobject_metadata`, `pg_largeobject`, and the comments of large objects in `pg_description`.
public final class LargeObjectFamily {
    private LargeObjectFamily() {}

    public static void register(Contents contents) {
        contents.ofStorage(
                Schema.PG_CATALOG, "pg_largeobject_metadata", LargeObjectFamily::objects);
        contents.ofStorage(Schema.PG_CATALOG, "pg_largeobject", LargeObjectFamily::pages);
        contents.ofStorage(Schema.PG_CATALOG, "pg_description", LargeObjectFamily::comments);
    }

    /// `obj_description(oid, 'pg_largeobject')`.
    public static @Nullable String commentOf(Transaction transaction, Schema schema, long oid) {
        try (Stream<LargeObjectStore.Comment> found =
                new LargeObjectStore(transaction, schema.databaseOid()).comments(oid)) {
            return found.map(LargeObjectStore.Comment::text).findAny().orElse(null);
        }
    }

    private static Stream<@Nullable Object[]> objects(
            Transaction transaction, Schema schema, @Nullable Long oid) {
        return new LargeObjectStore(transaction, schema.databaseOid())
                .objects(oid)
                .map(each ->
                        row(
                                each.oid(),
                                each.owner(),
                                each.explicitGrants() == null
                                        ? null
                                        : RoleFamily.items(schema, each.grants())));
    }

    private static Stream<@Nullable Object[]> pages(
            Transaction transaction, Schema schema, @Nullable Long oid) {
        return new LargeObjectStore(transaction, schema.databaseOid())
                .pages(oid)
                .map(each -> row(each.oid(), each.number(), each.bytes()));
    }

    private static Stream<@Nullable Object[]> comments(
            Transaction transaction, Schema schema, @Nullable Long oid) {
        return new LargeObjectStore(transaction, schema.databaseOid())
                .comments(oid)
                .map(each -> row(each.oid(), LargeObject.CLASS_OID, 0L, each.text()));
    }

    private static @Nullable Object[] row(@Nullable Object... values) {
        return values;
    }
}
