package io.quorate.sql.catalog;

import io.quorate.common.codec.Added;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.LibcLocales;

/// A row of `pg_collation`.
///
/// @param isIcu false for the provider `libc`
/// @param locale empty for the default collation
/// @param followsGlibc see [IcuLocale.Kind#GLIBC] and [#followsCtype]
public record CollationDescriptor(
        long oid,
        String schema,
        String name,
        boolean isIcu,
        String locale,
        @Added(1) boolean isNondeterministic,
        @Added(2) boolean followsGlibc)
        implements CatalogObject.InSchema {
    /// Predefined collations from here on are numbered by ICU's list of locales.
    private static final long LISTED_OIDS = 12_000;

    public CollationDescriptor(long oid, String schema, String name, boolean isIcu, String locale) {
        this(oid, schema, name, isIcu, locale, false, false);
    }

    /// Returns it with the GNU C library's order and classes, if that has its locale.
    public CollationDescriptor followingGlibc() {
        IcuLocale order = isIcu ? null : LibcLocales.of(locale, true);
        return new CollationDescriptor(
                oid,
                schema,
                name,
                isIcu,
                locale,
                isNondeterministic,
                order != null && order.followsGlibc());
    }

    /// Whether it has the order of code points, but the C library's character classes and case mapping.
    public boolean followsCtype() {
        return followsGlibc && LibcLocales.of(locale, true) == null;
    }

    public Collation collation() {
        IcuLocale order =
                isIcu
                        ? new IcuLocale(
                                locale,
                                isNondeterministic
                                        ? IcuLocale.Kind.NONDETERMINISTIC
                                        : IcuLocale.Kind.DETERMINISTIC)
                        : LibcLocales.of(locale, followsGlibc);
        return new Collation(
                order != null && isPredefined() && oid >= LISTED_OIDS ? 0 : oid, order);
    }

    public boolean isPredefined() {
        return isPredefined(oid);
    }

    public static boolean isPredefined(long oid) {
        return oid < SqlType.FIRST_USER_OID;
    }

    @Override
    public CollationDescriptor withName(String newSchema, String newName) {
        return new CollationDescriptor(
                oid, newSchema, newName, isIcu, locale, isNondeterministic, followsGlibc);
    }

    @Override
    public CollationDescriptor renumbered(IdMap ids) {
        return new CollationDescriptor(
                ids.id(oid), schema, name, isIcu, locale, isNondeterministic, followsGlibc);
    }
}
