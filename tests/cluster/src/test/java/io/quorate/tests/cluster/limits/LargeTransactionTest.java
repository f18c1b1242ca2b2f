package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.largeobject.LargeObject;
import org.postgresql.largeobject.LargeObjectManager;

/// A transaction of twice the heap, on a node process with 512 MiB.
@LongTier
final class LargeTransactionTest {
    private static final int ROWS = 1 << 18;
    private static final int ROW_BYTES = 4 << 10;

    /// The pieces have about the size that libpq and older versions of pgjdbc send, and end inside pages.
    @Test
    void aLargeObjectOfAGibibyteStreamsInAndOut(@TempDir Path data)
            throws SQLException, IOException {
        byte[] piece = new byte[8_000];
        int pieces = Math.ceilDiv(1 << 30, piece.length);
        try (NodeProcesses node = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
                Connection connection = DriverManager.getConnection(node.urls().getFirst())) {
            connection.setNetworkTimeout(Runnable::run, 600_000);
            connection.setAutoCommit(false);
            LargeObjectManager manager = connection.unwrap(PGConnection.class).getLargeObjectAPI();
            long oid = manager.createLO();
            try (LargeObject object = manager.open(oid)) {
                for (int i = 0; i < pieces; i++) {
                    new SplittableRandom(i).nextBytes(piece);
                    object.write(piece);
                }
            }
            connection.commit();
            try (InputStream in = manager.open(oid, LargeObjectManager.READ).getInputStream()) {
                for (int i = 0; i < pieces; i++) {
                    new SplittableRandom(i).nextBytes(piece);
                    assertThat(Arrays.mismatch(in.readNBytes(piece.length), piece)).isNegative();
                }
                assertThat(in.read()).isNegative();
            }
            manager.unlink(oid);
            connection.commit();
            assertThat(node.said(0)).doesNotContain("OutOfMemoryError", "ERROR");
        }
    }

    @Test
    void aGibibyteCommits(@TempDir Path data) throws SQLException {
        try (NodeProcesses node = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
                Connection connection = DriverManager.getConnection(node.urls().getFirst());
                Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, 600_000);
            statement.execute("CREATE TABLE big (id int PRIMARY KEY, body text)");
            connection.setAutoCommit(false);
            statement.execute(
                    "INSERT INTO big SELECT i, repeat(md5(i::text), %d) FROM generate_series(1, %d) i"
                            .formatted(ROW_BYTES / 32, ROWS));
            connection.commit();
            try (ResultSet rows =
                    statement.executeQuery(
                            "SELECT count(*) FROM big WHERE body = repeat(md5(id::text), %d)"
                                    .formatted(ROW_BYTES / 32))) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getInt(1)).isEqualTo(ROWS);
            }
            assertThat(node.directoryOf(0).resolve("temporary")).isEmptyDirectory();
            assertThat(node.said(0)).doesNotContain("OutOfMemoryError", "ERROR");
        }
    }
}
