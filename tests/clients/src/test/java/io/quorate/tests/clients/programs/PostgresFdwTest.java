package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// PostgreSQL reads and writes Quorate's tables through postgres_fdw, and gets the answers of local tables.
@LongTier
@Timeout(240)
@QuorateTest
class PostgresFdwTest {
    private static final String COLUMNS = "id int, name text, n numeric";
    private static final List<String> TABLES =
            List.of(
                    "by_number (%s, PRIMARY KEY (id))",
                    "by_text (%s, PRIMARY KEY (name, id))",
                    "keyless (%s)",
                    "parted (%s, PRIMARY KEY (id)) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (100); CREATE TABLE high PARTITION OF parted DEFAULT");

    /// `wanted` has each id twice, so that a tid is sent again after its row has changed.
    private static final String STATEMENTS =
            """
            INSERT INTO $ SELECT g, repeat(md5(g::text), 4), g FROM generate_series(1, 250) g
            INSERT INTO $ VALUES (300, 'é', NULL) ON CONFLICT DO NOTHING RETURNING *
            ANALYZE $
            UPDATE $ t SET n = n + 0.5 FROM wanted w WHERE w.id = t.id
            UPDATE $ SET n = -n WHERE id = 5 RETURNING *
            BEGIN; SAVEPOINT s; DELETE FROM $ t USING wanted w WHERE w.id = t.id; ROLLBACK TO s
            UPDATE $ t SET id = t.id + 1000, name = 'moved' FROM wanted w WHERE w.id = t.id + 1
            DELETE FROM $ t USING wanted w WHERE w.id = t.id + 2 RETURNING t.*
            COMMIT
            SELECT count(*), sum(a.n) FROM $ a JOIN $ b USING (id) WHERE a.id > 50
            SELECT t.* FROM $ t JOIN wanted USING (id) WHERE id < 50 FOR UPDATE
            SELECT * FROM $ ORDER BY id DESC LIMIT 3
            SELECT * FROM $
            TRUNCATE $
            """;

    @Test
    void foreignTablesAnswerAsLocalOnes(QuorateCluster cluster) throws Exception {
        PostgresServer server = PostgresServer.start();
        try (server;
                PostgresConnection postgres = server.connect()) {
            AppDatabase app = AppDatabase.create(cluster, "federated");
            try (Connection quorate = app.dataSource(0).getConnection()) {
                for (String table : TABLES) {
                    String create = "CREATE TABLE " + table.formatted(COLUMNS);
                    Rows.execute(quorate, create);
                    run(postgres, create);
                }
            }
            run(
                    postgres,
                    """
                    CREATE EXTENSION postgres_fdw;
                    CREATE SERVER q FOREIGN DATA WRAPPER postgres_fdw
                        OPTIONS (host '127.0.0.1', port '%d', dbname '%2$s', batch_size '50', use_remote_estimate 'off');
                    CREATE USER MAPPING FOR CURRENT_USER SERVER q OPTIONS (user '%2$s', password '%3$s');
                    CREATE SCHEMA remote;
                    IMPORT FOREIGN SCHEMA public FROM SERVER q INTO remote OPTIONS (import_default 'true');
                    CREATE TABLE wanted AS SELECT id FROM generate_series(20, 240, 20) id, generate_series(1, 2);
                    ANALYZE wanted
                    """
                            .formatted(app.ports().get(1), app.name(), AppDatabase.PASSWORD));
            for (String estimates : List.of("off", "on")) {
                run(
                        postgres,
                        "ALTER SERVER q OPTIONS (SET use_remote_estimate '" + estimates + "')");
                for (String table : TABLES) {
                    String name = table.substring(0, table.indexOf(' '));
                    assertThat(answers(postgres, "remote." + name))
                            .as("%s, estimates %s", name, estimates)
                            .isEqualTo(answers(postgres, name));
                }
            }
        }
    }

    private static List<List<String>> answers(PostgresConnection postgres, String table) {
        return STATEMENTS.replace("$", table).lines().map(sql -> run(postgres, sql)).toList();
    }

    private static List<String> run(PostgresConnection postgres, String sql) {
        List<String> lines = postgres.transcribe(sql);
        assertThat(lines).as(sql).noneMatch(line -> line.startsWith("ERROR"));
        return lines.stream().sorted().toList();
    }
}
