package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The short form of [LiveMigrationTest]: the commands move a database from PostgreSQL 15 to one node process.
final class ShortMigrationTest {
    @Test
    void copiedAndStreamedRowsArriveWithTheirSequence(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres, 15);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 1, data, null)) {
            String from = source.url("shop");
            String to = nodes.urls().getFirst().replace("/quorate?", "/shop?");
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            // Statistics that arrive late would look like a running application.
            Sql.execute(
                    from,
                    "SET track_counts = off; CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) VALUES (10), (20), (30)");

            assertThat(Subprocess.run(0, source.migrate("postgres", "shop", nodes, "start")))
                    .doesNotContain("only the target has this role");
            Subprocess.run(0, source.migrate("postgres", "shop", nodes, "verify"));
            Sql.execute(
                    from,
                    "SET track_counts = off; DELETE FROM t WHERE id = 1; UPDATE t SET n = 21 WHERE id = 2; INSERT INTO t (n) VALUES (40)");
            assertThat(
                            Subprocess.run(
                                    0,
                                    source.migrate(
                                            "postgres", "shop", nodes, "finish", "--reverse")))
                    .contains("public.t is equal, 2 changed rows");

            assertThat(Sql.longs(to, "SELECT n FROM t ORDER BY id")).containsExactly(21L, 30L, 40L);
            assertThat(Sql.longs(to, "INSERT INTO t (n) VALUES (50) RETURNING id"))
                    .containsExactly(5L);
            assertThat(Sql.longs(from, "SELECT 1 FROM pg_replication_slots")).isEmpty();
            assertThatThrownBy(() -> Sql.execute(from, "BEGIN READ WRITE; DELETE FROM t; COMMIT"))
                    .hasMessageContaining("read-only");
            assertThat(
                            Sql.longs(
                                    to,
                                    "SELECT 1 FROM pg_db_role_setting WHERE 'TimeZone=Asia/Tokyo' = ANY (setconfig)"))
                    .hasSize(1);
            Await.until(
                    "the source follows",
                    () -> !Sql.longs(from, "SELECT 1 FROM t WHERE n = 50").isEmpty());
        }
    }
}
