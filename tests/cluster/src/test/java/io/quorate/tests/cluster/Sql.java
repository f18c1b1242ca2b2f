package io.quorate.tests.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// One statement on one node, over a connection of its own.
public final class Sql {
    private Sql() {}

    public static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /// The first column of all rows.
    public static List<Long> longs(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<Long> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getLong(1));
            }
            return values;
        }
    }

    /// In how many groups the node that answers has a vote.
    public static long votes(String url) throws SQLException {
        return longs(
                        url,
                        "SELECT value FROM quorate_internal.metrics"
                                + " WHERE name = 'quorate_raftstore_voting_replicas_count'")
                .getFirst();
    }
}
