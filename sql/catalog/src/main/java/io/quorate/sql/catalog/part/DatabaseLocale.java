package io.quorate.sql.catalog.part;

import io.quorate.sql.type.collation.IcuLocale;
import org.jspecify.annotations.Nullable;

/// The default collation of a database. It never changes.
///
/// @param collate `LC_COLLATE`
/// @param ctype `LC_CTYPE`
/// @param locale deterministic; null for the order of code points
/// @param appliesToPaths whether `like_regex` has the locale's character classes; false for a database from before cluster
///     version 5, whose keys and constraints were computed with ASCII classes. Without a `locale`, see [#followsCtype].
public record DatabaseLocale(
        String collate, String ctype, @Nullable IcuLocale locale, boolean appliesToPaths) {
    public static final DatabaseLocale C = new DatabaseLocale("C", "C", null, false);

    /// Whether text has the order of code points, but the C library's character classes and case mapping, as under
    /// `C.UTF-8`. False for a database from before cluster version 6.
    public boolean followsCtype() {
        return locale == null && appliesToPaths;
    }

    /// `ICU_LOCALE`; null unless the provider is ICU.
    public @Nullable String icuName() {
        return locale == null || locale.isLibc() ? null : locale.name();
    }

    /// The name of the locale that decides the order.
    public String name() {
        return locale == null ? collate : locale.name();
    }
}
