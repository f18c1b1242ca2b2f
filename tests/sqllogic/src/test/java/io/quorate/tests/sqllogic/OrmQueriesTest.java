package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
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

    /// The rows and index entries that PostgreSQL's scans have returned in this session's last transactions.
    private static final String ROWS_READ =
            "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relnamespace = 'public'::regnamespace";

    /// A known miss: for a page in the order of a table's key, the planner filters a scan in that
    /// order, where PostgreSQL uses the filter's index and sorts. It matches a query with its plan.
    private static final Pattern PAGE_BY_FILTERED_KEY_SCAN =
            Pattern.compile(
                    "(?s)ORDER BY 1 LIMIT .*Index Scan using \\w+_pkey on \\w+ t0 [^\\n]*\\n *Filter: ");

    /// A known miss: `= ANY` of an array does not make an outer join below it an inner one, so the
    /// condition filters the whole join.
    private static final Pattern ANY_ABOVE_AN_OUTER_JOIN =
            Pattern.compile("LEFT JOIN (?:(?!JOIN).)*? (t\\d+) .*WHERE \\1\\.\\w+ = ANY \\(ARRAY");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private PostgresConnection postgres;
    private PostgresConnection quorate;

    @BeforeAll
    void createTables(@TempDir Path data) throws IOException, InterruptedException {
        postgres = closeLater(closeLater(PostgresServer.start()).connect());
        LocalCluster cluster =
                closeLater(
                        LocalCluster.start(
                                1,
                                data,
                                1,
                                NodeFaults.NONE,
                                (node, reason, cause) -> {
                                    throw new AssertionError(node + " halts: " + reason, cause);
                                }));
        InetAddress host = InetAddress.getLoopbackAddress();
        quorate =
                closeLater(
                        new PostgresConnection(
                                new InetSocketAddress(
                                        host,
                                        cluster.listen(host.getHostAddress(), 0, true).getLast()),
                                QuorateSql.DATABASE));
        for (PostgresConnection each : List.of(postgres, quorate)) {
            rows(each, OrmSchema.script(USERS));
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterAll
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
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
                                .mapToObj(i -> excess(OrmQueries.query(seed(), i), 10, 100))
                                .flatMap(Optional::stream)
                                .filter(PAGE_BY_FILTERED_KEY_SCAN.asPredicate().negate())
                                .filter(ANY_ABOVE_AN_OUTER_JOIN.asPredicate().negate()))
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
        List<String> plan = undone("EXPLAIN (ANALYZE, TIMING OFF) " + sql);
        assertThat(keysRead(plan)).as("%s", String.join("\n", plan)).isLessThan(200);
    }

    private static Stream<String> statementsOf(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", file)).stream()
                .filter(line -> !line.startsWith("#"));
    }

    private String excesses(Stream<String> statements, int factor, int spare) {
        return statements
                .map(sql -> excess(sql, factor, spare))
                .flatMap(Optional::stream)
                .limit(Integer.getInteger("quorate.shown", 20))
                .collect(Collectors.joining("\n\n"));
    }

    private Optional<String> excess(String sql, int factor, int spare) {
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
        List<String> plan = undone("EXPLAIN (ANALYZE, TIMING OFF) " + sql);
        long keysRead = keysRead(plan);
        return keysRead <= factor * rowsRead + spare
                ? Optional.empty()
                : Optional.of(
                        "%d keys for PostgreSQL's %d rows: %s\n%s"
                                .formatted(keysRead, rowsRead, sql, String.join("\n", plan)));
    }

    private static long keysRead(List<String> plan) {
        String prefix = "Keys Read: ";
        return Long.parseLong(
                plan.stream()
                        .filter(line -> line.startsWith(prefix))
                        .findFirst()
                        .orElseThrow()
                        .substring(prefix.length()));
    }

    private List<String> undone(String sql) {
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

    private static long seed() {
        return Seeds.single(1);
    }
}
