package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A read of the past needs the rights of that time and those of the present.
class PastRightsTest {
    private static final String DENIED = "ERROR 42501";
    private static final String IMPORT =
            "BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '%s'; ";
    private static final String EXPORT =
            "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_export_snapshot()";

    private final SimulatedDatabase database = new SimulatedDatabase(1, true);
    private final Session admin = database.connect(0);
    private final Session ann = database.connect(1);
    private final Session exporter = database.connect(2);

    /// One moment, as AS OF SYSTEM TIME and as SET TRANSACTION SNAPSHOT name it.
    private record Moment(String time, String snapshot) {}

    PastRightsTest() {
        admin.run("ALTER SYSTEM SET history_retention = '1h'; CREATE ROLE ann");
        admin.run("CREATE TABLE note (id int PRIMARY KEY, team text)");
        admin.run("INSERT INTO note VALUES (1, 'red'), (2, 'blue'); GRANT SELECT ON note TO ann");
        ann.run("SET ROLE ann");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void aRowThatAPolicyHidStaysHiddenAfterRowSecurityIsDisabled() {
        admin.run("ALTER TABLE note ENABLE ROW LEVEL SECURITY");
        admin.run("CREATE POLICY p ON note USING (team = 'red'); ANALYZE note");
        Moment then = now();
        admin.run("DELETE FROM note WHERE id = 2; ALTER TABLE note DISABLE ROW LEVEL SECURITY");
        ann.run("PREPARE cached AS SELECT count(*) FROM note; EXECUTE cached");

        assertEveryRead(then, "count(*) FROM note", DENIED);
        for (String read :
                List.of(
                        "EXECUTE cached",
                        "DECLARE c CURSOR FOR TABLE note; FETCH ALL c",
                        "COPY note TO STDOUT")) {
            assertThat(ask("BEGIN AS OF SYSTEM TIME " + then.time() + "; " + read))
                    .as(read)
                    .isEqualTo(DENIED);
        }
        assertEveryRead(then, "count(*) FROM pg_stats WHERE tablename = 'note'", "0");
        assertEveryRead(now(), "count(*) FROM note", "1");
    }

    @Test
    void aRemovedMemberReadsItsTeamOnlyInASnapshotThatIsStillOpen() {
        admin.run("CREATE TABLE member AS SELECT 'ann' AS name, 'red' AS team");
        admin.run("GRANT SELECT ON member TO ann; ALTER TABLE note ENABLE ROW LEVEL SECURITY");
        admin.run(
                "CREATE POLICY p ON note USING (team IN (SELECT team FROM member WHERE name = current_user))");
        Moment then = now();
        String open = exporter.ask(EXPORT);
        admin.run("DELETE FROM member");

        assertEveryRead(then, "count(*) FROM note", DENIED);
        // As a worker of pg_dump --jobs --enable-row-security does.
        assertThat(ask(IMPORT.formatted(open) + "SELECT id FROM note")).isEqualTo("1");
        admin.run("ALTER POLICY p ON note USING (true)");
        assertThat(ask(IMPORT.formatted(open) + "SELECT id FROM note")).isEqualTo(DENIED);

        exporter.run("COMMIT; SET ROLE ann");
        admin.run("ALTER POLICY p ON note USING (team = 'red')");
        Moment later = now();
        exporter.run(IMPORT.formatted(later.snapshot()) + "SELECT pg_export_snapshot()");
        assertEveryRead(later, "count(*) FROM note", DENIED);

        ann.run("SET read_consistency = follower");
        assertThat(ask("SELECT id FROM note")).isEqualTo("1");
        ann.run("SET read_consistency = stale");
        assertThat(ask("SELECT id FROM note")).isEqualTo("1");
    }

    @Test
    void aSnapshotStopsBeingSharedWhenItsExporterEnds() {
        admin.run(
                "ALTER TABLE note ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON note USING (id = 1)");
        String read = IMPORT.formatted(exporter.ask(EXPORT));
        ann.run(read + "SELECT 1");
        exporter.run("COMMIT");
        assertThat(ask("SELECT id FROM note")).isEqualTo("1");
        assertThat(ask(read + "SELECT id FROM note")).isEqualTo(DENIED);
    }

    @Test
    void anExemptionFromPoliciesCountsOnlyIfItHeldThenAndHoldsNow() {
        admin.run("ALTER TABLE note ENABLE ROW LEVEL SECURITY");
        Moment limited = now();
        admin.run("ALTER ROLE ann BYPASSRLS");
        Moment exempt = now();
        assertEveryRead(limited, "count(*) FROM note", DENIED);
        assertEveryRead(exempt, "count(*) FROM note", "2");
        admin.run("ALTER ROLE ann NOBYPASSRLS");
        assertEveryRead(exempt, "count(*) FROM note", DENIED);
    }

    @Test
    void aLaterGrantOpensNothingOfThePast() {
        admin.run("REVOKE ALL ON note FROM ann; ANALYZE note; CREATE ROLE readers");
        admin.run(
                "SELECT lo_from_bytea(7, 'x'); GRANT SELECT ON LARGE OBJECT 7 TO readers; CREATE TABLE log (x int)");
        admin.run("GRANT INSERT ON log TO ann");
        Moment then = now();
        admin.run("GRANT SELECT ON note TO ann; GRANT readers TO ann");

        assertEveryRead(then, "count(*) FROM note", DENIED);
        assertEveryRead(then, "count(*) FROM pg_stats WHERE tablename = 'note'", "0");
        assertEveryRead(then, "length(lo_get(7)) FROM (SELECT) s", DENIED);
        assertEveryRead(now(), "length(lo_get(7)) FROM (SELECT) s", "1");
        assertThat(ask(IMPORT.formatted(then.snapshot()) + "CREATE TEMP TABLE t (); TABLE note"))
                .isEqualTo(DENIED);
    }

    @Test
    void aRemovedMemberDoesNotReadItsTeamThroughAViewOrRoutine() {
        admin.run("REVOKE ALL ON note FROM ann; SELECT lo_from_bytea(7, 'x')");
        admin.run("CREATE TABLE member AS SELECT 'red' AS team");
        admin.run("CREATE VIEW mine AS SELECT note.* FROM note JOIN member USING (team)");
        admin.run("GRANT SELECT ON member, mine TO ann");
        String definer = "CREATE FUNCTION %s() RETURNS bigint SECURITY DEFINER LANGUAGE %s AS '%s'";
        admin.run(definer.formatted("counted", "sql", "SELECT count(*) FROM mine"));
        admin.run(definer.formatted("outer", "plpgsql", "BEGIN RETURN counted();END"));
        admin.run(definer.formatted("file", "sql", "SELECT length(lo_get(7)) FROM member"));
        Moment then = now();
        admin.run("DELETE FROM member");

        List<String> reads =
                List.of(
                        "count(*) FROM mine",
                        "counted() FROM (SELECT) s",
                        "public.outer() FROM (SELECT) s");
        reads.forEach(read -> assertEveryRead(then, read, DENIED));
        assertEveryRead(then, "file() FROM (SELECT) s", DENIED);
        for (String mode : List.of("follower", "stale", "leader")) {
            ann.run("SET read_consistency = " + mode);
            assertThat(ask("SELECT count(*) < 2 FROM mine")).isNotEqualTo(DENIED);
        }

        admin.run("GRANT SELECT ON note TO ann; INSERT INTO member VALUES ('blue')");
        Moment granted = now();
        reads.forEach(read -> assertEveryRead(granted, read, "1"));
        admin.run("CREATE SCHEMA closed; ALTER TABLE note SET SCHEMA closed");
        reads.forEach(read -> assertEveryRead(granted, read, DENIED));
    }

    @Test
    void aDeletedLargeObjectIsForItsLastOwner() {
        admin.run("CREATE ROLE bob");
        ann.run("SELECT lo_from_bytea(n, 'x') FROM generate_series(7, 9) n");
        Moment then = now();
        admin.run("ALTER LARGE OBJECT 7 OWNER TO bob");
        admin.run("ALTER LARGE OBJECT 8 OWNER TO bob");
        admin.run("SELECT lo_unlink(n) FROM generate_series(7, 9) n");
        ann.run("SELECT lo_create(8)");

        assertEveryRead(then, "length(lo_get(7)) FROM (SELECT) s", DENIED);
        assertEveryRead(then, "length(lo_get(8)) FROM (SELECT) s", DENIED);
        assertEveryRead(then, "length(lo_get(9)) FROM (SELECT) s", "1");
    }

    @Test
    void aViewOrRoutineLendsItsOwnersRightsInAnOpenSnapshotWhileItIsUnchanged() {
        admin.run("REVOKE ALL ON note FROM ann");
        admin.run(
                "CREATE FUNCTION shown(text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN true;END'");
        admin.run("CREATE VIEW plain AS TABLE note; CREATE VIEW narrowed AS TABLE note");
        admin.run("CREATE VIEW filtered AS SELECT * FROM note WHERE shown(team)");
        admin.run("CREATE VIEW barrier WITH (security_barrier) AS TABLE note");
        admin.run("GRANT SELECT ON plain, narrowed, filtered, barrier TO ann");
        String definer =
                "FUNCTION %s() RETURNS bigint SECURITY DEFINER RETURN (SELECT count(*) FROM %s)";
        admin.run("CREATE " + definer.formatted("kept", "note"));
        admin.run("CREATE " + definer.formatted("replaced", "note"));
        admin.run("CREATE " + definer.formatted("indirect", "note WHERE shown(team)"));
        Moment then = now();
        String open = IMPORT.formatted(exporter.ask(EXPORT));
        admin.run("CREATE OR REPLACE VIEW narrowed AS SELECT * FROM note WHERE id = 1");
        admin.run("CREATE OR REPLACE " + definer.formatted("replaced", "note WHERE id = 1"));
        admin.run(
                "CREATE OR REPLACE FUNCTION shown(text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN false;END'");

        for (String read :
                List.of("count(*) FROM plain", "count(*) FROM barrier", "* FROM kept()")) {
            assertThat(ask(open + "SELECT " + read)).as(read).isEqualTo("2");
            assertEveryRead(then, read, DENIED);
        }
        for (String changed : List.of("narrowed", "filtered", "replaced()", "indirect()")) {
            assertThat(ask(open + "SELECT * FROM " + changed)).as(changed).isEqualTo(DENIED);
            assertEveryRead(then, "* FROM " + changed, DENIED);
        }
    }

    @Test
    void anOpenSnapshotLendsRightsInADatabaseWithoutPolicies() {
        admin.run("REVOKE ALL ON note FROM ann; CREATE VIEW v AS TABLE note");
        admin.run("GRANT SELECT ON v TO ann");
        assertThat(ask(IMPORT.formatted(exporter.ask(EXPORT)) + "SELECT count(*) FROM v"))
                .isEqualTo("2");
    }

    @Test
    void thePoliciesOfAViewsOwnerCountToo() {
        admin.run("CREATE ROLE bob; GRANT SELECT ON note TO bob; CREATE VIEW v AS TABLE note");
        admin.run("ALTER VIEW v OWNER TO bob; GRANT SELECT ON v TO ann; ALTER ROLE ann BYPASSRLS");
        admin.run("REVOKE ALL ON note FROM ann; ALTER TABLE note ENABLE ROW LEVEL SECURITY");
        Moment then = now();
        admin.run("ALTER TABLE note DISABLE ROW LEVEL SECURITY");
        assertEveryRead(then, "count(*) FROM v", DENIED);
    }

    @Test
    void aTableThatHasMovedOutOfReachIsNotReadInItsOldPlace() {
        admin.run("CREATE TABLE p (k int) PARTITION BY LIST (k); GRANT SELECT ON p TO ann");
        admin.run("CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); INSERT INTO p VALUES (1)");
        admin.run("CREATE TABLE child () INHERITS (note); CREATE SCHEMA closed");
        admin.run("CREATE TABLE moved AS SELECT 1; GRANT SELECT ON moved TO ann");
        Moment then = now();
        assertEveryRead(then, "count(*) FROM p", "1");
        admin.run("ALTER TABLE p DETACH PARTITION p1; ALTER TABLE child NO INHERIT note");
        admin.run("ALTER TABLE moved SET SCHEMA closed");

        for (String table : List.of("p", "note", "moved")) {
            assertEveryRead(then, "count(*) FROM " + table, DENIED);
        }
        assertEveryRead(then, "count(*) FROM ONLY note", "2");
        admin.run("GRANT SELECT ON p1 TO ann");
        assertEveryRead(then, "count(*) FROM p", "1");
    }

    /// The exporter of its snapshot has ended.
    private Moment now() {
        String snapshot = admin.ask(EXPORT);
        admin.run("COMMIT");
        return new Moment(Long.toString(Long.parseLong(snapshot.substring(9), 16)), snapshot);
    }

    /// @param query without its first word
    private void assertEveryRead(Moment moment, String query, String expected) {
        String asOf = " AS OF SYSTEM TIME " + moment.time();
        String select = "SELECT " + query;
        String clause =
                select.contains(" WHERE")
                        ? select.replace(" WHERE", asOf + " WHERE")
                        : select + asOf;
        for (String read :
                List.of(
                        clause,
                        "BEGIN" + asOf + "; " + select,
                        "BEGIN; CREATE TEMP TABLE copy AS " + clause + "; TABLE copy",
                        IMPORT.formatted(moment.snapshot()) + select)) {
            assertThat(ask(read)).as(read).isEqualTo(expected);
        }
    }

    private String ask(String script) {
        String answer = ann.ask(script);
        ann.run("ROLLBACK");
        return answer;
    }
}
