package io.quorate.sql.catalog.collation;

import com.ibm.icu.util.ULocale;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds predefined collations and those of users.
public final class Collations {
    private static final String ICU_SUFFIX = "-x-icu";

    /// That of `und-x-icu`, as in PostgreSQL. The other locales follow in the order of their names.
    private static final long FIRST_ICU_OID = 12_342;

    /// That of the predefined `"C.utf8"`.
    public static final long C_UTF8_OID = 12_341;

    private static final List<CollationDescriptor> BY_CODE_POINT =
            List.of(
                    byCodePoint(Collation.DEFAULT.oid(), "default", ""),
                    byCodePoint(Collation.C.oid(), "C", "C"),
                    byCodePoint(951, "POSIX", "POSIX"),
                    byCodePoint(12_340, "ucs_basic", "C"),
                    byCodePoint(C_UTF8_OID, "C.utf8", "C.utf8"));

    /// That of the predefined `pg_unicode_fast`.
    public static final long UNICODE_FAST_OID = 6411;

    private static final Pattern C_UTF8 = Pattern.compile("(?i)C\\.utf-?8");

    /// Those that PostgreSQL 16 to 18 added.
    private static final List<CollationDescriptor> OF_NEWER_POSTGRES =
            List.of(
                    byCodePoint(811, "pg_c_utf8", "C.utf8"),
                    new CollationDescriptor(963, Schema.PG_CATALOG, "unicode", true, "und"),
                    byCodePoint(UNICODE_FAST_OID, "pg_unicode_fast", "C.utf8"));

    private static final long FIRST_LIBC_OID = 14_000;
    private static final Pattern LIBC_NAME =
            Pattern.compile("[a-z]{2,3}_[A-Z]{2}(\\.utf8|\\.UTF-8)?");

    /// The names that the C library has for ICU's locales, such as `en_US` and `en_US.utf8`. Loaded on first use.
    private static final class Libc {
        static final List<CollationDescriptor> ALL = all();
        static final Map<String, CollationDescriptor> BY_NAME =
                ALL.stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        CollationDescriptor::name, each -> each));

        private static List<CollationDescriptor> all() {
            List<CollationDescriptor> all = new ArrayList<>();
            Stream.of(ULocale.getAvailableLocales())
                    .map(locale -> locale.getLanguage() + "_" + locale.getCountry())
                    .filter(LIBC_NAME.asMatchPredicate())
                    .distinct()
                    .sorted()
                    .flatMap(name -> Stream.of(name, name + ".utf8"))
                    .forEachOrdered(name ->
                            all.add(
                                    new CollationDescriptor(
                                            FIRST_LIBC_OID + all.size(),
                                            Schema.PG_CATALOG,
                                            name,
                                            false,
                                            name)));
            return List.copyOf(all);
        }
    }

    /// Loaded on first use, since it reads ICU's list of locales.
    private static final class Icu {
        static final List<CollationDescriptor> ALL = all();
        static final Map<String, CollationDescriptor> BY_NAME =
                ALL.stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        CollationDescriptor::name, each -> each));

        private static List<CollationDescriptor> all() {
            List<CollationDescriptor> all = new ArrayList<>();
            Stream.concat(
                            Stream.of("und"),
                            Stream.of(ULocale.getAvailableLocales())
                                    .map(ULocale::toLanguageTag)
                                    .sorted())
                    .distinct()
                    .forEachOrdered(tag -> all.add(icu(FIRST_ICU_OID + all.size(), tag)));
            return List.copyOf(all);
        }
    }

    private Collations() {}

    private static CollationDescriptor byCodePoint(long oid, String name, String locale) {
        return new CollationDescriptor(oid, Schema.PG_CATALOG, name, false, locale);
    }

    private static CollationDescriptor icu(long oid, String tag) {
        return new CollationDescriptor(oid, Schema.PG_CATALOG, tag + ICU_SUFFIX, true, tag);
    }

    /// Whether releases before cluster version 3 accept the name. They take it in any schema and for any type, and so
    /// does this one.
    public static boolean isOlderName(String name) {
        return name.equals("C") || name.equals("POSIX") || name.equals("default");
    }

    /// In order of oid.
    public static List<CollationDescriptor> all(Schema schema) {
        return Stream.of(
                        BY_CODE_POINT,
                        OF_NEWER_POSTGRES,
                        Icu.ALL,
                        Libc.ALL.stream().map(each -> inDatabase(each, schema)).toList(),
                        schema.collations())
                .flatMap(Collection::stream)
                .sorted(Comparator.comparingLong(CollationDescriptor::oid))
                .toList();
    }

    /// Predefined collations come before the search path. Those of cluster version 4 come after it, since users
    /// may have taken their names.
    ///
    /// @param namespace null unless the name is qualified
    public static @Nullable CollationDescriptor find(
            @Nullable String namespace, String name, Schema schema, List<String> searchPath) {
        CollationDescriptor predefined =
                namespace == null || namespace.equals(Schema.PG_CATALOG) || isOlderName(name)
                        ? predefined(name)
                        : null;
        CollationDescriptor found =
                predefined != null ? predefined : schema.findCollation(namespace, name, searchPath);
        return found == null && (namespace == null || namespace.equals(Schema.PG_CATALOG))
                ? extended(name, schema)
                : found;
    }

    private static @Nullable CollationDescriptor extended(String name, Schema schema) {
        if (LIBC_NAME.matcher(name).matches()) {
            CollationDescriptor found = Libc.BY_NAME.get(name.replace("UTF-8", "utf8"));
            return found == null ? null : inDatabase(found, schema);
        }
        return OF_NEWER_POSTGRES.stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElse(null);
    }

    private static CollationDescriptor inDatabase(CollationDescriptor predefined, Schema schema) {
        return schema.database().locale().hasGlibcCollations()
                ? predefined.followingGlibc()
                : predefined;
    }

    /// Whether release 0.4.0 or a later one added this kind of collation.
    public static boolean isExtended(Collation collation) {
        IcuLocale locale = collation.locale();
        return (locale != null && locale.isExtended())
                || OF_NEWER_POSTGRES.stream().anyMatch(each -> each.oid() == collation.oid());
    }

    /// The collation by which values sort, in which the default has the database's locale.
    ///
    /// @param collation null for that of the type
    public static @Nullable Collation effective(
            SqlType type, @Nullable Collation collation, Schema schema) {
        return Collation.effective(type, collation, schema.defaultLocale());
    }

    /// Returns the character classes of a collation that has the order of code points.
    ///
    /// @param collation null for the default
    public static CharClasses codePointClasses(@Nullable Collation collation, Schema schema) {
        if (followsCtype(collation, schema)) {
            return CharClasses.GLIBC;
        }
        boolean isExact = schema.hasExactLocales();
        if (!isExact && !schema.has(Difference.BUILTIN_LOCALE_CLASSES)) {
            return CharClasses.DEFAULT;
        }
        if (collation != null && collation.oid() == UNICODE_FAST_OID) {
            return CharClasses.UNICODE_FAST;
        }
        String locale =
                collation == null || collation.isDefault()
                        ? schema.database().locale().name()
                        : describe(collation, schema).locale();
        // The length spares each call under the locale C the match.
        if (locale.length() > 1 && C_UTF8.matcher(locale).matches()) {
            return CharClasses.C_UTF8;
        }
        return isExact ? CharClasses.ASCII : CharClasses.DEFAULT;
    }

    /// Whether a collation has the order of code points, but the C library's character classes and case mapping.
    /// Stored SQL refers to `"C.utf8"` by name, so that follows a database without exact locales.
    ///
    /// @param collation null for the default
    public static boolean followsCtype(@Nullable Collation collation, Schema schema) {
        if (collation != null && collation.oid() == C_UTF8_OID && schema.hasExactLocales()) {
            return true;
        }
        if (collation == null || collation.isDefault() || collation.oid() == C_UTF8_OID) {
            return schema.hasLocaleRules() && schema.defaultLocale() == null;
        }
        CollationDescriptor own = schema.collation(collation.oid());
        return own != null && own.followsCtype();
    }

    /// Returns the table with the columns over which a partition key of `owner` is bound. They have
    /// the character classes of the owner's, so that a row has one key whichever table of the tree a
    /// statement names. Returns the same object if no column differs.
    public static TableDescriptor asKeyedBy(
            TableDescriptor table, TableDescriptor owner, Schema schema) {
        if (table.oid() == owner.oid()) {
            return table;
        }
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(own -> {
            ColumnDescriptor keyed =
                    Collation.appliesTo(own.type()) ? owner.column(own.name()) : null;
            return keyed != null && differ(own.type(), own.collation(), keyed.collation(), schema)
                    ? own.withCollation(keyed.collation())
                    : own;
        });
        return columns.equals(table.columns())
                ? table
                : table.withColumns(columns, table.nextColumnId());
    }

    /// As [Derivation#and], in a database. With exact locales, collations also conflict if only their
    /// classes differ. Without them, an implicit `"C"` gives way to a locale under `C.UTF-8`: names had
    /// the default collation there in release 0.5.0, and stored SQL relies on that.
    public static Derivation combine(Derivation one, Derivation other, Schema schema) {
        if (one.collation() == null || other.collation() == null) {
            return one.and(other);
        }
        if (schema.hasExactLocales()) {
            return one.and(
                    other,
                    (left, right) ->
                            differ(SqlType.TEXT, left, right, schema)
                                    || Collation.conflict(left, right));
        }
        Derivation both = one.and(other);
        if (!both.isConflict() || !followsCtype(null, schema)) {
            return both;
        }
        Derivation ofNames = Derivation.implicit(Collation.C);
        return one.equals(ofNames) ? other : other.equals(ofNames) ? one : both;
    }

    /// As [#codePointClasses], for a column.
    ///
    /// @param collation null for that of the type
    public static CharClasses columnClasses(
            SqlType type, @Nullable Collation collation, Schema schema) {
        if (collation != null || Collation.followsDefault(type)) {
            return codePointClasses(collation, schema);
        }
        return Collation.appliesTo(type) && schema.hasExactLocales()
                ? CharClasses.ASCII
                : CharClasses.DEFAULT;
    }

    /// Whether two columns of a type differ in their order or their character classes.
    public static boolean differ(
            SqlType type, @Nullable Collation one, @Nullable Collation other, Schema schema) {
        return differInOrder(type, one, other, schema)
                || columnClasses(type, one, schema) != columnClasses(type, other, schema);
    }

    /// Whether one column cannot stand for another, as a child's for its parent's. Without exact
    /// locales, stored definitions may differ in their classes.
    public static boolean mismatch(
            SqlType type, @Nullable Collation one, @Nullable Collation other, Schema schema) {
        return schema.hasExactLocales()
                ? differ(type, one, other, schema)
                : differInOrder(type, one, other, schema);
    }

    /// As [Collation#conflict], for two columns of a type in this database.
    public static boolean differInOrder(
            SqlType type, @Nullable Collation one, @Nullable Collation other, Schema schema) {
        return Collation.conflict(effective(type, one, schema), effective(type, other, schema));
    }

    private static @Nullable CollationDescriptor predefined(String name) {
        for (CollationDescriptor each : BY_CODE_POINT) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        return name.endsWith(ICU_SUFFIX) ? Icu.BY_NAME.get(name) : null;
    }

    public static @Nullable CollationDescriptor byOid(long oid, Schema schema) {
        CollationDescriptor own = schema.collation(oid);
        if (own != null) {
            return own;
        }
        for (CollationDescriptor each : BY_CODE_POINT) {
            if (each.oid() == oid) {
                return each;
            }
        }
        if (oid < FIRST_ICU_OID) {
            return OF_NEWER_POSTGRES.stream()
                    .filter(each -> each.oid() == oid)
                    .findAny()
                    .orElse(null);
        }
        if (oid >= FIRST_LIBC_OID) {
            return oid < FIRST_LIBC_OID + Libc.ALL.size()
                    ? inDatabase(Libc.ALL.get((int) (oid - FIRST_LIBC_OID)), schema)
                    : null;
        }
        return oid < FIRST_ICU_OID + Icu.ALL.size()
                ? Icu.ALL.get((int) (oid - FIRST_ICU_OID))
                : null;
    }

    /// `pg_collation.oid`.
    public static long oidOf(Collation collation) {
        IcuLocale locale = collation.locale();
        return collation.oid() != 0 || locale == null ? collation.oid() : named(locale).oid();
    }

    private static CollationDescriptor named(IcuLocale locale) {
        return locale.isLibc()
                ? Libc.BY_NAME.getOrDefault(locale.name(), Icu.ALL.getFirst())
                : Icu.BY_NAME.getOrDefault(locale.name() + ICU_SUFFIX, Icu.ALL.getFirst());
    }

    /// A temporary table may outlive its collation, and ICU may stop listing a locale. A predefined collation then
    /// stands in for the name.
    ///
    /// @param collation null for the default
    public static CollationDescriptor describe(@Nullable Collation collation, Schema schema) {
        Collation known = Objects.requireNonNullElse(collation, Collation.DEFAULT);
        CollationDescriptor found = byOid(known.oid(), schema);
        IcuLocale locale = known.locale();
        if (found != null) {
            return found;
        }
        return locale == null ? describe(Collation.C, schema) : inDatabase(named(locale), schema);
    }

    /// Whether its name alone finds it.
    public static boolean isVisible(
            CollationDescriptor collation, Schema schema, List<String> searchPath) {
        return collation.equals(find(null, collation.name(), schema, searchPath));
    }

    /// The error for a column that must have the collation of another.
    public static QuorateException conflict(
            String message, @Nullable Collation one, @Nullable Collation other, Schema schema) {
        return new QuorateException(ErrorCode.COLLATION_MISMATCH, message)
                .withDetail(
                        "\"%s\" versus \"%s\""
                                .formatted(
                                        describe(one, schema).name(),
                                        describe(other, schema).name()));
    }
}
