package io.quorate.tools;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The address of a server as the commands take it: `postgresql://user:password@host:port,host:port/database?x=y`, as
/// psql does, or `jdbc:postgresql://…`. Messages never show the password.
///
/// @param hosts each with its port
/// @param user `quorate` unless the URL names one
/// @param database empty unless the URL names one
/// @param options for the JDBC driver, the user too; URL-encoded
public record ConnectionUrl(
        List<String> hosts, String user, String database, Map<String, String> options) {
    /// Of the first superuser and the first database.
    public static final String DEFAULT_NAME = "quorate";

    /// Gives the options of libpq in a JDBC URL their meaning. The command line provides it as a
    /// service, so that the tools connect as the other commands do.
    public interface Translation {
        String apply(String jdbcUrl, Map<String, String> environment);
    }

    private static final Pattern URL =
            Pattern.compile(
                    "(?:jdbc:)?postgres(?:ql)?://(?:([^:@/?]*)(?::([^@/?]*))?@)?([^@/?]+)(?:/([^@?]*))?(?:\\?(.*))?");
    private static final Pattern MALFORMED_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    /// Throws [IllegalArgumentException] if it is no such URL.
    public static ConnectionUrl parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches() || MALFORMED_ESCAPE.matcher(url).find()) {
            throw new IllegalArgumentException(
                    "--url is no address like postgresql://user@host:port/db or jdbc:postgresql://host:port/db?user=name");
        }
        Map<String, String> options = new LinkedHashMap<>();
        String user = parts.group(1);
        options.put("user", user == null || user.isEmpty() ? DEFAULT_NAME : escaped(user));
        if (parts.group(2) != null) {
            options.put("password", escaped(parts.group(2)));
        }
        for (String option : Objects.requireNonNullElse(parts.group(5), "").split("&")) {
            String[] pair = option.split("=", 2);
            if (!option.isEmpty()) {
                options.put(
                        pair[0].equals("channel_binding") ? "channelBinding" : pair[0],
                        pair.length == 1 ? "" : pair[1]);
            }
        }
        return new ConnectionUrl(
                List.of(parts.group(3).split(",")),
                options.getOrDefault("user", DEFAULT_NAME),
                Objects.requireNonNullElse(parts.group(4), ""),
                options);
    }

    /// One URL for each host.
    public List<ConnectionUrl> ofEachHost() {
        String[] addresses = options.getOrDefault("hostaddr", "").split(",|%2[Cc]", -1);
        List<ConnectionUrl> urls = new ArrayList<>();
        for (String host : hosts) {
            Map<String, String> own = new LinkedHashMap<>(options);
            if (addresses.length == hosts.size()) {
                own.replace("hostaddr", addresses[urls.size()]);
            }
            urls.add(new ConnectionUrl(List.of(host), user, database, own));
        }
        return List.copyOf(urls);
    }

    /// For the driver; it holds the password.
    public String toJdbc(String defaultDatabase) {
        StringJoiner query = new StringJoiner("&", "?", "");
        options.forEach((name, value) -> query.add(name + "=" + value));
        return "jdbc:postgresql://"
                + String.join(",", hosts)
                + "/"
                + (database.isEmpty() ? defaultDatabase : database)
                + query;
    }

    /// Adds what a JDBC URL leaves out from libpq's variables `PGPASSWORD`, `PGSSLMODE`, `PGSSLROOTCERT` and
    /// `PGCHANNELBINDING`. For the user `quorate`, the password may also come from `QUORATE_PASSWORD`.
    public static String completed(String jdbcUrl, Map<String, String> environment) {
        try {
            // The driver quotes a URL that it refuses, so it first sees one without a password.
            DriverManager.getDriver(shown(jdbcUrl));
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
        for (Translation translation : ServiceLoader.load(Translation.class)) {
            url = translation.apply(url, environment);
        }
        return url;
    }

    /// A JDBC URL as messages and logs may show it.
    public static String shown(String jdbcUrl) {
        return jdbcUrl.split("\\?", 2)[0];
    }

    @Override
    public String toString() {
        return shown(toJdbc(""));
    }

    private static String with(String url, String name, @Nullable String value) {
        if (value == null
                || value.isEmpty()
                || url.contains("?" + name + "=")
                || url.contains("&" + name + "=")) {
            return url;
        }
        return url
                + (url.contains("?") ? "&" : "?")
                + name
                + "="
                + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /// These characters stand for themselves before the `@`, but not in a query.
    private static String escaped(String userInfo) {
        return userInfo.replace("+", "%2B").replace("&", "%26");
    }
}
