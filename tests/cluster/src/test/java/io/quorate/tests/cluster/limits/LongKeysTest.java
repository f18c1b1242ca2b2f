package io.quorate.tests.cluster.limits;

import static io.quorate.region.internal.SizeLimits.BOUNDARY_BYTES_MAX;
import static io.quorate.region.internal.SizeLimits.KEY_BYTES_MAX;
import static io.quorate.region.internal.SizeLimits.ROW_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.GrowingCluster;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Takes keys near their limits through writes, builds and backups, on three processes with heaps of
/// 1 GiB. What is admitted gets through every carrier, all else fails with 54000, and no node ends.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
final class LongKeysTest {
    private static final String TOO_LARGE = "54000";
    private static final String DONE = "00000";

    /// The longest text whose key fits, with room for the other parts of an entry. A key has nine
    /// bytes for every eight of a text.
    private static final int KEY_TEXT_MAX = KEY_BYTES_MAX / 9 * 8 - 100;

    /// Each makes the column `body` of table `t` part of a key.
    private static final List<String> BUILDS =
            List.of(
                    "CREATE INDEX ON t (body)",
                    "CREATE UNIQUE INDEX CONCURRENTLY ON t (body DESC)",
                    "CREATE INDEX CONCURRENTLY ON t (body) WHERE n >= 0",
                    "CREATE INDEX ON t (n, lower(body))",
                    "ALTER TABLE t ADD UNIQUE (body)",
                    "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (body)");

    private NodeProcesses nodes;

    @BeforeAll
    void start(@TempDir Path data) throws SQLException {
        nodes = startNodes(3, data);
        run(
                "CREATE FUNCTION big(seed int, bytes int) RETURNS text LANGUAGE sql IMMUTABLE"
                        + " RETURN left(repeat(md5(seed::text), bytes / 32 + 1), bytes)");
    }

    @AfterEach
    void noNodeHasEnded() throws SQLException {
        assertThat(nodes.halts()).isEmpty();
        assertThat(nodes.said(0) + nodes.said(1) + nodes.said(2)).doesNotContain("oversized");
        run("DROP TABLE IF EXISTS t");
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void anIndexOnALongValueIsRefused() throws SQLException {
        run("CREATE TABLE t (id int PRIMARY KEY, n int, body text)");
        for (int bytes : List.of(45_000_000, 20_000_000)) {
            run("INSERT INTO t VALUES (1, 0, big(1, %d)), (2, 0, 'short')".formatted(bytes));
            for (String build :
                    List.of(
                            "CREATE INDEX ON t (body)",
                            "CREATE INDEX CONCURRENTLY ON t (body)",
                            "CREATE INDEX ON t (n) INCLUDE (body)",
                            BUILDS.getLast())) {
                assertThat(stateOf(build)).as(build).isEqualTo(TOO_LARGE);
            }
            run("UPDATE t SET n = 1; DELETE FROM t");
        }
    }

    static LongStream seeds() {
        return Seeds.from(1, 1, 12).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keysNearTheLimitsAreBuiltBackedUpAndRemoved(long seed, @TempDir Path directory)
            throws SQLException {
        Random random = new Random(seed);
        run("CREATE TABLE t (id int PRIMARY KEY, n int, body text, extra text)");
        insert(0, KEY_TEXT_MAX + 200 + random.nextInt(1 << random.nextInt(25)));
        for (int id = 1; id <= Tier.size(3, 12); id++) {
            insert(id, KEY_TEXT_MAX - random.nextInt(1 << random.nextInt(17)));
            insert(-id, BOUNDARY_BYTES_MAX / 9 * 8 + random.nextInt(-32, 32));
        }
        String build = BUILDS.get(Math.floorMod(seed, BUILDS.size()));
        assertThat(stateOf(build)).as(build).isEqualTo(TOO_LARGE);
        run("DELETE FROM t WHERE id = 0");
        run(build);

        // The entry of row 1 in this index is near the limit of a row, whatever its primary key.
        String widen = "UPDATE t SET extra = big(0, %d) WHERE id = 1";
        run(widen.formatted(ROW_BYTES_MAX + random.nextInt(1 << random.nextInt(24))));
        String covering =
                "CREATE INDEX %s ON t (id) INCLUDE (extra)"
                        .formatted(random.nextBoolean() ? "CONCURRENTLY" : "");
        assertThat(stateOf(covering)).isEqualTo(TOO_LARGE);
        int keyBytes = build.contains("PRIMARY") ? KEY_BYTES_MAX : 0;
        run(
                widen.formatted(
                        ROW_BYTES_MAX - keyBytes - 64 - random.nextInt(1 << random.nextInt(20))));
        run(covering);
        run("UPDATE t SET n = n + 1");
        run("ALTER TABLE t ALTER n TYPE numeric");
        run("ADMIN CHECK TABLE t; ANALYZE t");

        String hashes = "SELECT hashtext(md5(concat(body, extra))) FROM t ORDER BY id";
        List<Long> expected = Sql.longs(gateway(), hashes);
        String backups = directory.resolve("backups").toString();
        GrowingCluster.command("backup", backups, "--url", gateway());
        run("DELETE FROM t");
        run("ADMIN CHECK TABLE t");
        try (NodeProcesses target = startNodes(1, directory.resolve("target"))) {
            String url = target.urls().getFirst();
            GrowingCluster.command("restore", backups, "--url", url);
            Sql.execute(url, "ADMIN CHECK TABLE t");
            assertThat(Sql.longs(url, hashes)).isEqualTo(expected);
        }
    }

    /// Each piece of a long value has the key of its row.
    @Test
    void aLongKeyBesideALongValueEndsNoNode() throws SQLException {
        run("CREATE TABLE t (id text PRIMARY KEY, body text)");
        String insert = "INSERT INTO t VALUES (big(1, %d), big(2, %d))";
        assertThat(stateOf(insert.formatted(8_000_000, 60_000_000))).isEqualTo(TOO_LARGE);
        int bytes = Tier.size(2_000_000, 20_000_000);
        run(insert.formatted(KEY_TEXT_MAX, bytes));
        assertThat(Sql.longs(gateway(), "SELECT length(body) FROM t"))
                .containsExactly((long) bytes);
        run("ADMIN CHECK TABLE t; DELETE FROM t");
    }

    /// Each lock has the primary key of its transaction.
    @Test
    void manyRowsAreLockedAfterOneWithALongKey() throws SQLException {
        run("CREATE TABLE t (id text PRIMARY KEY)");
        run(
                "INSERT INTO t SELECT repeat('a', %d) UNION ALL SELECT 'b' || g FROM generate_series(1, %d) g"
                        .formatted(KEY_TEXT_MAX, Tier.size(20, 300)));
        run("BEGIN; DELETE FROM t; COMMIT");
        assertThat(Sql.longs(gateway(), "SELECT count(*) FROM t")).containsExactly(0L);
    }

    @Test
    @LongTier
    void statementsOverManyLongKeysEndNoNode() throws SQLException {
        run("CREATE TABLE t (id int PRIMARY KEY, n int, body text); CREATE INDEX ON t (body)");
        for (int id = 0; id < 100; id++) {
            insert(id, KEY_TEXT_MAX);
        }
        String columns = String.join(", ", Collections.nCopies(30, "body"));
        for (String statement :
                List.of(
                        "SELECT id FROM t WHERE body = big(1, 60000000)",
                        "SELECT id FROM t WHERE body > big(1, 30000000) FOR UPDATE",
                        "SELECT count(*) FROM t a JOIN t b USING (body)",
                        "CREATE INDEX ON t (n) INCLUDE (%s)".formatted(columns))) {
            assertThat(stateOf(statement)).as(statement).matches(DONE + "|5[34]...");
        }
        for (String key : List.of(columns, "repeat(id::text, 5000000)")) {
            assertThat(stateOf("CREATE INDEX ON t (%s)".formatted(key)))
                    .as(key)
                    .isEqualTo(TOO_LARGE);
        }
        List<String> admitted =
                List.of(
                        "SET enable_seqscan = off; SELECT id FROM t WHERE body > '' ORDER BY body",
                        "SELECT count(*) FROM (SELECT DISTINCT body FROM t) d",
                        "REINDEX TABLE t",
                        "ADMIN CHECK TABLE t",
                        "ANALYZE t",
                        "UPDATE t SET body = 'x' || body",
                        "DELETE FROM t");
        for (String statement : admitted) {
            assertThat(stateOf(statement)).as(statement).isEqualTo(DONE);
        }
    }

    private void insert(int id, int bytes) throws SQLException {
        run("INSERT INTO t VALUES (%d, 0, big(%d, %d))".formatted(id, id, bytes));
    }

    private String stateOf(String sql) {
        try {
            run(sql);
            return DONE;
        } catch (SQLException error) {
            return error.getSQLState();
        }
    }

    private void run(String sql) throws SQLException {
        Sql.execute(gateway(), sql);
    }

    /// The leaders gather on the first node, so this one forwards.
    private String gateway() {
        return nodes.urls().getLast().replaceFirst("socketTimeout=\\d+", "socketTimeout=240");
    }

    private static NodeProcesses startNodes(int count, Path data) {
        return new NodeProcesses(
                arguments -> {
                    List<String> command =
                            new ArrayList<>(
                                    NodeProcesses.commandLine(
                                            QuorateCommand.class.getName(), arguments));
                    command.replaceAll(word -> word.startsWith("-Xmx") ? "-Xmx1g" : word);
                    return command;
                },
                count,
                data,
                null,
                false);
    }
}
