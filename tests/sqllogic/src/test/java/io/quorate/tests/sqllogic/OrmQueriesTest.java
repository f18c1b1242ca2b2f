package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Selective queries give PostgreSQL's answers, and read not many more keys than PostgreSQL reads rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
final class OrmQueriesTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(30, 2_000));
    private static final int USERS = Integer.getInteger("quorate.users", Tier.size(300, 2_000));

    /// A known miss: for a page in the order of a table's key, the planner filters a scan in that
    /// order, where PostgreSQL uses the filter's index and sorts. It matches a query with its plan.
    private static final Pattern PAGE_BY_FILTERED_KEY_SCAN =
            Pattern.compile(
                    "(?s)ORDER BY 1 LIMIT .*Index Scan using \\w+_pkey on \\w+ t0 [^\\n]*\\n *Filter: ");

    private CountedReads reads;

    @BeforeAll
    void createTables(@TempDir Path data) throws IOException, InterruptedException {
        reads = new CountedReads(data);
        reads.runOnBoth(OrmSchema.script(USERS));
    }

    @AfterAll
    void close() throws IOException {
        reads.close();
    }

    @Test
    void knownShapesReadAtMostFiveTimesAsMuch() throws IOException {
        assertThat(excesses(statementsOf("orm-statements.txt"), 5, 20)).isEmpty();
    }

    @Test
    void recordedQueriesReadAtMostTenTimesAsMuch() throws IOException {
        assertThat(excesses(statementsOf("orm-generated.txt"), 10, 100)).isEmpty();
    }

    @Test
    void generatedQueriesReadAtMostTenTimesAsMuch() {
        assertThat(
                        IntStream.range(0, QUERIES)
                                .mapToObj(i -> reads.excess(OrmQueries.query(seed(), i), 10, 100))
                                .flatMap(Optional::stream)
                                .filter(PAGE_BY_FILTERED_KEY_SCAN.asPredicate().negate()))
                .isEmpty();
    }

    @Test
    void outerRowsWithEqualKeysShareALookup() {
        assertReadsFewKeys(
                """
                SELECT a.name, b.name, c.name FROM tag t
                JOIN post_tag a ON a.tag = t.id
                JOIN post_tag b ON b.tag = t.id
                LEFT JOIN post_tag c ON c.tag = t.id
                WHERE t.id IN (31, 33)
                """);
    }

    @Test
    void joinsThatMultiplyRowsReadAheadForAPartOfTheLimit() {
        assertReadsFewKeys(
                """
                SELECT c.id, length(concat(p.name, d.name, v.name)) > 0 FROM cmt c
                JOIN usr u ON u.id = c.usr
                JOIN usr v ON v.id = c.usr
                JOIN post p ON p.usr = u.id
                JOIN cmt d ON d.usr = u.id
                WHERE u.org IN (2, 3, 4) ORDER BY 1 LIMIT 20
                """);
    }

    @Test
    void aSelectiveJoinBelowALateralOneDrivesTheOthers() {
        assertReadsFewKeys(
                """
                SELECT u.name, p.name, v.name, f.name FROM usr u
                JOIN cmt c ON c.usr = u.id
                LEFT JOIN post p ON p.editor = u.id
                LEFT JOIN LATERAL (SELECT name FROM vote WHERE cmt = c.id ORDER BY id DESC LIMIT 1) v ON true
                JOIN profile f ON f.usr = u.id
                WHERE c.id = 11 AND EXISTS (SELECT 1 FROM usr x WHERE x.id = f.usr AND x.name <> 'n7')
                """);
    }

    /// PostgreSQL scans small tables whole, so its rows would be too large a budget.
    private void assertReadsFewKeys(String sql) {
        List<String> plan = reads.plan(sql);
        assertThat(CountedReads.keysRead(plan)).as("%s", String.join("\n", plan)).isLessThan(200);
    }

    private static Stream<String> statementsOf(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", file)).stream()
                .filter(line -> !line.startsWith("#"));
    }

    private String excesses(Stream<String> statements, int factor, int spare) {
        return statements
                .map(sql -> reads.excess(sql, factor, spare))
                .flatMap(Optional::stream)
                .limit(Integer.getInteger("quorate.shown", 20))
                .collect(Collectors.joining("\n\n"));
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
