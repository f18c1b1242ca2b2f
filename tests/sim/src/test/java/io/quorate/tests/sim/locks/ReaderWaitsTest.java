package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Readers and schema changes wait for each other until one ends, or a timeout fails the waiter.
class ReaderWaitsTest {
    private final SimulatedDatabase database = new SimulatedDatabase(1);
    private final Session migration = database.connect(0);
    private final Session reader = database.connect(1);
    private final Session other = database.connect(2);

    @BeforeEach
    void createTables() {
        migration.run(
                "BEGIN; CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)"
                        + "; CREATE TABLE u (id int PRIMARY KEY, n int); INSERT INTO u VALUES (1, 0)"
                        + "; CREATE TABLE log (v int); COMMIT");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void anIdleReaderHoldsAChangeAndThoseBehindItUntilItEnds() {
        reader.run("BEGIN; TABLE t");
        migration.send("ALTER TABLE t ADD x int");
        assertThat(migration.endsWithin(Duration.ofSeconds(40))).isFalse();
        assertThat(atOnce(other, "SELECT n FROM t")).isEqualTo("0");
        assertThat(atOnce(other, "SET lock_timeout = 100; UPDATE t SET n = 1"))
                .isEqualTo("ERROR 55P03");
        assertThat(atOnce(reader, "UPDATE t SET n = 2; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aTimeoutFailsTheSideThatWaits() {
        Map<String, String> errors =
                new TreeMap<>(Map.of("lock_timeout", "55P03", "statement_timeout", "57014"));
        errors.forEach((timeout, code) -> {
            reader.run("BEGIN; TABLE t");
            migration.send("SET " + timeout + " = '3s'; TRUNCATE t");
            assertThat(answerAfter(migration, 3)).isEqualTo("ERROR " + code);
            reader.run("UPDATE t SET n = 1; COMMIT");

            migration.run("RESET ALL; BEGIN; TRUNCATE t");
            reader.send("SET " + timeout + " = '3s'; BEGIN; TABLE t");
            assertThat(answerAfter(reader, 3)).isEqualTo("ERROR " + code);
            reader.run("ROLLBACK; RESET ALL");
            migration.run("COMMIT");
        });
    }

    @Test
    void anOptimisticReaderIsAwaited() {
        reader.run("SET transaction_mode = optimistic; BEGIN; SELECT count(*) FROM t");
        migration.send("TRUNCATE t");
        assertThat(migration.endsWithin(Duration.ofSeconds(5))).isFalse();
        assertThat(atOnce(reader, "INSERT INTO log VALUES (1); COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aProcedureIsAwaitedAfterItsCommit() {
        reader.send(
                "DO 'BEGIN INSERT INTO log VALUES (1);COMMIT;PERFORM FROM t;"
                        + "PERFORM pg_sleep(5);INSERT INTO log VALUES (2);END'");
        assertThat(reader.endsWithin(Duration.ofSeconds(1))).isFalse();
        migration.send("TRUNCATE t");
        assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
        assertThat(reader.answer()).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void oppositeOrdersFailOneSideWithADeadlock() {
        for (String second : List.of("SELECT FROM u", "UPDATE u SET n = 1")) {
            reader.run("BEGIN; TABLE t");
            migration.send("BEGIN; ALTER TABLE u ALTER n TYPE int; ALTER TABLE t ALTER n TYPE int");
            assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
            assertThat(List.of(atOnce(reader, second), migration.answer()))
                    .as(second)
                    .containsExactlyInAnyOrder("", "ERROR 40P01");
            reader.run("COMMIT");
            migration.run("COMMIT");
        }
    }

    private static String atOnce(Session session, String statements) {
        session.send(statements);
        assertThat(session.endsWithin(Duration.ofSeconds(2))).as(statements).isTrue();
        return session.answer();
    }

    /// Returns an answer that must come within a second of that time.
    private static String answerAfter(Session session, int seconds) {
        assertThat(session.endsWithin(Duration.ofSeconds(seconds - 1)))
                .as("it ends early")
                .isFalse();
        assertThat(session.endsWithin(Duration.ofSeconds(2))).as("it ends in time").isTrue();
        return session.answer();
    }
}
