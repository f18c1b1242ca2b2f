package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tools.slt.SltReport;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The runner itself, judged by a PostgreSQL that is known to be right.
class PostgresqlOracleTest {
    private PostgresServer server;
    private String url;

    @BeforeEach
    void startServer() throws IOException, InterruptedException {
        server = PostgresServer.start();
        url = "jdbc:postgresql://127.0.0.1:" + server.listen() + "/postgres?user=quorate";
    }

    @AfterEach
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void everyRecordOfOurOwnFilePasses() throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport report = Corpus.runResource(connection, "/slt/runner.slt");
            assertThat(report.failures()).isEmpty();
            assertThat(report.passed()).isEqualTo(16);
            assertThat(report.skipped()).isEqualTo(2);
        }
    }

    @Test
    void wrongRecordsFailEachForItsOwnReason() throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport report = Corpus.runResource(connection, "/slt/failing.slt");
            assertThat(report.passed()).isEqualTo(1);
            assertThat(report.failed()).isEqualTo(report.failures().size()).isEqualTo(5);
            assertThat(report.failures())
                    .extracting(SltReport.Failure::reason)
                    .satisfiesExactly(
                            reason -> assertThat(reason).isEqualTo("[2] expected, [1] came"),
                            reason -> assertThat(reason).startsWith("42P01 "),
                            reason -> assertThat(reason).isEqualTo("an error was expected"),
                            reason -> assertThat(reason).isEqualTo("2 columns expected, 1 came"),
                            reason -> assertThat(reason).startsWith("label one had "));
        }
    }

    @Test
    void recordsOfNewerEnginesPassOnlyIfTheyAreRight() throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport right = Corpus.runResource(connection, "/slt/newer.slt");
            assertThat(right.failures()).isEmpty();
            assertThat(right.passed()).isEqualTo(23);
            SltReport wrong = Corpus.runResource(connection, "/slt/newer-failing.slt");
            assertThat(wrong.passed()).isOne();
            assertThat(wrong.failed()).isEqualTo(21);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"select1.test", "select2.test", "select3.test"})
    @LongTier
    void theCorpusPassesOnPostgresql(String file) throws IOException, SQLException {
        try (Connection connection = connect()) {
            SltReport report = Corpus.run(connection, file);
            assertThat(report.failures()).isEmpty();
            assertThat(report.failed()).isZero();
            assertThat(report.passed()).isGreaterThan(1_000);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(url);
    }
}
