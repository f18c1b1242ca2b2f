package io.quorate.tools;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.ssl.DefaultJavaSSLFactory;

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

    /// The option in which [#completed] keeps an `sslmode=require` that it has made stricter.
    public static final String GIVEN_SSL_MODE = "givenSslMode";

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
        return hosts.stream()
                .map(host -> new ConnectionUrl(List.of(host), user, database, options))
                .toList();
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
        return withVerification(with(url, "channelBinding", environment.get("PGCHANNELBINDING")));
    }

    /// Makes the driver verify the server where `sslrootcert` makes libpq do so. The driver takes the
    /// last value of a repeated option.
    private static String withVerification(String url) {
        Properties options =
                Objects.requireNonNullElseGet(Driver.parseURL(url, null), Properties::new);
        String mode = options.getProperty("sslmode", "prefer");
        String roots = options.getProperty("sslrootcert", "");
        if (roots.equals("system") && !mode.equalsIgnoreCase("disable")) {
            return with(url, "sslfactory", DefaultJavaSSLFactory.class.getName())
                    + "&sslmode=verify-full";
        }
        if (mode.equalsIgnoreCase("require") && !roots.isEmpty() && Files.exists(Path.of(roots))) {
            return with(url, GIVEN_SSL_MODE, "require") + "&sslmode=verify-ca";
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
