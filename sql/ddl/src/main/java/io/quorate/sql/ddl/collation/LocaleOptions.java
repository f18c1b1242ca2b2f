package io.quorate.sql.ddl.collation;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.LibcLocales;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks the locales that CREATE DATABASE and CREATE COLLATION name.
public record LocaleOptions(DdlSession session) {
    private static final int NAME_LENGTH_MAX = 255;

    /// ICU compiles rules in one call, which cannot be cancelled.
    private static final int RULES_LENGTH_MAX = 1_000;

    /// The options that choose a locale.
    private static final List<String> CHOICES =
            List.of("locale", "lc_collate", "lc_ctype", "icu_locale", "builtin_locale");

    /// The locale of a new database. Its template supplies what the options leave out.
    ///
    /// @param isEmpty whether the template has no objects that depend on its locale
    public DatabaseLocale ofDatabase(
            Map<String, Option> options, DatabaseLocale template, boolean isEmpty) {
        Option written = options.get("locale_provider");
        String provider =
                written != null
                        ? written.text().toLowerCase(Locale.ROOT)
                        : template.icuName() == null ? "libc" : "icu";
        if (!List.of("libc", "icu", "builtin").contains(provider)) {
            throw invalid("unrecognized locale provider: " + provider);
        }
        refuseUnless(provider, "ICU", options.get("icu_locale"), "ICU locale");
        refuseUnless(provider, "ICU", options.get("icu_rules"), "ICU rules");
        refuseUnless(provider, "builtin", options.get("builtin_locale"), "BUILTIN_LOCALE");
        Option version = options.get("collation_version");
        boolean isOlder = selectsOlderRules(version);
        // The templates of an upgraded cluster pass their rules on, unless the statement names a
        // locale.
        boolean isChosen =
                isEmpty
                        && template.equals(DatabaseLocale.C)
                        && CHOICES.stream().anyMatch(options::containsKey)
                        && session.changes().allows(ClusterFeature.EXACT_LOCALES);
        boolean isExact =
                (template.isExact() || isChosen)
                        && !isOlder
                        && !isVersion(version, MigrationNames.INEXACT_COLLATION_VERSION);
        if (provider.equals("builtin")) {
            String name =
                    builtin(required(text(options, "builtin_locale"), "LOCALE or BUILTIN_LOCALE"));
            return new DatabaseLocale(name, name, null, false, isExact);
        }
        String collate =
                Objects.requireNonNullElse(text(options, "lc_collate"), template.collate());
        String ctype = Objects.requireNonNullElse(text(options, "lc_ctype"), template.ctype());
        for (String name : List.of(collate, ctype)) {
            if (!isLibc(name)) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE, "invalid locale name: \"" + name + "\"");
            }
        }
        if (provider.equals("libc")) {
            if (isExact) {
                requireExactRules(collate, ctype);
            }
            if (template.icuName() == null && collate.equals(template.name())) {
                // The template's keys and bounds are copied, so their order stays.
                return derived(template, collate, ctype, template.locale(), isOlder, isExact);
            }
            IcuLocale locale = LibcLocales.of(collate, !isOlder);
            ColumnCollations.announce(locale, session);
            return derived(template, collate, ctype, locale, isOlder, isExact);
        }
        String name = text(options, "icu_locale");
        return derived(
                template,
                collate,
                ctype,
                new IcuLocale(
                        icu(
                                required(name == null ? template.icuName() : name, "ICU locale"),
                                options.get("icu_rules"))),
                isOlder,
                isExact);
    }

    /// Whether a version asks for the rules from before cluster version 5.
    static boolean selectsOlderRules(@Nullable Option version) {
        return isVersion(version, MigrationNames.OLDER_COLLATION_VERSION);
    }

    private static boolean isVersion(@Nullable Option version, String wanted) {
        return version != null && version.text().equals(wanted);
    }

    /// Throws 0A000 for valid locales of the C library that would not have PostgreSQL's rules.
    static void requireExactRules(String collate, String ctype) {
        IcuLocale order = LibcLocales.of(collate, true);
        if (order != null && LibcLocales.isOfWindows(collate)) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "locale \"%s\" of Windows is not supported".formatted(collate))
                    .withHint(
                            "Change the provider from libc to icu, which gives the order of ICU's locale \"%s\"."
                                    .formatted(order.tag()));
        }
        IcuLocale letters = LibcLocales.of(ctype, true);
        boolean mapsCaseAlike =
                (order != null && order.hasOwnCaseMapping())
                        == (letters != null && letters.hasOwnCaseMapping());
        if (!mapsCaseAlike || (order != null && !LibcLocales.knowsUnicode(ctype))) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "LC_CTYPE \"%s\" is not supported with LC_COLLATE \"%s\""
                                    .formatted(ctype, collate))
                    .withHint("Name one locale for both, with LOCALE.");
        }
    }

    /// With the locale of its template, a database also has the template's classes.
    private DatabaseLocale derived(
            DatabaseLocale template,
            String collate,
            String ctype,
            @Nullable IcuLocale locale,
            boolean isOlder,
            boolean isExact) {
        if (locale == null) {
            boolean isCopy = template.locale() == null && ctype.equals(template.ctype());
            return new DatabaseLocale(
                    collate,
                    ctype,
                    null,
                    !isOlder
                            && (isCopy ? template.followsCtype() : LibcLocales.knowsUnicode(ctype)),
                    isExact);
        }
        boolean appliesToPaths =
                locale.equals(template.locale()) ? template.appliesToPaths() : !isOlder;
        return new DatabaseLocale(collate, ctype, locale, appliesToPaths, isExact);
    }

    /// An option for which LOCALE is the default.
    private static @Nullable String text(Map<String, Option> options, String name) {
        Option option = options.get(options.containsKey(name) ? name : "locale");
        return option == null ? null : option.text();
    }

    private static String required(@Nullable String value, String noun) {
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, noun + " must be specified");
        }
        return value;
    }

    static void refuseUnless(String provider, String needed, @Nullable Option option, String noun) {
        if (option != null && !provider.equalsIgnoreCase(needed)) {
            throw invalid(noun + " cannot be specified unless locale provider is " + needed);
        }
    }

    /// The name of a valid ICU locale, with its rules. A name of Windows stands for its language.
    static String icu(String written, @Nullable Option rules) {
        String name =
                LibcLocales.isOfWindows(written) && written.contains("_")
                        ? LibcLocales.tagOf(written)
                        : written;
        String whole = rules == null ? name : name + IcuLocale.RULES + rules.text();
        String[] parts = whole.split(IcuLocale.RULES, 2);
        if (parts[0].length() > NAME_LENGTH_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "a locale has at most " + NAME_LENGTH_MAX + " characters");
        }
        if (parts.length > 1 && parts[1].length() > RULES_LENGTH_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "ICU rules have at most " + RULES_LENGTH_MAX + " characters");
        }
        new IcuLocale(whole).requireValid();
        return whole;
    }

    static boolean isLibc(String name) {
        return name.length() <= NAME_LENGTH_MAX && LibcLocales.isValid(name);
    }

    /// The C library's name for a locale of the provider `builtin`, which PostgreSQL 15's tools do not know.
    static String builtin(String name) {
        return switch (name) {
            case "C" -> name;
            case "C.UTF-8", "C.UTF8" -> "C.UTF-8";
            case "PG_UNICODE_FAST" -> throw unicodeFastRefused();
            default ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "invalid locale name \"" + name + "\" for builtin provider");
        };
    }

    static QuorateException unicodeFastRefused() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "locale \"PG_UNICODE_FAST\" is not supported for a new database or collation")
                .withHint(
                        "Use the locale \"C.UTF-8\", and COLLATE pg_unicode_fast where you need its rules.");
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
