package io.quorate.server.cli.admin;

import io.quorate.server.security.ClientTlsFactory;
import io.quorate.server.security.NodeCertificates;
import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.DrainWire;
import io.quorate.tools.CommandSessions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import picocli.CommandLine.Option;

/// How the commands that manage a running cluster reach it.
public final class ClusterOptions {
    @Option(
            names = "--url",
            paramLabel = "URL",
            description =
                    "any nodes, as a postgresql:// or JDBC URL; PGPASSWORD, PGSSLMODE and PGSSLROOTCERT apply (default: ${DEFAULT-VALUE})",
            defaultValue = "postgresql://127.0.0.1:5433")
    private String url = "";

    Connection connect() throws SQLException {
        return connect("");
    }

    /// Connects with the node's certificate in a directory, unless the URL names a certificate.
    Connection connectAsNode(Path certificates) throws SQLException {
        return connect(
                url.contains("sslcert=")
                        ? ""
                        : "%s=true&sslcert=%s&sslkey=%s"
                                .formatted(
                                        ClientTlsFactory.NODE_KEY,
                                        encoded(
                                                certificates.resolve(
                                                        NodeCertificates.CERTIFICATE_FILE)),
                                        encoded(certificates.resolve(NodeCertificates.KEY_FILE))));
    }

    private static String encoded(Path file) {
        return URLEncoder.encode(file.toString(), StandardCharsets.UTF_8);
    }

    /// @param parameters to add to the URL's own; may be empty
    private Connection connect(String parameters) throws SQLException {
        Properties properties = properties(DrainWire.ADMIN_APPLICATION);
        properties.setProperty("socketTimeout", "60");
        String completed = completed(url, parameters);
        return CommandSessions.open(
                () -> open(completed, properties),
                Connections.optionsOf(completed).options().getOrDefault("options", ""));
    }

    /// The URL as it was given. It may hold a password.
    public String url() {
        return url;
    }

    /// Opens a session for the user's own SQL, so it keeps the default settings of its role.
    ///
    /// @param password applies if neither the URL nor the environment has one; may be empty
    public static Connection connectForUser(String url, String password) throws SQLException {
        Properties properties = properties("quorate sql");
        properties.setProperty("tcpKeepAlive", "true");
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
        }
        return open(completed(url, ""), properties);
    }

    private static Properties properties(String application) {
        Properties properties = new Properties();
        properties.setProperty("user", ConnectionUrl.DEFAULT_NAME);
        properties.setProperty("ApplicationName", application);
        // Otherwise the driver may send the name only after the login.
        properties.setProperty("assumeMinServerVersion", "15");
        properties.setProperty("connectTimeout", "5");
        return properties;
    }

    private static String completed(String url, String parameters) {
        // The driver has a form without a host, too.
        String jdbc =
                url.matches("jdbc:postgresql:(?!//).*")
                        ? url
                        : ConnectionUrl.parse(url).toJdbc(ConnectionUrl.DEFAULT_NAME);
        if (!parameters.isEmpty()) {
            jdbc += (jdbc.contains("?") ? "&" : "?") + parameters;
        }
        return ConnectionUrl.completed(jdbc, System.getenv());
    }

    private static Connection open(String url, Properties properties) throws SQLException {
        try {
            return Connections.open(url, properties);
        } catch (SQLException failure) {
            throw Connections.explained(failure, url);
        }
    }

    /// For a command that spreads its work over the nodes. Each URL holds the password.
    public List<String> urlOfEachNode() {
        return ConnectionUrl.parse(url).jdbcOfEachHost("");
    }

    /// The rows of SHOW NODES, each by column name; NULL is the empty string.
    static List<Map<String, String>> nodes(Connection connection) throws SQLException {
        List<Map<String, String>> nodes = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW NODES")) {
            while (rows.next()) {
                Map<String, String> node = new LinkedHashMap<>();
                for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
                    node.put(
                            rows.getMetaData().getColumnName(column),
                            Objects.requireNonNullElse(rows.getString(column), ""));
                }
                nodes.add(node);
            }
        }
        return nodes;
    }
}
