package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Gateways;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A standby refuses each kind of write on each node until its promotion. Temporary tables and
/// deliberate schema changes work.
class StandbyWritesTest {
    private static final String SCHEMA =
            """
            CREATE TABLE t (k int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'sent'); CREATE SEQUENCE s; \
            CREATE MATERIALIZED VIEW old AS SELECT 1; CREATE TABLE other AS SELECT 1 AS k; \
            CREATE MATERIALIZED VIEW m AS TABLE t; SELECT lo_from_bytea(7, 'old'); CREATE ROLE ann LOGIN; GRANT ALL ON t TO ann; \
            CREATE PROCEDURE put() LANGUAGE plpgsql AS 'BEGIN UPDATE t SET v = ''own'' WHERE k = 1;END'; \
            CREATE PROCEDURE reopen() LANGUAGE plpgsql AS 'BEGIN COMMIT;SET TRANSACTION READ WRITE;CALL put();END'; \
            CREATE FUNCTION definer() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'DELETE FROM t WHERE k = 1 RETURNING k'\
            """;

    private static final String READ_ONLY = "default_transaction_read_only";
    private static final String UPDATE = "UPDATE t SET v = 'own' WHERE k = 1";

    private static final List<String> WRITES =
            List.of(
                    UPDATE,
                    "INSERT INTO t VALUES (2)",
                    "WITH gone AS (DELETE FROM t RETURNING k) TABLE gone",
                    "MERGE INTO t USING (VALUES (1)) n (k) ON t.k = n.k WHEN MATCHED THEN DELETE",
                    "EXPLAIN ANALYZE DELETE FROM t",
                    "SELECT * FROM t WHERE k = 1 FOR UPDATE",
                    "COPY t FROM STDIN",
                    "TRUNCATE t",
                    "FLASHBACK TABLE t TO BEFORE TRUNCATE",
                    "CREATE TABLE w AS WITH gone AS (DELETE FROM t RETURNING k) TABLE gone",
                    "CREATE TEMP TABLE w AS WITH gone AS (DELETE FROM t RETURNING k) TABLE gone",
                    "CREATE TEMP TABLE w AS SELECT definer()",
                    "SELECT nextval('s')",
                    "SELECT setval('s', 5)",
                    "SELECT lo_put(7, 0, 'new')",
                    "SELECT lo_create(0)",
                    "SELECT lo_unlink(7)",
                    "SELECT definer()",
                    "CALL put()",
                    "DO 'BEGIN CALL put();END'");

    /// A script of release 0.5.0 runs these after `SET default_transaction_read_only = off`.
    private static final List<String> SCHEMA_CHANGES =
            List.of(
                    "CREATE TABLE u (k int)",
                    "SELECT 1 AS k INTO u2",
                    "ALTER TABLE t ADD n serial",
                    "ALTER TABLE other ALTER k TYPE text",
                    "CREATE UNIQUE INDEX ON m (k)",
                    "REINDEX TABLE t",
                    "REFRESH MATERIALIZED VIEW m",
                    "GRANT ALL ON s TO ann",
                    "ALTER ROLE ann CONNECTION LIMIT 9",
                    "DO 'BEGIN CREATE TABLE u3 ();END'",
                    "DROP MATERIALIZED VIEW old");

    private static final String TEMPORARY =
            """
            DROP TABLE IF EXISTS report; CREATE TEMP TABLE report AS TABLE t; CREATE INDEX ON report (k); INSERT INTO report VALUES (2); \
            ANALYZE report; TRUNCATE report; DROP TABLE report\
            """;

    @Test
    void refusesWritesUntilItIsPromoted() {
        try (SimWorld world = new SimWorld(1)) {
            Gateways gateways = Gateways.withHolds(world, SplitConfig.STANDARD);
            world.run(
                    world.env(),
                    () ->
                            gateways.call(
                                    world.random("gateway"),
                                    (_, admin) -> {
                                        run(gateways, admin);
                                        return true;
                                    }));
        }
    }

    private static void run(Gateways gateways, SqlConversation admin) {
        admin.execute("CREATE DATABASE standby");
        List<SqlConversation> sessions = new ArrayList<>();
        List<QuorateSql> engines = new ArrayList<>();
        gateways.onEachStart((node, engine) -> {
            sessions.add(gateways.converse(node, "standby"));
            engines.add(engine);
        });
        assertThat(sessions).hasSize(3);
        SqlConversation first = sessions.getFirst();
        FeedWorkload.script(first, SCHEMA);
        for (SqlConversation earlier : sessions) {
            earlier.execute("UPDATE t SET v = 'sent' WHERE k = 1");
        }
        admin.execute("ALTER DATABASE standby SET quorate_migrate.standby = 's '");
        admin.execute("ALTER DATABASE standby SET " + READ_ONLY + " = on");
        for (SqlConversation session : sessions) {
            session.execute("SET " + READ_ONLY + " = on");
            assertAllRefusedInReadWrite(session);
            assertRefused(session, "CREATE INDEX CONCURRENTLY ON t (v)");
            FeedWorkload.script(session, "BEGIN READ WRITE; TABLE t; " + TEMPORARY + "; COMMIT");
            assertAllRefusedInReadWrite(session);

            session.execute("SET " + READ_ONLY + " = off");
            FeedWorkload.script(session, TEMPORARY);
            WRITES.forEach(write -> assertRefused(session, write));
            assertRefused(session, "CALL reopen()");
            for (String opening :
                    List.of(
                            "BEGIN READ WRITE",
                            "BEGIN; SET transaction_read_only = off",
                            "BEGIN; SET LOCAL session_replication_role = replica")) {
                FeedWorkload.script(session, opening);
                assertThat(text(session, "SELECT v FROM t")).isEqualTo("sent");
                assertRefused(session, UPDATE);
                session.execute("ROLLBACK");
            }
            assertThat(text(session, "SHOW in_hot_standby")).isEqualTo("on");
            FeedWorkload.script(
                    session, "ANALYZE t; PREPARE p (int) AS SELECT $1; EXECUTE p (1); DISCARD ALL");
        }

        SCHEMA_CHANGES.forEach(first::execute);
        FeedWorkload.script(
                first,
                """
                CREATE INDEX CONCURRENTLY ON t (v); REFRESH MATERIALIZED VIEW CONCURRENTLY m; \
                BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE t; ALTER TABLE t ADD c int; ANALYZE t; COMMIT; \
                BEGIN; ALTER TABLE t DROP c\
                """);
        assertRefused(first, UPDATE);
        first.execute("ROLLBACK");
        assertThat(text(first, "SELECT (n, c)::text FROM t")).isEqualTo("(1,)");

        FeedWorkload.script(first, "SET quorate_migrate.maintenance = on; TRUNCATE u");
        first.execute("RESET quorate_migrate.maintenance");
        for (SqlConversation olderCommand : sessions) {
            olderCommand.execute("SET application_name = 'quorate migrate'");
            olderCommand.execute("UPDATE t SET v = 'sent' WHERE k = 1");
            olderCommand.execute("RESET application_name");
        }
        try (SqlConversation ann =
                new SqlConversation(engines.getFirst().open("ann", "standby", Map.of()))) {
            ann.execute("SET quorate_migrate.maintenance = on");
            ann.execute("SET application_name = 'quorate migrate'");
            ann.execute("SET " + READ_ONLY + " = off");
            assertRefused(ann, UPDATE);
        }

        FeedWorkload.script(first, "BEGIN; TABLE t");
        // Under release 0.5.0, this made a restored backup of a standby writable.
        admin.execute("ALTER DATABASE standby RESET " + READ_ONLY);
        assertRefused(first, UPDATE);
        first.execute("ROLLBACK");
        assertThat(text(first, "SELECT v || nextval('s') || lo_get(7) FROM t"))
                .isEqualTo("sent1\\x6f6c64");
        for (SqlConversation session : sessions) {
            session.execute(UPDATE);
            assertThat(text(session, "SHOW in_hot_standby")).isEqualTo("off");
        }
    }

    private static void assertAllRefusedInReadWrite(SqlConversation session) {
        for (String write : Stream.concat(WRITES.stream(), SCHEMA_CHANGES.stream()).toList()) {
            session.execute("BEGIN READ WRITE");
            assertRefused(session, write);
            session.execute("ROLLBACK");
        }
    }

    private static void assertRefused(SqlConversation session, String write) {
        assertThatExceptionOfType(QuorateException.class)
                .as(write)
                .isThrownBy(() -> session.execute(write))
                .satisfies(error ->
                        assertThat(error.sqlState()).as("%s: %s", write, error).isEqualTo("25006"));
    }

    private static String text(SqlConversation sql, String query) {
        return String.valueOf(sql.execute(query).getFirst()[0]);
    }
}
