package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database from PostgreSQL 18 goes on reporting that version.
@LongTier
final class NewerSourceTest {
    @Test
    void theTargetKeepsTheVersionAndTheNamesOfConstraints(
            @TempDir Path postgres, @TempDir Path data) throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres, 18);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 1, data, null)) {
            String from = source.url("shop");
            String to = nodes.urls().getFirst().replace("/quorate?", "/shop?");
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(
                    from,
                    "SET track_counts = off; CREATE TABLE t (id serial PRIMARY KEY, n int CONSTRAINT has_n NOT NULL); INSERT INTO t (n) VALUES (10)");
            Subprocess.run(0, source.migrate("postgres", "shop", nodes, "start"));
            // The servers print this view differently, so the comparison needs a staging database.
            for (String side : List.of(from, to)) {
                Sql.execute(
                        side, "CREATE VIEW v AS SELECT n FROM t; ALTER VIEW v OWNER TO postgres");
            }
            assertThat(Subprocess.run(0, source.migrate("postgres", "shop", nodes, "verify")))
                    .contains("staging database");
            Subprocess.run(0, source.migrate("postgres", "shop", nodes, "finish", "--reverse"));
            assertThat(Sql.longs(to, "SHOW server_version_num")).containsExactly(180_000L);
            assertThat(Sql.longs(to, "SELECT conkey[1] FROM pg_constraint WHERE conname = 'has_n'"))
                    .containsExactly(2L);
        }
    }
}
