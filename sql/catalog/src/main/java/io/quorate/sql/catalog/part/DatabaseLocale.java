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
/// @param isExact whether `"C"` knows only ASCII, and the predefined collations and text search have
///     PostgreSQL's rules; false for a database from before cluster version 8, whose indexes and
///     stored columns were computed without them
public record DatabaseLocale(
        String collate,
        String ctype,
        @Nullable IcuLocale locale,
        boolean appliesToPaths,
        boolean isExact) {
    /// The locale of a database that stores none.
    public static final DatabaseLocale C = new DatabaseLocale("C", "C", null, false, false);

    /// The locale of the databases of a new cluster.
    public static final DatabaseLocale OF_NEW_CLUSTER =
            new DatabaseLocale("C.UTF-8", "C.UTF-8", null, true, true);

    public DatabaseLocale withExactness(boolean exact) {
        return new DatabaseLocale(collate, ctype, locale, appliesToPaths, exact);
    }

    /// Whether predefined collations such as `"en_US"` have the GNU C library's order and classes.
    /// Stored SQL refers to them by name, so this must never change within a database.
    public boolean hasGlibcCollations() {
        return isExact || (locale != null && locale.followsGlibc());
    }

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
