package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database with pgvector moves in from PostgreSQL 18, and goes back by a dump and a subscription.
@LongTier
final class VectorMigrationTest {
    private static final String LIBRARY =
            """
            CREATE SCHEMA ext;
            CREATE EXTENSION vector SCHEMA ext;
            ALTER DATABASE library SET hnsw.ef_search = 100;
            SET search_path = public, ext;
            CREATE TABLE passage (id int PRIMARY KEY, v vector(3) DEFAULT '[1,1,1]' CHECK (vector_norm(v) > 0), h halfvec(3),
                parts vector(2)[] DEFAULT '{"[1,-0]"}', wide vector(1536));
            INSERT INTO passage SELECT i, ARRAY[sin(i), cos(3 * i), i / 99.0], ARRAY[sin(i), 1e-7, i] FROM generate_series(1, 300) i;
            UPDATE passage SET wide = ARRAY(SELECT sin(i * id) * 10 ^ (i % 70 - 40) FROM generate_series(1, 1536) i) WHERE id < 4;
            CREATE INDEX ON passage USING hnsw (v vector_cosine_ops) WITH (m = 8, ef_construction = 32);
            CREATE INDEX ON passage USING hnsw ((binary_quantize(h)::bit(3)) bit_hamming_ops) WHERE id > 9;
            CREATE INDEX ON passage USING ivfflat ((v::halfvec(3)) halfvec_l2_ops) WITH (lists = 2);
            CREATE VIEW centre AS SELECT avg(v)::halfvec(3) AS mean FROM passage WHERE v BETWEEN '[0]' AND '[1]';
            CREATE FUNCTION nearest(q vector) RETURNS int RETURN (SELECT id FROM passage ORDER BY v <=> q LIMIT 1)
            """;

    /// The update leaves `wide` out of the stream, because PostgreSQL stores it apart from the row.
    private static final String CHANGES =
            "UPDATE passage SET v = '[0,0,-1]' WHERE id = 1; DELETE FROM passage WHERE id = 2; INSERT INTO passage VALUES (0)";

    private static final String CHECKSUMS =
            """
            SELECT ('x' || left(md5(line), 15))::bit(60)::int8 FROM (
                SELECT concat(id, v, h, parts, ext.vector_send(wide)) FROM passage
                UNION ALL SELECT mean::text FROM centre
                UNION ALL SELECT indexdef FROM pg_indexes WHERE tablename = 'passage') lines (line)
            ORDER BY 1
            """;

    /// Statistics that arrive late would look like a running application.
    private static final String UNCOUNTED = "SET track_counts = off; ";

    @Test
    void vectorsAndTheirIndexesMoveInAndOut(@TempDir Path postgres, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 1, data, null)) {
            String from = source.url("library");
            String to = nodes.urls().getFirst().replace("/quorate?", "/library?");
            Sql.execute(source.url("postgres"), "CREATE DATABASE library");
            Sql.execute(from, UNCOUNTED + LIBRARY);

            Subprocess.run(0, source.migrate("postgres", "library", nodes, "start"));
            Sql.execute(from, UNCOUNTED + CHANGES);
            Subprocess.run(0, source.migrate("postgres", "library", nodes, "finish"));
            assertThat(Sql.longs(to, CHECKSUMS)).hasSize(305).isEqualTo(Sql.longs(from, CHECKSUMS));
            assertThat(Sql.longs(to, "SELECT nearest('[0,0.1,-5]')")).containsExactly(1L);
            assertThat(Sql.longs(to, "SHOW hnsw.ef_search")).containsExactly(100L);

            goBack(source, to, postgres.resolve("dump"));
        }
    }

    private static void goBack(SourceServer source, String to, Path dump)
            throws IOException, SQLException {
        String quorate =
                "postgresql://quorate@" + ConnectionUrl.parse(to).hosts().getFirst() + "/library";
        String back = source.url("back");
        Sql.execute(source.url("postgres"), "CREATE DATABASE back");
        Subprocess.run(0, source.client("pg_dump", "-Fc", "--file=" + dump, "--dbname=" + quorate));
        Subprocess.run(
                0, source.client("pg_restore", "--no-owner", "--dbname=back", dump.toString()));
        assertThat(Sql.longs(back, CHECKSUMS)).isEqualTo(Sql.longs(to, CHECKSUMS));

        Sql.execute(to, "CREATE PUBLICATION passages FOR TABLE passage");
        Sql.execute(
                back,
                "CREATE SUBSCRIPTION passages CONNECTION '"
                        + quorate
                        + "' PUBLICATION passages WITH (copy_data = false, binary)");
        Sql.execute(to, "UPDATE passage SET h = '[0.1,2,3]' WHERE id = 3");
        List<Long> expected = Sql.longs(to, CHECKSUMS);
        Await.until(
                "the update reaches PostgreSQL", () -> Sql.longs(back, CHECKSUMS).equals(expected));
    }
}
