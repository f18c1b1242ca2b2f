package io.quorate.sql.catalog;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;

/// A row of `pg_collation`.
///
/// @param isIcu false for the provider `libc`, whose locales here all sort by code point
/// @param locale empty for the default collation
public record CollationDescriptor(
        long oid, String schema, String name, boolean isIcu, String locale)
        implements CatalogObject.InSchema {
    private static final long USER_OIDS = 16_384;

    public Collation collation() {
        return isIcu
                ? new Collation(isPredefined() ? 0 : oid, new IcuLocale(locale))
                : new Collation(oid, null);
    }

    public boolean isPredefined() {
        return oid < USER_OIDS;
    }

    @Override
    public CollationDescriptor withName(String newSchema, String newName) {
        return new CollationDescriptor(oid, newSchema, newName, isIcu, locale);
    }

    @Override
    public CollationDescriptor renumbered(IdMap ids) {
        return new CollationDescriptor(ids.id(oid), schema, name, isIcu, locale);
    }
}
