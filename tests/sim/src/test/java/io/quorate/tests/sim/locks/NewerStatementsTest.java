package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Features of PostgreSQL 16 to 18 that depend on time or on other nodes.
class NewerStatementsTest {
    @Test
    void transactionTimeoutAddsUpTheStatementsOfOneTransaction() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            Session session = database.connect(0);
            String pause = "SELECT pg_sleep(0.3)";
            session.run("SET transaction_timeout = 500");
            session.run(pause);
            session.run("BEGIN; " + pause + "; COMMIT AND CHAIN; " + pause + "; ROLLBACK");
            session.run("DO 'BEGIN PERFORM pg_sleep(0.3);COMMIT;PERFORM pg_sleep(0.3);END'");
            assertThat(session.ask("SELECT 1 / 0")).contains("22012");
            database.world().runFor(Duration.ofSeconds(1));
            session.run("BEGIN");
            session.run(pause);
            assertThat(session.client.isDisconnected).isFalse();
            session.run(pause);
            assertThat(session.client.isDisconnected).isTrue();
        }
    }

    @Test
    void aMergeThatWaitsReturnsEachRowOnceOnEveryNode() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            Session holder = database.connect(0);
            holder.run(
                    "CREATE TABLE t (id int PRIMARY KEY, n int, doc text); INSERT INTO t VALUES (1, 0, '{}'), (9, 0, '{')");
            holder.run("ALTER TABLE t SPLIT AT (5)");
            for (int node = 0; node < 3; node++) {
                Session session = database.connect(node);
                holder.run("BEGIN; UPDATE t SET n = 10");
                session.send(
                        "WITH m AS (MERGE INTO t USING (VALUES (1), (9)) ON id = column1 WHEN MATCHED THEN UPDATE SET n = n + id RETURNING merge_action() || n AS done) SELECT string_agg(done, ' ' ORDER BY done) FROM m");
                assertThat(session.isDone()).isFalse();
                holder.run("COMMIT");
                assertThat(session.answer()).isEqualTo("UPDATE11 UPDATE19");
                assertThat(
                                session.ask(
                                        "MERGE INTO t USING (SELECT 1) ON id = 1 WHEN MATCHED THEN UPDATE SET n = n + 1 RETURNING n"))
                        .isEqualTo("12");
                assertThat(session.ask("SELECT any_value(id) FROM t WHERE doc IS NOT JSON"))
                        .isEqualTo("9");
                assertThat(
                                session.ask(
                                        "UPDATE t SET n = uuid_extract_version(uuidv7()) WHERE id = 1 RETURNING n"))
                        .isEqualTo("7");
            }
        }
    }
}
