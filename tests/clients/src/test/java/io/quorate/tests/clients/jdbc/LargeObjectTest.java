package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.largeobject.LargeObject;
import org.postgresql.largeobject.LargeObjectManager;

@ExtendWith(ClusterExtension.class)
@Scaled
class LargeObjectTest {
    @Test
    void randomCallsAgreeWithAnArray(TestCluster cluster) throws SQLException {
        Random random = new Random(Seeds.single(1));
        try (Connection connection = cluster.connect()) {
            connection.setAutoCommit(false);
            LargeObjectManager manager = connection.unwrap(PGConnection.class).getLargeObjectAPI();
            long oid = manager.createLO();
            byte[] model = {};
            for (int round = 0; round < 10; round++) {
                try (LargeObject object = manager.open(oid)) {
                    for (int step = 0; step < 10; step++) {
                        model = step(object, model, random);
                    }
                }
                connection.commit();
            }
            manager.unlink(oid);
            connection.commit();
            assertThat(
                            Rows.query(
                                    connection,
                                    "SELECT pageno FROM pg_largeobject WHERE loid = " + oid))
                    .isEmpty();
        }
    }

    private static byte[] step(LargeObject object, byte[] before, Random random)
            throws SQLException {
        int position = nearPageBorder(random, 20);
        byte[] after;
        if (random.nextInt(3) == 0) {
            object.truncate(position);
            after = Arrays.copyOf(before, position);
        } else {
            byte[] bytes = new byte[1 + nearPageBorder(random, 5)];
            random.nextBytes(bytes);
            object.seek(position);
            object.write(bytes);
            after = Arrays.copyOf(before, Math.max(before.length, position + bytes.length));
            System.arraycopy(bytes, 0, after, position, bytes.length);
        }
        assertThat(object.size()).isEqualTo(after.length);
        int from = nearPageBorder(random, 15);
        int length = nearPageBorder(random, 20);
        object.seek(from);
        assertThat(object.read(length))
                .isEqualTo(
                        Arrays.copyOfRange(
                                after,
                                Math.min(from, after.length),
                                Math.min(from + length, after.length)));
        return after;
    }

    private static int nearPageBorder(Random random, int kibibytesMax) {
        return Math.max(0, 1_024 * random.nextInt(kibibytesMax) + random.nextInt(-1, 2));
    }

    /// Two of the nodes do not lead the table, and forward its statements.
    @Test
    void batchesAndTriggersRunOnceOnEveryNode(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE scanned (id int PRIMARY KEY, body oid)",
                    "CREATE FUNCTION unlink_scan() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM lo_unlink(old.body); RETURN old; END'",
                    "CREATE TRIGGER unlinks AFTER DELETE ON scanned FOR EACH ROW EXECUTE FUNCTION unlink_scan()");
        }
        String count = "SELECT count(*) FROM pg_largeobject WHERE data = 'scan'";
        for (int port : cluster.ports()) {
            try (Connection connection = cluster.connect(cluster.url(List.of(port)), Map.of());
                    PreparedStatement insert =
                            connection.prepareStatement(
                                    "INSERT INTO scanned VALUES (?, lo_from_bytea(0, 'scan'))")) {
                for (int id = 0; id < 20; id++) {
                    insert.setInt(1, id);
                    insert.addBatch();
                }
                insert.executeBatch();
                assertThat(Rows.query(connection, count)).containsExactly("20");
                for (int id = 0; id < 20; id++) {
                    Rows.execute(connection, "DELETE FROM scanned WHERE id = " + id);
                }
                assertThat(Rows.query(connection, count)).containsExactly("0");
            }
        }
    }

    @Test
    void thePastDoesNotUndoARevoke(TestCluster cluster) throws SQLException {
        try (Connection owner = cluster.connect();
                Connection holder = cluster.connect();
                Connection reader = cluster.connect()) {
            Rows.execute(
                    owner,
                    "CREATE ROLE scan_reader",
                    "SELECT lo_from_bytea(77, 'a')",
                    "GRANT SELECT ON LARGE OBJECT 77 TO scan_reader");
            Rows.execute(holder, "BEGIN ISOLATION LEVEL REPEATABLE READ");
            String snapshot = Rows.query(holder, "SELECT pg_export_snapshot()").getFirst();
            Rows.execute(owner, "SELECT lo_put(77, 0, 'b')");
            Rows.execute(
                    reader,
                    "SET ROLE scan_reader",
                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "SET TRANSACTION SNAPSHOT '" + snapshot + "'");
            assertThat(Rows.query(reader, "SELECT encode(lo_get(77), 'escape')"))
                    .containsExactly("a");
            Rows.execute(owner, "REVOKE SELECT ON LARGE OBJECT 77 FROM scan_reader");
            assertThatThrownBy(() -> Rows.query(reader, "SELECT lo_get(77)"))
                    .hasMessageContaining("permission denied for large object 77");
        }
    }
}
