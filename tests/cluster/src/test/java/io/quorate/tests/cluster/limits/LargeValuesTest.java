package io.quorate.tests.cluster.limits;

import static io.quorate.tests.cluster.limits.LargeStatements.joined;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.limits.LargeStatements.Kind;
import io.quorate.tests.cluster.limits.LargeStatements.Statement;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [LargeStatements] on a node process with a 512 MiB heap. Each ends in an answer, in an error of class 53 or 54, or
/// at its `statement_timeout`, and the node lives.
///
/// The short form runs a few statements of each group. `-Dquorate.full=true` runs all, with more time and larger tables.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
final class LargeValuesTest {
    private static final Logger log = LoggerFactory.getLogger(LargeValuesTest.class);
    private static final int STATEMENTS_PER_GROUP = Tier.isLong() ? Integer.MAX_VALUE : 6;
    private static final int TIMEOUT_MILLIS =
            Integer.getInteger("quorate.timeout", Tier.size(400, 10_000));

    /// A statement that outlives its timeout by this much ignores the cancel. It allows for a busy machine.
    private static final int CANCEL_MILLIS = 30_000;

    /// For statements that must run to their end.
    private static final int PATIENCE_MILLIS = 240_000;

    private final List<String> failures = new ArrayList<>();
    private NodeProcesses node;
    private RawClient client;
    private int checkedLogLength;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        node = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
        connect();
        run("CREATE TABLE small (id int PRIMARY KEY); INSERT INTO small VALUES (1), (2), (3)");
    }

    @AfterAll
    void stop() throws IOException {
        node.close();
        client.close();
    }

    @AfterEach
    void nothingFailed() {
        List<String> found = List.copyOf(failures);
        failures.clear();
        assertThat(found).isEmpty();
    }

    static LongStream seeds() {
        return Seeds.from(1, 1, 7).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void generatedRows(long seed) throws IOException {
        survive(seed, LargeStatements::overGeneratedRows);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void deepNestingAndLongLists(long seed) throws IOException {
        survive(seed, LargeStatements::deepAndLong);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void longValues(long seed) throws IOException {
        survive(seed, LargeStatements::longValues);
    }

    /// With all seeds, the kinds of values take turns. Decoded, a full table is larger than the heap.
    @ParameterizedTest
    @MethodSource("seeds")
    void storedRows(long seed) throws IOException {
        Kind kind =
                LargeStatements.KINDS.get(Math.floorMod(seed - 1, LargeStatements.KINDS.size()));
        int rowBytes = new LargeStatements(seed).between(kind.bytesMax() / 4, kind.bytesMax());
        int tableBytes = LargeStatements.TOO_MANY_BYTES / kind.expansion() / Tier.size(10, 1);
        createWide(kind, rowBytes, tableBytes / rowBytes);
        survive(seed, statements -> statements.overTable("wide"));
    }

    /// The short form exceeds the bounds of all batches, and the full one the heap.
    @Test
    void wideRowsAreReadAndLockedByKey() throws IOException {
        int rowBytes = Tier.size(500_000, 12_000_000);
        createWide(LargeStatements.KINDS.getFirst(), rowBytes, 45);
        String keys = joined(45, String::valueOf, ",");
        String isWhole =
                "length(v) > " + rowBytes + " AND split_part(left(v, 3), 'x', 1) = id::text";
        String count =
                "SET LOCAL enable_seqscan = off; SET LOCAL enable_hashjoin = off; SELECT count(*) FILTER (WHERE "
                        + isWhole
                        + ") FROM ";
        expect(count + "wide WHERE id IN (" + keys + ")", "45");
        expect(count + "wide WHERE k IN (" + keys + ")", "45");
        expect(count + "generate_series(1, 50) g JOIN wide ON id = g", "45");
        expect(count + "generate_series(1, 50) g JOIN wide ON k = g", "45");
        expect("INSERT INTO child SELECT generate_series(1, 45); SELECT count(*) FROM child", "45");
        expect("INSERT INTO child SELECT generate_series(1, 46)", "23503 .*");
        String upsert = "INSERT INTO wide SELECT generate_series(1, 46) ON CONFLICT ";
        expect(upsert + "DO NOTHING RETURNING id", "46");
        expect(upsert + "(id) DO UPDATE SET k = -wide.k; " + count + "wide WHERE k = -id", "45");
        expect(
                "MERGE INTO wide USING generate_series(1, 50) g ON id = g WHEN MATCHED THEN UPDATE SET k = -g; "
                        + count
                        + "wide WHERE k = -id",
                "45");
        expect(
                "INSERT INTO small SELECT i % 700 FROM generate_series(1, 2000) i ON CONFLICT DO NOTHING; SELECT count(*) FROM small",
                "700");
        expect("DELETE FROM wide; SELECT count(*) FROM wide", "0");
    }

    @Test
    @LongTier
    void spilledDocumentsAreMergedAFewAtATime() throws IOException {
        String document = "('[' || repeat('1,', 500000) || i || ']')::jsonb";
        expect(
                "SET LOCAL work_mem = '4MB'; SELECT jsonb_agg("
                        + document
                        + ") FROM generate_series(1, 20) i",
                "53200 .*");
    }

    @Test
    void valuesThatMultiplyAreRefused() throws IOException {
        expect(
                "SELECT "
                        + "(".repeat(30)
                        + "id = 1"
                        + ") BETWEEN false AND true".repeat(30)
                        + " FROM small",
                "54001 .*");
        expect("SELECT repeat('1', 20000000)::numeric", "22003 .*");
        expect("SELECT ('[' || repeat('1e130000,', 20000) || '1]')::jsonb::text", "54000 .*");
        expect("SELECT " + "row(".repeat(34) + "'a b'" + ")".repeat(34) + "::text", "54000 .*");
        String document = "('[[' || repeat('1,', 1800000) || id || ']]')::jsonb";
        expect("SELECT " + joined(12, _ -> document, ",") + " FROM small", "(53200|54000) .*");
    }

    @Test
    void operatorsThatEachAddAColumnAreCounted() throws IOException {
        expect(
                "SELECT "
                        + joined(3_000, i -> "sum(id) OVER (ORDER BY id + " + i + ")", ",")
                        + " FROM small",
                "(53200|54000) .*");
    }

    @Test
    void theOperatorsOfAllSubqueriesAreCountedTogether() throws IOException {
        String windows = joined(500, i -> "sum(id) OVER (ORDER BY id + " + i + ")", "+");
        expect(
                "SELECT id FROM small WHERE "
                        + joined(
                                30,
                                i -> "id + " + i + " IN (SELECT " + windows + " FROM small)",
                                " AND "),
                "(53200|54000) .*");
    }

    @Test
    void aPushedFilterWithManyConditionsFitsTheHeap() throws IOException {
        expect(
                "SELECT count(*) FROM small WHERE id % 3 > 0 AND "
                        + joined(20_000, i -> "id + " + i + " <> 0", " AND "),
                "2");
    }

    @Test
    void pushedGroupsWithManyComputedTextsFitTheHeap() throws IOException {
        run("CREATE TABLE alike AS SELECT 'a' AS k FROM generate_series(1, 1100)");
        String keys = joined(1_000, i -> "lpad(k, 440, '" + i + "')", ",");
        expect("SELECT count(*) FROM alike GROUP BY " + keys, "1100");
    }

    @Test
    void longChainsAreAnswered() throws IOException {
        expect(
                "SELECT count(*) FROM (" + joined(2_000, i -> "SELECT " + i, " UNION ALL ") + ") s",
                "2000");
        expect(
                "SELECT count(*) FROM small WHERE "
                        + "(".repeat(600)
                        + "id = 0"
                        + joined(600, i -> " OR id = " + i + ")", ""),
                "3");
        expect("SELECT " + joined(66_000, _ -> "1", ",") + " LIMIT 0", "54011 .*");
    }

    private void createWide(Kind kind, int rowBytes, int rows) throws IOException {
        run("DROP TABLE IF EXISTS child, wide");
        run(
                "CREATE TABLE wide (id int PRIMARY KEY, k int, v "
                        + kind.type()
                        + "); CREATE INDEX ON wide (k)");
        run("CREATE TABLE child (id int REFERENCES wide)");
        for (int id = 1; id <= rows; id++) {
            run(
                    "INSERT INTO wide VALUES (%d, %d, %s)"
                            .formatted(id, id, kind.of("" + id, rowBytes)));
        }
    }

    private void survive(long seed, Function<LargeStatements, List<Statement>> group)
            throws IOException {
        for (Statement statement :
                group.apply(new LargeStatements(seed)).stream()
                        .limit(STATEMENTS_PER_GROUP)
                        .toList()) {
            check(
                    "-Dquorate.seed=" + seed + ": " + statement.name(),
                    statement.sql(),
                    TIMEOUT_MILLIS,
                    "done|(53...|54...|57014"
                            + (statement.mayBeInvalid() ? "|22...|42601" : "")
                            + ") .*");
        }
    }

    private void expect(String sql, String answer) throws IOException {
        check(sql, sql, 0, answer);
    }

    /// Runs a statement in a transaction that is rolled back. After a failure the node is restarted, so that one run
    /// reports all.
    ///
    /// @param expected a pattern for the answer; `done` stands for any but an error
    private void check(String name, String sql, int timeoutMillis, String expected)
            throws IOException {
        String answer;
        long began = System.nanoTime();
        boolean isAlive = true;
        try {
            run("BEGIN; SET LOCAL statement_timeout = " + timeoutMillis);
            client.setTimeout(
                    timeoutMillis == 0 ? PATIENCE_MILLIS : 3 * timeoutMillis + CANCEL_MILLIS);
            answer = client.query(sql);
            answer = timeoutMillis == 0 || client.hasFailed() ? answer : "done";
            run("ROLLBACK");
        } catch (IOException lost) {
            answer = "no answer: " + lost;
            isAlive = false;
        }
        answer = answer.substring(0, Math.min(answer.length(), 200)).replace('\n', ' ');
        log.info("{} ms: {} -> {}", (System.nanoTime() - began) / 1_000_000, name, answer);
        String said = node.said(0).substring(checkedLogLength);
        checkedLogLength += said.length();
        boolean hasErrors = said.contains("OutOfMemoryError") || said.contains("ERROR");
        if (hasErrors || !answer.matches(expected)) {
            failures.add(
                    name
                            + "\n  -> "
                            + answer
                            + "\n"
                            + said.substring(0, Math.min(said.length(), 2_000)));
        }
        if (hasErrors || !isAlive) {
            client.close();
            node.kill(0);
            node.restart(0);
            node.awaitReady(0);
            checkedLogLength = node.said(0).length();
            connect();
        }
    }

    private void run(String sql) throws IOException {
        client.setTimeout(PATIENCE_MILLIS);
        assertThat(client.query(sql)).as(sql).isEqualTo("ok");
    }

    private void connect() throws IOException {
        client =
                new RawClient(
                        URI.create(node.urls().getFirst().substring("jdbc:".length())).getPort());
        assertThat(client.start()).isEqualTo("ok");
    }
}
