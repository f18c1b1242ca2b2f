package io.quorate.server.migrate.side;

import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.DriverOptions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;

/// The cluster that takes the database. A connection goes to the first node that answers.
public final class Target {
    private final List<String> urls;
    private final String database;
    private final Exclusions exclusions;

    /// @param urls a JDBC URL of an existing database for each node
    /// @param database the name of the new database
    public Target(List<String> urls, String database) {
        this(urls, database, Exclusions.NONE);
    }

    private Target(List<String> urls, String database, Exclusions exclusions) {
        if (database.isEmpty() || database.getBytes(StandardCharsets.UTF_8).length > 63) {
            throw new IllegalArgumentException("a database name has 1 to 63 bytes");
        }
        this.urls = List.copyOf(urls);
        this.database = database;
        this.exclusions = exclusions;
    }

    public Target without(Exclusions excluded) {
        return new Target(urls, database, excluded);
    }

    /// Each node as a target of its own, by its address.
    public Map<String, Target> nodes() {
        Map<String, Target> nodes = new LinkedHashMap<>();
        for (String url : urls) {
            Properties parsed = Objects.requireNonNull(Driver.parseURL(url, null), "a node's URL");
            String address =
                    PGProperty.PG_HOST.getOrDefault(parsed)
                            + ":"
                            + PGProperty.PG_PORT.getOrDefault(parsed);
            nodes.put(address, new Target(List.of(url), database));
        }
        return nodes;
    }

    public String database() {
        return database;
    }

    /// Connects to the database of the URL.
    public SqlClient connect() throws SQLException {
        return connect(null);
    }

    public SqlClient connect(@Nullable String name) throws SQLException {
        return exclusions.applyTo(connect(name, Map.of()));
    }

    /// Opens a replication connection to the new database.
    public SqlClient connectToReplicate() throws SQLException {
        return connect(database, Map.of("replication", "database"));
    }

    /// A database on all nodes, as libpq addresses it.
    public ConnectionString address(String name) {
        List<Map<String, String>> nodes =
                urls.stream().map(url -> Connections.optionsOf(url).options()).toList();
        Map<String, String> options = new TreeMap<>(nodes.getFirst());
        options.remove("passfile");
        options.remove(DriverOptions.SESSION_ATTRIBUTES);
        for (String list : List.of("host", "hostaddr", "port")) {
            options.computeIfPresent(
                    list,
                    (_, _) ->
                            nodes.stream()
                                    .map(node -> node.getOrDefault(list, ""))
                                    .collect(Collectors.joining(",")));
        }
        options.put("dbname", name);
        return new ConnectionString(options);
    }

    /// Drops the staging database if it exists, and returns its name.
    public String clearStaging(SqlClient cluster) throws SQLException {
        String staging = cluster.value("SELECT 'quorate_migrate_' || md5(?)", database);
        cluster.execute("DROP DATABASE IF EXISTS " + staging + " WITH (FORCE)");
        return staging;
    }

    private static Properties parse(String url) {
        return Objects.requireNonNull(Driver.parseURL(url, null), "the URL is the driver's");
    }

    private SqlClient connect(@Nullable String name, Map<String, String> further)
            throws SQLException {
        for (int node = 0; ; node++) {
            Properties properties = parse(urls.get(node));
            properties.putAll(further);
            if (name != null) {
                // The new database may be a standby.
                properties.remove(DriverOptions.SESSION_ATTRIBUTES);
            }
            String url =
                    "jdbc:postgresql://%s:%s/%s"
                            .formatted(
                                    properties.getProperty("PGHOST"),
                                    properties.getProperty("PGPORT"),
                                    URLEncoder.encode(
                                            name == null
                                                    ? properties.getProperty("PGDBNAME")
                                                    : name,
                                            StandardCharsets.UTF_8));
            try {
                return SqlClient.open(url, properties, 0);
            } catch (SQLException failure) {
                if (node == urls.size() - 1 || !SqlClient.isTransient(failure.getSQLState())) {
                    throw failure;
                }
            }
        }
    }
}
