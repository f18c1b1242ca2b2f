package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// No node reads an outdated copy of a reference table, and its foreign keys behave as those of any table.
class ReferenceTablesTest {
    private static final String LOCAL_READS = "quorate_txn_reference_local_reads_total";
    private static final String MEMORY = "quorate_txn_reference_memory_bytes";
    private static final String READ = "SELECT v FROM item WHERE id = 1";
    private static final Duration SETTLING = Duration.ofMillis(700);

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final NodeId host = database.host();
    private final NodeId reading = database.others(host).getFirst();
    private final NodeId writing = database.others(host).getLast();
    private final Session reader = database.connect(reading);
    private final Session writer = database.connect(writing);
    private final Session third = database.connect(host);

    ReferenceTablesTest() {
        writer.run(
                "CREATE TABLE item (id int PRIMARY KEY, v int) WITH (reference)"
                        + "; CREATE TABLE line (id int UNIQUE, item int REFERENCES item)"
                        + "; INSERT INTO item VALUES (1, 10), (2, 20)"
                        + "; ALTER TABLE line TRANSFER LEADER TO "
                        + host.value());
        awaitCopies();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void everyKindOfWriteIsSeenAtOnce() {
        writer.run(
                "ALTER SYSTEM SET history_retention = '1h'; DROP TABLE line; CREATE TABLE source (v int PRIMARY KEY)");
        expect("11", "UPDATE item SET v = 11");
        expect("", "DELETE FROM item");
        expect("12", "COPY item FROM STDIN < 1,12");
        expect("13", "INSERT INTO item VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET v = 13");
        expect("14", "BEGIN; TRUNCATE item; COPY item FROM STDIN < 1,14; COMMIT");
        expect("15", "ALTER TABLE item ALTER v TYPE int USING v + 1");
        expect("16", "BEGIN; ALTER TABLE item ADD w int; UPDATE item SET v = 16; COMMIT");
        expect(
                "17",
                "ALTER TABLE item RESET (reference); UPDATE item SET v = 17; ALTER TABLE item SET (reference)");
        expect("18", "CREATE INDEX CONCURRENTLY ON item (v); UPDATE item SET v = 18");
        String before = writer.ask("SELECT clock_timestamp()::text");
        writer.run(
                "CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE item SET v = NEW.v;RETURN NEW;END'"
                        + "; CREATE TRIGGER pass AFTER INSERT ON source FOR EACH ROW EXECUTE FUNCTION pass()");
        expect("19", "INSERT INTO source VALUES (19)");
        assertThat(reader.ask("BEGIN AS OF SYSTEM TIME '" + before + "'; " + READ)).isEqualTo("18");
        reader.run("COMMIT");
        expect("18", "FLASHBACK TABLE item AS OF SYSTEM TIME '" + before + "'");
        expect(
                "20",
                "DROP TABLE item; FLASHBACK TABLE item TO BEFORE DROP; INSERT INTO source VALUES (20)");
        writer.run(
                "ALTER TABLE item ADD FOREIGN KEY (v) REFERENCES source ON UPDATE CASCADE ON DELETE CASCADE");
        expect("21", "UPDATE source SET v = 21 WHERE v = 20");
        expect("", "BEGIN; DELETE FROM source WHERE v = 21; COMMIT");

        assertThat(database.metric(reading, MEMORY)).isZero();
    }

    @Test
    void aSnapshotKeepsItsRowsAndAWriterSeesItsOwn() {
        Session old = database.connect(reading);
        assertThat(old.ask("BEGIN ISOLATION LEVEL SERIALIZABLE; " + READ)).isEqualTo("10");
        assertThat(
                        writer.ask(
                                "BEGIN; UPDATE item SET v = 11 WHERE id = 1; SELECT sum(v) FROM item"))
                .isEqualTo("31");
        awaitCopies();
        assertThat(reader.ask(READ)).isEqualTo("10");
        expect("11", "COMMIT");
        assertThat(old.ask(READ)).isEqualTo("10");
        assertThat(old.ask("INSERT INTO line VALUES (1); COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aCommitFollowsTheSnapshotsThatCopiesHaveServed() {
        writer.send("UPDATE item SET v = 11 WHERE id = 1 AND pg_sleep(0.1) IS NOT NULL");
        assertThat(writer.isDone()).isFalse();
        assertThat(reader.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ)).isEqualTo("10");
        assertThat(writer.answer()).isEmpty();
        assertThat(reader.ask(READ)).isEqualTo("10");
    }

    @Test
    void policiesApplyToTheCopy() {
        writer.run(
                "CREATE ROLE clerk; GRANT SELECT ON item TO clerk; GRANT INSERT ON line TO clerk"
                        + "; ALTER TABLE item ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON item USING (v > 10)");
        awaitCopies();
        assertThat(
                        reader.ask(
                                "SET ROLE clerk; INSERT INTO line VALUES (1, 1); SELECT id FROM item"))
                .isEqualTo("2");
    }

    @Test
    void anOpenOrDeadWriterBlocksNoReader() {
        writer.run("BEGIN; DELETE FROM item WHERE id = 1");
        reader.send("INSERT INTO line VALUES (1, 2); " + READ);
        assertThat(reader.endsWithin(SETTLING)).isTrue();
        assertThat(reader.answer()).isEqualTo("10");

        database.machine(writing).kill();
        assertThat(reader.ask(READ)).isEqualTo("10");
        database.world.runFor(Duration.ofSeconds(4));
        awaitCopies();
    }

    @Test
    void aPausedNodeLosesItsCopyAndItsLocks() {
        Session child = database.connect(reading);
        child.run("BEGIN; INSERT INTO line VALUES (1, 1)");
        database.machine(reading).pause();
        writer.run("DELETE FROM item WHERE id = 1");

        reader.send(READ);
        database.machine(reading).resume();
        assertThat(reader.answer()).isEmpty();
        assertThat(child.ask("COMMIT")).isEqualTo("ERROR 40001");
        awaitCopies();
    }

    @Test
    void aDeleteFindsTheChildOfANodeThatHasDied() {
        writer.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ);
        reader.run("BEGIN; INSERT INTO line VALUES (1, 1); COMMIT");
        database.machine(reading).kill();
        assertThat(writer.ask("DELETE FROM item WHERE id = 1")).isEqualTo("ERROR 40001");
        assertThat(writer.ask("ROLLBACK; DELETE FROM item WHERE id = 1")).isEqualTo("ERROR 23503");
    }

    @Test
    void aDeleteWaitsOnlyForTheChildrenOfItsRowAlsoUnderANewHost() {
        reader.run(
                "BEGIN; INSERT INTO line VALUES (1, 1); SAVEPOINT s; INSERT INTO line VALUES (2, 2); ROLLBACK TO s");
        assertThat(writer.ask("SELECT id FROM item FOR UPDATE SKIP LOCKED")).isEqualTo("2");
        assertThat(writer.ask("SELECT id FROM item FOR UPDATE NOWAIT")).isEqualTo("ERROR 55P03");
        writer.run("DELETE FROM item WHERE id = 2");
        database.machine(host).kill();
        writer.send("DELETE FROM item WHERE id = 1");
        assertThat(writer.endsWithin(Duration.ofSeconds(10))).isFalse();
        reader.run("UPDATE item SET v = 0; COMMIT");
        assertThat(writer.answer()).isEqualTo("ERROR 23503");
    }

    @Test
    void aWriterKeepsItsLocksWhenAnotherNodeDies() {
        writer.run("ALTER TABLE item ADD code text UNIQUE; BEGIN; DELETE FROM item WHERE id = 1");
        third.run("BEGIN; SELECT FROM item WHERE id = 2 FOR UPDATE");
        database.machine(reading).kill();
        writer.run("COMMIT");
        third.run("COMMIT");
    }

    @Test
    void anExpiredChildLosesItsLock() {
        writer.run("ALTER SYSTEM SET max_transaction_age = '1min'");
        reader.run("BEGIN; INSERT INTO line VALUES (1, 1)");
        database.world.runFor(Duration.ofSeconds(55));
        writer.run("DELETE FROM item WHERE id = 1");
        assertThat(reader.ask("COMMIT")).startsWith("ERROR");
    }

    @Test
    void anOptimisticDeleteYieldsInADeadlock() {
        writer.run(
                "SET transaction_mode = optimistic; BEGIN; SELECT pg_advisory_xact_lock(1); DELETE FROM item WHERE id = 1");
        reader.run("BEGIN; INSERT INTO line VALUES (1, 1)");
        reader.send("SELECT pg_advisory_xact_lock(1); COMMIT");
        assertThat(writer.ask("COMMIT")).isEqualTo("ERROR 40001");
        assertThat(reader.answer()).isEmpty();
    }

    /// Long keys fill the node's tables of locks and commits soon.
    @Test
    void keysThatANodeCannotKeepStayProtected() {
        String keys = "SELECT lpad(i::text, 2000, '0') FROM generate_series(%d, %d) i";
        String delete = "DELETE FROM word WHERE k = lpad('%d', 2000, '0')";
        writer.run(
                "CREATE TABLE word (k text PRIMARY KEY) WITH (reference); CREATE TABLE used (k text REFERENCES word); INSERT INTO word "
                        + keys.formatted(1, 2_600));
        reader.run("SET statement_forwarding = off; SELECT count(*) FROM word; SELECT pg_sleep(1)");
        third.run("BEGIN ISOLATION LEVEL REPEATABLE READ; " + READ);
        for (int first = 1; first < 2_000; first += 400) {
            reader.run("INSERT INTO used " + keys.formatted(first, first + 399));
        }
        reader.run("BEGIN; INSERT INTO used " + keys.formatted(2_001, 2_600));

        assertThat(third.ask(delete.formatted(1))).isEqualTo("ERROR 40001");
        assertThat(writer.ask("SET lock_timeout = 100; " + delete.formatted(2_600)))
                .isEqualTo("ERROR 55P03");
    }

    @Test
    void aGatewayWithoutACopyLocksTheParentItself() {
        writer.run("SELECT FROM line; BEGIN; INSERT INTO line VALUES (1, 1)");
        assertThat(database.metric(writing, "quorate_sql_forward_returned_total")).isPositive();
        assertThat(reader.ask("SELECT id FROM item FOR UPDATE SKIP LOCKED")).isEqualTo("2");
    }

    @Test
    void aRefreshIsSeenAtOnce() {
        writer.run(
                "ALTER TABLE item RENAME TO base; CREATE MATERIALIZED VIEW item WITH (reference) AS TABLE base");
        expect("10", "CREATE UNIQUE INDEX ON item (id)");
        expect("11", "UPDATE base SET v = 11; REFRESH MATERIALIZED VIEW item");
        expect("12", "UPDATE base SET v = 12; REFRESH MATERIALIZED VIEW CONCURRENTLY item");
    }

    /// A dump creates the table with its option, and then loads it by one statement or by many.
    @Test
    void aTableAboveTheLimitIsWrittenButNotCopied() {
        String insert =
                "INSERT INTO item SELECT i, i, repeat('x', 16000) FROM generate_series(%d, %d) i";
        writer.run(
                "DROP TABLE line, item; CREATE TABLE item (id int PRIMARY KEY, v int, wide text) WITH (reference)");
        writer.run(insert.formatted(1, 2100));
        writer.run(insert.formatted(2101, 2101));
        assertThat(reader.ask(READ + "; SELECT pg_sleep(3); " + READ)).isEqualTo("1");
        assertThat(database.metric(reading, MEMORY)).isZero();
        assertThat(
                        reader.ask(
                                "SELECT severity FROM quorate_internal.events WHERE kind = 'reference' AND node = "
                                        + reading.value()))
                .isEqualTo("warning");

        writer.run("ALTER TABLE item RESET (reference)");
        assertThat(writer.ask("ALTER TABLE item SET (reference)")).isEqualTo("ERROR 54000");
        writer.run(
                "BEGIN; DELETE FROM item WHERE id > 2000; ALTER TABLE item SET (reference); COMMIT");
        database.world.runFor(Duration.ofSeconds(30));
        awaitCopies();
    }

    /// The end of a node's lease counts as a child's commit on every key, as a commit does that a node no longer keeps.
    @Test
    void readCommittedWritersSurviveCommitsThatAreNoLongerKnown() {
        writer.run(
                "ALTER TABLE item ADD code int UNIQUE; INSERT INTO item SELECT i, 0, i FROM generate_series(3, 9) i"
                        + "; CREATE TABLE heap (k int) WITH (reference)");
        List<Session> sessions = new ArrayList<>();
        for (String statements :
                List.of(
                        "DELETE FROM item WHERE id = 1 AND $slow",
                        "BEGIN; DELETE FROM item WHERE id = 2 AND $slow",
                        "BEGIN; UPDATE item SET id = 30 WHERE code = 3 AND $slow",
                        "BEGIN; UPDATE item SET code = NULL WHERE id = 4 AND $slow",
                        "BEGIN; INSERT INTO item SELECT 5 WHERE $slow ON CONFLICT (id) DO UPDATE SET code = 50",
                        "BEGIN; MERGE INTO item USING (SELECT 6 k WHERE $slow) s ON id = k WHEN MATCHED THEN DELETE",
                        "BEGIN; DECLARE c CURSOR FOR SELECT FROM item WHERE id = 7 FOR UPDATE; SELECT $slow; FETCH c; DELETE FROM item WHERE CURRENT OF c",
                        "BEGIN; DELETE FROM item WHERE id = 8; INSERT INTO item VALUES (8, 0, 80); SELECT $slow",
                        "BEGIN; DELETE FROM item WHERE id = (SELECT id FROM item WHERE id = 9 AND $slow FOR UPDATE SKIP LOCKED)",
                        "BEGIN; INSERT INTO heap VALUES (1); DELETE FROM heap; SELECT $slow")) {
            sessions.add(database.connect(writing));
            sessions.getLast()
                    .send(
                            statements.replace("$slow", "(SELECT pg_sleep(1)) IS NOT NULL")
                                    + "; COMMIT");
        }
        database.world.runFor(SETTLING);
        database.machine(reading).kill();

        assertThat(sessions).extracting(Session::answer).containsOnly("");
        assertThat(third.ask("SELECT id, code FROM item ORDER BY 1"))
                .isEqualTo("4|NULL, 5|50, 8|80, 30|3");
    }

    @Test
    void aWaitingLoadDelaysNoWriter() {
        writer.run("BEGIN; DELETE FROM item WHERE id = 1");
        reader.run(READ + "; SELECT pg_sleep(0.5)");
        third.run("DELETE FROM item WHERE id = 2");
        expect("", "COMMIT");
    }

    @Test
    void aResetWaitsForTheLocksThatNodesHaveGranted() {
        reader.run("BEGIN; INSERT INTO line VALUES (1, 1)");
        writer.send("ALTER TABLE item RESET (reference); DELETE FROM item WHERE id = 1");
        assertThat(writer.endsWithin(SETTLING)).isFalse();
        reader.run("COMMIT");
        assertThat(writer.answer()).isEqualTo("ERROR 23503");
    }

    @Test
    void theOptionIsCheckedAndListed() {
        String options = "SELECT reloptions::text FROM pg_class WHERE relname = 'item'";
        assertThat(reader.ask(options)).isEqualTo("{reference=true}");
        assertThat(reader.ask("CREATE TEMP TABLE t (k int) WITH (reference)"))
                .isEqualTo("ERROR 0A000");
        assertThat(reader.ask("CREATE TABLE t (k int) PARTITION BY LIST (k) WITH (reference)"))
                .isEqualTo("ERROR 0A000");
        assertThat(reader.ask("ALTER TABLE item SET (reference, reference)"))
                .isEqualTo("ERROR 22023");
        assertThat(database.metric(reading, MEMORY)).isPositive();
        assertThat(writer.ask("ALTER TABLE item SET (reference = off); " + options))
                .isEqualTo("NULL");
        assertThat(database.metric(reading, MEMORY)).isZero();
    }

    @TestFactory
    Stream<DynamicTest> foreignKeysWaitAndFailAsOnPostgres() {
        writer.run("DROP TABLE line, item");
        return Interleaving.read(Interleaving.FOLDER.resolve("foreign-keys.txt")).stream()
                .map(ReferenceTablesTest::withCopiedParent)
                .map(script ->
                        DynamicTest.dynamicTest(
                                script.name(),
                                () ->
                                        assertThat(script.run(database).lines())
                                                .containsExactlyElementsOf(script.lines())));
    }

    private static Interleaving withCopiedParent(Interleaving script) {
        List<String> lines = new ArrayList<>(List.of("a: ALTER TABLE parent SET (reference)"));
        for (String session : List.of("a", "b", "c")) {
            lines.add(session + ": SELECT FROM parent WHERE id = 0; SELECT pg_sleep(0.1)");
            lines.add(
                    session
                            + ": SELECT value > 0 FROM quorate_internal.metrics WHERE name = '"
                            + MEMORY
                            + "' => t");
        }
        lines.addAll(script.lines());
        return new Interleaving(script.name(), script.setup(), lines);
    }

    /// The reader has the value as soon as the write has returned, and then again from its new copy.
    private void expect(String value, String write) {
        writer.run(write);
        assertThat(reader.ask(READ)).as(write).isEqualTo(value);
        awaitCopies();
        assertThat(reader.ask(READ)).as(write).isEqualTo(value);
    }

    private void awaitCopies() {
        database.world.runFor(SETTLING);
        reader.run(READ);
        third.run(READ);
        database.world.runFor(SETTLING);
        long before = database.metric(reading, LOCAL_READS);
        reader.run(READ);
        assertThat(database.metric(reading, LOCAL_READS))
                .as("reads of the copy")
                .isGreaterThan(before);
    }
}
