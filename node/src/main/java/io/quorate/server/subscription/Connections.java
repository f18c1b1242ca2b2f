package io.quorate.server.subscription;

import io.quorate.server.security.ClientTlsFactory;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.DriverOptions;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGConnection;

/// Gives the options of libpq their meaning in the JDBC driver, for subscriptions and commands.
public final class Connections {
    /// The parameter in which [#translated] keeps the options as they were given.
    static final String GIVEN = "quorateGiven";

    private static final String CANNOT_CONNECT = "08001";

    private Connections() {}

    /// Returns the driver's properties for options whose [files][ConnectionFiles] have been read.
    public static Properties properties(ConnectionString target) {
        return properties(target, System.getenv());
    }

    private static Properties properties(ConnectionString given, Map<String, String> environment) {
        ConnectionString target = RootCertificates.resolve(given, environment);
        Properties properties = DriverOptions.properties(target);
        CertificateCheck.addIfNeeded(target, properties);
        ClientTlsFactory.addIfNeeded(properties);
        return properties;
    }

    /// Adds to a JDBC URL the driver's parameters for the options of libpq among its own.
    public static String translated(String url, Map<String, String> environment) {
        Properties present = parse(url, null);
        UrlParameters.check(url);
        ConnectionString given = optionsOf(present);
        ConnectionString target = ConnectionFiles.resolve(given, environment);
        Properties wanted = properties(target, environment);
        if (target.options().containsKey("hostaddr")) {
            wanted.setProperty(
                    "PGHOST",
                    target.addresses().stream()
                            .map(address -> address.replaceFirst(":\\d+$", ""))
                            .collect(Collectors.joining(",")));
        }
        // The URL's own settings of the driver take precedence over the defaults of a translation.
        Properties defaults = DriverOptions.properties(new ConnectionString(Map.of()));
        if (present.containsKey("sslfactory")) {
            wanted.remove("sslfactory");
        }
        // A draining node admits a command by the name that the command gives itself.
        wanted.remove("ApplicationName");
        Map<String, String> added = new TreeMap<>();
        for (String name : wanted.stringPropertyNames()) {
            String value = wanted.getProperty(name);
            if (!value.equals(defaults.get(name)) && !value.equals(present.get(name))) {
                added.put(name, value);
            }
        }
        if (!added.isEmpty()) {
            added.put(GIVEN, given.toString());
        }
        // The driver takes the last value of a repeated parameter.
        StringBuilder translated = new StringBuilder(url);
        added.forEach((name, value) ->
                translated
                        .append(translated.indexOf("?") < 0 ? '?' : '&')
                        .append(name)
                        .append('=')
                        .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return translated.toString();
    }

    /// Returns the options of libpq in a JDBC URL, as they were before it was [#translated].
    public static ConnectionString optionsOf(String url) {
        Properties present = parse(url, null);
        Map<String, String> options = new TreeMap<>(optionsOf(present).options());
        if (present.containsKey(GIVEN)) {
            options.keySet().retainAll(List.of("password", "sslpassword"));
            options.putAll(ConnectionString.unchecked(present.getProperty(GIVEN)).options());
        }
        return new ConnectionString(options);
    }

    private static ConnectionString optionsOf(Properties properties) {
        Map<String, String> entries = new TreeMap<>(DriverOptions.optionsOf(properties));
        properties
                .stringPropertyNames()
                .forEach(name -> entries.put(name, properties.getProperty(name)));
        if (properties.getProperty("ssl", "false").matches("(?i)true|")) {
            // This is the driver's meaning. That of libpq would stop released commands from
            // verifying.
            entries.putIfAbsent("sslmode", "verify-full");
        }
        entries.computeIfPresent("sslmode", (_, mode) -> mode.toLowerCase(Locale.ROOT));
        entries.put("host", properties.getProperty("PGHOST").replaceAll("[\\[\\]]", ""));
        entries.put("port", properties.getProperty("PGPORT"));
        entries.put("dbname", properties.getProperty("PGDBNAME", ""));
        return ConnectionString.among(entries);
    }

    /// Connects to the first host that answers and has the `target_session_attrs`. Each host gets
    /// the whole `connect_timeout`.
    public static Connection open(String url, Properties defaults) throws SQLException {
        Properties properties = parse(url, defaults);
        if (properties.containsKey("targetServerType")) {
            return connect(url, defaults);
        }
        List<String> servers = urlOfEachServer(properties);
        String wanted = properties.getProperty(DriverOptions.SESSION_ATTRIBUTES, "any");
        SQLException last = null;
        for (String kind :
                wanted.equals("prefer-standby") ? List.of("standby", "any") : List.of(wanted)) {
            for (String server : servers) {
                try {
                    return openIfOfKind(server, properties, kind);
                } catch (SQLException failure) {
                    // A server's own answer says more than that another one is down.
                    if (last == null
                            || CANNOT_CONNECT.equals(last.getSQLState())
                            || !CANNOT_CONNECT.equals(failure.getSQLState())) {
                        last = failure;
                    }
                }
            }
        }
        throw Objects.requireNonNull(last, "a URL has a host");
    }

    /// Rewords a command's failure to reach any node, for which the driver blames "the postmaster".
    /// Returns every other failure as it is.
    public static SQLException explained(SQLException failure, String url) {
        if (!(failure.getCause() instanceof ConnectException)) {
            return failure;
        }
        return new SQLException(
                "no node answers at %s; run `quorate start`, or give a running node's address with --url"
                        .formatted(String.join(", ", optionsOf(url).addresses())),
                failure.getSQLState(),
                failure.getCause());
    }

    private static List<String> urlOfEachServer(Properties properties) {
        String[] hosts = properties.getProperty("PGHOST").split(",", -1);
        String[] ports = properties.getProperty("PGPORT").split(",", -1);
        String database =
                URLEncoder.encode(properties.getProperty("PGDBNAME", ""), StandardCharsets.UTF_8);
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < hosts.length; i++) {
            urls.add("jdbc:postgresql://%s:%s/%s".formatted(hosts[i], ports[i], database));
        }
        if (Boolean.parseBoolean(properties.getProperty("loadBalanceHosts"))) {
            Collections.shuffle(urls);
        }
        return urls;
    }

    private static Connection openIfOfKind(String url, Properties properties, String kind)
            throws SQLException {
        Connection connection = connect(url, properties);
        try {
            boolean fits =
                    switch (kind) {
                        case "primary" -> !isStandby(connection);
                        case "standby" -> isStandby(connection);
                        case "read-write" -> !isReadOnly(connection);
                        case "read-only" -> isReadOnly(connection);
                        default -> true;
                    };
            if (!fits) {
                throw new SQLException(
                        "%s does not match target_session_attrs=%s"
                                .formatted(url.replaceFirst("^jdbc:", ""), kind),
                        CANNOT_CONNECT);
            }
            return connection;
        } catch (SQLException failure) {
            connection.close();
            throw failure;
        }
    }

    private static boolean isStandby(Connection connection) throws SQLException {
        return isOn(connection, "in_hot_standby");
    }

    private static boolean isReadOnly(Connection connection) throws SQLException {
        return isStandby(connection) || isOn(connection, "default_transaction_read_only");
    }

    /// A server reports these settings at the login, but a pooler may not pass them on.
    private static boolean isOn(Connection connection, String setting) throws SQLException {
        String reported = connection.unwrap(PGConnection.class).getParameterStatus(setting);
        if (reported != null) {
            return reported.equals("on");
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW " + setting)) {
            return row.next() && row.getBoolean(1);
        }
    }

    private static Connection connect(String url, Properties properties) throws SQLException {
        return Objects.requireNonNull(
                new Driver().connect(url, properties), "the URL is the driver's");
    }

    private static Properties parse(String url, @Nullable Properties defaults) {
        Properties properties = Driver.parseURL(url, defaults);
        if (properties == null) {
            throw new IllegalArgumentException("the URL has an invalid host, port or service");
        }
        return properties;
    }
}
