package io.quorate.server.migrate.side;

import io.quorate.sql.internal.replication.MigrationNames;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What in a Quorate database has the locale rules from before cluster version 5, or 6 for `C.UTF-8`. A dump has only
/// the names of locales, and no catalog shows the rules, so they are told by their character classes and case mapping.
///
/// @param collations their qualified names, as a dump writes them
public record OlderLocales(boolean hasOlderDatabase, Set<String> collations) {
    private static final Pattern COLLATION =
            Pattern.compile("CREATE COLLATION (%1$s\\.%1$s) \\(".formatted(Dump.NAME));

    private static final String OLDER_DATABASE =
            """
            SELECT 1 FROM pg_database WHERE datname = current_database() AND CASE
                WHEN datcollversion IS NULL THEN upper(datctype) NOT IN ('C', 'POSIX') AND upper('ß') = 'SS'
                ELSE NOT jsonb_path_match('"¿"', '$ like_regex "[[:punct:]]"') END
            """;

    private static final String LIBC_COLLATIONS =
            """
            SELECT format('%I.%I', nspname, collname) FROM pg_collation JOIN pg_namespace n ON n.oid = collnamespace
            WHERE nspname <> 'pg_catalog' AND collprovider = 'c' AND upper(collctype) NOT IN ('C', 'POSIX')
            """;

    /// Finds none in PostgreSQL.
    public static OlderLocales of(SqlClient side) throws SQLException {
        if (!side.isQuorate()) {
            return new OlderLocales(false, Set.of());
        }
        Set<String> collations = new TreeSet<>();
        for (String name : side.column(LIBC_COLLATIONS)) {
            // Only the C library's classes have `€` as punctuation and the no-break space as no
            // space.
            if (side.exists(
                    "SELECT 1 WHERE '€' COLLATE %1$s !~ '[[:punct:]]' OR chr(160) COLLATE %1$s ~ '[[:space:]]'"
                            .formatted(name))) {
                collations.add(name);
            }
        }
        return new OlderLocales(side.exists(OLDER_DATABASE), collations);
    }

    /// Returns the dump with statements that create these with their rules.
    public Dump keptIn(Dump schema) {
        return new Dump(
                schema.statements().stream().map(this::keptIn).toList(), schema.volatilities());
    }

    private String keptIn(String statement) {
        String version = SqlClient.literal(MigrationNames.OLDER_COLLATION_VERSION);
        Matcher collation = COLLATION.matcher(statement);
        if (collation.lookingAt() && collations.contains(collation.group(1))) {
            return collation.group()
                    + "version = "
                    + version
                    + ", "
                    + statement.substring(collation.end());
        }
        return hasOlderDatabase && statement.startsWith("CREATE DATABASE ")
                ? statement.replaceFirst(";?\\s*$", " COLLATION_VERSION = " + version)
                : statement;
    }

    /// Names what has the older rules on only one of two sides.
    public List<String> differencesFrom(OlderLocales other) {
        List<String> differences = new ArrayList<>();
        if (hasOlderDatabase != other.hasOlderDatabase) {
            differences.add("the database");
        }
        Set<String> all = new TreeSet<>(collations);
        all.addAll(other.collations);
        all.stream()
                .filter(name -> collations.contains(name) != other.collations.contains(name))
                .forEach(name -> differences.add("collation " + name));
        return differences;
    }
}
