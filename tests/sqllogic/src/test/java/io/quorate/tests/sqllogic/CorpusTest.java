package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.region.SplitConfig;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.StorageConfig;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tools.slt.SltReport;
import io.quorate.tools.slt.SltRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The SQLite corpus over pgwire on a three-node cluster in this process, under its conditions for
/// PostgreSQL.
@Scaled
class CorpusTest {
    private static final String HOST = "127.0.0.1";

    @TempDir private static Path data = Path.of("");
    private static LocalCluster cluster;
    private static int port;

    @BeforeAll
    static void startCluster() {
        cluster =
                LocalCluster.start(
                        3,
                        data,
                        1,
                        NodeFaults.NONE,
                        (node, reason, cause) -> {
                            throw new AssertionError(node + " halts: " + reason, cause);
                        },
                        HeapBudget.ofThisProcess().connectionsMax(),
                        new StorageConfig(
                                new SplitConfig(
                                        Long.getLong(
                                                "quorate.regionBytes",
                                                SplitConfig.STANDARD.regionBytesMax()),
                                        0,
                                        100_000_000L,
                                        1_000_000_000L),
                                StorageConfig.STANDARD.memoryBytes()));
        port = cluster.listen(HOST, 0, true).getFirst();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    static List<String> wholeFiles() {
        return Tier.isLong()
                ? List.of("select1.test", "select2.test", "select3.test")
                : List.of("select1.test");
    }

    @ParameterizedTest
    @MethodSource("wholeFiles")
    void wholeFilesPass(String file) throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport report = Corpus.run(connection, file);
            assertThat(report.failures()).isEmpty();
            assertThat(report.failed()).isZero();
            assertThat(report.passed()).isGreaterThan(1_000);
        }
    }

    /// One file of each kind, its first records.
    @ParameterizedTest
    @FieldSource("io.quorate.tests.sqllogic.Corpus#SAMPLE")
    void theBeginningOfASamplePasses(String file) throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport report = Corpus.runBeginning(connection, null, file);
            System.out.printf(
                    "%s: %d passed, %d failed, %d skipped%n",
                    file, report.passed(), report.failed(), report.skipped());
            assertThat(Corpus.unexpected(report)).isEmpty();
        }
    }

    /// Files that make the same table, over two connections; a second run finds them done.
    @Test
    void filesRunAtTheSameTimeAndOnlyOnce(@TempDir Path files) throws IOException {
        for (String name : List.of("a/1.test", "a/2.test", "b/1.test", "b/and 2.test")) {
            Files.createDirectories(files.resolve(name).getParent());
            Files.writeString(
                    files.resolve(name),
                    """
                    statement ok
                    CREATE TABLE t (a int)

                    statement ok
                    INSERT INTO t VALUES (1)

                    query I nosort
                    SELECT count(*) FROM t
                    ----
                    1

                    """);
        }
        Path journal = files.resolve("journal");
        String[] command = {
            "slt",
            "--url",
            "postgresql://quorate@" + HOST + ":" + port + "/quorate",
            "--connections",
            "2",
            "--journal",
            journal.toString(),
            files.toString()
        };
        StringWriter first = new StringWriter();
        assertThat(QuorateCommand.run(new PrintWriter(first), command)).isZero();
        assertThat(first.toString())
                .contains("[4/4] ", "total: 12 passed, 0 failed, 0 skipped in 4 files");
        // Indented lines name the records that were slow.
        assertThat(Files.readAllLines(journal))
                .filteredOn(line -> !line.startsWith(" "))
                .hasSize(4);
        StringWriter second = new StringWriter();
        assertThat(QuorateCommand.run(new PrintWriter(second), command)).isZero();
        assertThat(second.toString())
                .doesNotContain("[1/")
                .contains("The results of 4 files are from " + journal)
                .contains("total: 12 passed, 0 failed, 0 skipped in 4 files");
    }

    @Test
    void aBadFileIsOneFailureWithItsPlaceAndTheRunGoesOn(@TempDir Path files) throws IOException {
        String right = "query T\nSELECT 'Zoë'\n----\nZoë\n";
        Files.writeString(files.resolve("1 ORDERS.SLT"), "query I\nSELECT 1\n----\n2\n");
        Files.writeString(files.resolve("2.slt"), "statement error\nSELECT x\n" + right);
        Files.writeString(files.resolve("3.slt"), "\n# é\n" + right, StandardCharsets.ISO_8859_1);
        Files.writeString(files.resolve("4.slt"), "require json\n\n" + right + "\nloop i 0 2\n");
        Files.writeString(
                files.resolve("5.slt"),
                "statement ok\nCREATE TYPE mood AS ENUM ()\n\nstatement ok\nBEGIN\n\nstatement error\nSELECT x\n");
        Files.copy(files.resolve("5.slt"), files.resolve("6.slt"));
        Files.writeString(files.resolve("7.slt"), "\ufeff" + right.replace("\n", "\r\n"));
        Files.writeString(files.resolve("8.slt"), right, StandardCharsets.UTF_16);
        assertThat(failedRun(files))
                .contains(
                        "1 ORDERS.SLT:1: [2] expected, [1] came",
                        "2.slt:3: a blank line is missing before this record",
                        "3.slt:2: this is not UTF-8 text",
                        "4.slt:1: unknown directive \"require\"",
                        "4.slt:8: unknown directive \"loop\"",
                        "total: 8 passed, 4 failed, 0 skipped in 8 files");
    }

    @Test
    void aRunWithoutRecordsFails(@TempDir Path files) throws IOException {
        assertThat(failedRun(files)).contains(files + ": it has no file whose name ends in .slt");
        Files.writeString(files.resolve("a.slt"), "onlyif mysql\nstatement ok\nSELECT 1\n");
        assertThat(failedRun(files)).contains("No record ran");
    }

    private static String failedRun(Path files) {
        StringWriter out = new StringWriter();
        String url = "--url=postgresql://quorate@" + HOST + ":" + port + "/quorate";
        assertThat(QuorateCommand.run(new PrintWriter(out), "slt", url, files.toString())).isOne();
        return out.toString();
    }

    @Test
    void randomSplitsKeepTheAnswers() throws IOException, SQLException {
        String script =
                """
                statement ok
                CREATE TABLE heap AS SELECT n, n % 7 AS m FROM generate_series(1, 100) n

                statement ok
                CREATE INDEX ON heap (m)

                query II nosort
                SELECT sum(n), (SELECT count(*) FROM heap WHERE m = 3) FROM heap
                ----
                5050
                14

                statement error
                ALTER TABLE heap SPLIT AT RANDOM 0
                """;
        try (Connection connection = connect()) {
            for (long seed = 0; seed < 3; seed++) {
                SltReport report =
                        Corpus.runAndDrop(
                                connection, new SltRunner(connection, 5, seed), "split", script);
                assertThat(report.failures()).isEmpty();
                assertThat(report.passed()).as("the records and ADMIN CHECK TABLE").isEqualTo(5);
            }
        }
    }

    @Test
    void aTableWithoutAKeyIsSplitAtRandom() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE keyless AS SELECT generate_series(1, 100) AS n");
            statement.execute("ALTER TABLE keyless SPLIT AT RANDOM 3 SEED 1");
            StringBuilder plan = new StringBuilder();
            try (ResultSet rows =
                    statement.executeQuery("EXPLAIN ANALYZE SELECT sum(n) FROM keyless")) {
                while (rows.next()) {
                    plan.append(rows.getString(1));
                }
            }
            statement.execute("DROP TABLE keyless");
            // Tiny regions also split by themselves.
            boolean tiny = System.getProperty("quorate.regionBytes") != null;
            assertThat(plan).containsPattern(tiny ? "Regions: ([4-9]|\\d\\d) " : "Regions: [4-9] ");
        }
    }

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + HOST + ":" + port + "/quorate?user=quorate");
    }
}
