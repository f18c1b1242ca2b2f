package io.quorate.sql.ddl.collation;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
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

    /// The locale of a new database. Its template supplies what the options leave out.
    public DatabaseLocale ofDatabase(Map<String, Option> options, DatabaseLocale template) {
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
        boolean isOlder = selectsOlderRules(options.get("collation_version"), "COLLATION_VERSION");
        if (provider.equals("builtin")) {
            String name =
                    builtin(required(text(options, "builtin_locale"), "LOCALE or BUILTIN_LOCALE"));
            return new DatabaseLocale(name, name, null, false);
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
            if (template.icuName() == null && collate.equals(template.name())) {
                // The template's keys and bounds are copied, so their order stays.
                return derived(template, collate, ctype, template.locale(), isOlder);
            }
            IcuLocale locale = LibcLocales.of(collate, !isOlder);
            ColumnCollations.announce(locale, session);
            return derived(template, collate, ctype, locale, isOlder);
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
                isOlder);
    }

    /// Whether a version asks for the rules from before cluster version 5. Any other gets a notice.
    boolean selectsOlderRules(@Nullable Option version, String keyword) {
        boolean isOlder =
                version != null && version.text().equals(MigrationNames.OLDER_COLLATION_VERSION);
        if (version != null && !isOlder) {
            session.notice("01000", keyword + " has no effect: each index records its own");
        }
        return isOlder;
    }

    /// Whether a new database or collation with the order of code points gets the C library's rules for this `LC_CTYPE`.
    boolean followsCtype(String ctype) {
        return LibcLocales.knowsUnicode(ctype);
    }

    /// With the locale of its template, a database also has the template's classes.
    private DatabaseLocale derived(
            DatabaseLocale template,
            String collate,
            String ctype,
            @Nullable IcuLocale locale,
            boolean isOlder) {
        if (locale == null) {
            boolean isCopy = template.locale() == null && ctype.equals(template.ctype());
            return new DatabaseLocale(
                    collate,
                    ctype,
                    null,
                    !isOlder && (isCopy ? template.followsCtype() : followsCtype(ctype)));
        }
        boolean appliesToPaths =
                locale.equals(template.locale()) ? template.appliesToPaths() : !isOlder;
        return new DatabaseLocale(collate, ctype, locale, appliesToPaths);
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

    /// The name of a valid ICU locale, with its rules.
    static String icu(String name, @Nullable Option rules) {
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
    String builtin(String name) {
        return switch (name) {
            case "C" -> name;
            case "C.UTF-8", "C.UTF8" -> "C.UTF-8";
            case "PG_UNICODE_FAST" -> {
                session.notice("00000", "using locale \"C.UTF-8\" for \"PG_UNICODE_FAST\"");
                yield "C.UTF-8";
            }
            default ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "invalid locale name \"" + name + "\" for builtin provider");
        };
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
