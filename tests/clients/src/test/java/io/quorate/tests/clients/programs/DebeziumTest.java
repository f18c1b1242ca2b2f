package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Debezium's embedded engine, in a process of its own, follows three nodes that are processes too.
@LongTier
class DebeziumTest {
    private static final Path PROGRAM =
            Path.of("src/test/resources/programs/debezium").toAbsolutePath();
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final int BULK_ROWS = 3_000;

    private final List<Process> processes = new ArrayList<>();

    @TempDir Path work;

    @AfterEach
    void killProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    @Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void itCopiesStreamsAndResumesOnAnotherNode() throws Exception {
        Files.copy(PROGRAM.resolve("pom.xml"), work.resolve("pom.xml"));
        Process maven =
                launch(
                        List.of(
                                "mvn",
                                "-B",
                                "-ntp",
                                "-q",
                                "dependency:build-classpath",
                                "-Dmdep.outputFile=classpath"));
        rest(maven);
        try (NodeProcesses nodes =
                        new NodeProcesses(
                                QuorateCommand.class.getName(), 3, work.resolve("nodes"), null);
                Connection writer = DriverManager.getConnection(nodes.urls().get(1))) {
            Rows.execute(
                    writer,
                    "CREATE TYPE mood AS ENUM ('sad', 'glad')",
                    "CREATE TABLE item (id int PRIMARY KEY, price numeric(6, 2), m mood, at timestamptz, tags text[], j jsonb)",
                    "CREATE TABLE note (n int, body text); ALTER TABLE note REPLICA IDENTITY FULL",
                    "INSERT INTO item VALUES (1, 1.5, 'sad', '2030-01-02 03:04:05+02', '{a,b}', '[1]')",
                    "CREATE ROLE feeder LOGIN REPLICATION PASSWORD 'secret' IN ROLE pg_read_all_data");
            String values = "m=sad,at=2030-01-02T01:04:05.000000Z,tags=[a, b],j=[1]}";

            // It creates the publication and the slot itself.
            Process first = start(nodes.urls().get(0), "quorate", 0);
            expect(first, "r item null {id=1,price=1.50," + values);
            Rows.execute(
                    writer,
                    "BEGIN; UPDATE item SET price = 2; INSERT INTO note VALUES (1, 'a'); COMMIT",
                    "UPDATE note SET body = 'b'",
                    "DELETE FROM note",
                    "TRUNCATE note");
            String lastIsConfirmed = slotIsPastNow(writer);
            Rows.execute(writer, "INSERT INTO item (id) VALUES (2)");
            expect(
                    first,
                    "u item null {id=1,price=2.00," + values,
                    "c note null {n=1,body=a}",
                    "u note {n=1,body=a} {n=1,body=b}",
                    "d note {n=1,body=b} null",
                    "t note null null",
                    "c item null {id=2}");
            assertThat(rest(first)).isEmpty();
            assertThat(Rows.query(writer, lastIsConfirmed)).as("without heartbeats").isEmpty();

            Rows.execute(
                    writer,
                    "ALTER TABLE item ADD stock int",
                    "UPDATE item SET stock = 7 WHERE id = 2",
                    "INSERT INTO note SELECT n, CASE n WHEN 500 THEN 'crash' END FROM generate_series(1, %d) n"
                            .formatted(BULK_ROWS));
            nodes.kill(0);
            JdbcUrls.awaitRow(
                    nodes.urls().get(2),
                    "SELECT 1 FROM pg_replication_slots WHERE NOT active",
                    120);

            Process second = start(nodes.urls().get(2), "feeder", 0);
            expect(second, "u item null {id=2,stock=7}");
            List<String> beforeCrash = output(second).lines().toList();
            List<String> bulk =
                    IntStream.rangeClosed(1, BULK_ROWS)
                            .mapToObj(n ->
                                    "c note null {n=%d%s}"
                                            .formatted(n, n == 500 ? ",body=crash" : ""))
                            .toList();
            assertThat(beforeCrash)
                    .as("%s", log())
                    .hasSizeBetween(500, BULK_ROWS - 1)
                    .isEqualTo(bulk.subList(0, beforeCrash.size()));

            // It goes on in the middle of the transaction.
            Process third = start(nodes.urls().get(1), "feeder", 200);
            expect(third, bulk.subList(beforeCrash.size(), BULK_ROWS).toArray(String[]::new));
            lastIsConfirmed = slotIsPastNow(writer);
            Rows.execute(writer, "DELETE FROM item WHERE id = 2");
            expect(third, "d item {id=2} null");
            JdbcUrls.awaitRow(nodes.urls().get(2), lastIsConfirmed, 120);
            assertThat(rest(third)).isEmpty();
        }
    }

    /// A query that has a row once a later transaction is confirmed.
    private static String slotIsPastNow(Connection connection) throws SQLException {
        return "SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn > '%s'"
                .formatted(Rows.query(connection, "SELECT pg_current_wal_lsn()").getFirst());
    }

    private Process start(String url, String user, int heartbeatMillis) throws IOException {
        return launch(
                List.of(
                        JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        Files.readString(work.resolve("classpath")),
                        PROGRAM.resolve("DebeziumClient.java").toString(),
                        "database.hostname=" + JdbcUrls.LOOPBACK,
                        "database.port=" + URI.create(url.substring("jdbc:".length())).getPort(),
                        "heartbeat.interval.ms=" + heartbeatMillis,
                        "database.dbname=quorate",
                        "database.user=" + user,
                        "database.password=secret"));
    }

    private Process launch(List<String> command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .directory(work.toFile())
                        .redirectError(work.resolve("log").toFile())
                        .start();
        processes.add(process);
        return process;
    }

    private void expect(Process engine, String... lines) throws IOException {
        for (String expected : lines) {
            String line = output(engine).readLine();
            assertThat(line).as("%s", log()).isEqualTo(expected);
        }
    }

    /// Asks the process to stop, and returns what it prints until then.
    private List<String> rest(Process process) throws IOException, InterruptedException {
        process.getOutputStream().close();
        List<String> lines = output(process).lines().toList();
        assertThat(process.waitFor()).as("%s%n%s", lines, log()).isZero();
        return lines;
    }

    private static BufferedReader output(Process process) {
        return process.inputReader(StandardCharsets.UTF_8);
    }

    private String log() throws IOException {
        return Files.readString(work.resolve("log"));
    }
}
