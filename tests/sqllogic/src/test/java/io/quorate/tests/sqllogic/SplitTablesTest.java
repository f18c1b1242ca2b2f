package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.Queries;
import io.quorate.sql.compare.SampleTables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated queries on three nodes, over tables and indexes that are split at random, answer as in
/// PostgreSQL. Even seeds analyze the tables.
final class SplitTablesTest {
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();
    private static final long SEED = Long.getLong("quorate.seed", 2);
    private static final int QUERIES =
            Integer.getInteger(
                    "quorate.queries", Boolean.getBoolean("quorate.full") ? 20_000 : 200);

    @Test
    void answersAreThoseOfPostgres(@TempDir Path data) throws IOException, InterruptedException {
        Optional<PostgresServer> found = PostgresServer.start();
        Assumptions.assumeTrue(found.isPresent(), "PostgreSQL 15 is not installed");
        try (PostgresServer server = found.get();
                LocalCluster cluster =
                        LocalCluster.start(
                                3,
                                data,
                                1,
                                NodeFaults.NONE,
                                (node, reason, cause) -> {
                                    throw new AssertionError(node + " halts: " + reason, cause);
                                });
                PostgresConnection postgres = server.connect();
                PostgresConnection quorate =
                        new PostgresConnection(
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(),
                                        cluster.listen(HOST, 0, true).getLast()),
                                QuorateSql.DATABASE)) {
            Comparison comparison = new Comparison(postgres, quorate);
            SampleTables.statements(SEED).forEach(comparison::prepare);
            for (String table : List.of("heap", "keyed", "pairs", "indexed")) {
                String split = "ALTER TABLE %s SPLIT AT RANDOM 2 SEED %d".formatted(table, SEED);
                assertThat(quorate.ask(split)).isInstanceOf(Answer.Rows.class);
            }
            if (SEED % 2 == 0) {
                comparison.prepare("ANALYZE");
            }
            for (int i = 0; i < QUERIES && !comparison.isFull(); i++) {
                Queries.Query query = Queries.mixed(SEED, i);
                comparison.compare(i, query.sql(), query.judge());
            }
            assertThat(comparison.finish()).isEmpty();
        }
    }
}
