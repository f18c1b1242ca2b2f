package io.quorate.sql.internal.replication;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/// Translates a connection string for the JDBC driver. Only the listed options become properties, since others load classes or
/// write files.
public final class DriverOptions {
    /// The driver ignores this property. Its own `targetServerType` takes a read-only session for a standby.
    public static final String SESSION_ATTRIBUTES = "target_session_attrs";

    private static final Map<String, String> PROPERTIES =
            Map.ofEntries(
                    Map.entry(SESSION_ATTRIBUTES, SESSION_ATTRIBUTES),
                    Map.entry("user", "user"),
                    Map.entry("password", "password"),
                    Map.entry("options", "options"),
                    Map.entry("application_name", "ApplicationName"),
                    Map.entry("connect_timeout", "connectTimeout"),
                    Map.entry("channel_binding", "channelBinding"),
                    Map.entry("require_auth", "requireAuth"),
                    Map.entry("sslnegotiation", "sslNegotiation"),
                    Map.entry("sslmode", "sslmode"),
                    Map.entry("sslrootcert", "sslrootcert"),
                    Map.entry("sslcert", "sslcert"),
                    Map.entry("sslkey", "sslkey"),
                    Map.entry("sslpassword", "sslpassword"));

    private DriverOptions() {}

    public static String url(ConnectionString target) {
        String database =
                target.options().getOrDefault("dbname", properties(target).getProperty("user"));
        return "jdbc:postgresql://"
                + String.join(",", target.addresses())
                + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    public static Properties properties(ConnectionString target) {
        Map<String, String> options = target.options();
        Properties properties = new Properties();
        properties.setProperty("user", System.getProperty("user.name"));
        PROPERTIES.forEach((option, property) -> {
            if (options.containsKey(option)) {
                properties.setProperty(property, options.get(option));
            }
        });
        properties.setProperty(
                "loadBalanceHosts",
                String.valueOf("random".equals(options.get("load_balance_hosts"))));
        properties.setProperty(
                "tcpKeepAlive", String.valueOf(!"0".equals(options.get("keepalives"))));
        properties.setProperty("gssEncMode", "disable");
        return properties;
    }

    /// The options of libpq that correspond to properties of the driver.
    public static Map<String, String> optionsOf(Properties properties) {
        Map<String, String> options = new TreeMap<>();
        PROPERTIES.forEach((option, property) -> {
            if (properties.getProperty(property) != null) {
                options.put(option, properties.getProperty(property));
            }
        });
        return options;
    }
}
