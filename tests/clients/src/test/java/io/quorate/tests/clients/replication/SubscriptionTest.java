package io.quorate.tests.clients.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.QuorateCluster;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subscribes to live publishers with the tables and changes of `subscription.sql`.
@LongTier
@Timeout(240)
class SubscriptionTest {
    private static final String STATUS = " FROM quorate_internal.subscriptions s";

    @ParameterizedTest
    @ValueSource(ints = {15, 16, 17, 18})
    void followsPostgres(int major, @TempDir Path folder) throws Exception {
        try (PostgresServer server = PostgresServer.start(major);
                QuorateCluster cluster = QuorateCluster.start()) {
            int port = server.listen();
            follow(port, cluster, server::listen);
            try (Connection source = connect(port);
                    Connection target = connect(cluster.port(1))) {
                if (major == 18) {
                    skipOversizedRow(source, target);
                    restoreDetached(cluster, folder);
                }
                Rows.execute(target, "DROP SUBSCRIPTION s");
                assertThat(Rows.query(source, "TABLE pg_replication_slots")).isEmpty();
            }
        }
    }

    @Test
    void followsAnotherQuorate() throws Exception {
        try (QuorateCluster primary = QuorateCluster.start();
                QuorateCluster standby = QuorateCluster.start()) {
            follow(
                    primary.port(1),
                    standby,
                    () -> {
                        primary.restart(1);
                        return 1;
                    });
        }
    }

    private void follow(int port, QuorateCluster cluster, Callable<?> restartPublisher)
            throws Exception {
        String[] parts =
                Files.readString(Path.of("src/test/resources/replication/subscription.sql"))
                        .split("\n----\n", -1);
        try (Connection target = connect(cluster.port(1))) {
            try (Connection source = connect(port)) {
                run(source, parts[0], parts[1]);
                String subscribe =
                        "CREATE SUBSCRIPTION s CONNECTION 'postgresql://quorate:secret@127.0.0.1:%d/postgres' PUBLICATION p, \"it's\" WITH (slot_name = '1st')"
                                .formatted(port);
                assertThatThrownBy(() -> run(target, subscribe))
                        .hasMessageContaining("does not exist");
                run(
                        target,
                        parts[0],
                        parts[2],
                        subscribe,
                        "ALTER DATABASE postgres SET default_transaction_read_only = on");
                compare(source, target, parts[4]);
            }
            restartPublisher.call();
            try (Connection source = connect(port)) {
                run(source, parts[3]);
                compare(source, target, parts[4]);
                assertThat(Rows.query(target, "SELECT max(own) FROM reordered"))
                        .containsExactly("3");
                assertThat(
                                Rows.query(
                                        target,
                                        "SELECT count(*) FROM filtered WHERE k <= 5 OR hidden IS NOT NULL"))
                        .containsExactly("0");
                run(
                        target,
                        "SET default_transaction_read_only = off",
                        "ALTER DATABASE postgres RESET ALL",
                        "ALTER SUBSCRIPTION s ADD PUBLICATION later");
                run(source, "INSERT INTO later VALUES (2)");
                compare(source, target, "TABLE later");
                run(
                        target,
                        "ADMIN CHECK TABLE plain",
                        "ADMIN CHECK TABLE indexed",
                        "ADMIN CHECK TABLE child",
                        "ALTER SUBSCRIPTION s DROP PUBLICATION later");
                assertThat(
                                Rows.query(
                                        target,
                                        "SELECT 1 FROM pg_subscription_rel WHERE srrelid = 'later'::regclass"))
                        .isEmpty();
            }
        }
    }

    private static void skipOversizedRow(Connection source, Connection target) throws SQLException {
        run(
                source,
                "INSERT INTO plain (k, big) VALUES (-7, repeat('x', %d))"
                        .formatted(Runtime.getRuntime().maxMemory() / 6),
                "DELETE FROM plain WHERE k < 9");
        await(target, "error_code = '54000'");
        run(
                target,
                "ALTER SUBSCRIPTION s SKIP (lsn = '"
                        + Rows.query(target, "SELECT error_lsn" + STATUS).getFirst()
                        + "')");
        compare(source, target, "SELECT min(k) FROM plain");
    }

    private static void restoreDetached(QuorateCluster cluster, Path folder) throws SQLException {
        StringWriter output = new StringWriter();
        try (QuorateCluster empty = QuorateCluster.start()) {
            assertThat(
                            QuorateCommand.run(
                                    new PrintWriter(output),
                                    "backup",
                                    folder.toString(),
                                    "--url",
                                    cluster.jdbcUrl()))
                    .as("%s", output)
                    .isZero();
            assertThat(
                            QuorateCommand.run(
                                    new PrintWriter(output),
                                    "restore",
                                    folder.toString(),
                                    "--url",
                                    empty.jdbcUrl()))
                    .as("%s", output)
                    .isZero();
            try (Connection restored = connect(empty.port(1))) {
                assertThat(
                                Rows.query(
                                        restored,
                                        "SELECT subname FROM pg_subscription WHERE NOT subenabled AND subslotname IS NULL"))
                        .containsExactly("s");
            }
        }
    }

    private static void compare(Connection source, Connection target, String queries)
            throws SQLException {
        await(
                target,
                "tables = tables_ready AND applied_lsn >= '"
                        + Rows.query(source, "SELECT pg_current_wal_flush_lsn()").getFirst()
                        + "'");
        for (String query : queries.lines().filter(line -> !line.startsWith("--")).toList()) {
            assertThat(Rows.query(target, query))
                    .as(query)
                    .containsExactlyInAnyOrderElementsOf(Rows.query(source, query));
        }
    }

    private static void await(Connection target, String condition) throws SQLException {
        for (int tries = 0;
                Rows.query(target, "SELECT 1" + STATUS + " WHERE " + condition).isEmpty();
                tries++) {
            assertThat(tries)
                    .as(
                            "%s: %s",
                            condition, Rows.query(target, "SELECT s::text, pg_sleep(0.2)" + STATUS))
                    .isLessThan(300);
            assertThat(
                            Rows.query(
                                    target,
                                    "SELECT s::text"
                                            + STATUS
                                            + " WHERE error_code !~ '^(08|57|54000|55006)'"))
                    .isEmpty();
        }
    }

    private static void run(Connection connection, String... scripts) throws SQLException {
        Rows.execute(connection, Stream.of(scripts).flatMap(String::lines).toArray(String[]::new));
    }

    private static Connection connect(int port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + port
                        + "/postgres?user=quorate&preferQueryMode=simple");
    }
}
