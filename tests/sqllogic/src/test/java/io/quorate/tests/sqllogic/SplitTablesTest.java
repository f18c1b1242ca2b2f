package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.queries.Queries;
import io.quorate.sql.compare.queries.SampleTables;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated queries on three nodes, over tables and indexes that are split at random, answer as in
/// PostgreSQL. Even seeds analyze the tables, and a quarter of the queries run on all nodes where they can.
@Scaled
final class SplitTablesTest {
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();
    private static final int QUERIES =
            Integer.getInteger("quorate.queries", Tier.size(200, 20_000));

    @Test
    void answersAreThoseOfPostgres(@TempDir Path data) throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start();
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
            for (long seed : Seeds.from(4, 1, 4)) {
                compare(seed, postgres, quorate);
            }
        }
    }

    private static void compare(
            long seed, PostgresConnection postgres, PostgresConnection quorate) {
        Comparison comparison = new Comparison(postgres, quorate);
        comparison.prepare("DROP TABLE IF EXISTS heap, keyed, pairs, indexed, nothing");
        SampleTables.statements(seed).forEach(comparison::prepare);
        for (String table : SampleTables.storedTables(seed)) {
            String split = "ALTER TABLE %s SPLIT AT RANDOM 2 SEED %d".formatted(table, seed);
            assertThat(quorate.ask(split)).isInstanceOf(Answer.Rows.class);
        }
        if (seed % 2 == 0) {
            comparison.prepare("ANALYZE");
        }
        for (int i = 0; i < QUERIES && !comparison.isFull(); i++) {
            Queries.Query query = Queries.mixed(seed, i);
            if (i % 50 == 0) {
                String stages = "SET distributed_queries = " + (i % 200 == 150 ? "on" : "auto");
                assertThat(quorate.ask(stages)).isInstanceOf(Answer.Rows.class);
            }
            comparison.compare(i, query.sql(), query.judge());
        }
        assertThat(comparison.finish()).as("-Dquorate.seed=" + seed).isEmpty();
    }
}
