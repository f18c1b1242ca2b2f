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
import org.junit.jupiter.api.Test;

/// A standby refuses each kind of write on each node, from its setting until its promotion.
class StandbyWritesTest {
    private static final String SCHEMA =
            """
            CREATE TABLE t (k int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'sent'); CREATE SEQUENCE s; \
            CREATE MATERIALIZED VIEW m AS TABLE t; SELECT lo_from_bytea(7, 'old'); CREATE ROLE ann LOGIN; GRANT ALL ON t TO ann; \
            CREATE PROCEDURE put() LANGUAGE plpgsql AS 'BEGIN UPDATE t SET v = ''own'' WHERE k = 1;END'; \
            CREATE PROCEDURE reopen() LANGUAGE plpgsql AS 'BEGIN COMMIT;SET TRANSACTION READ WRITE;CALL put();END'; \
            CREATE FUNCTION definer() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'DELETE FROM t WHERE k = 1 RETURNING k'\
            """;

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
                    "CREATE TABLE u (k int)",
                    "SELECT 1 AS k INTO u",
                    "CREATE INDEX CONCURRENTLY ON t (v)",
                    "REINDEX TABLE t",
                    "REFRESH MATERIALIZED VIEW m",
                    "GRANT ALL ON s TO ann",
                    "SELECT nextval('s')",
                    "SELECT setval('s', 5)",
                    "SELECT lo_put(7, 0, 'new')",
                    "SELECT lo_create(0)",
                    "SELECT lo_unlink(7)",
                    "SELECT definer()",
                    "CALL put()",
                    "DO 'BEGIN CALL put();END'");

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
        for (SqlConversation session : sessions) {
            session.execute("SET default_transaction_read_only = off");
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

        FeedWorkload.script(first, "SET quorate_migrate.maintenance = on; CREATE INDEX ON t (v)");
        first.execute("RESET quorate_migrate.maintenance");
        for (SqlConversation olderCommand : sessions) {
            olderCommand.execute("SET application_name = 'quorate migrate'");
            olderCommand.execute("UPDATE t SET v = 'sent' WHERE k = 1");
            olderCommand.execute("RESET application_name");
        }
        try (SqlConversation ann =
                new SqlConversation(engines.getFirst().open("ann", "standby", Map.of()))) {
            ann.execute("SET quorate_migrate.maintenance = on");
            assertRefused(ann, UPDATE);
        }

        FeedWorkload.script(first, "BEGIN; TABLE t");
        admin.execute("ALTER DATABASE standby RESET quorate_migrate.standby");
        assertRefused(first, UPDATE);
        first.execute("ROLLBACK");
        assertThat(text(first, "SELECT v || nextval('s') || lo_get(7) FROM t"))
                .isEqualTo("sent1\\x6f6c64");
        for (SqlConversation session : sessions) {
            session.execute(UPDATE);
            assertThat(text(session, "SHOW in_hot_standby")).isEqualTo("off");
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
