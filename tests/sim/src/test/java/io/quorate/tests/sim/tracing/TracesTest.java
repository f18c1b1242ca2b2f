package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Traces of a session on node 2, whose rows node 1 leads.
final class TracesTest {
    private static final String TRANSFER =
            "BEGIN; UPDATE t SET n = n - 4711 WHERE k = 1; UPDATE t SET n = n + 4711 WHERE k = 9; COMMIT";
    private static final String SPANS = "SELECT trim(span), node, detail FROM last_trace";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aTransactionIsOneTreeAcrossNodes() {
        Connection client = start();
        client.run("SET tracing = on; " + TRANSFER);
        String spans = client.query(SPANS);

        assertThat(spans)
                .containsSubsequence(
                        "transaction|2|",
                        "statement|2|BEGIN",
                        "statement|2|UPDATE t SET n = n - $1 WHERE k = $2",
                        "plan|2",
                        "serve|1",
                        "statement|2|COMMIT",
                        "commit|2",
                        "prewrite|2|2 regions",
                        "call|2",
                        "serve|1",
                        "raft|1",
                        "fsync|1")
                .contains("timestamp|", "lock|")
                .doesNotContain("4711");
        assertThat(client.query("SET tracing = off; SELECT * FROM t; " + SPANS)).isEqualTo(spans);
        assertThat(client.query("SELECT query FROM traces"))
                .isEqualTo("UPDATE t SET n = n - $1 WHERE k = $2");
        assertThat(
                        client.query(
                                "SELECT bool_and(c.start_ms >= p.start_ms AND c.start_ms + c.duration_ms <= p.start_ms + p.duration_ms + 0.01) FROM trace_spans c JOIN trace_spans p ON c.parent_id = p.span_id"))
                .isEqualTo("true");

        Connection holder = scenario.connect(3);
        holder.run("BEGIN; UPDATE t SET n = 1 WHERE k = 5");
        Promise<String> waiting =
                client.startBlocked(
                        "BEGIN; SET LOCAL tracing = on; UPDATE t SET n = n + 1 WHERE k > 3; COMMIT");
        holder.run("COMMIT");
        scenario.promptly(waiting);
        assertThat(client.query(SPANS))
                .containsPattern(
                        "lock wait.1.row t/5, held by pid \\d+: UPDATE t SET n = .1 WHERE k = .2");
        assertThat(
                        client.query(
                                "SELECT count(*) FROM slow_statements JOIN traces USING (trace_id)"))
                .isEqualTo("1");

        client.run(
                "CREATE ROLE ann; SET ROLE ann; SET tracing = on; SELECT 1 AS own; BEGIN; RESET ROLE; SELECT 2; SET ROLE ann; COMMIT; SET tracing = off");
        assertThat(
                        client.query(
                                "SELECT query FROM traces UNION ALL SELECT detail FROM trace_spans WHERE name = 'statement'"))
                .isEqualTo("SELECT $1 AS own SELECT $1 AS own");
    }

    @Test
    void aForwardedRoutineIsTracedWithinTheBounds() {
        Connection client = start();
        client.run(
                "CREATE PROCEDURE p(runs int) LANGUAGE plpgsql AS 'BEGIN FOR i IN 1..runs LOOP PERFORM n FROM t WHERE k = i;END LOOP;END'");
        client.run("SET tracing = on; CALL p(100)");
        assertThat(client.query(SPANS))
                .containsSubsequence(
                        "restart|2|needs_leader", "forward|2|n1", "routine|1|p", "read|1");

        client.run("CALL p(2500); SET tracing = off");
        assertThat(client.query("SELECT max(spans), max(dropped_spans) > 500 FROM traces"))
                .isEqualTo("2000|true");
        assertThat(
                        client.query(
                                "SET tracing = on; "
                                        + "SELECT 1; ".repeat(110)
                                        + "SELECT count(*) FROM traces"))
                .isEqualTo("100");
    }

    @Test
    void aNodeListsTheTracesOfAllGateways() {
        start();
        IntStream.of(1, 2).forEach(node -> connect(node).run("SET tracing = on; " + TRANSFER));
        assertThat(
                        connect(3)
                                .query(
                                        "SELECT count(DISTINCT trace_id) FROM trace_spans WHERE name = 'fsync'"))
                .isEqualTo("2");
    }

    private Connection start() {
        Connection client = connect(2);
        client.run(
                "CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t SELECT i, 0 FROM generate_series(1, 9) i");
        scenario.moveLeaderTo(1);
        client.run("ALTER TABLE t SPLIT AT (7); SELECT * FROM t");
        return client;
    }

    private Connection connect(int node) {
        Connection connection = scenario.connect(node);
        connection.run("SET search_path = public, quorate_internal");
        return connection;
    }
}
