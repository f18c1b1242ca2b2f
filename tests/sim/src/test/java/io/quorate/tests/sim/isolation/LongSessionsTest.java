package io.quorate.tests.sim.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.schema.Scenario;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction's cursors, descriptors and ids outlast splits, leader changes and garbage collection. This cluster keeps old
/// versions for a second.
@LongTier
class LongSessionsTest {
    private static final Duration PAUSE = Duration.ofMinutes(5);
    private static final String OUTBOX =
            "SELECT count(*) FROM outbox WHERE writer < pg_snapshot_xmin(pg_current_snapshot())";

    private final Scenario cluster = new Scenario();
    private final Promise<String> ended = new Promise<>();
    private final Client client =
            new Client() {
                @Override
                public InetSocketAddress address() {
                    return null;
                }

                @Override
                public void disconnect() {
                    ended.complete("disconnected");
                }
            };
    private final Scenario.Connection a = cluster.connect(1, QuorateSql.DATABASE, client);
    private final Scenario.Connection b = cluster.connect(2);

    LongSessionsTest() {
        // The collector ignores a safe point in a cluster's first moments.
        cluster.world.runFor(Duration.ofSeconds(3));
        a.run("CREATE TABLE t (id int PRIMARY KEY, n int)");
        a.run("INSERT INTO t SELECT generate_series(1, 50), 0; UPDATE t SET n = 1");
        a.run("CREATE TABLE outbox (writer xid8 DEFAULT pg_current_xact_id())");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
    void cursorsRowVersionsAndLargeObjectsStayValid(String level) {
        a.run("SELECT lo_from_bytea(7, 'abcd'), lo_from_bytea(8, '')");
        a.run("BEGIN ISOLATION LEVEL " + level + "; INSERT INTO outbox DEFAULT VALUES");
        String read =
                "SELECT encode(loread(%s, 2), 'escape')"
                        .formatted(a.query("SELECT lo_open(7, 262144)"));
        String write = "SELECT lowrite(%s, 'xy')".formatted(a.query("SELECT lo_open(8, 131072)"));
        assertThat(a.query(write + "; " + read)).isEqualTo("ab");
        String version =
                a.query("SELECT format('ctid = %L AND xmin = %L', ctid, xmin) FROM t WHERE id = 1");
        a.run("DECLARE plain CURSOR FOR SELECT id FROM t WHERE id IN (2, 40); FETCH plain");
        a.run("DECLARE locked CURSOR FOR SELECT id FROM t WHERE id = 3 FOR UPDATE; FETCH locked");
        a.run("UPDATE t SET n = n + 1 WHERE CURRENT OF plain");
        b.run("SELECT lo_put(7, 0, 'ABCD'); SELECT lo_unlink(7)");
        b.run(
                "INSERT INTO outbox DEFAULT VALUES; DELETE FROM t WHERE id > 3; INSERT INTO t VALUES (40, 1)");

        splitMoveAndCollect();

        assertThat(b.query(OUTBOX)).isEqualTo("0");
        assertThat(a.query(write + "; " + read)).isEqualTo("cd");
        a.run("UPDATE t SET n = 5 WHERE " + version);
        a.run(
                "UPDATE t SET n = n + 1 WHERE CURRENT OF plain; DELETE FROM t WHERE CURRENT OF locked");
        assertThat(a.query("SAVEPOINT s; FETCH plain")).isEqualTo("40");
        assertThat(a.query("DELETE FROM t WHERE CURRENT OF plain")).isEqualTo("ERROR 40001");
        a.run("ROLLBACK TO s; COMMIT");
        assertThat(b.query("SELECT * FROM t ORDER BY id")).isEqualTo("1|5 2|3 40|1");
        assertThat(b.query("SELECT encode(lo_get(8), 'escape')")).isEqualTo("xyxy");
        assertThat(b.query(OUTBOX)).isEqualTo("2");
    }

    @Test
    void aTimeoutReleasesLocksAndTheOutbox() {
        a.run("SET transaction_timeout = " + PAUSE.plusSeconds(10).toMillis());
        a.run("BEGIN; INSERT INTO outbox DEFAULT VALUES; UPDATE t SET n = 9");
        b.run("INSERT INTO outbox DEFAULT VALUES");

        splitMoveAndCollect();

        assertThat(b.query(OUTBOX)).isEqualTo("0");
        assertThat(ended.isDone()).isFalse();
        cluster.within(Duration.ofSeconds(10), ended);
        a.disconnect();
        assertThat(b.query("SELECT n FROM t WHERE id = 40 FOR UPDATE")).isEqualTo("1");
        assertThat(b.query(OUTBOX)).isEqualTo("1");
    }

    /// PostgreSQL refuses these changes with 55006. Released versions accept them.
    @Test
    void aQueryKeepsReadingATableThatItsFunctionRewritesAndDrops() {
        a.run("CREATE TEMP TABLE own AS SELECT generate_series(1, 100) AS n");
        a.run(
                "CREATE FUNCTION destroy() RETURNS int LANGUAGE sql AS 'ALTER TABLE own ALTER n TYPE text;TRUNCATE own;DROP TABLE own;SELECT 0 FROM pg_sleep(%d)'"
                        .formatted(PAUSE.plusSeconds(5).toSeconds()));
        Promise<String> sum =
                a.startBlocked(
                        "SELECT (SELECT sum(n) FROM own WHERE n > low) FROM destroy() AS low");

        splitMoveAndCollect();

        assertThat(cluster.promptly(sum)).isEqualTo("5050");
        assertThat(a.query("TABLE own")).isEqualTo("ERROR 42P01");
    }

    private void splitMoveAndCollect() {
        long before = collectedMillis();
        b.run("ALTER TABLE t SPLIT AT (2), (3); ALTER TABLE t TRANSFER LEADER TO 3");
        cluster.moveLeaderTo(2);
        cluster.world.runFor(PAUSE);
        assertThat(collectedMillis()).isGreaterThan(before);
    }

    private long collectedMillis() {
        return IntStream.rangeClosed(1, 3)
                .mapToLong(node -> cluster.metric(node, "quorate_txn_collected_millis"))
                .max()
                .orElseThrow();
    }
}
