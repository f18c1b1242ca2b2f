package io.quorate.sql.ddl.database;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.ddl.collation.LocaleOptions;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Option;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The options of CREATE DATABASE and ALTER DATABASE. Every database is UTF8.
final class DatabaseOptions {
    private static final Set<String> OF_ALTER =
            Set.of(
                    "connection_limit",
                    "allow_connections",
                    "is_template",
                    "postgres_version",
                    ValuesVersion.OPTION);
    private static final Set<String> OF_CREATE_ONLY =
            Set.of(
                    "owner",
                    "template",
                    "encoding",
                    "locale",
                    "lc_collate",
                    "lc_ctype",
                    "locale_provider",
                    "icu_locale",
                    "icu_rules",
                    "builtin_locale",
                    "collation_version",
                    "tablespace",
                    "strategy");
    private static final Set<String> UNSUPPORTED = Set.of("oid", "location");

    /// Without those that say DEFAULT.
    private final Map<String, Option> options = new TreeMap<>();

    DatabaseOptions(List<Option> written, boolean isCreate) {
        Set<String> seen = new TreeSet<>();
        for (Option option : written) {
            String name = option.name();
            if (isCreate && UNSUPPORTED.contains(name)) {
                throw DdlErrors.unsupported(
                        name.toUpperCase(Locale.ROOT) + " of a database", option.position());
            }
            if (!OF_ALTER.contains(name) && !(isCreate && OF_CREATE_ONLY.contains(name))) {
                throw error(
                        ErrorCode.SYNTAX_ERROR, "option \"" + name + "\" not recognized", option);
            }
            if (!seen.add(name)) {
                throw error(ErrorCode.SYNTAX_ERROR, "conflicting or redundant options", option);
            }
            if (option.value() != null) {
                check(option);
                options.put(name, option);
            }
        }
    }

    String template() {
        Option template = options.get("template");
        return template == null ? DatabaseDescriptor.DEFAULT_TEMPLATE : template.text();
    }

    @Nullable Name owner() {
        Option owner = options.get("owner");
        return owner == null ? null : new Name(owner.text(), owner.position());
    }

    /// A template with objects passes on its locale, by which its indexes, checks and partitions were computed.
    DatabaseLocale locale(Schema template, DdlSession session) {
        DatabaseLocale old = template.database().locale();
        boolean isEmpty =
                template.tables().isEmpty()
                        && template.views().isEmpty()
                        && template.types().isEmpty();
        DatabaseLocale locale = new LocaleOptions(session).ofDatabase(options, old, isEmpty);
        if (!isEmpty
                && (!Objects.equals(locale.locale(), old.locale())
                        || locale.isExact() != old.isExact())) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "new collation (%s) is incompatible with the collation of the template database (%s)"
                                    .formatted(locale.name(), old.name()))
                    .withHint(
                            "Use the same collation as in the template database, or use template0 as template.");
        }
        return locale;
    }

    DatabaseDescriptor applyTo(DatabaseDescriptor database) {
        Option limit = options.get("connection_limit");
        Option allows = options.get("allow_connections");
        Option isTemplate = options.get("is_template");
        Option version = options.get("postgres_version");
        return database.with(version == null ? database.postgresVersion() : versionOf(version))
                .withOptions(
                        limit == null ? database.connectionLimit() : limitOf(limit),
                        allows == null ? database.allowsConnections() : allows.flag(),
                        isTemplate == null ? database.isTemplate() : isTemplate.flag());
    }

    boolean namesPostgresVersion() {
        return options.containsKey("postgres_version");
    }

    /// Null unless the statement chooses a version of values.
    @Nullable ValuesVersion valuesVersion() {
        Option option = options.get(ValuesVersion.OPTION);
        ValuesVersion version = option == null ? null : ValuesVersion.of(majorOf(option));
        if (option != null && version == null) {
            throw error(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "invalid value for postgres_values: \"" + option.text() + "\"",
                            option)
                    .withHint("Valid values are 15, 16, 17 and 18.");
        }
        return version;
    }

    /// 0 for what is no number.
    private static int majorOf(Option option) {
        return option.text().matches("[0-9]{1,9}") ? Integer.parseInt(option.text()) : 0;
    }

    private static PostgresVersion versionOf(Option option) {
        PostgresVersion version = PostgresVersion.of(majorOf(option));
        if (version == null) {
            throw error(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "invalid value for postgres_version: \"" + option.text() + "\"",
                            option)
                    .withHint("Valid values are 15 and 18.");
        }
        return version;
    }

    private static int limitOf(Option option) {
        if (!option.text().matches("-?[0-9]{1,9}")) {
            throw error(
                    ErrorCode.SYNTAX_ERROR, "connection_limit requires an integer value", option);
        }
        int limit = Integer.parseInt(option.text());
        if (limit < -1) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "invalid connection limit: " + limit);
        }
        return limit;
    }

    private static void check(Option option) {
        String text = option.text();
        String word = text.toLowerCase(Locale.ROOT);
        switch (option.name()) {
            case "encoding" -> {
                if (!Set.of("utf8", "unicode", "6").contains(word.replaceAll("[-_]", ""))) {
                    throw error(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "encoding \"" + text + "\" is not supported",
                                    option)
                            .withHint("Every database has the encoding UTF8.");
                }
            }
            case "tablespace" -> {
                if (!text.equals("pg_default")) {
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "tablespace \"" + text + "\" does not exist");
                }
            }
            case "strategy" -> {
                // Both give the same database.
                if (!word.equals("wal_log") && !word.equals("file_copy")) {
                    throw new QuorateException(
                                    ErrorCode.INVALID_PARAMETER_VALUE,
                                    "invalid create database strategy \"" + text + "\"")
                            .withHint("Valid strategies are \"wal_log\" and \"file_copy\".");
                }
            }
            default -> {
                // Checked where it is used.
            }
        }
    }

    private static QuorateException error(ErrorCode code, String message, Option option) {
        return new QuorateException(code, message).withPosition(option.position());
    }
}
