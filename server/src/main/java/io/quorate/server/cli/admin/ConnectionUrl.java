package io.quorate.server.cli.admin;

import io.quorate.common.error.QuorateException;
import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.replication.ConnectionUri;
import io.quorate.tools.CommandSessions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The address of a server as the commands take it: `postgresql://user:password@host:port,host:port/database?x=y`, as
/// psql does, or `jdbc:postgresql://…`. Messages never show the password.
///
/// @param hosts each with its port
/// @param user `quorate` unless the URL names one
/// @param database empty unless the URL names one
/// @param options for the JDBC driver, the user too
public record ConnectionUrl(
        List<String> hosts, String user, String database, Map<String, String> options) {
    /// Of the first superuser and the first database.
    public static final String DEFAULT_NAME = "quorate";

    /// Throws [IllegalArgumentException] if it is no such URL.
    public static ConnectionUrl parse(String url) {
        ConnectionUri uri = partsOf(url);
        Map<String, String> options = new LinkedHashMap<>();
        options.put("user", uri.user().isEmpty() ? DEFAULT_NAME : uri.user());
        if (!uri.password().isEmpty()) {
            options.put("password", uri.password());
        }
        for (ConnectionUri.Parameter parameter : uri.parameters()) {
            options.put(
                    parameter.name().equals("channel_binding")
                            ? "channelBinding"
                            : parameter.name(),
                    Objects.requireNonNullElse(parameter.value(), ""));
        }
        List<String> hosts = new ArrayList<>();
        for (String host : uri.hosts()) {
            String port = uri.ports().get(hosts.size());
            hosts.add(
                    (host.contains(":") ? "[" + host + "]" : host)
                            + (port.isEmpty() ? "" : ":" + port));
        }
        return new ConnectionUrl(
                hosts, options.getOrDefault("user", DEFAULT_NAME), uri.database(), options);
    }

    private static ConnectionUri partsOf(String url) {
        String expected =
                "--url is no address like postgresql://user@host:port/db or jdbc:postgresql://host:port/db?user=name";
        try {
            // A password may hold a ?, so the query starts at the first one before an option.
            String[] halves = url.replaceFirst("^jdbc:", "").split("\\?(?=\\w*[=&])", 2);
            // In a query, the JDBC driver reads + as a space, and @ as itself.
            String query =
                    halves.length == 1
                            ? ""
                            : "?" + halves[1].replace("+", "%20").replace("@", "%40");
            ConnectionUri uri = ConnectionUri.parse(halves[0] + query);
            if (uri.hosts().contains("")) {
                throw new IllegalArgumentException(expected);
            }
            return uri;
        } catch (QuorateException malformed) {
            throw new IllegalArgumentException(expected, malformed);
        }
    }

    /// Returns a [#completed] JDBC URL for each host. Each holds the password.
    ///
    /// @param suffix more parameters for the driver, each after an `&`
    public List<String> jdbcOfEachHost(String suffix) {
        String[] addresses = options.getOrDefault("hostaddr", "").split(",", -1);
        List<String> urls = new ArrayList<>();
        for (String host : hosts) {
            Map<String, String> own = new LinkedHashMap<>(options);
            if (addresses.length == hosts.size()) {
                own.replace("hostaddr", addresses[urls.size()]);
            }
            ConnectionUrl one = new ConnectionUrl(List.of(host), user, database, own);
            urls.add(completed(one.toJdbc(DEFAULT_NAME) + suffix, System.getenv()));
        }
        return List.copyOf(urls);
    }

    /// For the driver; it holds the password.
    public String toJdbc(String defaultDatabase) {
        StringJoiner query = new StringJoiner("&", "?", "");
        options.forEach((name, value) -> query.add(encoded(name) + "=" + encoded(value)));
        return "jdbc:postgresql://"
                + String.join(",", hosts)
                + "/"
                + encoded(database.isEmpty() ? defaultDatabase : database)
                + query;
    }

    /// Adds what a JDBC URL leaves out from libpq's variables `PGPASSWORD`, `PGSSLMODE`, `PGSSLROOTCERT` and
    /// `PGCHANNELBINDING`. For the user `quorate`, the password may also come from `QUORATE_PASSWORD`.
    /// Gives the options of libpq the meaning that they have in a subscription.
    public static String completed(String jdbcUrl, Map<String, String> environment) {
        try {
            // The driver quotes a URL that it refuses, so it first sees one without a password.
            DriverManager.getDriver(CommandSessions.shown(jdbcUrl));
        } catch (SQLException refused) {
            throw new IllegalArgumentException("--url has an invalid host or port", refused);
        }
        String url = with(jdbcUrl, "password", environment.get("PGPASSWORD"));
        if (url.matches(".*[?&]user=" + DEFAULT_NAME + "(&.*)?")) {
            url = with(url, "password", environment.get("QUORATE_PASSWORD"));
        }
        url = with(url, "sslmode", environment.get("PGSSLMODE"));
        url = with(url, "sslrootcert", environment.get("PGSSLROOTCERT"));
        url = with(url, "channelBinding", environment.get("PGCHANNELBINDING"));
        try {
            return Connections.translated(url, environment);
        } catch (QuorateException invalid) {
            throw new IllegalArgumentException("--url: " + invalid.message(), invalid);
        }
    }

    @Override
    public String toString() {
        return CommandSessions.shown(toJdbc(""));
    }

    private static String with(String url, String name, @Nullable String value) {
        if (value == null
                || value.isEmpty()
                || url.contains("?" + name + "=")
                || url.contains("&" + name + "=")) {
            return url;
        }
        return url + (url.contains("?") ? "&" : "?") + name + "=" + encoded(value);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
