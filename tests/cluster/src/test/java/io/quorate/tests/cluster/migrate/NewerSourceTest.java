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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A database from a PostgreSQL after 15 reports version 18.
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

    @ParameterizedTest
    @CsvSource({"17, 150000", "18, 180000"})
    void aSourceOf17MayRenameItsColumns(
            int dumpMajor, long reported, @TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres, 17);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 1, data, null)) {
            source.dumpWith(dumpMajor);
            String from = source.url("shop");
            String to = nodes.urls().getFirst().replace("/quorate?", "/shop?");
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(
                    from,
                    """
                    CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, m int) PARTITION BY LIST (id);
                    CREATE TABLE rest PARTITION OF t (m NOT NULL) DEFAULT;
                    CREATE TABLE parent (id int PRIMARY KEY, n int); CREATE TABLE child (PRIMARY KEY (id)) INHERITS (parent);
                    ALTER TABLE child ALTER n SET NOT NULL; INSERT INTO t VALUES (1, 2, 3)
                    """);
            Subprocess.run(0, source.migrate("postgres", "shop", nodes, "start"));
            assertThat(Sql.longs(to, "SHOW server_version_num")).containsExactly(reported);
            assertThat(Sql.longs(to, "SHOW postgres_values")).containsExactly(17L);
            for (String side : List.of(from, to)) {
                Sql.execute(
                        side,
                        "ALTER TABLE t RENAME n TO amount; ALTER TABLE parent RENAME n TO amount");
            }
            Subprocess.run(0, source.migrate("postgres", "shop", nodes, "verify"));
            Sql.execute(from, "ALTER TABLE t ALTER amount DROP NOT NULL");
            assertThat(Subprocess.run(1, source.migrate("postgres", "shop", nodes, "verify")))
                    .contains("amount integer");
        }
    }
}
