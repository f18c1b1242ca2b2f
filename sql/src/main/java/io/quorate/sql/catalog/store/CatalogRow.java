package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.CommentTarget;

/// The kinds of rows that the catalog has many of, by how their keys begin.
enum CatalogRow {
    /// Which keys a version changed; under the version instead of an oid.
    CHANGES("md"),
    COMMENTS("mc"),
    RIGHTS("mg"),
    NAMESPACES("mn"),
    ROLES("mr"),
    SEQUENCES("ms"),
    TABLES("mt"),
    VIEWS("mw"),
    TYPES("my");

    private final ByteSlice prefix;

    CatalogRow(String prefix) {
        this.prefix = ByteSlice.utf8(prefix);
    }

    ByteSlice prefix() {
        return prefix;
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
}
