package io.quorate.server.migrate.side;

import io.quorate.server.subscription.ConnectionFiles;
import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.DriverOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The database to move or to follow, as the JDBC driver, `pg_dump` and a subscription address it.
public record Source(ConnectionString address, DumpPrograms programs, Exclusions exclusions) {
    /// The longest wait for a lock that keeps neither readers nor writers out.
    public static final int LOCK_WAIT_MILLIS = 30_000;

    private static final Map<String, String> DEFAULT_USER = Map.of("user", "quorate");

    /// The statements that Quorate's dumps of roles leave out.
    private static final String PASSWORDS =
            "SELECT format('ALTER ROLE %I PASSWORD %L', usename, passwd) FROM pg_shadow WHERE passwd IS NOT NULL";

    private static final String MEMBERSHIP_OPTIONS =
            """
            SELECT format('GRANT %s TO %I WITH INHERIT %s, SET %s', roleid::regrole, rolname, bool_or(inherit_option)::text, bool_or(set_option)::text)
            FROM pg_auth_members JOIN pg_roles r ON r.oid = member
            GROUP BY roleid, rolname, rolinherit HAVING bool_or(inherit_option) <> rolinherit OR NOT bool_or(set_option)
            """;

    /// @param options by libpq's keywords
    /// @param programs see [DumpPrograms]
    public static Source of(Map<String, String> options, @Nullable Path programs) {
        return new Source(
                ConnectionFiles.resolve(ConnectionString.of(options), System.getenv()),
                new DumpPrograms(programs),
                Exclusions.NONE);
    }

    public Source without(Exclusions excluded) {
        return new Source(address, programs, excluded);
    }

    /// Reads the value of `--source`. The user is `quorate` unless the value or its service names one.
    ///
    /// @param password applies unless the value has one
    public static Source parse(String text, @Nullable String password, @Nullable Path programs) {
        Map<String, String> options =
                new TreeMap<>(ConnectionString.parse(inLibpqForm(text)).options());
        options.computeIfAbsent("password", _ -> password);
        Source source =
                new Source(
                        ConnectionFiles.resolve(
                                new ConnectionString(options), System.getenv(), DEFAULT_USER),
                        new DumpPrograms(programs),
                        Exclusions.NONE);
        List<String> _ = source.address().addresses();
        if (source.database().isEmpty()) {
            throw new IllegalArgumentException(
                    "--source is no address like postgresql://user@host:port/database");
        }
        return source;
    }

    /// Rewrites the spellings of a JDBC URL. There `ssl=true` means `verify-full`, unless `sslmode` is given.
    private static String inLibpqForm(String text) {
        String renamed = text.replaceAll("([?&])channelBinding=", "$1channel_binding=");
        if (!renamed.startsWith("jdbc:")) {
            return renamed;
        }
        boolean hasMode = renamed.matches("(?s).*[?&]sslmode=[^&].*");
        return renamed.substring("jdbc:".length())
                .replaceAll("(?<=[?&])ssl=true(?=&|$)", hasMode ? "" : "sslmode=verify-full");
    }

    public String database() {
        return address.options().getOrDefault("dbname", "");
    }

    public SqlClient connect() throws SQLException {
        return exclusions.applyTo(open(address));
    }

    private static SqlClient open(ConnectionString server) throws SQLException {
        return SqlClient.open(
                DriverOptions.url(server), Connections.properties(server), LOCK_WAIT_MILLIS);
    }

    public Dump schema() throws SQLException, IOException, InterruptedException {
        return schemaOf(address);
    }

    /// Dumps a copy of this database as it dumps the database itself.
    public Dump schemaOf(ConnectionString copy)
            throws SQLException, IOException, InterruptedException {
        Dump schema = programs.schema(copy, exclusions);
        if (schema.statements().stream().noneMatch(Dump::createsExtension)) {
            return schema;
        }
        try (SqlClient client = open(copy)) {
            return new Dump(schema.statements(), ExtensionVolatilities.of(client));
        }
    }

    /// Runs a query in a session that has the server's and the user's defaults for all settings.
    /// That includes `search_path`, so the query must qualify every name.
    public List<List<String>> rowsWithDefaults(String query)
            throws IOException, InterruptedException {
        return programs.rows(address, query);
    }

    public Dump roles(SqlClient client) throws SQLException, IOException, InterruptedException {
        boolean withPasswords = client.readsPasswords();
        List<String> arguments = new ArrayList<>(List.of("--roles-only"));
        if (!withPasswords) {
            arguments.add("--no-role-passwords");
        }
        // libpq would expand a name that looks like a connection string.
        if (!database().contains("=")) {
            arguments.add("--database=" + database());
        }
        List<String> statements =
                new ArrayList<>(programs.run("pg_dumpall", address, arguments).statements());
        if (client.isQuorate()) {
            // With one grantor, a membership's options replace those of the dump.
            statements.replaceAll(each -> each.replaceFirst(" GRANTED BY " + Dump.NAME + "$", ""));
            statements.addAll(client.column(MEMBERSHIP_OPTIONS));
            statements.addAll(withPasswords ? client.column(PASSWORDS) : List.of());
        }
        return new Dump(statements);
    }
}
