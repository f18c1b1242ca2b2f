package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.storage.CountedStores.Connection;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the blocks that statements read beside long values with those of PostgreSQL 15. The table
/// `page` has 200 texts of 48 kB, and `file` has one value of 6.4 MB.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongValueBlocksTest {
    private static final int ROWS = 200;

    private CountedStores stores;

    /// A client of a node that leads no region.
    private Connection client;

    @BeforeAll
    void start(@TempDir Path directory) {
        stores = new CountedStores(directory, VersionRange.SUPPORTED);
        client = stores.connect(2);
        for (String statement :
                List.of(
                        "CREATE TABLE page AS SELECT g id, g % 20 team, g * 37 % 200 rank, g || text AS body"
                                + " FROM generate_series(1, 200) g, (SELECT string_agg(md5(i::text), '') text FROM generate_series(1, 1500) i) s",
                        "ALTER TABLE page ADD PRIMARY KEY (id)",
                        "CREATE TABLE team AS SELECT g id, 'team ' || g AS name FROM generate_series(0, 19) g",
                        "CREATE TABLE file AS SELECT 1 id, decode(string_agg(md5(g::text), ''), 'hex') AS data FROM generate_series(1, 400000) g",
                        "ANALYZE")) {
            stores.run(client, statement);
        }
        stores.settle();
    }

    @AfterAll
    void stop() {
        stores.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                "1825; SELECT md5(body) FROM page",
                "93; SELECT md5(body) FROM (SELECT p.* FROM page p JOIN team t ON t.id = p.team WHERE t.name = 'team 3' OFFSET 0) s",
                "48; SELECT md5(body), total FROM (SELECT *, count(*) OVER () total FROM page ORDER BY id LIMIT 5) s",
                "47; SELECT md5(body) FROM (SELECT * FROM page ORDER BY rank LIMIT 5) s",
                "47; SELECT md5(body) FROM (SELECT * FROM page ORDER BY rank LIMIT 5 OFFSET 100) s",
                "2; SELECT md5(body) FROM (SELECT * FROM page ORDER BY rank LIMIT 5 OFFSET 200) s",
                "221; SELECT id, md5((SELECT body FROM page WHERE rank = team.id)) FROM team",
                "2; SELECT id FROM page WHERE body IS NOT NULL",
                "2; SELECT sum(octet_length(body)) FROM page",
                "2; SELECT count(body) FROM page",
                "602; SELECT id, substr(body, 1, 100) FROM page",
                "836; SELECT md5(data) FROM file",
                "12; SELECT md5(substring(data FROM 3000000 FOR 65536)) FROM file",
                "1004; UPDATE page SET team = team, body = body",
                "902; UPDATE page SET team = team, body = coalesce(NULL, body)",
            })
    void aStatementReadsAtMostThreeTimesTheBlocksOfPostgres(long postgresBlocks, String statement) {
        assertThat(blocksOf(statement)).isLessThanOrEqualTo(3 * postgresBlocks);
    }

    @Test
    void theBlocksOfTextsAreCounted() {
        assertThat(blocksOf("SELECT md5(body) FROM page")).isGreaterThan(ROWS);
    }

    /// A request fetches up to 21 of these texts, once the batches have grown.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM page ORDER BY rank",
                "SELECT * FROM page JOIN team ON team.id = page.team",
                "SELECT substr(body, 1, 100), count(*) OVER () FROM page",
            })
    void theTextsOfSeveralRowsAreFetchedTogether(String query) {
        assertThat(explained(query, Set.of("Round Trips"))).isBetween(10L, ROWS / 8L);
    }

    @Test
    void aCursorOverAJoinFetchesTheTextsOfSeveralRowsTogether() {
        stores.run(
                client,
                "BEGIN; DECLARE c CURSOR FOR SELECT * FROM page JOIN team ON team.id = page.team");
        long readsBefore = stores.counted("quorate_region_reads_total");
        for (int i = 0; i < 4; i++) {
            assertThat(stores.run(client, "FETCH 50 c")).hasSize(50);
        }
        long reads = stores.counted("quorate_region_reads_total") - readsBefore;
        stores.run(client, "COMMIT");
        assertThat(reads).isBetween(10L, ROWS / 4L);
    }

    /// PostgreSQL reads 47 blocks for five texts.
    @Test
    void aVectorSearchReadsOnlyTheTextsOfItsPage() {
        stores.run(
                client,
                "CREATE EXTENSION vector; CREATE TABLE note AS SELECT id, body, ARRAY[id, rank]::vector(2) v FROM page;"
                        + " CREATE INDEX ON note USING hnsw (v vector_l2_ops); SET enable_seqscan = off");
        String page = "SELECT %s FROM note ORDER BY v <-> '[7, 7]' LIMIT 5";
        assertThat(stores.run(client, "EXPLAIN " + page.formatted("body")))
                .anyMatch(row -> ((String) row[0]).contains("Order By"));
        assertThat(stores.run(client, page.formatted("id, body")))
                .hasSize(5)
                .allMatch(row -> ((String) row[1]).startsWith(row[0] + "c4ca4238"));
        long ofTexts = blocksOf(page.formatted("body")) - blocksOf(page.formatted("id"));
        stores.run(client, "RESET enable_seqscan");
        assertThat(ofTexts).isBetween(5L, 3 * 47L);
    }

    /// The last statement reads one side of its join by an index, which the gateway does for the tasks.
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                "10; SELECT p.id, p.body FROM page p JOIN team t ON t.id = p.team WHERE t.name = 'team 3'",
                "10; SELECT max(md5(p.body)) FROM page p JOIN team t ON t.id = p.team WHERE t.name = 'team 3'",
                "5; SELECT p.id, p.body FROM page p JOIN team t ON t.id = p.team ORDER BY p.rank LIMIT 5",
                "0; SELECT count(p.body), sum(octet_length(p.body)) FROM page p JOIN team t ON t.id = p.team",
                "10; SELECT p.id, p.body FROM page p JOIN page q ON q.rank = p.rank JOIN team t ON t.id = q.team WHERE t.name = 'team 3'",
                "5; SELECT p.id, p.body FROM page p JOIN team t ON t.id = p.team WHERE t.name = 'team 3' AND p.id <= 100",
            })
    void stagesReadOnlyTheTextsThatTheResultNeeds(int texts, String query) {
        List<Object[]> expected = stores.run(client, query);
        stores.run(client, "SET distributed_queries = on");
        try {
            assertThat(stores.run(client, "EXPLAIN ANALYZE " + query))
                    .map(row -> (String) row[0])
                    .anyMatch(line -> line.contains("Gather Stages"))
                    .anyMatch(line -> line.contains("Tasks: "));
            long failures = stores.counted("quorate_sql_stage_failures_total");

            assertThat(stores.run(client, query)).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(piecesRead(query)).isEqualTo(texts);
            assertThat(stores.counted("quorate_sql_stage_failures_total")).isEqualTo(failures);
        } finally {
            stores.run(client, "RESET distributed_queries");
        }
    }

    /// A piece has 256 KiB, so each text has one, and the file has 25.
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "200; SELECT substr(body, 1, 100) FROM page",
                "10; SELECT left(body, 100), substr(body, 200, 100) FROM page WHERE team = 3",
                "1; SELECT substring(data FROM 3000000 FOR 65536) FROM file",
                "2; SELECT substring(data FROM 262000 FOR 1000) FROM file",
            })
    void aRangeReadsEachOfItsPiecesOnce(int pieces, String query) {
        assertThat(piecesRead(query)).isEqualTo(pieces);
    }

    /// Counts the values that the stores read for a query and that are as long as a piece.
    private int piecesRead(String query) {
        stores.count(client, query);
        return stores.longValuesRead();
    }

    private long blocksOf(String statement) {
        return explained(statement, Set.of("Block Cache Hits", "Disk Reads"));
    }

    /// Runs a statement at the gateway, and returns the sum of some lines of its EXPLAIN.
    private long explained(String statement, Set<String> labels) {
        long sum = 0;
        stores.run(client, "BEGIN; SET LOCAL statement_forwarding = off");
        for (Object[] row : stores.run(client, "EXPLAIN (ANALYZE, BUFFERS) " + statement)) {
            String[] parts = ((String) row[0]).split(": ", -1);
            sum += labels.contains(parts[0]) ? Long.parseLong(parts[1]) : 0;
        }
        stores.run(client, "ROLLBACK");
        return sum;
    }
}
