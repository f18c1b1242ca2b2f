package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Judge;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.sqllogic.cluster.Database;
import io.quorate.tests.sqllogic.cluster.MemoryDatabase;
import io.quorate.tests.sqllogic.cluster.RestlessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generated searches and changes give PostgreSQL's rows with inverted indexes and without, before and after ANALYZE, also
/// over the transaction's own writes.
@Scaled
final class InvertedIndexQueriesTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(120, 2_000));
    private static final int ROWS = Tier.size(300, 2_000);

    private static final String INDEXED = "SET enable_seqscan = off; SET enable_bitmapscan = on";
    private static final String UNINDEXED = "SET enable_seqscan = on; SET enable_bitmapscan = off";

    private static PostgresServer server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        server = PostgresServer.start();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void inMemory() throws IOException {
        try (Database database = new MemoryDatabase()) {
            for (long seed : Seeds.from(1, 1, 12)) {
                compare(database, seed, ROWS, QUERIES);
            }
        }
    }

    @Test
    @LongTier
    void whileRegionsSplit(@TempDir Path data) throws IOException {
        long seed = Seeds.single(1);
        try (RestlessCluster cluster = new RestlessCluster(data, seed)) {
            compare(cluster, seed, ROWS / 4, QUERIES / 5);
            cluster.assertDisturbed();
        }
    }

    private static void compare(Database database, long seed, int rows, int queries)
            throws IOException {
        List<String> differences = new ArrayList<>();
        int searches = 0;
        try (PostgresConnection postgres = server.connect();
                PostgresConnection quorate = database.connect()) {
            run(UNINDEXED, postgres);
            new Documents(seed, -1).schema(rows).forEach(sql -> run(sql, postgres, quorate));
            for (int i = 0; i < queries && differences.size() < 10; i++) {
                if (i == queries / 2) {
                    run("ANALYZE", quorate);
                }
                Documents documents = new Documents(seed, i);
                if (i % 12 == 4 || i % 12 == 8) {
                    run(i % 12 == 4 ? "BEGIN" : "COMMIT", postgres, quorate);
                }
                boolean isChange = i % 12 == 4 || i % 12 == 11;
                String sql = isChange ? documents.change(rows + 5 * i) : documents.query();
                Answer expected = run(sql, postgres);
                for (String settings : isChange ? List.of(INDEXED) : List.of(UNINDEXED, INDEXED)) {
                    run(settings, quorate);
                    Answer actual = quorate.ask(sql);
                    Judge judge = sql.contains("ORDER BY") ? Judge.ORDERED_ROWS : Judge.EXACT;
                    if (judge.difference(expected, actual) != null) {
                        differences.add(
                                "%s; %s%nPostgreSQL: %s%nQuorate: %s"
                                        .formatted(settings, sql, expected, actual));
                    }
                }
                searches +=
                        quorate.transcribe("EXPLAIN " + sql)
                                        .toString()
                                        .contains("Inverted Index Scan")
                                ? 1
                                : 0;
            }
            run("COMMIT", postgres, quorate);
        }
        assertThat(differences).as("-Dquorate.seed=%d", seed).isEmpty();
        assertThat(searches).as("statements that use an inverted index").isGreaterThan(queries / 4);
        assertThat(database.inconsistencies()).isEmpty();
    }

    /// The last answer.
    private static Answer run(String sql, PostgresConnection... connections) {
        Answer answer = new Answer.Rows(List.of(), List.of());
        for (PostgresConnection connection : connections) {
            answer = connection.ask(sql);
            assertThat(answer).as("%.300s", sql).isInstanceOf(Answer.Rows.class);
        }
        return answer;
    }
}
