package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a function does happens once, however often its statement runs. Bodies have no blank after a semicolon, where
/// [Scenario] would split them.
class RoutineRetriesTest {
    private final Scenario scenario = new Scenario();
    private final Connection a = scenario.connect(1);
    private final Connection b = scenario.connect(2);
    private final Connection listener = scenario.connect(3);

    @BeforeEach
    void create() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0)");
        a.run("CREATE TABLE log (n int); CREATE SEQUENCE calls");
        a.run(
                "CREATE FUNCTION told(x int) RETURNS int LANGUAGE plpgsql AS $$BEGIN"
                        + " PERFORM pg_notify('c', 'call ' || nextval('calls'));RAISE NOTICE 'saw %', x;"
                        + "INSERT INTO log VALUES (x);RETURN x + 1;EXCEPTION WHEN OTHERS THEN RETURN -1;END$$");
        listener.run("LISTEN c");
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aStatementThatMeetsANewerRowShowsOnlyItsLastRun() {
        int round = 0;
        for (String statement :
                List.of(
                        "UPDATE t SET v = told(v) WHERE v >= 0",
                        "BEGIN; UPDATE t SET v = told(v) WHERE v >= 0; COMMIT",
                        "DO 'BEGIN UPDATE t SET v = told(v) WHERE v >= 0;EXCEPTION WHEN OTHERS THEN END'")) {
            a.run("UPDATE t SET v = id; DELETE FROM log; SELECT setval('calls', 1, false)");
            a.run("BEGIN; UPDATE t SET v = 10 WHERE id = 2");
            Promise<String> update = b.startBlocked(statement);
            a.run("COMMIT");
            assertThat(scenario.promptly(update)).as("round %s", ++round).isEmpty();

            assertThat(b.takeNotices()).containsExactly("saw 1", "saw 10");
            assertThat(a.query("SELECT v FROM t ORDER BY id")).isEqualTo("2 11");
            assertThat(a.query("SELECT n FROM log ORDER BY n")).isEqualTo("1 10");
            assertThat(a.query("SELECT last_value > 2 FROM calls"))
                    .as("it ran again")
                    .isEqualTo("true");
            assertThat(notifications()).hasSize(2);
        }
    }

    @Test
    void aStatementThatCannotCommitAloneRunsAgainUnseenAtEachLevel() {
        for (String level : List.of("read committed", "repeatable read", "serializable")) {
            b.run(
                    "SET default_transaction_isolation = '"
                            + level
                            + "'; DELETE FROM log; UPDATE t SET v = 0");
            // A new text each time, since a plan remembers that its functions write.
            b.run("UPDATE t AS \"" + level + "\" SET v = told(v) WHERE id = 1");

            assertThat(b.takeNotices()).containsExactly("saw 0");
            assertThat(a.query("SELECT v, (SELECT count(*) FROM log) FROM t WHERE id = 1"))
                    .isEqualTo("1|1");
            assertThat(notifications()).hasSize(1);
        }
    }

    @Test
    void aQueryWhoseFunctionMayWriteIsNotStale() {
        scenario.world.runFor(Duration.ofSeconds(5));
        b.run("SET read_consistency = stale");
        assertThat(b.query("SELECT told(1)")).isEqualTo("2");
        assertThat(a.query("SELECT n FROM log")).isEqualTo("1");
    }

    @Test
    void aStatementThatHasMovedAnOlderCursorDoesNotRunAgain() {
        a.run(
                "CREATE FUNCTION fetched(c refcursor) RETURNS int LANGUAGE plpgsql AS"
                        + " 'DECLARE n int;BEGIN FETCH c INTO n;RETURN n;END'");
        b.run("BEGIN; DECLARE c CURSOR FOR SELECT generate_series(1, 9)");
        a.run("BEGIN; UPDATE t SET v = 10 WHERE id = 2");
        Promise<String> update = b.startBlocked("UPDATE t SET v = fetched('c')");
        a.run("COMMIT");

        assertThat(scenario.promptly(update)).isEqualTo("ERROR 40001");
    }

    @Test
    void noHandlerHidesThatTheClusterIsOutOfReach() {
        Promise<String> block =
                b.startBlocked(
                        "DO 'BEGIN PERFORM pg_sleep(1);UPDATE t SET v = 1;EXCEPTION WHEN OTHERS THEN RAISE NOTICE ''hidden'';END'");
        scenario.machine(1).kill();
        scenario.machine(3).kill();

        assertThat(scenario.within(Duration.ofMinutes(3), block)).startsWith("ERROR");
        assertThat(b.takeNotices()).isEmpty();
    }

    @Test
    void copyFiresTriggersAlsoIntoANewTable() {
        a.run(
                "CREATE FUNCTION odd() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '% %', TG_WHEN, NEW.n;"
                        + "RETURN CASE WHEN NEW.n % 2 = 1 THEN NEW END;END$$");
        a.run("BEGIN; CREATE TABLE loaded (n int PRIMARY KEY)");
        a.run("CREATE TRIGGER w BEFORE INSERT ON loaded EXECUTE FUNCTION odd()");
        a.run("CREATE TRIGGER x BEFORE INSERT ON loaded FOR EACH ROW EXECUTE FUNCTION odd()");
        a.run("CREATE TRIGGER y AFTER INSERT ON loaded FOR EACH ROW EXECUTE FUNCTION odd()");
        a.run("CREATE TRIGGER z AFTER INSERT ON loaded EXECUTE FUNCTION odd()");

        a.copy("COPY loaded FROM STDIN", "1\n2\n3\n");
        assertThat(a.takeNotices())
                .containsExactly(
                        "BEFORE <NULL>",
                        "BEFORE 1",
                        "BEFORE 2",
                        "BEFORE 3",
                        "AFTER 1",
                        "AFTER 3",
                        "AFTER <NULL>");
        a.run("COMMIT");
        a.copy("COPY loaded FROM STDIN", "");
        assertThat(a.takeNotices()).containsExactly("BEFORE <NULL>", "AFTER <NULL>");
        assertThat(b.query("SELECT n FROM loaded ORDER BY n")).isEqualTo("1 3");
    }

    private List<String> notifications() {
        scenario.world.runFor(Duration.ofSeconds(1));
        return listener.takeNotifications();
    }
}
