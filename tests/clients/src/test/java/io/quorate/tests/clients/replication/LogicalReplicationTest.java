package io.quorate.tests.clients.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.feed.PgOutputReader;
import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationConnection;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.replication.ReplicationSlotInfo;

/// pgjdbc's replication API, on other nodes than the writer's.
@ExtendWith(ClusterExtension.class)
@Timeout(120)
class LogicalReplicationTest {
    private static final String DATABASE = "feed";

    private final TestCluster cluster;

    LogicalReplicationTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void dropDatabase() throws SQLException {
        try (Connection admin = cluster.connect()) {
            Rows.execute(admin, "DROP DATABASE " + DATABASE + " WITH (FORCE)");
        }
    }

    @Test
    void aTransactionHasTheSameXidEverywhere() throws SQLException {
        try (Connection writer = open()) {
            Rows.execute(
                    writer,
                    "CREATE TABLE t (id int PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t",
                    "INSERT INTO t VALUES (1)",
                    "SELECT pg_create_logical_replication_slot('ids', 'pgoutput')",
                    "BEGIN");
            String xid =
                    Rows.query(
                                    writer,
                                    "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 1 RETURNING xmax::text::int")
                            .getFirst();
            assertThat(
                            Rows.query(
                                    writer,
                                    "SELECT pg_current_xact_id()::xid, backend_xid, transactionid FROM pg_stat_activity JOIN pg_locks USING (pid)"
                                            + " WHERE pid = pg_backend_pid() AND locktype = 'transactionid'"))
                    .containsExactly(String.join("|", xid, xid, xid));
            Rows.execute(writer, "COMMIT");
            // The last four bytes of Begin.
            assertThat(
                            Rows.query(
                                    writer,
                                    "SELECT xid, encode(substr(data, 18), 'hex') FROM pg_logical_slot_peek_binary_changes("
                                            + "'ids', NULL, NULL, 'proto_version', '1', 'publication_names', 'p') LIMIT 1"))
                    .containsExactly("%s|%08x".formatted(xid, Integer.parseInt(xid)));
        }
    }

    @Test
    void aSlotContinuesItsSnapshotAndRepeatsOnlyWhatWasNotConfirmed() throws SQLException {
        try (Connection writer = open();
                Connection first = replicate(1, "quorate");
                Connection second = replicate(2, "quorate")) {
            Rows.execute(
                    writer,
                    "CREATE TABLE t (id int PRIMARY KEY, v text); CREATE TABLE other (id int); CREATE PUBLICATION p FOR TABLE t",
                    "INSERT INTO t VALUES (1, 'copied')");
            ReplicationSlotInfo slot =
                    api(first)
                            .createReplicationSlot()
                            .logical()
                            .withSlotName("stream")
                            .withOutputPlugin("pgoutput")
                            .make();
            Rows.execute(
                    writer,
                    "INSERT INTO t VALUES (2, NULL)",
                    "INSERT INTO other VALUES (1)",
                    "BEGIN; UPDATE t SET id = 3 WHERE id = 1; DELETE FROM t WHERE id = 2; COMMIT");

            Rows.execute(
                    writer,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "SET TRANSACTION SNAPSHOT '" + slot.getSnapshotName() + "'");
            assertThat(Rows.query(writer, "TABLE t")).containsExactly("1|copied");
            Rows.execute(writer, "COMMIT");

            String relation = "RELATION public.t d *id:23:-1 v:25:-1";
            LogSequenceNumber confirmed;
            try (PGReplicationStream stream = start(first, "stream")) {
                assertThat(nextTransaction(stream))
                        .containsExactly("BEGIN", relation, "I t N[2, NULL]", "COMMIT");
                confirmed = stream.getLastReceiveLSN();
                stream.setFlushedLSN(confirmed);
                stream.forceUpdateStatus();
                assertThat(
                                Rows.query(
                                        writer,
                                        "SELECT active, state FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid WHERE slot_name = 'stream'"))
                        .containsExactly("t|streaming");
                refused("55006", () -> start(second, "stream"));
                refused(
                        "55006",
                        () -> Rows.execute(writer, "SELECT pg_drop_replication_slot('stream')"));
            }
            assertThat(
                            Rows.query(
                                    writer,
                                    "SELECT active, confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'stream'"))
                    .containsExactly("f|" + confirmed.asString());
            try (PGReplicationStream stream = start(second, "stream")) {
                assertThat(nextTransaction(stream))
                        .containsExactly(
                                "BEGIN",
                                relation,
                                "U t K[1, NULL] N[3, copied]",
                                "D t K[2, NULL]",
                                "COMMIT");
            }
            api(first).dropReplicationSlot("stream");
            refused("42704", () -> start(second, "stream"));
        }
    }

    @Test
    void manyChangedKeysAreAllSentAsUpdates() throws SQLException {
        try (Connection writer = open()) {
            Rows.execute(
                    writer,
                    "CREATE TABLE item (id int PRIMARY KEY, code int UNIQUE); INSERT INTO item SELECT i, i FROM generate_series(1, 60000) i",
                    "CREATE PUBLICATION items FOR TABLE item",
                    "SELECT pg_create_logical_replication_slot('items', 'pgoutput', true)",
                    "UPDATE item SET code = code + 1000000");
            assertThat(
                            Rows.query(
                                    writer,
                                    "SELECT count(*) FROM pg_logical_slot_get_binary_changes('items', NULL, NULL, 'proto_version', '1', 'publication_names', 'items') WHERE get_byte(data, 0) = ascii('U')"))
                    .containsExactly("60000");
        }
    }

    @Test
    void aRunningStreamFollowsTheNameWhenPublicationsExchangeTheirs() throws SQLException {
        try (Connection writer = open();
                Connection consumer = replicate(1, "quorate")) {
            Rows.execute(
                    writer,
                    "CREATE TABLE t (id int); CREATE TABLE u (id int); CREATE PUBLICATION p FOR TABLE t; CREATE PUBLICATION q FOR TABLE u",
                    "SELECT pg_create_logical_replication_slot('names', 'pgoutput')");
            try (PGReplicationStream stream = start(consumer, "names")) {
                Rows.execute(
                        writer,
                        "INSERT INTO t VALUES (1); INSERT INTO u VALUES (1)",
                        "ALTER PUBLICATION p RENAME TO x; ALTER PUBLICATION q RENAME TO p; ALTER PUBLICATION x RENAME TO q",
                        "INSERT INTO t VALUES (2); INSERT INTO u VALUES (2)");
                assertThat(nextTransaction(stream)).hasSize(4).contains("I t N[1]");
                assertThat(nextTransaction(stream)).hasSize(4).contains("I u N[2]");
            }
        }
    }

    @Test
    void generatedColumnsAreStreamedOnRequest() throws SQLException {
        try (Connection writer = open();
                Connection consumer = replicate(1, "quorate")) {
            Rows.execute(
                    writer,
                    "CREATE TABLE t (id int, twice int GENERATED ALWAYS AS (id * 2) STORED); CREATE PUBLICATION p FOR TABLE t",
                    "SELECT pg_create_logical_replication_slot('generated', 'pgoutput')");
            try (PGReplicationStream stream = start(consumer, "generated")) {
                Rows.execute(
                        writer,
                        "INSERT INTO t VALUES (1)",
                        "ALTER PUBLICATION p SET (publish_generated_columns = stored)",
                        "INSERT INTO t VALUES (2)");
                assertThat(nextTransaction(stream)).contains("I t N[1]");
                assertThat(nextTransaction(stream)).contains("I t N[2, 4]");
            }
        }
    }

    @Test
    void onlyPublishedTablesOfADatabaseWithASlotAreLogged() throws SQLException {
        try (Connection writer = open()) {
            Rows.execute(
                    writer,
                    "SET statement_forwarding = off",
                    "CREATE TABLE t (id int); CREATE TABLE other (id int); CREATE PUBLICATION p FOR TABLE t");
            assertThat(logs(writer, "t")).isFalse();
            Rows.execute(writer, "SELECT pg_create_logical_replication_slot('cost', 'pgoutput')");
            assertThat(logs(writer, "t")).isTrue();
            assertThat(logs(writer, "other")).isFalse();
            Rows.execute(writer, "SELECT pg_drop_replication_slot('cost')");
            assertThat(logs(writer, "t")).isFalse();
        }
    }

    private static boolean logs(Connection writer, String table) throws SQLException {
        String bytes =
                "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_change_log_written_bytes_total'";
        List<String> before = Rows.query(writer, bytes);
        Rows.execute(writer, "INSERT INTO " + table + " VALUES (1)");
        return !Rows.query(writer, bytes).equals(before);
    }

    @Test
    void badCommandsAndRolesWithoutTheAttributeAreRefused() throws SQLException {
        try (Connection admin = open();
                Connection session = replicate(1, "quorate")) {
            Rows.execute(
                    admin, "CREATE ROLE feed_plain LOGIN PASSWORD 'plain'; CREATE PUBLICATION p");
            try (Connection plain = replicate(1, "feed_plain")) {
                assertThat(Rows.query(plain, "SELECT current_user")).containsExactly("feed_plain");
                refused("42501", () -> Rows.execute(plain, "IDENTIFY_SYSTEM"));
                refused("42501", () -> start(plain, "rules"));
            }
            Rows.execute(
                    session,
                    "CREATE_REPLICATION_SLOT rules TEMPORARY LOGICAL pgoutput NOEXPORT_SNAPSHOT");
            Rows.execute(admin, "SET ROLE feed_plain");
            refused(
                    "42501",
                    () ->
                            Rows.execute(
                                    admin,
                                    "SELECT pg_create_logical_replication_slot('s', 'pgoutput')"));
            refused(
                    "42501",
                    () ->
                            Rows.execute(
                                    admin,
                                    "SELECT pg_logical_slot_peek_binary_changes('rules', NULL, NULL)"));
            Rows.execute(admin, "RESET ROLE; DROP ROLE feed_plain");
            String start = "START_REPLICATION SLOT rules LOGICAL ";
            for (String each :
                    List.of(
                            "42710 CREATE_REPLICATION_SLOT rules LOGICAL pgoutput",
                            "42602 CREATE_REPLICATION_SLOT \"Bad\" LOGICAL pgoutput",
                            "0A000 CREATE_REPLICATION_SLOT s LOGICAL wal2json",
                            "0A000 CREATE_REPLICATION_SLOT s PHYSICAL",
                            "0A000 CREATE_REPLICATION_SLOT s LOGICAL pgoutput (TWO_PHASE)",
                            "25000 CREATE_REPLICATION_SLOT s LOGICAL pgoutput (SNAPSHOT 'use')",
                            "42601 DROP_REPLICATION_SLOT rules now",
                            "0A000 BASE_BACKUP",
                            "0A000 " + start + "0/0 (proto_version '4', publication_names 'p')",
                            "22023 " + start + "0/0 (proto_version '1')",
                            "42704 "
                                    + start
                                    + "0/0 (proto_version '1', publication_names 'p, \"P\"')",
                            "22023 "
                                    + start
                                    + "FFFFFFFF/0 (proto_version '1', publication_names 'p')")) {
                refused(each.substring(0, 5), () -> Rows.execute(session, each.substring(6)));
            }
            assertThat(Rows.query(session, "IDENTIFY_SYSTEM").getFirst()).endsWith("|" + DATABASE);
        }
    }

    private static void refused(String sqlState, ThrowingCallable action) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error ->
                                assertThat(error.getSQLState())
                                        .as("%s", error)
                                        .isEqualTo(sqlState));
    }

    private Connection open() throws SQLException {
        try (Connection admin = cluster.connect()) {
            Rows.execute(admin, "CREATE DATABASE " + DATABASE);
        }
        return cluster.connect(url(0), Map.of());
    }

    private Connection replicate(int node, String user) throws SQLException {
        return cluster.connect(
                url(node),
                Map.of(
                        "user",
                        user,
                        "password",
                        "plain",
                        "replication",
                        "database",
                        "preferQueryMode",
                        "simple",
                        "assumeMinServerVersion",
                        "10"));
    }

    private String url(int node) {
        return cluster.url(List.of(cluster.ports().get(node))).replace("/quorate", "/" + DATABASE);
    }

    private static PGReplicationConnection api(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getReplicationAPI();
    }

    private static PGReplicationStream start(Connection connection, String slot)
            throws SQLException {
        return api(connection)
                .replicationStream()
                .logical()
                .withSlotName(slot)
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", "p")
                .start();
    }

    private static List<String> nextTransaction(PGReplicationStream stream) throws SQLException {
        PgOutputReader reader = new PgOutputReader();
        List<String> texts = new ArrayList<>();
        while (!texts.contains("COMMIT")) {
            texts.add(reader.read(stream.read()).text());
        }
        return texts;
    }
}
