package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.locality.Shop.Placement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Functions whose bodies run on the leading node, where they meet locks, roles and the state of their session. The first
/// argument of each chooses a branch, so that a call that has been forwarded can then do what a delegate cannot.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForwardedCallsTest {
    private final Shop shop = Shop.empty(Placement.FAR);
    private int functions;

    ForwardedCallsTest() {
        """
        CREATE TABLE tally (id int PRIMARY KEY, n int)
        CREATE TABLE side (id int PRIMARY KEY, n int)
        INSERT INTO tally VALUES (1, 0), (2, 0)
        INSERT INTO side VALUES (1, 7), (2, 8)
        CREATE ROLE clerk
        GRANT ALL ON tally TO clerk
        ALTER TABLE side ENABLE ROW LEVEL SECURITY
        CREATE POLICY own ON side USING (id = current_setting('app.id')::int)
        """
                .lines()
                .forEach(shop::runElsewhere);
        shop.ask("SELECT * FROM tally, side");
        shop.place(List.of(), Placement.FAR);
    }

    @AfterEach
    void resetSession() {
        shop.ask("ROLLBACK");
        shop.ask("DISCARD ALL");
    }

    @AfterAll
    void close() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    RETURN session_user = current_user | true
                    RETURN set_config('app.id', 'set', false) | set
                    RETURN pg_try_advisory_xact_lock(1) | true
                    RETURN (SELECT setting FROM pg_settings WHERE name = 'lock_timeout') | 0
                    CREATE TABLE made (); DROP TABLE made; RETURN 'made' | made
                    LOCK tally; RETURN 'locked' | locked
                    BEGIN RETURN pg_backend_pid() > 0; EXCEPTION WHEN OTHERS THEN RETURN 'hidden'; END | true
                    """)
    void whatNeedsTheSessionHappensOnceOnTheGateway(String branch, String expected) {
        String function = define(branch, "");
        // Once the argument has varied, all calls share a plan.
        shop.ask(call(function, 3));
        for (boolean isInBlock : new boolean[] {false, true}) {
            shop.ask(isInBlock ? "BEGIN" : "ROLLBACK");
            warm(function);
            int before = tally();
            long returned = shop.counter("quorate_sql_forward_returned_total");

            assertThat(shop.ask(call(function, 1))).containsExactly(expected);

            assertThat(shop.counter("quorate_sql_forward_returned_total")).isEqualTo(returned + 1);
            assertThat(tally()).isEqualTo(before + 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"NOTICE, notice, 1", "DEBUG, debug1, 1", "NOTICE, error, 0"})
    void aNoticeArrivesOnce(String level, String threshold, int count) {
        String function = define("RAISE " + level + " 'told'", "");
        warm(function);

        List<String> notices =
                shop.converse(sql -> {
                    sql.execute("SET client_min_messages = " + threshold);
                    sql.execute(call(function, 1));
                    return sql.takeNotices();
                });

        assertThat(notices).hasSize(count);
    }

    @Test
    void anErrorLeavesNothing() {
        String function = define("RAISE EXCEPTION 'refused'", "");
        warm(function);
        int before = tally();

        assertThat(shop.failureOf(call(function, 1))).isEqualTo("P0001");
        assertThat(tally()).isEqualTo(before);
    }

    @Test
    void aTemporaryTableHidesTheSharedOne() {
        String function = define("NULL", "");
        warm(function);
        int before = tally();
        shop.ask("CREATE TEMP TABLE tally AS SELECT 1 id, -5 n");

        shop.ask(call(function, 0));

        assertThat(tally()).isEqualTo(-4);
        assertThat(shop.ask("SELECT n FROM public.tally WHERE id = 1"))
                .containsExactly("" + before);
    }

    @Test
    void aTransactionLocksJustTheTablesThatTheCallUsed() {
        String function = define("UPDATE side SET n = n", "");
        warm(function);
        shop.ask("BEGIN");
        assertThat(isForwarded(call(function, 0))).isTrue();
        assertThat(lockElsewhere("tally")).isEqualTo("55P03");
        assertThat(lockElsewhere("side")).isEmpty();

        shop.ask(call(function, 1));
        assertThat(lockElsewhere("side")).isEqualTo("55P03");
        shop.ask("ROLLBACK");

        warm(function, 1);
        shop.ask("BEGIN");
        shop.ask(call(function, 0));
        assertThat(lockElsewhere("side")).isEmpty();
    }

    @Test
    void aCallWaitsForATableLock() {
        String function = define("NULL", "");
        warm(function);
        shop.runElsewhere("BEGIN");
        shop.runElsewhere("LOCK tally IN SHARE MODE");
        shop.ask("SET lock_timeout = '20ms'");
        String state = shop.failureOf(call(function, 0));
        shop.runElsewhere("ROLLBACK");

        assertThat(state).isEqualTo("55P03");
    }

    @Test
    void privilegesAndPoliciesAreThoseOfTheRole() {
        String branch = "RETURN (SELECT sum(n) FROM side)";
        String invoker = define(branch, "");
        String definer = define(branch, "SECURITY DEFINER SET search_path = public");
        shop.ask("SET ROLE clerk");
        shop.ask("SET app.id = 2");
        warm(definer, 1);
        assertThat(shop.ask(call(definer, 1))).containsExactly("15");
        warm(invoker);
        assertThat(shop.failureOf(call(invoker, 1))).isEqualTo("42501");

        shop.runElsewhere("GRANT SELECT ON side TO clerk");
        warm(invoker, 1);
        assertThat(shop.ask(call(invoker, 1))).containsExactly("8");
        shop.ask("SET app.id = 1");
        assertThat(shop.ask(call(invoker, 1))).containsExactly("7");

        shop.runElsewhere("REVOKE EXECUTE ON FUNCTION " + invoker + " FROM PUBLIC");
        assertThat(shop.failureOf(call(invoker, 1))).isEqualTo("42501");
    }

    @Test
    void aRoleUnderATemporaryFileLimitIsForwardedAndLimited() {
        String function =
                define(
                        "RETURN (SELECT md5(i::text) FROM generate_series(1, 3000) i ORDER BY 1 OFFSET 2999)",
                        "");
        shop.ask("SET temp_file_limit = 1");
        shop.ask("SET work_mem = 64");
        shop.ask("SET ROLE clerk");
        warm(function);
        assertThat(shop.failureOf(call(function, 1))).isEqualTo("53400");
    }

    @Test
    void aSetClauseLeavesNoSettingForOtherSessions() {
        String function = define("NULL", "SET app.mark = 'inside'");
        for (int run = 0; run < 5; run++) {
            shop.ask(call(function, 0));
        }

        Object[] row =
                shop.converse(sql ->
                        sql.execute("SELECT current_setting('app.mark', true) FROM tally")
                                .getFirst());

        assertThat(row).containsOnlyNulls();
    }

    @ParameterizedTest
    @ValueSource(strings = {"at := ARRAY['now'::timestamptz]", "at[1] := 'now'"})
    void aNewSessionReadsNowAnew(String assignment) {
        String function =
                define(
                        "DECLARE at timestamptz[]; BEGIN %s; RETURN now() - at[1] < interval '1 s'; END"
                                .formatted(assignment),
                        "");
        // In new sessions, whose settings are the same, so that they share a delegate.
        long forwarded = shop.counter("quorate_sql_forwarded_total");
        for (int run = 0; shop.counter("quorate_sql_forwarded_total") == forwarded; run++) {
            assertThat(run).as("calls on the gateway").isLessThan(20);
            shop.converse(sql -> sql.execute(call(function, 1)));
        }

        Object isRecent =
                shop.converse(sql -> {
                    shop.pause(Duration.ofSeconds(2));
                    return sql.execute(call(function, 1)).getFirst()[0];
                });

        assertThat(isRecent).isEqualTo("true");
    }

    @Test
    void theDelegateUsesTheSessionsTextSearchConfiguration() {
        shop.runElsewhere("CREATE TEXT SEARCH CONFIGURATION prose (COPY = german)");
        String function = define("RETURN to_tsvector('Katzen')", "");
        warm(function, 1);
        assertThat(shop.ask(call(function, 1))).containsExactly("'katzen':1");

        shop.ask("SET default_text_search_config = prose");
        warm(function, 1);
        long returned = shop.counter("quorate_sql_forward_returned_total");

        assertThat(shop.ask(call(function, 1))).containsExactly("'katz':1");
        assertThat(shop.counter("quorate_sql_forward_returned_total")).isEqualTo(returned);
    }

    @Test
    void aReplacedBodyRunsAtOnce() {
        String inner = define("RETURN 'old'", "");
        String outer = define("RETURN " + inner + "(1)", "");
        warm(outer, 1);
        shop.ask("BEGIN");
        assertThat(isForwarded(call(outer, 1))).isTrue();

        shop.runElsewhere(
                """
                CREATE OR REPLACE FUNCTION %s(branch int) RETURNS text LANGUAGE sql
                AS $$UPDATE side SET n = n WHERE id = 1 RETURNING 'new'$$
                """
                        .formatted(inner));

        assertThat(shop.ask(call(outer, 1))).containsExactly("new");
        assertThat(lockElsewhere("side")).isEqualTo("55P03");
        shop.ask("COMMIT");
        warm(outer, 1);
        assertThat(shop.ask(call(outer, 1))).containsExactly("new");
    }

    @Test
    void aCallMaintainsAnIndexThatCameSinceItsLastRun() {
        shop.runElsewhere("CREATE TABLE grown (id serial PRIMARY KEY, n int)");
        String function = define("INSERT INTO grown (n) VALUES (1)", "");
        shop.ask("SELECT * FROM grown");
        shop.place(List.of(), Placement.FAR);
        warm(function, 1);

        shop.runElsewhere("CREATE INDEX CONCURRENTLY ON grown (n)");
        shop.ask(call(function, 1));
        warm(function, 1);

        assertThat(shop.ask("SELECT count(*) = max(id) FROM grown WHERE n = 1"))
                .containsExactly("true");
        assertThat(shop.ask("ADMIN CHECK TABLE grown")).isEmpty();
    }

    @Test
    void aCallThatComesBackDrawsItsValueOnce() {
        shop.runElsewhere("CREATE SEQUENCE ticket");
        String function =
                define(
                        "PERFORM nextval('ticket'); IF branch = 2 THEN PERFORM session_user; END IF; RETURN currval('ticket')",
                        "");
        for (boolean isInBlock : new boolean[] {false, true}) {
            shop.ask(isInBlock ? "BEGIN" : "ROLLBACK");
            warm(function, 1);
            long last = Long.parseLong(shop.ask("SELECT lastval()").getFirst());

            assertThat(shop.ask(call(function, 1))).containsExactly("" + (last + 1));
            assertThat(shop.ask(call(function, 2))).containsExactly("" + (last + 2));
            assertThat(shop.ask("SELECT currval('ticket'), nextval('ticket')"))
                    .containsExactly((last + 2) + "|" + (last + 3));
        }
    }

    @Test
    void aCallThatComesBackFromAPipelineLeavesTheWritesBeforeIt() {
        String function = define("RAISE NOTICE 'told'", "");
        warm(function);
        int before = tally();
        long forwarded = shop.counter("quorate_sql_forwarded_total");

        shop.converse(sql ->
                sql.pipeline(
                        List.of(
                                call(function, 0),
                                "UPDATE tally SET n = n + 10 WHERE id = 1",
                                call(function, 1),
                                call(function, 0))));

        assertThat(shop.counter("quorate_sql_forwarded_total")).isGreaterThan(forwarded + 1);
        assertThat(tally()).isEqualTo(before + 13);
    }

    @Test
    void aCallSeesTheWritesThatItsSeedLeftOut() {
        shop.runElsewhere("CREATE TABLE many (id int PRIMARY KEY, n int)");
        String function = define("RETURN (SELECT sum(n) FROM many WHERE id < 3)", "");
        shop.ask("SELECT * FROM many");
        shop.place(List.of(), Placement.FAR);
        warm(function, 1);
        shop.ask("BEGIN");
        shop.ask("INSERT INTO many SELECT i, i FROM generate_series(1, 600) i");

        assertThat(shop.ask(call(function, 1))).containsExactly("3");
    }

    @Test
    void aSerializableCommitValidatesWhatTheCallRead() {
        String function = define("RETURN (SELECT sum(n) FROM side)", "");
        warm(function, 1);
        shop.ask("BEGIN ISOLATION LEVEL SERIALIZABLE");
        assertThat(isForwarded(call(function, 1))).isTrue();
        shop.runElsewhere("UPDATE side SET n = n");

        assertThat(shop.failureOf("COMMIT")).isEqualTo("40001");
    }

    /// A function that counts its call, and runs the branch if its argument is 1 or 2.
    private String define(String branch, String clauses) {
        String name = "counted" + ++functions;
        shop.runElsewhere(
                """
                CREATE FUNCTION %s(branch int) RETURNS text LANGUAGE plpgsql %s AS $$BEGIN
                UPDATE tally SET n = n + 1 WHERE id = 1; IF branch IN (1, 2) THEN %s; END IF; RETURN 'plain'; END$$
                """
                        .formatted(name, clauses, branch));
        return name;
    }

    private static String call(String function, int branch) {
        return "SELECT " + function + "(" + branch + ")";
    }

    private void warm(String function) {
        warm(function, 0);
    }

    /// Calls it until a call is forwarded.
    private void warm(String function, int branch) {
        for (int run = 0; !isForwarded(call(function, branch)); run++) {
            assertThat(run).as("calls on the gateway").isLessThan(20);
        }
    }

    private boolean isForwarded(String statement) {
        long before = shop.counter("quorate_sql_forwarded_total");
        shop.ask(statement);
        return shop.counter("quorate_sql_forwarded_total") > before;
    }

    private int tally() {
        return Integer.parseInt(shop.ask("SELECT n FROM tally WHERE id = 1").getFirst());
    }

    private String lockElsewhere(String table) {
        return shop.failureElsewhere("DO 'BEGIN LOCK " + table + " NOWAIT; END'");
    }
}
