package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Functions and procedures through pgjdbc.
@ExtendWith(ClusterExtension.class)
class CallableTest {
    @Test
    void routinesAreCalledAndDescribed(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE SCHEMA callable",
                    "CREATE FUNCTION callable.halves(n int, OUT low int, OUT high int) LANGUAGE sql AS 'SELECT n / 2, n - n / 2'",
                    "CREATE PROCEDURE callable.twice(n int, OUT doubled bigint) LANGUAGE sql AS 'SELECT 2 * n'");
            try (CallableStatement call =
                    connection.prepareCall("{call callable.halves(?, ?, ?)}")) {
                call.setInt(1, 7);
                call.registerOutParameter(2, Types.INTEGER);
                call.registerOutParameter(3, Types.INTEGER);
                call.execute();
                assertThat(call.getInt(2) + " " + call.getInt(3)).isEqualTo("3 4");
            }
            try (CallableStatement call = connection.prepareCall("{? = call upper(?)}")) {
                call.registerOutParameter(1, Types.VARCHAR);
                call.setString(2, "built-in");
                call.execute();
                assertThat(call.getString(1)).isEqualTo("BUILT-IN");
            }
            try (CallableStatement call = connection.prepareCall("CALL callable.twice(?, ?)")) {
                // From the fifth run on, the driver keeps the statement on the server.
                for (int n = 0; n < 7; n++) {
                    call.setInt(1, n);
                    call.registerOutParameter(2, Types.BIGINT);
                    call.execute();
                    assertThat(call.getLong(2)).isEqualTo(2L * n);
                }
            }
            try (PreparedStatement call =
                    connection.prepareStatement("CALL callable.twice(?, NULL)")) {
                assertThat(call.getParameterMetaData().getParameterTypeName(1)).isEqualTo("int4");
            }
            assertThat(
                            Rows.columns(
                                    connection.getMetaData().getFunctions(null, "callable", "%"),
                                    "FUNCTION_NAME"))
                    .containsExactly("halves");
            assertThat(
                            Rows.columns(
                                    connection
                                            .getMetaData()
                                            .getProcedureColumns(null, "callable", "twice", "%"),
                                    "COLUMN_NAME"))
                    .contains("n", "doubled");
            Rows.execute(connection, "DROP SCHEMA callable CASCADE");
        }
    }
}
