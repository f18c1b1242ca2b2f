package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.codec.ObjectFormat;
import io.quorate.sql.catalog.part.CommentTarget;
import java.util.stream.Stream;

/// The kinds of rows that the catalog has many of, by how their keys begin.
record CatalogRow(ByteSlice prefix) {
    /// The oid of a scope, then the key of another kind. Roles and the objects of the first database
    /// are stored without it.
    static final CatalogRow SCOPED = of("mb");

    static final CatalogRow COMMENTS = of("mc");

    /// Which keys a version changed; under the version instead of an oid.
    static final CatalogRow CHANGES = of("md");

    static final CatalogRow RIGHTS = of("mg");

    /// A setting of the cluster; under its name instead of an oid.
    static final CatalogRow SETTINGS = of("mx");

    static final CatalogRow DATABASES = of(CatalogKind.DATABASE);
    static final CatalogRow ROLES = of(CatalogKind.ROLE);
    static final CatalogRow TABLES = of(CatalogKind.TABLE);

    static CatalogRow of(CatalogKind kind) {
        return of(ObjectFormat.of(kind).prefix());
    }

    static CatalogRow of(String prefix) {
        return new CatalogRow(ByteSlice.utf8(prefix));
    }

    /// The key prefixes of all objects, comments and rights.
    static Stream<ByteSlice> prefixes() {
        return Stream.concat(
                Stream.of(COMMENTS.prefix, RIGHTS.prefix),
                ObjectFormat.ALL.stream().map(format -> ByteSlice.utf8(format.prefix())));
    }

    boolean has(ByteSlice key) {
        return key.startsWith(prefix);
    }

    ByteSlice key(long oid) {
        ByteWriter out = new ByteWriter(16);
        out.putRaw(prefix);
        out.putLong(oid);
        return out.toSlice();
    }

    /// What [#key] was made with.
    long oid(ByteSlice key) {
        return new ByteReader(key.slice(prefix.length())).getLong();
    }

    static ByteSlice keyOf(CommentTarget target) {
        ByteWriter out = new ByteWriter(24);
        out.putRaw(COMMENTS.prefix);
        out.putLong(target.classOid());
        out.putLong(target.objectOid());
        out.putInt(target.subId());
        return out.toSlice();
    }

    static CommentTarget commentTarget(ByteSlice key) {
        ByteReader in = new ByteReader(key.slice(COMMENTS.prefix.length()));
        return new CommentTarget(in.getLong(), in.getLong(), in.getInt());
    }

    /// The stored key of an object in a scope of the [Catalog].
    static ByteSlice inScope(long scope, ByteSlice key) {
        if (scope == scopeOf(key)) {
            return key;
        }
        ByteWriter out = new ByteWriter(32);
        out.putRaw(SCOPED.key(scope));
        out.putRaw(key);
        return out.toSlice();
    }

    static long scopeOf(ByteSlice key) {
        if (SCOPED.has(key)) {
            return SCOPED.oid(key);
        }
        return ROLES.has(key) || DATABASES.has(key) || SETTINGS.has(key)
                ? Catalog.SHARED
                : DatabaseDescriptor.FIRST_OID;
    }

    static ByteSlice withoutScope(ByteSlice key) {
        return SCOPED.has(key) ? key.slice(SCOPED.prefix.length() + Long.BYTES) : key;
    }
}
