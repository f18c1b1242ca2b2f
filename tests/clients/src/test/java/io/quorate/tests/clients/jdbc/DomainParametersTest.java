package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.util.PGobject;

/// Parameters that the protocol declares with a domain, or that have one in a field.
@ExtendWith(ClusterExtension.class)
class DomainParametersTest {
    @Test
    void aParameterKeepsItsDomain(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    """
                    CREATE SCHEMA parameters;
                    SET search_path = parameters;
                    CREATE DOMAIN above_zero AS int CHECK (VALUE > 0);
                    CREATE DOMAIN tenths AS numeric(3, 1);
                    CREATE DOMAIN german AS text COLLATE "de-x-icu";
                    CREATE TYPE counted AS (n above_zero);
                    CREATE TABLE plain (n int PRIMARY KEY);
                    CREATE FUNCTION n_of(counted) RETURNS int RETURN ($1).n
                    """);
            try {
                assertThat(answer(connection, "SELECT pg_typeof(?)", "above_zero", "1"))
                        .isEqualTo("above_zero");
                assertThat(answer(connection, "SELECT ? + 0", "tenths", "1.26")).isEqualTo("1.3");
                assertThat(answer(connection, "SELECT ? < 'B'", "german", "a")).isEqualTo("t");
                assertThat(answer(connection, "SELECT n FROM plain WHERE n = ?", "above_zero", "0"))
                        .isEqualTo("23514");
                assertThat(answer(connection, "EXPLAIN SELECT ?", "above_zero", "0"))
                        .isEqualTo("23514");
                assertThat(answer(connection, "SELECT ?", "_above_zero", "{1,0}"))
                        .isEqualTo("23514");
                assertThat(answer(connection, "SELECT ?", "counted", "(0)")).isEqualTo("23514");
                assertThat(answer(connection, "SELECT n_of(?)", "unknown", "(0)"))
                        .isEqualTo("23514");
                assertThat(answer(connection, "SELECT n_of(?)", "unknown", "(2)")).isEqualTo("2");
                batchStopsAtARefusedValue(connection);
            } finally {
                Rows.execute(connection, "DROP SCHEMA parameters CASCADE");
            }
        }
    }

    private static void batchStopsAtARefusedValue(Connection connection) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO plain VALUES (?)")) {
            for (int n = 9; n >= 0; n--) {
                insert.setObject(1, valueOf("above_zero", Integer.toString(n)));
                insert.addBatch();
            }
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(insert::executeBatch)
                    .extracting(SQLException::getSQLState)
                    .isEqualTo("23514");
            insert.setObject(1, valueOf("above_zero", "5"));
            insert.execute();
        }
        assertThat(Rows.query(connection, "TABLE plain")).containsExactly("5");
    }

    /// The first value, or the SQLSTATE.
    private static String answer(Connection connection, String sql, String type, String value) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setObject(1, valueOf(type, value));
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getString(1) : "no row";
            }
        } catch (SQLException error) {
            return error.getSQLState();
        }
    }

    private static PGobject valueOf(String type, String text) throws SQLException {
        PGobject value = new PGobject();
        value.setType(type);
        value.setValue(text);
        return value;
    }
}
