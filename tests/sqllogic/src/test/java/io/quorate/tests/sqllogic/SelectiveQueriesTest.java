package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Selective queries give PostgreSQL's answers from at most three times its rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SelectiveQueriesTest {
    private static final Path RESOURCES = Path.of("src/test/resources");

    private CountedReads reads;

    @BeforeAll
    void createTables(@TempDir Path data) throws IOException, InterruptedException {
        reads = new CountedReads(data);
        reads.runOnBoth(Files.readString(RESOURCES.resolve("selective-queries.sql")));
    }

    @AfterAll
    void close() throws IOException {
        reads.close();
    }

    @TestFactory
    Stream<DynamicTest> queriesReadAtMostThreeTimesAsMuch() throws IOException {
        return queries().map(sql -> DynamicTest.dynamicTest(sql, () -> assertReadsLittle(sql)));
    }

    private static Stream<String> queries() throws IOException {
        return Files.readAllLines(RESOURCES.resolve("selective-queries.txt")).stream()
                .filter(line -> !line.startsWith("#"));
    }

    @Test
    void aSubqueryUnderAPolicyWithASubqueryReadsAtMostThreeTimesAsMuch() {
        reads.runOnBoth("SET app.board = 7; SET ROLE pg_read_all_data");
        try {
            assertReadsLittle(
                    "SELECT id FROM author WHERE featured OR EXISTS (SELECT FROM post WHERE author = author.id)");
        } finally {
            reads.runOnBoth("RESET ROLE");
        }
    }

    /// PostgreSQL 18 skips through the key of `stock`, and reads 925 rows. Version 15 scans that table.
    @Test
    void aFewProductsLeadToTheirStockByTheSecondColumnOfItsKey() throws IOException {
        String query = queries().filter(sql -> sql.contains("stock k")).findFirst().orElseThrow();
        List<String> plan = reads.plan(query);

        assertThat(CountedReads.keysRead(plan))
                .as(String.join("\n", plan))
                .isLessThanOrEqualTo(3 * 925);
    }

    /// One session has 1,000 readings, and ten of them have one of these kinds.
    @Test
    void aRangeWithEqualBoundsSkipsToALaterColumn() {
        List<String> plan =
                reads.plan(
                        "SELECT value FROM reading WHERE session BETWEEN 7 AND 7 AND kind IN (3, 4)");
        assertThat(CountedReads.keysRead(plan))
                .as(String.join("\n", plan))
                .isLessThanOrEqualTo(3 * 10);
    }

    /// Both conditions hold for every row. PostgreSQL 15 loses the padded ones.
    @ParameterizedTest
    @ValueSource(strings = {"IS NOT NULL", "::int = 0"})
    void anyOfAnEmptyArrayIsNotNullForAPaddedRow(String test) {
        String join = "SELECT count(*) FROM film f LEFT JOIN deal d ON d.film = f.id";

        assertThat(
                        reads.undone(
                                join
                                        + " WHERE (d.company = ANY (ARRAY(SELECT 1 WHERE false))) "
                                        + test))
                .isEqualTo(reads.undone(join));
    }

    private void assertReadsLittle(String sql) {
        assertThat(reads.excess(sql, 3, 0)).isEmpty();
    }
}
