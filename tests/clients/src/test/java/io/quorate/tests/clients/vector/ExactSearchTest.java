package io.quorate.tests.clients.vector;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.tests.clients.Rows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Vectors without an index, on three nodes and through JDBC.
@QuorateTest
final class ExactSearchTest {
    private static final int ROWS = 3_000;

    @BeforeAll
    static void fill(QuorateCluster cluster) throws SQLException {
        try (Connection connection = cluster.dataSource().getConnection()) {
            execute(
                    connection,
                    "CREATE EXTENSION vector",
                    "CREATE TABLE item (id int PRIMARY KEY, gone int, v vector(3))",
                    "ALTER TABLE item DROP gone",
                    "ALTER TABLE item SPLIT AT (1000), (2000)",
                    "INSERT INTO item SELECT i, ARRAY[sin(i), cos(3 * i), sin(7 * i)] FROM generate_series(3, "
                            + ROWS
                            + ") i",
                    "INSERT INTO item VALUES (1, NULL), (2, '[0,0,0]')",
                    "CREATE TABLE parted (LIKE item) PARTITION BY RANGE (id)",
                    "CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (1500)",
                    "CREATE TABLE high PARTITION OF parted DEFAULT",
                    "INSERT INTO parted TABLE item",
                    "ANALYZE");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id FROM item ORDER BY v <-> ?::vector",
                "SELECT *, v <=> ?::vector AS distance FROM item WHERE id % 3 = 1 ORDER BY distance",
                "SELECT id FROM item ORDER BY 1 - (v <=> ?::vector) DESC",
                "SELECT id FROM item WHERE id > 700 ORDER BY v::halfvec(3) <#> ?::halfvec, id",
                "SELECT id FROM item ORDER BY binary_quantize(v)::bit(3) <~> binary_quantize(?::vector), id DESC",
                "SELECT id FROM parted ORDER BY v <+> ?::vector"
            })
    void regionsSendOnlyTheirNearestRows(String all, QuorateCluster cluster) throws SQLException {
        try (Connection connection = cluster.dataSource().getConnection()) {
            String some = all + " LIMIT 4 OFFSET 1";
            assertThat(search(connection, some)).isEqualTo(search(connection, all).subList(1, 5));

            String plan = String.join("\n", search(connection, "EXPLAIN ANALYZE " + some));
            int sent =
                    Pattern.compile("Gather .*actual.* rows=(\\d+)")
                            .matcher(plan)
                            .results()
                            .mapToInt(found -> Integer.parseInt(found.group(1)))
                            .sum();
            assertThat(sent).as(plan).isBetween(5, 15);
        }
    }

    @Test
    void aTransactionFindsItsOwnRows(QuorateCluster cluster) throws SQLException {
        try (Connection connection = cluster.dataSource().getConnection()) {
            String nearest = "SELECT id FROM item ORDER BY v <-> ?::vector LIMIT 2";
            List<String> before = search(connection, nearest);
            execute(
                    connection,
                    "BEGIN",
                    "DELETE FROM item WHERE id = " + before.getFirst(),
                    "INSERT INTO item VALUES (0, '[0.5,-0.25,1]')");
            assertThat(search(connection, nearest)).containsExactly("0", before.getLast());
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void anErrorInARegionReachesTheClient(QuorateCluster cluster) throws SQLException {
        try (Connection connection = cluster.dataSource().getConnection()) {
            assertThatThrownBy(() ->
                            query(connection, "SELECT id FROM item ORDER BY v <-> '[1]' LIMIT 1"))
                    .hasMessageContaining("different vector dimensions 3 and 1");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "vector(2); 000200003f800000c0000000; [1,-2]",
                "halfvec(2); 000200003c00c000; [1,-2]",
                "vector(2); 000100003f800000; expected 2 dimensions, not 1",
                "vector; 000100007fc00000; NaN not allowed in vector",
                "halfvec; 000100007c00; infinite value not allowed in halfvec",
                "vector; 000100013f800000; expected unused to be 0, not 1",
                "vector; ffff0000; vector must have at least 1 dimension",
                "vector; 000200003f800000; incorrect binary data format"
            })
    void binaryCopyChecksItsValues(String type, String hex, String expected, QuorateCluster cluster)
            throws SQLException, IOException {
        try (Connection connection = cluster.dataSource().getConnection()) {
            CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            copy.copyOut(
                    "COPY (SELECT decode('" + hex + "', 'hex')) TO STDOUT (FORMAT binary)", file);
            execute(connection, "CREATE TEMPORARY TABLE received (v " + type + ")");

            Throwable failure =
                    catchThrowable(() ->
                            copy.copyIn(
                                    "COPY received FROM STDIN (FORMAT binary)",
                                    new ByteArrayInputStream(file.toByteArray())));
            assertThat(
                            failure == null
                                    ? query(connection, "TABLE received").getFirst()
                                    : failure.getMessage())
                    .contains(expected);
        }
    }

    private static List<String> search(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, "[0.5,-0.25,1]");
            return Rows.all(statement.executeQuery());
        }
    }
}
