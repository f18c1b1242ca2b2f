package io.quorate.server.migrate.side;

import io.quorate.sql.internal.replication.MigrationNames;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What in a Quorate database has other rules than the name of its locale would give it today. A
/// dump has only those names, and no catalog shows the rules, so they are told by their character
/// classes and case mapping.
///
/// @param collations by their qualified names, as a dump writes them
public record OlderLocales(Rules database, Map<String, Rules> collations) {
    public enum Rules {
        CURRENT,
        /// Those of the provider `builtin`, which the catalogs show as `libc`.
        BUILTIN,
        /// Of a database from before cluster version 8.
        INEXACT,
        /// From before cluster version 5, or 6 for `C.UTF-8`.
        OLDER
    }

    private static final Pattern COLLATION =
            Pattern.compile("CREATE COLLATION (%1$s\\.%1$s) \\(".formatted(Dump.NAME));

    /// The provider of a database or collation whose locale has a name of Windows.
    private static final Pattern OF_WINDOWS =
            Pattern.compile(
                    "^(CREATE (?:DATABASE|COLLATION) .*(?:LOCALE_PROVIDER|provider) = )libc"
                            + "(?=,? (?:LOCALE|locale) = '(?:\\p{Lu}\\p{Ll}[^']*_|[a-z]{2,3}-[A-Z]))");

    private static final String RULES_OF_DATABASE =
            """
            SELECT CASE
                WHEN lower('É' COLLATE "C") = 'É' THEN
                    CASE WHEN datcollversion IS NULL AND chr(160) ~ '[[:space:]]' THEN 'BUILTIN' ELSE 'CURRENT' END
                WHEN datcollversion IS NULL THEN
                    CASE WHEN upper(datctype) NOT IN ('C', 'POSIX') AND upper('ß') = 'SS' THEN 'OLDER' ELSE 'INEXACT' END
                WHEN jsonb_path_match('"¿"', '$ like_regex "[[:punct:]]"') THEN 'INEXACT' ELSE 'OLDER' END
            FROM pg_database WHERE datname = current_database()
            """;

    private static final String LIBC_COLLATIONS =
            """
            SELECT format('%I.%I', nspname, collname) FROM pg_collation JOIN pg_namespace n ON n.oid = collnamespace
            WHERE nspname <> 'pg_catalog' AND collprovider = 'c' AND upper(collctype) NOT IN ('C', 'POSIX')
            """;

    /// Finds none in PostgreSQL.
    public static OlderLocales of(SqlClient side) throws SQLException {
        if (!side.isQuorate()) {
            return new OlderLocales(Rules.CURRENT, Map.of());
        }
        Map<String, Rules> collations = new TreeMap<>();
        for (String name : side.column(LIBC_COLLATIONS)) {
            collations.put(name, Rules.valueOf(side.value(rulesQuery(name))));
        }
        return new OlderLocales(Rules.valueOf(side.value(RULES_OF_DATABASE)), collations);
    }

    /// Returns the dump with statements that create these with their rules. A locale of Windows
    /// gets the provider ICU.
    public Dump keptIn(Dump schema) {
        return new Dump(
                schema.statements().stream().map(this::keptIn).toList(), schema.volatilities());
    }

    /// Whether [#keptIn] gives a statement the provider ICU, in place of a locale of Windows.
    public boolean replacesProvider(String statement) {
        Matcher collation = COLLATION.matcher(statement);
        Rules rules = collation.lookingAt() ? rulesOf(collation.group(1)) : database;
        return rules == Rules.CURRENT && OF_WINDOWS.matcher(statement).find();
    }

    String keptIn(String statement) {
        if (replacesProvider(statement)) {
            return OF_WINDOWS.matcher(statement).replaceFirst("$1icu");
        }
        Matcher collation = COLLATION.matcher(statement);
        if (collation.lookingAt()) {
            String options = statement.substring(collation.end());
            return collation.group()
                    + switch (rulesOf(collation.group(1))) {
                        case CURRENT, INEXACT -> options;
                        case BUILTIN ->
                                options.replaceFirst("provider = libc", "provider = builtin")
                                        .replace("'C.utf8'", "'C.UTF-8'");
                        case OLDER ->
                                "version = %s, %s"
                                        .formatted(
                                                SqlClient.literal(
                                                        MigrationNames.OLDER_COLLATION_VERSION),
                                                options);
                    };
        }
        if (!statement.startsWith("CREATE DATABASE ")) {
            return statement;
        }
        return switch (database) {
            case CURRENT -> statement;
            case BUILTIN ->
                    statement.replace(" LOCALE_PROVIDER = libc ", " LOCALE_PROVIDER = builtin ");
            case INEXACT -> withVersion(statement, MigrationNames.INEXACT_COLLATION_VERSION);
            case OLDER -> withVersion(statement, MigrationNames.OLDER_COLLATION_VERSION);
        };
    }

    private static String withVersion(String creation, String version) {
        return creation.replaceFirst(
                ";?\\s*$", " COLLATION_VERSION = " + SqlClient.literal(version));
    }

    private Rules rulesOf(String collation) {
        return collations.getOrDefault(collation, Rules.CURRENT);
    }

    /// Names what has other rules on the other side.
    public List<String> differencesFrom(OlderLocales other) {
        List<String> differences = new ArrayList<>();
        if (database != other.database) {
            differences.add("the database");
        }
        TreeSet<String> all = new TreeSet<>(collations.keySet());
        all.addAll(other.collations.keySet());
        all.stream()
                .filter(name -> rulesOf(name) != other.rulesOf(name))
                .forEach(name -> differences.add("collation " + name));
        return differences;
    }

    /// Returns the query for the rules of a collation, whose name is quoted.
    /// Only the C library's classes have `€` as punctuation and the no-break space as no space.
    private static String rulesQuery(String collation) {
        return """
        SELECT CASE WHEN '€' COLLATE %1$s !~ '[[:punct:]]' THEN 'OLDER' WHEN chr(160) COLLATE %1$s !~ '[[:space:]]' THEN 'CURRENT'
            WHEN lower('É' COLLATE "C") = 'É' THEN 'BUILTIN' ELSE 'OLDER' END
        """
                .formatted(collation);
    }
}
