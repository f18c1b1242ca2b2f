package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.exec.Forwardability;
import io.quorate.tests.sim.locality.Shop.Placement;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The routes that EXPLAIN prints for a client whose node leads nothing, and where its statements then run.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutesTest {
    private final Shop shop = Shop.empty(Placement.FAR);
    private int functions;

    RoutesTest() {
        shop.ask("CREATE TABLE t (id int PRIMARY KEY, v int)");
        shop.ask("CREATE TABLE watched (id int PRIMARY KEY, v int)");
        shop.ask("INSERT INTO t VALUES (1, 0), (2, 0)");
        shop.ask(
                "CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'");
        shop.ask(
                "CREATE TRIGGER pass BEFORE UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION pass()");
    }

    @AfterEach
    void reset() {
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
                    SELECT 1 | SELECT v FROM t WHERE id < 3 | forwarded; statement snapshot; no row locks | one other node leads its keys
                    SELECT 1 | UPDATE t SET v = 1 WHERE id = 1 | forwarded with its commit; statement snapshot; row locks at commit | it can run again after a conflict
                    SELECT 1 | UPDATE watched SET v = 1 WHERE id = 1 | forwarded with its commit; statement snapshot; row locks at once | it can run a trigger or a volatile routine
                    SELECT pg_advisory_lock(1) | UPDATE t SET v = 1 WHERE id = 1 | on the gateway; statement snapshot; row locks at commit | the session has notifications or advisory locks
                    BEGIN; UPDATE t SET v = 2 | SELECT v FROM t WHERE id = 1 FOR UPDATE | on the gateway; newest version; row locks at once | it needs only one request
                    BEGIN; UPDATE t SET v = 2 | INSERT INTO t VALUES (3, 0) | on the gateway; recent snapshot; row locks at once | it reads only what it locks
                    BEGIN ISOLATION LEVEL SERIALIZABLE | DELETE FROM t WHERE id = 1 | forwarded; transaction snapshot; row locks at once | it runs in the session's transaction
                    SET transaction_mode = optimistic; BEGIN | DELETE FROM t WHERE id = 1 | forwarded; statement snapshot; row locks at commit | the session is optimistic
                    BEGIN; LOCK t | SELECT v FROM t WHERE id = 1 | on the gateway; newest version; no row locks | it depends on the session's state
                    SET read_consistency = stale | SELECT v FROM t | on the gateway; stale snapshot; no row locks | the session allows stale reads
                    CREATE TEMP TABLE own (v int) | UPDATE own SET v = 1 | on the gateway; statement snapshot; row locks at once | another node cannot run it
                    """)
    void aStatementRunsWhereExplainSays(String before, String sql, String choices, String reason) {
        for (String statement : before.split(";", -1)) {
            shop.ask(statement);
        }
        String route = routeOf("EXPLAIN VERBOSE " + sql);
        assertThat(route.replaceAll(" \\(.*?\\)", "")).isEqualTo("Route: " + choices);
        assertThat(route).contains("(" + reason + ")");
        assertThat(isForwarded(sql)).isEqualTo(choices.startsWith("forwarded"));
    }

    @Test
    void aChangeThatReadsAnIndexRecordIsForwarded() {
        shop.ask("CREATE TABLE named (id int PRIMARY KEY, name text, v int, w int)");
        shop.ask("CREATE INDEX ON named (v, lower(name))");
        shop.ask("BEGIN");
        shop.ask("INSERT INTO named VALUES (1), (2), (3), (4)");

        assertThat(isForwarded("UPDATE named SET w = 1 WHERE id = 1")).isFalse();
        assertThat(isForwarded("UPDATE named SET v = 1 WHERE id = 2")).isTrue();
        assertThat(isForwarded("UPDATE named SET name = 'a' WHERE id = 3")).isTrue();
        assertThat(isForwarded("DELETE FROM named WHERE id = 4")).isTrue();
    }

    @Test
    void analyzePrintsTheRouteOfTheLastRun() {
        String sql = "UPDATE t SET v = pg_backend_pid() WHERE id = 2";
        assertThat(routeOf("EXPLAIN VERBOSE " + sql)).startsWith("Route: forwarded");
        assertThat(routeOf("EXPLAIN ANALYZE VERBOSE " + sql))
                .startsWith("Route: on the gateway (another node cannot run it)");
    }

    @Test
    void explainDoesNotCountAsARunAfterARefusal() {
        shop.ask("PREPARE refused AS UPDATE t SET v = pg_backend_pid() + 1 WHERE id = 2");
        shop.ask("EXECUTE refused");

        for (int run = 0; run <= Forwardability.RUNS_AFTER_REFUSAL; run++) {
            assertThat(routeOf("EXPLAIN VERBOSE EXECUTE refused"))
                    .startsWith("Route: on the gateway (another node cannot run it)");
        }
    }

    @Test
    void aChangeThatLocksPartitionsAsItMeetsThemIsSentOnlyWithItsCommit() {
        shop.ask("CREATE TABLE parted (id int PRIMARY KEY, v int) PARTITION BY RANGE (id)");
        shop.ask("CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (10)");
        shop.ask("CREATE TABLE high PARTITION OF parted FOR VALUES FROM (10) TO (20)");
        shop.ask("INSERT INTO parted VALUES (1, 2)");
        String sql = "UPDATE parted SET id = v WHERE id < 5";
        assertThat(routeOf("EXPLAIN VERBOSE " + sql))
                .startsWith("Route: forwarded with its commit");
        assertThat(isForwarded(sql)).isTrue();

        shop.ask("BEGIN");
        assertThat(isForwarded(sql)).isFalse();
        assertThat(routeOf("EXPLAIN VERBOSE " + sql)).startsWith("Route: on the gateway");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "BEGIN"})
    void aForwardedStatementReturnsAndTakesTids(String before) {
        shop.ask(before);
        long forwarded = shop.counter("quorate_sql_forwarded_total");
        String tid = shop.ask("UPDATE t SET v = 7 WHERE id < 2 RETURNING ctid").getFirst();
        assertThat(shop.ask("SELECT ctid FROM t WHERE id < 2")).containsExactly(tid);
        assertThat(shop.counter("quorate_sql_forwarded_total")).isEqualTo(forwarded + 2);

        // Only the gateway knows the row at a position.
        String position = shop.ask("SELECT ctid::text FROM t WHERE id < 2").getFirst();
        shop.ask(
                "PREPARE placed (tid) AS UPDATE t SET v = v + 1 WHERE id < 3 AND ctid = $1 RETURNING v");
        assertThat(shop.ask("SELECT v FROM t WHERE ctid = '" + position + "'"))
                .containsExactly("7");
        assertThat(shop.ask("EXECUTE placed ('" + position + "')")).containsExactly("8");
        assertThat(shop.counter("quorate_sql_forwarded_total")).isEqualTo(forwarded + 3);
        assertThat(shop.ask("EXECUTE placed ('" + position + "')")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SELECT 1    | forwarded with its commit; statement snapshot; row locks at once
                    BEGIN       | forwarded; statement snapshot; row locks in its routines
                    LISTEN news | forwarded; statement snapshot; row locks in its routines
                    """)
    void aFunctionThatUpdatesRunsWhereExplainSays(String before, String choices) {
        String call = defineBump();
        shop.ask(before);
        shop.ask("PREPARE bump AS " + call);
        for (int run = 0; run < 3; run++) {
            shop.ask("EXECUTE bump");
        }

        assertThat(routeOf("EXPLAIN VERBOSE EXECUTE bump").replaceAll(" \\(.*?\\)", ""))
                .isEqualTo("Route: " + choices);
        long commits = shop.counter("quorate_txn_committed_total");
        assertThat(isForwarded("EXECUTE bump")).isTrue();
        assertThat(shop.counter("quorate_txn_committed_total") > commits)
                .as("the gateway commits")
                .isEqualTo(before.startsWith("LISTEN"));
    }

    @Test
    void aFunctionWithUnknownKeysBeginsOnTheGatewayAndMoves() {
        String call = defineBump();

        assertThat(routeOf("EXPLAIN VERBOSE " + call))
                .startsWith("Route: on the gateway")
                .contains("but its routines may move it)")
                .endsWith("row locks in its routines (it calls a routine that may write)");
        assertThat(routeOf("EXPLAIN ANALYZE VERBOSE " + call))
                .startsWith(
                        "Route: forwarded with its commit (one other node leads the keys of its routines)")
                .doesNotContain("no row locks");
    }

    @Test
    void aFunctionThatCannotWriteLocksNothing() {
        shop.ask(
                "CREATE FUNCTION peek() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT v FROM t WHERE id = 1); END'");

        assertThat(routeOf("EXPLAIN VERBOSE SELECT peek()"))
                .endsWith("no row locks (it only reads)");
    }

    /// Returns the call of a new function that has enough statements to move.
    private String defineBump() {
        String name = "bump" + ++functions + "()";
        shop.ask(
                "CREATE FUNCTION %s RETURNS int LANGUAGE plpgsql AS 'BEGIN FOR i IN 1..12 LOOP UPDATE t SET v = i WHERE id = 1; END LOOP; RETURN 1; END'"
                        .formatted(name));
        return "SELECT " + name;
    }

    @Test
    void aReadOnlyTransactionMayExplainAChange() {
        shop.ask("BEGIN READ ONLY");
        assertThat(routeOf("EXPLAIN VERBOSE DELETE FROM t")).contains("row locks at once");
    }

    @Test
    void aUsersUnsupportedFeatureDoesNotKeepThePlanOnItsGateway() {
        shop.ask("CREATE TABLE units (id int PRIMARY KEY, unit text)");
        shop.ask("INSERT INTO units VALUES (1, 'timezone')");
        String sql = "SELECT date_trunc(unit, timestamp '2020-01-01') FROM units WHERE id < 3";
        // The later runs use a cached plan.
        for (int run = 0; run < 3; run++) {
            assertThat(shop.failureOf(sql)).isEqualTo("0A000");
        }
        shop.ask("UPDATE units SET unit = 'day'");
        assertThat(isForwarded(sql)).isTrue();
    }

    private String routeOf(String explain) {
        return shop.ask(explain).stream()
                .filter(line -> line.startsWith("Route: "))
                .findFirst()
                .orElseThrow();
    }

    private boolean isForwarded(String sql) {
        long before = shop.counter("quorate_sql_forwarded_total");
        shop.ask(sql);
        return shop.counter("quorate_sql_forwarded_total") > before;
    }
}
