package io.quorate.server.cli;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/// How the commands that manage a running cluster reach it.
final class ClusterOptions {
    private static final Pattern LIBPQ =
            Pattern.compile("postgres(?:ql)?://(?:([^@/?]+)@)?([^/?]+)(?:/([^?]*))?(\\?.*)?");
    private static final String DEFAULT_NAME = "quorate";

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "any nodes, as a postgresql:// or JDBC URL (default: ${DEFAULT-VALUE})",
            defaultValue = "postgresql://127.0.0.1:5433")
    private String url = "";

    Connection connect() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", DEFAULT_NAME);
        properties.setProperty("connectTimeout", "5");
        properties.setProperty("socketTimeout", "60");
        if (url.startsWith("jdbc:postgresql:")) {
            return DriverManager.getConnection(url, properties);
        }
        Matcher parts = LIBPQ.matcher(url);
        if (!parts.matches()) {
            throw new IllegalStateException(
                    "--url is postgresql://host:port or jdbc:postgresql://host:port/quorate, not \""
                            + url
                            + "\"");
        }
        properties.setProperty("user", Objects.requireNonNullElse(parts.group(1), DEFAULT_NAME));
        String database =
                parts.group(3) == null || parts.group(3).isEmpty() ? DEFAULT_NAME : parts.group(3);
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/%s%s"
                        .formatted(
                                parts.group(2),
                                database,
                                Objects.requireNonNullElse(parts.group(4), "")),
                properties);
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
