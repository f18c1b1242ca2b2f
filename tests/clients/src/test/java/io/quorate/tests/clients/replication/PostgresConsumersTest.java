package io.quorate.tests.clients.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.feed.PgOutputReader;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// Logical replication against a live PostgreSQL: the same messages, and its own consumers.
@ExtendWith(ClusterExtension.class)
@Timeout(240)
class PostgresConsumersTest {
    private static final String DATABASE = "consumed";

    private final TestCluster cluster;
    private PostgresServer server;
    private PostgresConnection postgres;
    private Connection quorate;

    PostgresConsumersTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void start() throws Exception {
        server = PostgresServer.start();
        postgres = server.connect();
        try (Connection admin = cluster.connect()) {
            Rows.execute(admin, "CREATE DATABASE " + DATABASE);
        }
        quorate = cluster.connect(cluster.url().replace("/quorate", "/" + DATABASE), Map.of());
        Rows.execute(quorate, "SET TimeZone = 'UTC'");
    }

    @AfterEach
    void stop() throws SQLException {
        if (server != null) {
            postgres.close();
            server.close();
            quorate.close();
            try (Connection admin = cluster.connect()) {
                Rows.execute(admin, "DROP DATABASE " + DATABASE + " WITH (FORCE)");
            }
        }
    }

    @Test
    @LongTier
    void messagesArePostgresMessages() throws Exception {
        String script;
        try (InputStream in = getClass().getResourceAsStream("/replication/changes.sql")) {
            script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (String line :
                script.lines().filter(each -> !each.isBlank() && !each.startsWith("--")).toList()) {
            onBoth(line);
        }
        for (String options :
                List.of(
                        "'everything'",
                        "'filtered'",
                        "'roots'",
                        "'inserts, filtered'",
                        "'of_schema'",
                        "'everything', 'messages', 'true'",
                        "'plain', 'binary', 'true'")) {
            String query =
                    "SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('compared', NULL, NULL, 'proto_version', '1', 'publication_names', %s)"
                            .formatted(options);
            assertThat(texts(Rows.query(quorate, query)))
                    .as(options)
                    .isNotEmpty()
                    .containsExactlyElementsOf(texts(onPostgres(query)));
        }
    }

    /// Quorate runs a statement again when a function in it first writes.
    @Test
    @LongTier
    void aRetriedStatementGetsTheChangesThatItHadConsumed() throws Exception {
        onBoth(
                """
                CREATE TABLE t (id int); CREATE TABLE archive (n bigint); CREATE PUBLICATION p FOR TABLE t;
                CREATE FUNCTION noted(n bigint) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN INSERT INTO archive VALUES (-1); RETURN n; END'\
                """);
        onBoth("SELECT pg_create_logical_replication_slot('retried', 'pgoutput')");
        onBoth("INSERT INTO t VALUES (1)");
        onBoth("INSERT INTO t VALUES (2), (3), (4)");
        for (String limit : List.of("1", "NULL", "NULL")) {
            onBoth(
                    "INSERT INTO archive SELECT noted(count(*)) FROM pg_logical_slot_get_binary_changes('retried', NULL, %s, 'proto_version', '1', 'publication_names', 'p') WHERE get_byte(data, 0) = ascii('I')"
                            .formatted(limit));
        }
        String taken = "SELECT n FROM archive WHERE n >= 0 ORDER BY 1";
        assertThat(Rows.query(quorate, taken))
                .isEqualTo(onPostgres(taken))
                .containsExactly("0", "1", "3");
    }

    /// Descriptions count with the change that follows them, since either server may repeat them.
    private static List<String> texts(List<String> messages) {
        PgOutputReader reader = new PgOutputReader();
        Map<String, String> described = new HashMap<>();
        List<String> texts = new ArrayList<>();
        for (String hex : messages) {
            PgOutputReader.Message message =
                    reader.read(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
            if (message.kind() == 'R') {
                described.put(message.text().split("[ .]")[2], message.text());
            } else if (message.kind() != 'Y') {
                texts.add(
                        message.text()
                                + " "
                                + message.tables().stream().map(described::get).toList());
            }
        }
        return texts;
    }

    @Test
    void aSubscriberCopiesAndFollowsTheBank() throws Exception {
        onBoth("CREATE TABLE account (id int PRIMARY KEY, balance int, secret text)");
        onBoth("CREATE TABLE ledger (n int, payer int); ALTER TABLE ledger REPLICA IDENTITY FULL");
        Rows.execute(
                quorate,
                "INSERT INTO account SELECT generate_series(0, 11), 0, 'x'",
                "CREATE PUBLICATION p FOR TABLE account (id, balance) WHERE (id < 10), ledger");
        onPostgres(
                "CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=%d user=quorate dbname=%s' PUBLICATION p"
                        .formatted(cluster.ports().get(1), DATABASE));
        int transfers = 0;
        // Goes on until both tables are copied, and for some time after.
        for (int left = 100;
                left > 0;
                left -=
                        onPostgres("SELECT 1 FROM pg_subscription_rel WHERE srsubstate <> 'r'")
                                        .isEmpty()
                                ? 1
                                : 0) {
            Rows.execute(
                    quorate,
                    """
                    BEGIN; UPDATE account SET balance = balance - 1 WHERE id = %2$d; INSERT INTO ledger VALUES (%1$d, %2$d);
                    DELETE FROM ledger WHERE n = %1$d - 50; UPDATE account SET balance = balance + 1 WHERE id = %3$d; COMMIT\
                    """
                            .formatted(transfers, transfers % 7, transfers++ % 10));
            assertThat(onPostgres("SELECT coalesce(sum(balance), 0) FROM account"))
                    .containsExactly("0");
        }
        String end = Rows.query(quorate, "SELECT pg_current_wal_lsn()").getFirst();
        while (Rows.query(
                        quorate,
                        "SELECT 1 FROM pg_stat_replication WHERE application_name = 's' AND replay_lsn >= '"
                                + end
                                + "'")
                .isEmpty()) {
            assertThat(onPostgres("SELECT apply_error_count FROM pg_stat_subscription_stats"))
                    .containsExactly("0");
        }
        for (String query :
                List.of(
                        "SELECT id, balance FROM account WHERE id < 10 ORDER BY 1",
                        "SELECT * FROM ledger ORDER BY 1")) {
            assertThat(onPostgres(query)).isEqualTo(Rows.query(quorate, query));
        }
        assertThat(onPostgres("SELECT count(*), count(secret) FROM account"))
                .containsExactly("10|0");
        onPostgres("DROP SUBSCRIPTION s");
        assertThat(
                        Rows.query(
                                quorate,
                                "SELECT 1 FROM pg_replication_slots WHERE database = current_database()"))
                .isEmpty();
    }

    @Test
    @LongTier
    void pgRecvlogicalCreatesStreamsAndDropsASlot() throws Exception {
        Rows.execute(quorate, "CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t");
        receive("--create-slot", "--plugin=pgoutput");
        for (String value : List.of("first", "second")) {
            Rows.execute(quorate, "INSERT INTO t VALUES ('value " + value + "')");
            String end = Rows.query(quorate, "SELECT pg_current_wal_lsn()").getFirst();
            assertThat(
                            receive(
                                    "--start",
                                    "--no-loop",
                                    "--file=-",
                                    "--endpos=" + end,
                                    "-o",
                                    "proto_version=1",
                                    "-o",
                                    "publication_names=p"))
                    .containsOnlyOnce("value ")
                    .contains("value " + value);
        }
        receive("--drop-slot");
    }

    private String receive(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                PostgresServer.program("pg_recvlogical").toString(),
                                "--host=127.0.0.1",
                                "--port=" + cluster.ports().get(2),
                                "--username=quorate",
                                "--dbname=" + DATABASE,
                                "--slot=received"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private void onBoth(String sql) throws SQLException {
        onPostgres(sql);
        Rows.execute(quorate, sql);
    }

    /// The rows of a query.
    private List<String> onPostgres(String sql) {
        List<String> lines = postgres.transcribe(sql);
        assertThat(lines).as(sql).noneMatch(line -> line.startsWith("ERROR"));
        return lines.subList(1, lines.size());
    }
}
