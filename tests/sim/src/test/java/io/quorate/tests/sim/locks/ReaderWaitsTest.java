package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Readers and schema changes wait for each other only up to a bound, and that wait fails nobody.
class ReaderWaitsTest {
    private static final int DEFAULT_SECONDS = 30;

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
    void anIdleReaderDelaysOneChangeAndNoWriter() {
        reader.run("BEGIN; TABLE t; TABLE u");
        migration.send("ALTER TABLE t ADD x int");
        assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
        assertThat(atOnce(other, "SET lock_timeout = 100; UPDATE t SET n = 1 RETURNING n"))
                .isEqualTo("1");
        assertThat(answerAfter(migration, DEFAULT_SECONDS - 1)).isEmpty();

        assertThat(atOnce(migration, "ALTER TABLE t ADD y int; ALTER TABLE u ADD x int")).isEmpty();
        assertThat(reader.ask("INSERT INTO log VALUES (1); COMMIT")).isEmpty();

        // The next transaction of that session is awaited again.
        reader.run("BEGIN; TABLE t");
        migration.send("TRUNCATE t");
        assertThat(answerAfter(migration, DEFAULT_SECONDS)).isEmpty();
        assertThat(reader.ask("INSERT INTO log VALUES (1)")).isEqualTo("ERROR 40001");
    }

    @Test
    void aQueuedReaderIsNotPassedWithTheIdleOne() {
        reader.run("BEGIN; TABLE t");
        migration.send("SET ddl_read_wait = '4s'; TRUNCATE t");
        assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
        other.send("BEGIN; SELECT count(*) FROM t");
        assertThat(answerAfter(other, 3)).isEqualTo("0");
        assertThat(other.ask("INSERT INTO log VALUES (1); COMMIT")).isEmpty();
    }

    @Test
    void anIdleChangeDelaysAReaderOnce() {
        migration.run("BEGIN; TRUNCATE t; TRUNCATE u");
        reader.send("BEGIN; SELECT count(*) FROM t");
        assertThat(answerAfter(reader, DEFAULT_SECONDS)).isEqualTo("1");
        assertThat(atOnce(reader, "SELECT count(*) FROM u; COMMIT")).isEmpty();
    }

    @Test
    void theWaitEndsShortlyBeforeATimeoutAndFailsNeitherSide() {
        for (String timeout : List.of("lock_timeout", "statement_timeout", "transaction_timeout")) {
            reader.run("BEGIN; TABLE t");
            migration.send("SET " + timeout + " = '10s'; BEGIN; TRUNCATE t");
            assertThat(answerAfter(migration, 9)).as(timeout).isEmpty();
            migration.run("COMMIT; RESET ALL; BEGIN; TRUNCATE t");
            reader.send("COMMIT; SET " + timeout + " = '10s'; BEGIN; SELECT count(*) FROM t");
            assertThat(answerAfter(reader, 9)).as(timeout).isEqualTo("0");
            reader.run("COMMIT; RESET ALL");
            migration.run("COMMIT");
        }
    }

    @Test
    void aTimeoutThatDoesNotExpireFailsNoReader() {
        for (String timeout :
                List.of(
                        "statement_timeout = '5s'",
                        "lock_timeout = '5s'",
                        "idle_in_transaction_session_timeout = '2s'")) {
            migration.run("BEGIN; ALTER TABLE t ALTER n SET DEFAULT 1; UPDATE t SET n = 0");
            reader.send("SET " + timeout + "; BEGIN; TABLE t; INSERT INTO log VALUES (1); COMMIT");
            assertThat(reader.endsWithin(Duration.ofSeconds(3))).as(timeout).isFalse();
            migration.run("COMMIT");
            assertThat(reader.answer()).as(timeout).isEmpty();
            reader.run("RESET ALL");
        }
    }

    @Test
    void aChangePassesAnIdleReaderBeforeThatTimesOut() {
        reader.run("BEGIN; TABLE t");
        migration.send("SET idle_in_transaction_session_timeout = '8s'; TRUNCATE t");
        assertThat(answerAfter(migration, 4)).isEmpty();
    }

    @Test
    void theShortestLockTimeoutFailsNeitherSide() {
        reader.run("BEGIN; TABLE t");
        assertThat(atOnce(migration, "SET lock_timeout = 1; BEGIN; TRUNCATE t")).isEmpty();
        assertThat(atOnce(other, "SET lock_timeout = 1; BEGIN; SELECT count(*) FROM t"))
                .isEqualTo("1");
    }

    @Test
    void otherLocksOutlastTheBound() {
        other.run("BEGIN; LOCK t");
        reader.send("SET lock_timeout = '8s'; BEGIN; TABLE t");
        assertThat(answerAfter(reader, 8)).isEqualTo("ERROR 55P03");

        other.run("ROLLBACK; BEGIN; TABLE t; INSERT INTO log VALUES (1)");
        migration.send("SET lock_timeout = '8s'; TRUNCATE t");
        assertThat(answerAfter(migration, 8)).isEqualTo("ERROR 55P03");
    }

    @Test
    void zeroTurnsTheWaitOff() {
        reader.run("BEGIN; TABLE t");
        assertThat(atOnce(migration, "SET ddl_read_wait = 0; BEGIN; TRUNCATE t")).isEmpty();
        assertThat(atOnce(other, "SET ddl_read_wait = 0; BEGIN; SELECT count(*) FROM t"))
                .isEqualTo("1");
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
    void aRoutineThatHasGivenUpRunsAgainBeforeItWrites() {
        migration.run(
                "CREATE FUNCTION put() RETURNS int LANGUAGE plpgsql AS"
                        + " 'DECLARE k int := (SELECT max(id) FROM t);"
                        + "BEGIN INSERT INTO log VALUES (k);RETURN k;END'");
        migration.run("BEGIN; TRUNCATE t; INSERT INTO t VALUES (500, 0)");
        Session third = database.connect(0);
        reader.send("BEGIN; TABLE u; SELECT put()");
        other.send(
                "DO 'DECLARE c CURSOR FOR TABLE t;"
                        + "BEGIN FOR r IN c LOOP INSERT INTO log VALUES (r.id);END LOOP;END'");
        third.send("SELECT put() FROM t");
        assertThat(reader.endsWithin(Duration.ofSeconds(2 * DEFAULT_SECONDS + 5))).isFalse();
        migration.run("COMMIT");

        assertThat(reader.answer()).isEqualTo("500");
        assertThat(other.answer()).isEmpty();
        assertThat(third.answer()).isEqualTo("500");
        assertThat(reader.ask("COMMIT; TABLE log")).isEqualTo("500, 500, 500");
    }

    @Test
    void aProcedureThatHasCommittedAWriteWaitsBeyondTheBound() {
        migration.run("BEGIN; TRUNCATE t");
        reader.send(
                "SET ddl_read_wait = '1s'; DO 'BEGIN INSERT INTO log VALUES (1);COMMIT;"
                        + "PERFORM FROM t;INSERT INTO log VALUES (2);END'");
        assertThat(reader.endsWithin(Duration.ofSeconds(5))).isFalse();
        migration.run("COMMIT");
        assertThat(reader.answer()).isEmpty();
        assertThat(reader.ask("SELECT v FROM log ORDER BY v")).isEqualTo("1, 2");

        // The next statement of that session has its bound again.
        migration.run("BEGIN; TRUNCATE t");
        assertThat(atOnce(reader, "DO 'BEGIN COMMIT;PERFORM FROM t;END'")).isEmpty();
    }

    @Test
    void aProcedureThatHasCommittedAWriteIsAwaitedBeyondTheBound() {
        reader.send(
                "DO 'BEGIN INSERT INTO log VALUES (1);COMMIT;PERFORM FROM t;"
                        + "PERFORM pg_sleep(5);INSERT INTO log VALUES (2);END'");
        assertThat(reader.endsWithin(Duration.ofSeconds(1))).isFalse();
        migration.send("SET ddl_read_wait = '1s'; TRUNCATE t");
        assertThat(reader.answer()).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aChangeThatHoldsATableAndKeepsReadsValidWaitsForNoReader() {
        for (String held : List.of("ALTER TABLE u ADD x int", "UPDATE u SET n = 2")) {
            reader.run("BEGIN; TABLE t");
            migration.run("BEGIN; " + held);
            migration.send("ALTER TABLE t ALTER n SET DEFAULT 1; DELETE FROM log; COMMIT");
            migration.endsWithin(Duration.ofSeconds(2));
            assertThat(atOnce(reader, "UPDATE t SET n = 1; UPDATE u SET n = 1; COMMIT"))
                    .as(held)
                    .isEmpty();
            assertThat(migration.answer()).as(held).isEmpty();
        }
    }

    @Test
    void aChangeThatHoldsATableWaitsForTheReadersThatItOutdates() {
        migration.run("CREATE VIEW w AS SELECT id FROM t");
        for (String change :
                List.of(
                        "UPDATE t SET n = 1; ALTER TABLE t ALTER n SET NOT NULL",
                        "ALTER TABLE t ADD token uuid DEFAULT gen_random_uuid()",
                        "ALTER TABLE t ADD place serial",
                        "ALTER TABLE t ADD twice int GENERATED ALWAYS AS (id * 2) STORED",
                        "ALTER TABLE t DROP CONSTRAINT t_pkey",
                        "ALTER TABLE t ADD PRIMARY KEY (id)",
                        "ALTER TABLE t ALTER n TYPE text",
                        "CREATE OR REPLACE VIEW w AS SELECT id, 0 AS z FROM t",
                        "TRUNCATE t",
                        "ALTER TABLE t RENAME TO former",
                        "DROP VIEW w")) {
            reader.run("BEGIN; TABLE w");
            migration.send("BEGIN; UPDATE u SET n = 1; " + change + "; COMMIT");
            assertThat(migration.endsWithin(Duration.ofSeconds(2))).as(change).isFalse();
            assertThat(atOnce(reader, "INSERT INTO log VALUES (1); COMMIT")).as(change).isEmpty();
            assertThat(migration.answer()).as(change).isEmpty();
        }
    }

    @Test
    void aPassedReaderWritesItsTableBeforeTheStatementThatOutdatesIt() {
        migration.run(
                "CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW;END'");
        for (boolean writesEarly : List.of(false, true)) {
            for (String change :
                    List.of(
                            "ALTER TABLE t ADD x int NOT NULL DEFAULT 1",
                            "ALTER TABLE t ADD x int REFERENCES u; COMMENT ON COLUMN t.x IS 'new'",
                            "ALTER TABLE t ADD x int; CREATE OR REPLACE TRIGGER keep BEFORE UPDATE ON t"
                                    + " FOR EACH ROW EXECUTE FUNCTION keep()")) {
                for (String doubling :
                        List.of(
                                "UPDATE t SET n = n * 2",
                                "DO 'BEGIN UPDATE t SET n = n * 2;END'",
                                "ALTER TABLE t ALTER n TYPE bigint USING n * 2")) {
                    String label = change + "; " + doubling + "; early: " + writesEarly;
                    reader.run("BEGIN; TABLE t");
                    assertThat(atOnce(migration, "BEGIN; UPDATE u SET n = 1; " + change)).isEmpty();
                    String writes = "UPDATE t SET n = 5; INSERT INTO t VALUES (2, 6); COMMIT";
                    other.send("UPDATE t SET n = n + 1");
                    if (writesEarly) {
                        reader.send(writes);
                        assertThat(reader.endsWithin(Duration.ofSeconds(1))).as(label).isFalse();
                    }
                    migration.send(doubling + "; COMMIT");
                    if (!writesEarly) {
                        assertThat(migration.endsWithin(Duration.ofSeconds(2))).as(label).isFalse();
                        reader.send(writes);
                    }
                    assertThat(List.of(reader.answer(), migration.answer(), other.answer()))
                            .as(label)
                            .containsOnly("");
                    assertThat(other.ask("SELECT n FROM t ORDER BY id"))
                            .as(label)
                            .isEqualTo("11, 13");
                    migration.run("ALTER TABLE t DROP x; DELETE FROM t WHERE id = 2");
                }
            }
        }
    }

    @Test
    void aPassedReaderCannotChangeRowsThatTheMigrationHasUsed() {
        migration.run(
                "CREATE DOMAIN small AS int; ALTER TABLE t ADD s small; CREATE TABLE child (t int)");
        for (String use :
                List.of(
                        "SELECT count(*) FROM t",
                        "UPDATE t SET x = 1",
                        "CREATE TABLE copy AS TABLE t",
                        "INSERT INTO log SELECT n FROM t",
                        "ALTER TABLE t ADD CHECK (n < 9)",
                        "ALTER TABLE t ALTER n SET NOT NULL",
                        "ALTER TABLE t ADD y int DEFAULT 1 REFERENCES u",
                        "ALTER TABLE t ADD y small",
                        "ALTER DOMAIN small ADD CHECK (VALUE < 9)",
                        "ALTER TABLE child ADD FOREIGN KEY (t) REFERENCES t",
                        "CREATE INDEX ON t (n)",
                        "LOCK t IN SHARE MODE")) {
            reader.run("BEGIN; TABLE t");
            migration.ask("BEGIN; UPDATE u SET n = 1; ALTER TABLE t ADD x int; " + use);
            migration.send("UPDATE t SET n = 1");
            assertThat(migration.endsWithin(Duration.ofSeconds(2))).as(use).isFalse();
            reader.send("INSERT INTO t VALUES (2, 9); COMMIT");
            assertThat(migration.answer()).as(use).isEmpty();
            assertThat(migration.ask("SELECT count(*) FROM t")).as(use).isEqualTo("1");
            assertThat(reader.endsWithin(Duration.ofSeconds(1))).as(use).isFalse();
            migration.run("ROLLBACK");
            assertThat(reader.answer()).as(use).isEmpty();
            reader.run("DELETE FROM t WHERE id = 2");
        }
    }

    @Test
    void aMigrationWithAnOldSnapshotLetsAPassedReaderWriteOnlyOtherTables() {
        reader.run("BEGIN; TABLE t");
        migration.send(
                "BEGIN ISOLATION LEVEL REPEATABLE READ; UPDATE u SET n = 1; ALTER TABLE t ADD x int"
                        + "; UPDATE t SET n = 1; COMMIT");
        assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
        assertThat(atOnce(reader, "INSERT INTO log VALUES (1)")).isEmpty();
        assertThat(reader.ask("INSERT INTO t VALUES (2, 0); COMMIT")).isEqualTo("ERROR 40001");
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aReaderOfTwoPassedTablesWritesBoth() {
        reader.run("BEGIN; TABLE t; TABLE u");
        migration.send(
                "BEGIN; INSERT INTO log VALUES (1); ALTER TABLE u ADD x int; ALTER TABLE t ADD x int"
                        + "; UPDATE t SET n = n * 2; COMMIT");
        assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
        assertThat(atOnce(reader, "UPDATE t SET n = 3; UPDATE u SET n = 4; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
        assertThat(reader.ask("SELECT t.n, u.n FROM t, u")).isEqualTo("6|4");
    }

    @Test
    void aReaderWhoseReadStaysValidMeetsNoDeadlock() {
        for (boolean writesEarly : List.of(false, true)) {
            reader.run("BEGIN; TABLE u; TABLE t");
            other.run("BEGIN; TABLE u");
            migration.run(
                    "BEGIN; INSERT INTO log VALUES (1); ALTER TABLE u ADD x int; ALTER TABLE t ADD x int");
            String writes = "UPDATE u SET n = n + 1; UPDATE t SET n = n + 1; COMMIT";
            if (writesEarly) {
                other.send(writes);
                assertThat(other.endsWithin(Duration.ofSeconds(1))).isFalse();
            }
            migration.send("UPDATE t SET n = 5; COMMIT");
            if (!writesEarly) {
                assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
                other.send(writes);
            }
            other.endsWithin(Duration.ofSeconds(2));
            reader.run("COMMIT");
            assertThat(List.of(migration.answer(), other.answer())).containsOnly("");
            assertThat(reader.ask("SELECT n FROM t")).isEqualTo("6");
            migration.run("ALTER TABLE t DROP x; ALTER TABLE u DROP x");
        }
    }

    @Test
    void aReaderOfAnotherPassedTableLetsTheOutdatedReaderCommit() {
        reader.run("BEGIN; TABLE u; TABLE t");
        other.run("BEGIN; TABLE u");
        migration.send(
                "BEGIN; INSERT INTO log VALUES (1); ALTER TABLE u ADD x int; ALTER TABLE t ADD x int"
                        + "; UPDATE t SET n = n * 2; UPDATE u SET n = n * 2; COMMIT");
        assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
        assertThat(atOnce(reader, "UPDATE t SET n = 3; COMMIT")).isEmpty();
        assertThat(atOnce(other, "INSERT INTO log VALUES (2); COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
        assertThat(reader.ask("SELECT n FROM t")).isEqualTo("6");
    }

    @Test
    void aPassedReaderCannotWriteAnotherTableThatTheMigrationHasReadSince() {
        for (String use :
                List.of(
                        "CREATE TEMP TABLE total ON COMMIT DROP AS SELECT count(*) FROM log",
                        "SELECT count(*) FROM log",
                        "UPDATE log SET v = v * 100")) {
            for (String writes :
                    List.of(
                            "INSERT INTO log VALUES (1)",
                            "INSERT INTO log VALUES (1); UPDATE t SET n = n + 1",
                            "UPDATE t SET n = n + 1; INSERT INTO log VALUES (1)")) {
                String label = use + "; " + writes;
                reader.run("BEGIN; TABLE t");
                migration.ask("BEGIN; UPDATE u SET n = 1; ALTER TABLE t ADD x int; " + use);
                migration.send("UPDATE t SET n = n * 100; COMMIT");
                assertThat(migration.endsWithin(Duration.ofSeconds(2))).as(label).isFalse();
                assertThat(reader.ask(writes + "; COMMIT"))
                        .as(label)
                        .isEqualTo(writes.startsWith("UPDATE") ? "ERROR 40P01" : "ERROR 40001");
                assertThat(migration.answer()).as(label).isEmpty();
                reader.run("ROLLBACK; ALTER TABLE t DROP x");
                assertThat(other.ask("SELECT n, (SELECT count(*) FROM log) FROM t"))
                        .as(label)
                        .isEqualTo("0|0");
            }
        }
    }

    @Test
    void aReadOfAParentCountsForItsPartitions() {
        migration.run(
                "CREATE TABLE e (n int) PARTITION BY LIST (n); CREATE TABLE e1 PARTITION OF e DEFAULT");
        for (String table : List.of("e1", "t")) {
            reader.run("BEGIN; TABLE " + table);
            migration.ask(
                    "BEGIN; UPDATE u SET n = 1; ALTER TABLE %s ALTER n SET DEFAULT 1; TABLE e"
                            .formatted(table));
            migration.send("UPDATE %s SET n = 2; COMMIT".formatted(table));
            assertThat(migration.endsWithin(Duration.ofSeconds(2))).as(table).isFalse();
            assertThat(reader.ask("INSERT INTO e1 VALUES (1); COMMIT"))
                    .as(table)
                    .isEqualTo("ERROR 40001");
            assertThat(migration.answer()).as(table).isEmpty();
            reader.run("ROLLBACK");
        }
    }

    @Test
    void aReadOfAnotherTableLeavesThePassedReaderItsOwn() {
        reader.run("BEGIN; TABLE t");
        migration.ask("BEGIN; UPDATE u SET n = 1; ALTER TABLE t ADD x int; TABLE log");
        migration.send("UPDATE t SET n = n * 2");
        assertThat(migration.endsWithin(Duration.ofSeconds(2))).isFalse();
        assertThat(atOnce(reader, "UPDATE t SET n = 3; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
        assertThat(atOnce(other, "INSERT INTO log VALUES (1)")).isEmpty();
        assertThat(migration.ask("COMMIT; SELECT n FROM t")).isEqualTo("6");
    }

    @Test
    void aMigrationWaitsForNoWriterOfATableThatItHasRead() {
        reader.run("BEGIN; TABLE t");
        other.run("BEGIN; INSERT INTO log VALUES (1)");
        migration.ask("BEGIN; UPDATE u SET n = 1; ALTER TABLE t ADD x int; TABLE log");
        assertThat(atOnce(migration, "UPDATE t SET n = 1; COMMIT")).isEmpty();
        assertThat(other.ask("UPDATE u SET n = 2; COMMIT")).isEmpty();
        assertThat(reader.ask("INSERT INTO log VALUES (2)")).isEqualTo("ERROR 40001");
    }

    @Test
    void theCommitWaitsForAReaderThatNoStatementForesaw() {
        beginCycle("UPDATE u SET n = 1", "ALTER TABLE t RENAME n TO m; ALTER TABLE t ADD n int");
        assertThat(atOnce(reader, "UPDATE t SET n = 7; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
        assertThat(reader.ask("SELECT m FROM t")).isEqualTo("7");
    }

    @Test
    void anIdleReaderDelaysOneOfTheStatementsThatOutdateIt() {
        reader.run("BEGIN; TABLE t");
        String file =
                "BEGIN; UPDATE u SET n = 1; ALTER TABLE t ALTER n SET DEFAULT 1; UPDATE t SET n = 1";
        migration.send(file + "; DELETE FROM t; COMMIT");
        assertThat(answerAfter(migration, DEFAULT_SECONDS)).isEmpty();
        assertThat(atOnce(migration, file + "; COMMIT")).isEmpty();
        assertThat(reader.ask("INSERT INTO log VALUES (1)")).isEqualTo("ERROR 40001");
    }

    @Test
    void aMigrationWhoseSecondWaitFailedCommitsNothing() {
        reader.run("BEGIN; TABLE t");
        migration.run("BEGIN; UPDATE u SET n = 1; ALTER TABLE t ADD x int; SAVEPOINT s");
        migration.send("SET lock_timeout = '5s'; UPDATE t SET n = 1");
        assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
        reader.run("UPDATE t SET n = 2");
        assertThat(migration.answer()).isEqualTo("ERROR 55P03");
        assertThat(migration.ask("ROLLBACK TO s; COMMIT")).isEqualTo("ERROR 40001");
        assertThat(reader.ask("COMMIT; TABLE t")).isEqualTo("1|2");
    }

    @Test
    void aNewTableOfAChangeDoesNotCountAsHeld() {
        beginCycle(
                "CREATE TABLE fresh (id serial, v int); INSERT INTO fresh (v) VALUES (1)",
                "ALTER TABLE t ALTER n SET DEFAULT 1; UPDATE t SET n = 1");
        assertThat(atOnce(reader, "UPDATE t SET n = 2; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aWriterQueuesBehindAChangeThatHoldsATable() {
        beginCycle("ALTER TABLE u ADD x int", "TRUNCATE t");
        other.send("BEGIN; INSERT INTO t VALUES (2, 0); UPDATE u SET n = 1; COMMIT");
        assertThat(other.endsWithin(Duration.ofSeconds(3))).isFalse();
        reader.run("COMMIT");
        assertThat(migration.answer()).isEmpty();
        assertThat(other.answer()).isEmpty();
        assertThat(other.ask("TABLE t")).isEqualTo("2|0");
    }

    @Test
    void aSecondReadInAnotherModeLeavesTheChangeAbleToPass() {
        beginCycle("UPDATE u SET n = 1", "ALTER TABLE t ALTER n TYPE int");
        reader.run("SET LOCAL ddl_read_wait = 0; TABLE t");
        assertThat(atOnce(reader, "UPDATE u SET n = 2; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aCycleOfReadsFailsNobody() {
        beginCycle("ALTER TABLE u ADD x int", "ALTER TABLE t ALTER n TYPE int");
        assertThat(atOnce(reader, "SELECT count(*) FROM u; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aCycleThroughAnAdvisoryLockFailsNobody() {
        beginCycle("SELECT pg_advisory_xact_lock(1)", "ALTER TABLE t ADD x int");
        assertThat(atOnce(reader, "SELECT pg_advisory_xact_lock(1); COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aChangePassesAReaderThatGoesOnToWriteWhatTheChangeHolds() {
        beginCycle("ALTER TABLE u ADD x int", "ALTER TABLE t ALTER n TYPE int");
        assertThat(
                        atOnce(
                                reader,
                                "INSERT INTO log VALUES (1); TABLE t; UPDATE u SET n = 1; COMMIT"))
                .isEmpty();
        assertThat(migration.answer()).isEmpty();

        beginCycle("UPDATE u SET n = n + 1", "ALTER TABLE t ALTER n TYPE int");
        assertThat(atOnce(reader, "UPDATE u SET n = n + 1; COMMIT; SELECT n FROM u"))
                .isEqualTo("3");
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aWriterThatWasPassedCommitsNoOutdatedRead() {
        beginCycle("UPDATE u SET n = n + 1", "TRUNCATE t");
        assertThat(atOnce(reader, "UPDATE u SET n = n + 1")).isEmpty();
        assertThat(reader.ask("COMMIT")).isEqualTo("ERROR 40001");
        assertThat(migration.answer()).isEmpty();
        assertThat(reader.ask("SELECT n FROM u")).isEqualTo("1");
    }

    @Test
    void anOlderReaderIsTheVictimOfADeadlockWithTheChangeThatWaitsForIt() {
        assertAll(
                IntStream.range(0, 3)
                        .mapToObj(database::connect)
                        .flatMap(older ->
                                Stream.of(
                                                "UPDATE t SET n = 1",
                                                "UPDATE u SET n = 1",
                                                "ALTER TABLE u ALTER n SET DEFAULT 1")
                                        .map(held -> () -> losesDeadlock(older, held))));
    }

    private void losesDeadlock(Session older, String held) {
        older.run("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE t; SELECT pg_sleep(1)");
        migration.send("BEGIN; " + held + "; ALTER TABLE t ALTER n TYPE int");
        assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
        String answer =
                older.ask("UPDATE t SET n = 2 WHERE id = 1; UPDATE u SET n = 2 WHERE id = 1");
        older.run("ROLLBACK");
        String migrated = migration.answer();
        migration.run("COMMIT");
        assertThat(List.of(answer, migrated)).as(held).containsExactly("ERROR 40P01", "");
    }

    @Test
    void theNextTransactionOfAnAwaitedReaderHasItsOwnAge() {
        beginCycle("SELECT 1", "ALTER TABLE t ADD x int");
        reader.run("INSERT INTO log VALUES (1); COMMIT");
        assertThat(migration.answer()).isEmpty();

        reader.run("BEGIN; UPDATE t SET n = 1; SELECT pg_sleep(1)");
        other.run("BEGIN; UPDATE u SET n = 2");
        reader.send("UPDATE u SET n = 1");
        assertThat(other.ask("UPDATE t SET n = 2")).isEqualTo("ERROR 40P01");
        assertThat(reader.answer()).isEmpty();
    }

    @Test
    void twoMigrationsThatFirstReadTheirTableBothCommit() {
        beginCycle("TABLE t", "ALTER TABLE t ADD x int");
        assertThat(atOnce(reader, "ALTER TABLE t ADD y int; COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    @Test
    void aReaderThatHasWrittenIsAwaitedBeyondTheBound() {
        beginCycle("SELECT 1", "TRUNCATE t");
        reader.run("INSERT INTO log VALUES (1)");
        assertThat(migration.endsWithin(Duration.ofSeconds(DEFAULT_SECONDS + 5))).isFalse();
        assertThat(atOnce(reader, "COMMIT")).isEmpty();
        assertThat(migration.answer()).isEmpty();
    }

    /// Leaves the migration waiting for the reader of `t`. It commits after the wait.
    private void beginCycle(String held, String waiting) {
        reader.run("BEGIN; TABLE t");
        migration.run("BEGIN; " + held);
        migration.send(waiting + "; COMMIT");
        assertThat(migration.endsWithin(Duration.ofSeconds(1))).isFalse();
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
