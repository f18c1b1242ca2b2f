package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PGBinaryObject;
import org.postgresql.util.PGobject;

/// `xmin` and `ctid` across sessions and nodes.
@ExtendWith(ClusterExtension.class)
@Scaled
class RowVersionsTest {
    private static final int ROUNDS = Tier.size(5, 100);
    private final TestCluster cluster;

    RowVersionsTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    /// A parameter in binary format, as Npgsql sends it.
    private static final class Binary extends PGobject implements PGBinaryObject {
        private byte[] bytes;

        Binary(String type, ByteBuffer value) {
            setType(type);
            bytes = new byte[value.position()];
            value.get(0, bytes);
        }

        @Override
        public void setByteValue(byte[] value, int offset) {
            bytes = Arrays.copyOfRange(value, offset, value.length);
        }

        @Override
        public int lengthInBytes() {
            return bytes.length;
        }

        @Override
        public void toBytes(byte[] target, int offset) {
            System.arraycopy(bytes, 0, target, offset, bytes.length);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
    void exactlyOneUpdateWinsWithAToken(String isolation) throws Exception {
        try (Connection a = connect(0);
                Connection b = connect(1);
                Connection c = connect(2);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Connection> all = List.of(a, b, c);
            for (Connection each : all) {
                Rows.execute(each, "SET default_transaction_isolation = '" + isolation + "'");
            }
            Rows.execute(
                    a,
                    "CREATE TABLE tokens AS SELECT g AS id, g AS u, g AS n FROM generate_series(1, 300) g",
                    "ALTER TABLE tokens ADD PRIMARY KEY (id), ADD UNIQUE (u)");
            List<String> tokens =
                    new ArrayList<>(Rows.query(a, "SELECT xmin FROM tokens WHERE id = 7"));
            for (int round = 0; round < ROUNDS; round++) {
                String token = tokens.getLast();
                for (Connection each : all) {
                    for (String column : List.of("id", "u", "n")) {
                        assertThat(
                                        Rows.query(
                                                each,
                                                "SELECT xmin FROM tokens WHERE " + column + " = 7"))
                                .containsExactly(token);
                    }
                }
                boolean inBlock = round % 2 == 1;
                List<Future<List<String>>> updates =
                        all.stream()
                                .map(each -> threads.submit(() -> update(each, token, inBlock)))
                                .toList();
                for (Future<List<String>> update : updates) {
                    tokens.addAll(update.get());
                }
                assertThat(tokens).hasSize(round + 2).doesNotHaveDuplicates();
            }
            Rows.execute(a, "DROP TABLE tokens");
        }
    }

    /// The new token, unless the update lost.
    private static List<String> update(Connection connection, String token, boolean inBlock)
            throws SQLException {
        connection.setAutoCommit(!inBlock);
        try (PreparedStatement update =
                connection.prepareStatement(
                        "UPDATE tokens SET n = n WHERE id = 7 AND xmin = ? RETURNING xmin::text")) {
            update.setObject(
                    1, new Binary("xid", ByteBuffer.allocate(4).putInt(Integer.parseInt(token))));
            List<String> next = Rows.all(update.executeQuery());
            connection.setAutoCommit(true);
            return next;
        } catch (SQLException lost) {
            assertThat(lost.getSQLState()).isEqualTo("40001");
            if (inBlock) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
            return List.of();
        }
    }

    @Test
    void aPositionNamesItsRowOnlyInItsSession() throws SQLException {
        try (Connection a = connect(1);
                Connection b = connect(2);
                PreparedStatement find =
                        a.prepareStatement("SELECT n FROM placed WHERE ctid = ?")) {
            Rows.execute(a, "CREATE TABLE placed AS SELECT generate_series(1, 3000) AS n");
            List<String> places = Rows.query(a, "SELECT ctid FROM placed");
            // Scans of other columns replace the regions' cached ones.
            for (int i = 0; i < 4; i++) {
                Rows.query(
                        b,
                        i % 2 == 0
                                ? "SELECT sum(n) FROM placed"
                                : "SELECT count(xmin) FROM placed");
                assertThat(Rows.query(a, "SELECT ctid::text FROM placed")).isEqualTo(places);
            }
            String[] parts = places.get(41).split("[(,)]", -1);
            find.setObject(
                    1,
                    new Binary(
                            "tid",
                            ByteBuffer.allocate(6)
                                    .putInt(Integer.parseUnsignedInt(parts[1]))
                                    .putShort(Short.parseShort(parts[2]))));
            assertThat(Rows.all(find.executeQuery())).containsExactly("42");

            Rows.query(b, "SELECT ctid FROM placed ORDER BY n DESC");
            assertThatThrownBy(() ->
                            Rows.execute(
                                    b, "DELETE FROM placed WHERE ctid = '" + places.get(41) + "'"))
                    .hasMessageContaining("belongs to another session");
            Rows.execute(b, "UPDATE placed SET n = n WHERE n = 42");
            assertThat(Rows.all(find.executeQuery())).isEmpty();
            Rows.execute(a, "DROP TABLE placed");
        }
    }

    private Connection connect(int node) throws SQLException {
        return cluster.connect(
                cluster.url(List.of(cluster.ports().get(node))),
                Map.of("binaryTransferEnable", "27,28"));
    }
}
