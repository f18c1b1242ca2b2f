package io.quorate.server.migrate;

import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.internal.replication.DefaultTimeZone;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The defaults that the source's sessions take from the server: from its files, its command line
/// and ALTER ROLE ALL. No dump has them. Those that affect results become settings of the new
/// database, which a role's own settings override just as they do in the source.
///
/// A key is a setting's name in lower case, which is also the name for `--accept`.
final class ServerSettings {
    /// The built-in settings that affect results. Those of applications and extensions have a dot.
    private static final Set<String> OF_RESULTS =
            Set.of(
                    "array_nulls",
                    "backslash_quote",
                    "bytea_output",
                    "datestyle",
                    "default_text_search_config",
                    "default_transaction_deferrable",
                    "default_transaction_isolation",
                    "extra_float_digits",
                    "gin_fuzzy_search_limit",
                    "intervalstyle",
                    "lc_monetary",
                    "lc_numeric",
                    "lc_time",
                    "lo_compat_privileges",
                    "quote_all_identifiers",
                    "restrict_nonsystem_relation_kind",
                    "row_security",
                    "search_path",
                    "session_replication_role",
                    "standard_conforming_strings",
                    "timezone",
                    "timezone_abbreviations",
                    "transform_null_equals",
                    "xmlbinary",
                    "xmloption");

    /// The values of `pg_settings.source` for levels that hide the server's value.
    private static final Set<String> HIDING = Set.of("user", "database user", "client");

    /// It names no function or operator, so the session's own `search_path` cannot change it.
    private static final String OF_SESSION =
            "SELECT name, setting, source, boot_val, context, category FROM pg_catalog.pg_settings";

    private static final String OF_FILES =
            "SELECT name, setting FROM pg_file_settings WHERE applied";

    /// Takes the name of a database, or an empty text for ALTER ROLE ALL.
    private static final String STORED =
            """
            SELECT split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1) FROM pg_db_role_setting, unnest(setconfig) setting
            WHERE setrole = 0 AND setdatabase = coalesce((SELECT oid FROM pg_database WHERE datname = ?), 0)
            """;

    /// In a baseline, precedes a setting with the value that `start` read.
    private static final String COPIED = "server-wide ";

    private static final Pattern LIST_ELEMENT = Pattern.compile("(?:\"[^\"]*+\")++|[^,\\s]++");

    private final SortedMap<String, String> values = new TreeMap<>();

    /// The settings for which the source has its built-in value.
    private final Set<String> builtIn = new HashSet<>();

    /// The settings that affect results, and whose server-wide value cannot be read.
    private final SortedSet<String> hidden = new TreeSet<>();

    /// The other defaults for sessions that the server changes.
    private final SortedSet<String> unmoved = new TreeSet<>();

    private final boolean readsFiles;

    /// Reads a new session of `psql`, because the JDBC driver overrides `TimeZone` and `DateStyle`
    /// in its own. The files supply what that session lacks or overrides.
    ServerSettings(Source source, SqlClient from)
            throws SQLException, IOException, InterruptedException {
        readsFiles = from.exists(DefaultTimeZone.READS_FILES);
        Map<String, String> configured = configured(from);
        for (List<String> row : source.rowsWithDefaults(OF_SESSION)) {
            String name = row.get(0).toLowerCase(Locale.ROOT);
            String level = row.get(2);
            String written = configured.remove(name);
            boolean isOfExtension = name.contains(".") && row.get(4).equals("user");
            boolean isChanged =
                    written != null || !(level.equals("default") || HIDING.contains(level));
            if (!OF_RESULTS.contains(name) && !(isOfExtension && isChanged)) {
                boolean isForSessions = row.get(5).startsWith("Client Connection Defaults");
                if (written != null && isForSessions && !name.equals("lc_messages")) {
                    unmoved.add(name);
                }
            } else if (!HIDING.contains(level)) {
                put(name, row.get(1), row.get(3));
            } else if (written != null || readsFiles) {
                put(name, written == null ? row.get(3) : written, row.get(3));
            } else {
                hidden.add(name);
            }
        }
        // `pg_settings` lists no setting of an application, or of an extension that is not loaded.
        configured.forEach((name, value) -> {
            if (name.contains(".")) {
                values.put(name, value);
            }
        });
        // The dump has these.
        for (String name : byName(from.rows(STORED, source.database())).keySet()) {
            values.remove(name);
            hidden.remove(name);
            unmoved.remove(name);
        }
    }

    private void put(String name, String value, String builtInValue) {
        // These locales format as C does. Only the currency symbol of en_US differs.
        boolean isC =
                (name.startsWith("lc_") && value.matches("(?i)C\\.UTF-?8|POSIX"))
                        || (name.matches("lc_numeric|lc_time") && value.matches("en_US(\\..*)?"));
        values.put(name, isC ? "C" : value);
        if (isC || value.equals(builtInValue)) {
            builtIn.add(name);
        }
    }

    /// Stores the settings that differ from the target's built-in values or from its cluster's
    /// defaults, and reports those that cannot be read or set.
    void store(SqlClient to, String database, Findings findings) throws SQLException {
        if (!readsFiles) {
            findings.add(
                    Kind.REFUSED,
                    "the source's user cannot list the server-wide settings of applications, such as app.tenant; set any with ALTER DATABASE in the source",
                    "pg_file_settings");
        }
        for (String name : hidden) {
            findings.add(
                    Kind.REFUSED,
                    "the source's user overrides this setting, so its server-wide value cannot be read; set it with ALTER DATABASE in the source",
                    name);
        }
        for (String name : unmoved) {
            findings.add(
                    Kind.NOTE,
                    "a server-wide setting that affects no result is not moved; set it with ALTER DATABASE if you need it",
                    name);
        }
        Map<String, String> ofCluster = configured(to);
        Map<String, String> targetBuiltIn = builtInValues(to);
        for (String name : values.keySet()) {
            if (!ofCluster.containsKey(name) && isMet(name, targetBuiltIn)) {
                continue;
            }
            try {
                // The target raises a notice for a value that it stores and does not apply.
                List<String> notices = to.execute(assignment(database, name));
                if (notices.isEmpty()) {
                    findings.add(
                            Kind.NOTE,
                            "a server-wide setting becomes a setting of the new database",
                            describe(name));
                } else {
                    findings.add(Kind.REFUSED, notices.getFirst(), name);
                }
            } catch (SQLException failure) {
                findings.add(Kind.REFUSED, failure, name);
            }
        }
    }

    /// The names by which a baseline remembers the values.
    List<String> baselineNames() {
        return values.keySet().stream().map(this::baselineName).toList();
    }

    /// Returns the settings that have changed in the source since `start`, unless the target has the
    /// new value.
    List<Difference> changesSince(Baseline copied, SqlClient to, String database)
            throws SQLException {
        Map<String, String> effective = builtInValues(to);
        effective.putAll(configured(to));
        effective.putAll(byName(to.rows(STORED, database)));
        List<Difference> differences = new ArrayList<>();
        for (String name : values.keySet()) {
            if (!copied.has(baselineName(name)) && !isMet(name, effective)) {
                differences.add(
                        new Difference(
                                name,
                                "only the source has the server-wide setting %s; set it with ALTER DATABASE in the target"
                                        .formatted(describe(name)),
                                baselineName(name),
                                Difference.Kind.UNFOLLOWED,
                                false));
            }
        }
        return differences;
    }

    /// Whether the target's values agree with a setting. A setting that the target does not know
    /// needs nothing while the source has not changed it.
    private boolean isMet(String name, Map<String, String> target) {
        String other = target.get(name);
        return other == null
                ? builtIn.contains(name)
                : other.equals(values.get(name))
                        || (!name.contains(".") && other.equalsIgnoreCase(values.get(name)));
    }

    private String baselineName(String name) {
        return COPIED + name + "=" + values.get(name);
    }

    /// The value of an application's setting may be a secret.
    private String describe(String name) {
        return name.contains(".") ? name : name + " = " + values.get(name);
    }

    private String assignment(String database, String name) {
        String value = values.getOrDefault(name, "");
        return "ALTER DATABASE %s SET %s = %s"
                .formatted(
                        SqlClient.identifier(database),
                        SqlClient.identifier(name),
                        name.equals("search_path") ? schemaList(value) : SqlClient.literal(value));
    }

    /// ALTER DATABASE takes a name for each schema of a path.
    private static String schemaList(String path) {
        String list =
                LIST_ELEMENT
                        .matcher(path)
                        .results()
                        .map(MatchResult::group)
                        .map(name ->
                                name.startsWith("\"")
                                        ? Dump.unquoted(name)
                                        : name.toLowerCase(Locale.ROOT))
                        .filter(name -> !name.isEmpty())
                        .map(SqlClient::identifier)
                        .collect(Collectors.joining(", "));
        return list.isEmpty() ? "''" : list;
    }

    /// Returns the values of the server's files, if the user may read them, and of ALTER ROLE ALL.
    private static Map<String, String> configured(SqlClient side) throws SQLException {
        Map<String, String> configured =
                byName(side.exists(DefaultTimeZone.READS_FILES) ? side.rows(OF_FILES) : List.of());
        configured.putAll(byName(side.rows(STORED, "")));
        return configured;
    }

    private static Map<String, String> builtInValues(SqlClient side) throws SQLException {
        return byName(side.rows("SELECT name, boot_val FROM pg_settings"));
    }

    private static Map<String, String> byName(List<List<String>> rows) {
        Map<String, String> byName = new HashMap<>();
        rows.forEach(row -> byName.put(row.get(0).toLowerCase(Locale.ROOT), row.get(1)));
        return byName;
    }
}
