package io.quorate.tools;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.postgresql.Driver;

/// Fixes the settings of every session in which a command or the console sends SQL, to Quorate or
/// to PostgreSQL.
///
/// Such a session usually has a superuser's privileges, and the owner of its database can store
/// defaults for it. With the settings below, a name in a statement means a built-in, the text of a
/// statement has one meaning, and the session acts as the role that logged in.
///
/// The settings do not cover a cast of a user's type, so a statement takes a value's text from the
/// type's output function, with `format('%s', value)`.
public final class CommandSessions {
    public static final String POOLER_ADVICE = "Give the direct address of the server.";

    private static final String ROLE = "role";

    /// The values by name, in a form that both SET and a start-up parameter take.
    public static final SortedMap<String, String> SETTINGS =
            Collections.unmodifiableSortedMap(
                    new TreeMap<>(
                            Map.ofEntries(
                                    // A path without pg_temp would search that schema first.
                                    Map.entry("search_path", "pg_catalog,pg_temp"),
                                    Map.entry(ROLE, "none"),
                                    Map.entry("standard_conforming_strings", "on"),
                                    Map.entry("array_nulls", "on"),
                                    Map.entry("quote_all_identifiers", "off"),
                                    Map.entry("transform_null_equals", "off"))));

    private static final Pattern CHOOSES_ROLE = Pattern.compile("(?i)(?:^|\\s)(?:-c\\s*|--)role=");

    /// Opens a connection with the driver.
    public interface Opener {
        Connection open() throws SQLException;
    }

    private CommandSessions() {}

    /// Opens a connection with the [#SETTINGS]. It sends SET statements, since a proxy may drop
    /// start-up parameters. Throws 08004 for a pooler that shares its sessions among clients.
    ///
    /// @param options the `options` of the user's URL. A role in them is kept
    public static Connection open(Opener opener, String options) throws SQLException {
        return open(opener, options, false);
    }

    /// Opens a connection to a JDBC URL, as [#open(Opener, String)] does.
    ///
    /// @param defaults the driver's properties, where the URL does not have them
    public static Connection open(String url, Properties defaults) throws SQLException {
        return open(() -> DriverManager.getConnection(url, defaults), optionsOf(url), false);
    }

    /// Opens a connection that also finds the tables of its [WorkloadSchema] by their names.
    public static Connection openForWorkload(String url) throws SQLException {
        return open(() -> DriverManager.getConnection(url), optionsOf(url), true);
    }

    /// Opens a connection for a workload with a schema of its own, which it creates if need be.
    public static Connection openInSchema(String url, Properties defaults, String schema)
            throws SQLException {
        Connection connection = open(url, defaults);
        try {
            WorkloadSchema.enterOwn(connection, schema);
            return connection;
        } catch (SQLException failure) {
            try (connection) {
                throw failure;
            }
        }
    }

    private static Connection open(Opener opener, String options, boolean isForWorkload)
            throws SQLException {
        Connection connection = opener.open();
        try (Statement statement = connection.createStatement()) {
            PoolerCheck.requireOwnSession(connection, opener);
            String schema = isForWorkload ? WorkloadSchema.of(connection) : null;
            statement.execute(joined(options, "SET %s = %s", "; "));
            if (schema != null) {
                WorkloadSchema.enter(connection, schema);
            }
            return connection;
        } catch (SQLException failure) {
            connection.close();
            throw failure;
        }
    }

    private static String optionsOf(String url) {
        Properties parsed = Driver.parseURL(url, null);
        return parsed == null ? "" : parsed.getProperty("options", "");
    }

    /// Appends the [#SETTINGS] to the user's `options`, for a program that connects through libpq.
    public static String startupOptions(String options) {
        return options + " " + joined(options, "-c %s=%s", " ");
    }

    private static String joined(String options, String format, String separator) {
        boolean keepsRole = CHOOSES_ROLE.matcher(options).find();
        return SETTINGS.entrySet().stream()
                .filter(setting -> !(keepsRole && setting.getKey().equals(ROLE)))
                .map(setting -> format.formatted(setting.getKey(), setting.getValue()))
                .collect(Collectors.joining(separator));
    }

    /// A JDBC URL as messages and logs may show it.
    public static String shown(String jdbcUrl) {
        return jdbcUrl.split("\\?", 2)[0];
    }
}
