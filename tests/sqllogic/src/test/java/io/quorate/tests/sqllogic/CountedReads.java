package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Runs statements on PostgreSQL and on one node, and compares their answers and how much they read.
final class CountedReads implements AutoCloseable {
    /// The rows and index entries that PostgreSQL's scans have returned in this session's last transactions.
    private static final String ROWS_READ =
            "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relnamespace = 'public'::regnamespace";

    private final PostgresServer server;
    private final LocalCluster cluster;
    private final PostgresConnection postgres;
    private final PostgresConnection quorate;

    CountedReads(Path data) throws IOException, InterruptedException {
        server = PostgresServer.start();
        postgres = server.connect();
        cluster =
                LocalCluster.start(
                        1,
                        data,
                        1,
                        NodeFaults.NONE,
                        (node, reason, cause) -> {
                            throw new AssertionError(node + " halts: " + reason, cause);
                        });
        InetAddress host = InetAddress.getLoopbackAddress();
        quorate =
                new PostgresConnection(
                        new InetSocketAddress(
                                host, cluster.listen(host.getHostAddress(), 0, true).getLast()),
                        QuorateSql.DATABASE);
    }

    void runOnBoth(String script) {
        rows(postgres, script);
        rows(quorate, script);
    }

    /// Asserts that both give the same rows. Describes the statement and its plan if it reads more
    /// keys than `factor` times PostgreSQL's rows, plus `spare`.
    Optional<String> excess(String sql, int factor, int spare) {
        long before = Long.parseLong(rows(postgres, "BEGIN; " + ROWS_READ).getFirst());
        Answer answer = postgres.ask(sql);
        if (answer instanceof Answer.Failure failure && failure.sqlState().equals("57014")) {
            // Some of its plans are quadratic. Hash joins give the answer, and a smaller budget.
            before =
                    Long.parseLong(
                            rows(
                                            postgres,
                                            "ROLLBACK; BEGIN; SET LOCAL enable_nestloop = off; SET LOCAL statement_timeout = 0; "
                                                    + ROWS_READ)
                                    .getFirst());
            answer = postgres.ask(sql);
        }
        List<String> expected = rowsOf(answer, sql);
        long rowsRead = Long.parseLong(rows(postgres, ROWS_READ).getFirst()) - before;
        rows(postgres, "ROLLBACK");
        assertThat(undone(sql)).as(sql).containsExactlyInAnyOrderElementsOf(expected);
        List<String> plan = plan(sql);
        long keysRead = keysRead(plan);
        return keysRead <= factor * rowsRead + spare
                ? Optional.empty()
                : Optional.of(
                        "%d keys for PostgreSQL's %d rows: %s\n%s"
                                .formatted(keysRead, rowsRead, sql, String.join("\n", plan)));
    }

    /// Runs a statement on Quorate, and returns the lines of its EXPLAIN ANALYZE.
    List<String> plan(String sql) {
        return undone("EXPLAIN (ANALYZE, TIMING OFF) " + sql);
    }

    static long keysRead(List<String> plan) {
        String prefix = "Keys Read: ";
        return Long.parseLong(
                plan.stream()
                        .filter(line -> line.startsWith(prefix))
                        .findFirst()
                        .orElseThrow()
                        .substring(prefix.length()));
    }

    /// Runs a statement on Quorate, rolls it back, and returns its rows.
    List<String> undone(String sql) {
        List<String> rows = rows(quorate, "BEGIN; " + sql);
        rows(quorate, "ROLLBACK");
        return rows;
    }

    private static List<String> rows(PostgresConnection connection, String sql) {
        return rowsOf(connection.ask(sql), sql);
    }

    private static List<String> rowsOf(Answer answer, String sql) {
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }

    @Override
    public void close() throws IOException {
        try (server;
                cluster;
                postgres) {
            quorate.close();
        }
    }
}
