package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A client in LATIN1, on the leader and on nodes that forward. pgjdbc decodes results in that
/// encoding but always sends UTF-8, so the statements are in ASCII.
@ExtendWith(ClusterExtension.class)
class ClientEncodingsTest {
    private final TestCluster cluster;

    ClientEncodingsTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void everyNodeConvertsAndUndoesWhatItCannotReturn() throws SQLException {
        try (Connection utf8 = cluster.connect()) {
            Rows.execute(utf8, "CREATE TABLE encoded (id int PRIMARY KEY, name text)");
            for (int port : cluster.ports()) {
                try (Connection latin1 = inLatin1(port);
                        PreparedStatement insert =
                                latin1.prepareStatement(
                                        "INSERT INTO encoded VALUES (?, 'Bogot' || chr(225))")) {
                    insert.setInt(1, port);
                    insert.executeUpdate();
                    assertThat(
                                    Rows.query(
                                            latin1,
                                            "SELECT name, pg_client_encoding() FROM encoded WHERE id = "
                                                    + port))
                            .containsExactly("Bogotá|LATIN1");
                    assertThatExceptionOfType(SQLException.class)
                            .isThrownBy(() ->
                                    Rows.query(
                                            latin1,
                                            "INSERT INTO encoded VALUES (0, chr(8364)) RETURNING name"))
                            .extracting(SQLException::getSQLState)
                            .isEqualTo("22P05");
                }
            }
            assertThat(Rows.query(utf8, "SELECT DISTINCT name FROM encoded"))
                    .containsExactly("Bogotá");
            Rows.execute(utf8, "DROP TABLE encoded");
        }
    }

    @Test
    void aSlotGivesNamesAndValuesInTheClientsEncoding() throws SQLException {
        try (Connection latin1 = inLatin1(cluster.ports().getLast())) {
            Rows.execute(
                    latin1,
                    "CREATE TABLE fed (U&\"a\\00f1o\" text, list text[], bytes bytea); CREATE PUBLICATION fed FOR TABLE fed",
                    "SELECT pg_create_logical_replication_slot('encoded', 'pgoutput')",
                    "INSERT INTO fed VALUES (chr(233), ARRAY[chr(224)], '\\xc3a9')");
            String changes =
                    "SELECT string_agg(encode(data, 'hex'), ' ') FROM pg_logical_slot_peek_binary_changes('encoded', NULL, NULL, 'proto_version', '1', 'publication_names', 'fed', 'binary', '%s')";
            assertThat(Rows.query(latin1, changes.formatted(false)).getFirst())
                    .contains("61f16f00", "7400000001e9", "74000000037be07d");
            assertThat(Rows.query(latin1, changes.formatted(true)).getFirst())
                    .contains("61f16f00", "6200000001e9", "00000001e06200000002c3a9");
            Rows.execute(
                    latin1,
                    "SELECT pg_drop_replication_slot('encoded')",
                    "DROP PUBLICATION fed; DROP TABLE fed");
        }
    }

    private Connection inLatin1(int port) throws SQLException {
        Connection connection =
                cluster.connect(cluster.url(List.of(port)), Map.of("allowEncodingChanges", "true"));
        Rows.execute(connection, "SET client_encoding = 'LATIN1'");
        return connection;
    }
}
