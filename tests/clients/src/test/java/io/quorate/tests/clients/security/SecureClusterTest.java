package io.quorate.tests.clients.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.pgwire.ClientTls;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.server.security.NodeCertificates;
import io.quorate.sql.api.ScramVerifier;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// pgjdbc against three nodes on loopback that have a certificate and a superuser's password, and refuse plaintext.
@Timeout(120)
final class SecureClusterTest {
    private static final String PASSWORD = "pässword ⅱ";

    @TempDir private static Path directory;
    private static LocalCluster cluster;
    private static List<Integer> ports;
    private static CertificateAuthority authority;
    private static Connection admin;

    @BeforeAll
    static void start() throws IOException, SQLException {
        authority = CertificateAuthority.create(directory.resolve("ca"), Instant.now());
        issue("127.0.0.1");
        cluster =
                LocalCluster.start(
                        3,
                        directory.resolve("data"),
                        1,
                        NodeFaults.NONE,
                        (node, reason, cause) -> {
                            throw new AssertionError(node + " halts: " + reason, cause);
                        });
        cluster.nodes().forEach(node -> node.setInitialPassword(PASSWORD, false));
        ports =
                cluster.listen(
                        "127.0.0.1",
                        0,
                        true,
                        new ClientTls(
                                new NodeCertificates(directory.resolve("certs")),
                                ClientTls.Plaintext.NONE));
        admin = connect(0, "quorate", "quorate", PASSWORD);
    }

    @AfterAll
    static void stop() throws SQLException {
        admin.close();
        cluster.close();
    }

    @Test
    void everyWayOfTlsLogsInAndPlaintextDoesNot() throws SQLException {
        for (String options :
                List.of(
                        "channelBinding=require",
                        "channelBinding=disable",
                        "sslNegotiation=direct")) {
            try (Connection connection = connect(1, "quorate?" + options, "quorate", PASSWORD)) {
                assertThat(value(connection, "SELECT repeat('x', 3000000)")).hasSize(3_000_000);
                assertThat(value(connection, "SELECT length('" + "y".repeat(200_000) + "')"))
                        .isEqualTo("200000");
            }
        }
        refused("28000", () -> connect(1, "quorate?sslmode=disable", "quorate", PASSWORD));
    }

    @Test
    void aWrongPasswordAndAUserWhoCannotLogInAreRefusedAlike() throws SQLException {
        run(
                admin,
                "CREATE USER bare; CREATE USER late PASSWORD 'p' VALID UNTIL '2001-01-01'; CREATE ROLE mute PASSWORD 'p'");
        for (String user : List.of("quorate", "nobody", "bare", "late", "mute")) {
            refused("28P01", () -> connect(2, "quorate", user, "wrong"))
                    .hasMessageEndingWith(
                            "password authentication failed for user \"" + user + "\"");
        }
        refused("28P01", () -> connect(2, "quorate", "late", "p"));
        refused("28000", () -> connect(2, "quorate", "mute", "p"));
        run(admin, "ALTER USER late VALID UNTIL 'infinity'");
        try (Connection late = connect(2, "quorate", "late", "p")) {
            late.unwrap(PGConnection.class).alterUserPassword("late", "q".toCharArray(), null);
        }
        refused("28P01", () -> connect(1, "quorate", "late", "p"));
        connect(1, "quorate", "late", "q").close();
    }

    @Test
    void theSettingsNameTheAddressAndTheCertificate() throws SQLException {
        assertThat(value(admin, "SHOW listen_addresses")).isEqualTo("127.0.0.1");
        assertThat(Path.of(value(admin, "SHOW ssl_cert_file")))
                .isEqualTo(directory.resolve("certs/node.crt"));
        assertThat(Path.of(value(admin, "SHOW ssl_key_file")))
                .isEqualTo(directory.resolve("certs/node.key"));
    }

    @Test
    void everyNodeReportsItsPortAndTheEncryptionOfAllSessions() throws SQLException {
        run(admin, "CREATE TABLE visit (id int PRIMARY KEY); INSERT INTO visit VALUES (1)");
        for (int node = 0; node < ports.size(); node++) {
            try (Connection connection = connect(node, "quorate", "quorate", PASSWORD)) {
                assertThat(
                                value(
                                        connection,
                                        "UPDATE visit SET id = 1 WHERE id = 1 RETURNING (inet_server_addr(), inet_server_port(), current_setting('port'))::text"))
                        .isEqualTo("(127.0.0.1,%s,%s)", ports.get(node), ports.get(node));
                assertThat(
                                value(
                                        admin,
                                        "SELECT (ssl, version, cipher, bits) FROM pg_stat_ssl WHERE pid = "
                                                + value(connection, "SELECT pg_backend_pid()")))
                        .isEqualTo("(t,TLSv1.3,TLS_AES_256_GCM_SHA384,256)");
                assertThat(value(connection, "SHOW ssl")).isEqualTo("on");
            }
        }
    }

    @Test
    void aRenewedCertificateServesTheNextConnection() throws IOException, SQLException {
        try {
            issue("elsewhere.invalid");
            assertThatThrownBy(() -> connect(1, "quorate", "quorate", PASSWORD))
                    .hasMessageContaining("could not be verified");
            assertThat(value(admin, "SELECT 1")).isEqualTo("1");
        } finally {
            issue("127.0.0.1");
        }
        connect(1, "quorate", "quorate", PASSWORD).close();
    }

    @Test
    void aRevokeHoldsOnEveryNodeWhenItReturns() throws SQLException {
        run(
                admin,
                "CREATE TABLE kept (id int PRIMARY KEY); INSERT INTO kept VALUES (1); CREATE ROLE readers; GRANT SELECT ON kept TO readers");
        try (Connection second = user(1, "rita", "IN ROLE readers");
                Connection third = connect(2, "quorate?prepareThreshold=1", "rita", "p");
                PreparedStatement prepared =
                        third.prepareStatement("SELECT id FROM kept WHERE id = 1")) {
            for (int round = 0; round < 4; round++) {
                run(second, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM kept");
                prepared.execute();
                String granted = value(admin, "SELECT clock_timestamp()");
                run(
                        admin,
                        round % 2 == 0
                                ? "REVOKE SELECT ON kept FROM readers"
                                : "REVOKE readers FROM rita");
                refused("42501", prepared::execute);
                refused(
                        "42501",
                        () -> run(third, "SELECT * FROM kept AS OF SYSTEM TIME '" + granted + "'"));
                refused("42501", () -> run(second, "SELECT * FROM kept"));
                run(second, "ROLLBACK");
                run(admin, "GRANT SELECT ON kept TO readers; GRANT readers TO rita");
            }
            run(second, "SET ROLE readers");
            run(admin, "REVOKE readers FROM rita");
            refused("42501", () -> run(second, "SELECT * FROM kept"));
        }
    }

    @Test
    void aRevokeHoldsInATransactionThatHasChangedTheSchema() throws SQLException {
        try (Connection tess = user(1, "tess", "")) {
            run(
                    admin,
                    "CREATE TABLE lent (id int); GRANT SELECT ON lent TO tess; CREATE SCHEMA tess AUTHORIZATION tess");
            run(
                    tess,
                    "BEGIN; CREATE TABLE own (id int); CREATE TEMP VIEW mine AS SELECT * FROM lent; SELECT * FROM mine");
            run(admin, "REVOKE SELECT ON lent FROM tess");
            refused("42501", () -> run(tess, "SELECT * FROM mine"));
        }
    }

    @Test
    void sessionsOfOtherUsersAreNeitherShownNorInterrupted() throws SQLException {
        try (Connection sam = user(1, "sam", "");
                Connection sue = user(2, "sue", "")) {
            String pid = value(sam, "SELECT pg_backend_pid()");
            String query = "SELECT query FROM pg_stat_activity WHERE pid = " + pid;
            assertThat(value(sue, query)).isEqualTo("<insufficient privilege>");
            refused("42501", () -> run(sue, "SELECT pg_cancel_backend(" + pid + ")"));
            refused("42501", () -> run(sue, "SELECT pg_terminate_backend(" + pid + ")"));

            run(admin, "GRANT pg_monitor, pg_signal_backend TO sue");
            assertThat(value(sue, query)).isEqualTo("SELECT pg_backend_pid()");
            refused(
                    "42501",
                    () ->
                            run(
                                    sue,
                                    "SELECT pg_terminate_backend("
                                            + value(admin, "SELECT pg_backend_pid()")
                                            + ")"));
            assertThat(value(sue, "SELECT pg_terminate_backend(" + pid + ", 30000)"))
                    .isEqualTo("t");
        }
    }

    @Test
    void passwordsAreNotShown() throws SQLException {
        run(admin, "CREATE USER paula PASSWORD 'p'");
        try (Connection paula = connect(1, "quorate?prepareThreshold=1", "paula", "p")) {
            String query =
                    "SELECT query FROM pg_stat_activity WHERE pid = "
                            + value(paula, "SELECT pg_backend_pid()");
            try (PreparedStatement change =
                    paula.prepareStatement("ALTER USER paula PASSWORD 'hunter2'")) {
                change.execute();
                assertThat(value(admin, query)).isEqualTo("ALTER USER paula PASSWORD '********'");
                assertThat(
                                value(
                                        paula,
                                        "SELECT string_agg(statement, '') FROM pg_prepared_statements"))
                        .contains("ALTER USER")
                        .doesNotContain("hunter2");
            }
            refused("42601", () -> run(paula, "SELECT 'password' FROM WHERE"))
                    .hasMessageContaining("at or near");
            for (String typo :
                    List.of(
                            "ALTER USER paula PASSWORD hunter2",
                            "ALTER USER paula PASSWORD 'x' hunter2",
                            "ALTR USER paula PASSWORD /**/ E'hunter2'")) {
                refused("42601", () -> run(paula, typo)).message().doesNotContain("hunter2");
                assertThat(value(admin, query)).doesNotContain("hunter2");
            }
        }
        assertThat(value(admin, "SELECT count(rolpassword) FROM pg_authid")).isEqualTo("0");
    }

    @Test
    void aSuperuserCanLookUpVerifiersForAPooler() throws SQLException {
        run(
                admin,
                "CREATE USER pooled PASSWORD 'p'; CREATE USER reader PASSWORD 'p' IN ROLE pg_read_all_data");
        String query = "SELECT passwd FROM %s WHERE usename = 'pooled'";
        assertThat(ScramVerifier.parse(value(admin, query.formatted("pg_shadow"))).matches("p"))
                .isTrue();
        assertThat(value(admin, query.formatted("pg_user"))).isEqualTo("********");
        try (Connection reader = connect(1, "quorate", "reader", "p")) {
            assertThat(value(reader, query.formatted("pg_shadow"))).isEqualTo("********");
        }
    }

    @Test
    void theOwnerOfADatabaseDecidesWhoConnects() throws SQLException {
        try (Connection dora = user(1, "dora", "CREATEDB");
                Connection guest = user(2, "guest", "CONNECTION LIMIT 2")) {
            refused("42501", () -> run(guest, "CREATE DATABASE app"));
            refused("42501", () -> run(dora, "CREATE DATABASE app TEMPLATE quorate"));
            refused("42501", () -> run(dora, "CREATE DATABASE app OWNER guest"));
            run(dora, "CREATE DATABASE app");
            run(
                    dora,
                    "REVOKE CONNECT ON DATABASE app FROM PUBLIC; ALTER ROLE dora IN DATABASE app SET work_mem = '8MB'");
            refused("42501", () -> connect(0, "app", "guest", "p"));
            try (Connection inside = connect(0, "app", "dora", "p")) {
                assertThat(value(inside, "SHOW work_mem")).isEqualTo("8MB");
                run(
                        inside,
                        "CREATE TABLE t (id int); CREATE VIEW v AS SELECT * FROM t; CREATE EXTENSION pgcrypto");
            }
            run(dora, "CREATE DATABASE copy TEMPLATE app");
            try (Connection inside = connect(0, "copy", "guest", "p")) {
                assertThat(value(inside, "SELECT viewowner FROM pg_views WHERE viewname = 'v'"))
                        .isEqualTo("dora");
                refused("42501", () -> run(inside, "SELECT * FROM v"));
                refused("42501", () -> run(inside, "CREATE TABLE u (id int)"));
                refused("53300", () -> connect(1, "quorate", "guest", "p"));
                refused("42501", () -> run(dora, "DROP DATABASE copy WITH (FORCE)"));
            }
            refused("42501", () -> run(guest, "DROP DATABASE app"));
            run(dora, "DROP DATABASE app");
        }
    }

    @Test
    void copyAndClusterCommandsAreChecked() throws SQLException, IOException {
        try (Connection carl = user(1, "carl", "")) {
            run(
                    admin,
                    "CREATE TABLE load (id int PRIMARY KEY, secret text); GRANT SELECT (id), INSERT (id) ON load TO carl");
            CopyManager copy = carl.unwrap(PGConnection.class).getCopyAPI();
            assertThat(
                            copy.copyIn(
                                    "COPY load (id) FROM STDIN WHERE id > 1",
                                    new StringReader("1\n2\n")))
                    .isEqualTo(1);
            assertThat(copy.copyOut("COPY load (id) TO STDOUT", new StringWriter())).isEqualTo(1);
            refused("42501", () -> copy.copyIn("COPY load FROM STDIN", new StringReader("3\tx\n")));
            refused("42501", () -> copy.copyOut("COPY load TO STDOUT", new StringWriter()));
            refused(
                    "42501",
                    () ->
                            copy.copyOut(
                                    "COPY (SELECT secret FROM load) TO STDOUT",
                                    new StringWriter()));
            run(carl, "PREPARE echo(text) AS SELECT $1");
            for (String sql :
                    List.of(
                            "EXECUTE echo((SELECT secret FROM load))",
                            "SELECT ctid FROM load",
                            "SHOW NODES",
                            "SHOW REGIONS",
                            "SHOW REGIONS FROM TABLE load",
                            "ALTER NODE 3 DECOMMISSION",
                            "ALTER TABLE load SPLIT AT (1)",
                            "ALTER TABLE load SCATTER",
                            "CREATE INDEX CONCURRENTLY ON load (secret)",
                            "DROP INDEX CONCURRENTLY load_pkey",
                            "REINDEX TABLE CONCURRENTLY load",
                            "ADMIN CHECK TABLE load",
                            "ADMIN UPGRADE CATALOG",
                            "SET SESSION AUTHORIZATION quorate")) {
                refused("42501", () -> run(carl, sql));
            }
            refused("42501", () -> connect(1, "quorate?options=-c%20role=quorate", "carl", "p"));
            refused(
                    "42501",
                    () ->
                            connect(
                                    1,
                                    "quorate?options=-c%20session_authorization=quorate",
                                    "carl",
                                    "p"));
        }
    }

    private static void issue(String host) throws IOException {
        authority.issue(
                directory.resolve("certs"), List.of(host), Instant.now(), Duration.ofDays(90));
    }

    private static Connection user(int node, String name, String options) throws SQLException {
        run(admin, "CREATE USER " + name + " PASSWORD 'p' " + options);
        return connect(node, "quorate", name, "p");
    }

    /// @param database may be followed by options of the driver
    private static Connection connect(int node, String database, String user, String password)
            throws SQLException {
        Properties properties = new Properties();
        properties.putAll(
                Map.of(
                        "user",
                        user,
                        "password",
                        password,
                        "sslmode",
                        "verify-full",
                        "sslrootcert",
                        directory.resolve("ca/ca.crt").toString()));
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + ports.get(node) + "/" + database, properties);
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }

    private static AbstractThrowableAssert<?, ?> refused(String sqlState, ThrowingCallable action) {
        return assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        error ->
                                assertThat(error.getSQLState())
                                        .as(error.getMessage())
                                        .isEqualTo(sqlState));
    }
}
