package io.quorate.tests.cluster.soak;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Sql;
import io.quorate.tools.tpcc.Conditions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// Checks of the stored data, which also hold under load.
final class Audit {
    private Audit() {}

    static void assertConditions(String url) throws SQLException {
        StringWriter out = new StringWriter();
        assertThat(Conditions.check(url, new PrintWriter(out))).as("%s", out).isTrue();
    }

    static void checkTables(String url) throws SQLException {
        Sql.execute(
                url,
                "ADMIN CHECK TABLE "
                        + Orders.TABLES.stream().map(Orders.Table::name).collect(joining(", ")));
    }

    /// The result for each region.
    static List<String> compareReplicas(String url) throws SQLException {
        List<String> results = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("ADMIN CHECK REPLICAS")) {
            while (rows.next()) {
                results.add(rows.getString("result"));
            }
        }
        return results;
    }
}
