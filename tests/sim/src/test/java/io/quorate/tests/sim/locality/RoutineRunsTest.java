package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Routines with many statements, sent to a gateway that does not lead. One node leads the tables and the oracle. Only links take
/// simulated time, so a routine is made long by a row lock.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutineRunsTest {
    private static final long ONE_WAY_NANOS = 100_000;
    private static final String RETURNED = "quorate_sql_forward_returned_total";
    private static final String BUMP = "UPDATE item SET n = n + 1 WHERE id = i;";
    private static final String BUMP_30 = "FOR i IN 1..30 LOOP " + BUMP + " END LOOP;";
    private static final String TELLING =
            "FOR i IN 1..30 LOOP RAISE NOTICE '%', i; " + BUMP + " END LOOP;";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);
    private final NodeId leader;
    private final NodeId gateway;
    private final NodeClient owner;
    private final NodeClient other;
    private NodeClient client;
    private long returnedBefore;
    private int routines;

    RoutineRunsTest() {
        world.network().quality(new LinkQuality(ONE_WAY_NANOS, ONE_WAY_NANOS, 0, 0, 0, 0));
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(0, 0, 0)));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        world.run(any.env(), () -> any.tso().oracle().next());
        leader = any.tso().leader();
        gateway = new NodeId(leader.value() % 3 + 1);
        owner = connectTo(leader);
        other = connectTo(new NodeId(gateway.value() % 3 + 1));
        owner.run("CREATE TABLE item (id int PRIMARY KEY, n int CHECK (n >= 0))");
        owner.run("CREATE TABLE log (id serial PRIMARY KEY, note text)");
        owner.run("INSERT INTO item SELECT i, 0 FROM generate_series(1, 3000) i");
        owner.run("INSERT INTO log DEFAULT VALUES");
        owner.run("CREATE PROCEDURE bump(i int) LANGUAGE plpgsql AS 'BEGIN " + BUMP + " END'");
        // The text of its caller does not show that it needs the session.
        owner.run(
                "CREATE PROCEDURE mark() LANGUAGE plpgsql AS $$BEGIN PERFORM set_config('app.mark', 'set', false); END$$");
        owner.run("ALTER TABLE item TRANSFER LEADER TO " + leader.value());
        world.runFor(Duration.ofSeconds(3));
    }

    @BeforeEach
    void connect() {
        owner.run("UPDATE item SET n = 0 WHERE id <= 30");
        client = connectTo(gateway);
        client.run("SELECT * FROM item, log WHERE item.id = 1 AND log.id = 1");
        returnedBefore = counter(RETURNED);
    }

    @AfterEach
    void disconnect() {
        other.run("ROLLBACK");
        world.run(client.env, client.sql::close);
        assertThat(world.halts()).isEmpty();
    }

    @AfterAll
    void close() {
        world.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    DO     | false | FOR i IN 1..$n LOOP PERFORM n FROM item WHERE id = i; $bump END LOOP;
                    DO     | true  | FOR i IN 1..$n LOOP $bump INSERT INTO log VALUES (-$n - i, repeat('x', 400)); END LOOP;
                    DO     | false | FOR i IN 1..$n LOOP EXECUTE 'UPDATE item SET n = n + 1 WHERE id = $1' USING i; END LOOP;
                    CALL   | false | FOR i IN SELECT id FROM item WHERE id <= $n LOOP $bump RAISE NOTICE '%', i; END LOOP;
                    CALL   | true  | FOR i IN 1..$n LOOP CALL bump(i); NOTIFY news; END LOOP;
                    SELECT | false | FOR r IN c LOOP UPDATE item SET n = n + 1 WHERE CURRENT OF c; PERFORM pg_notify('news', r.id::text); END LOOP;
                    SELECT | true  | FOR i IN 1..$n LOOP BEGIN $bump PERFORM 1 / (i % 10); EXCEPTION WHEN division_by_zero THEN $bump END; END LOOP;
                    """)
    void aFirstRunCostsNoMoreRoundTripsForManyRowsThanForFew(
            String kind, boolean isInBlock, String loop) {
        long few = roundTripsOf(kind, isInBlock, loop, 30);
        long many = roundTripsOf(kind, isInBlock, loop, 3_000);

        assertThat(many).isLessThanOrEqualTo(few);
        assertThat(few).isLessThan(35);
        assertThat(returned()).isZero();
    }

    private long roundTripsOf(String kind, boolean isInBlock, String loop, int rows) {
        String statement =
                define(
                        kind,
                        "DECLARE i int; c CURSOR FOR SELECT id FROM item WHERE id <= $n; BEGIN $loop END"
                                .replace("$loop", loop)
                                .replace("$bump", BUMP)
                                .replace("$n", "" + rows));
        long sum = Long.parseLong(owner.run("SELECT sum(n) FROM item"));
        // This leaves the gateway with the timestamp for a receipt.
        client.run("UPDATE item SET n = n WHERE id = 1");
        world.runFor(Duration.ofSeconds(1));
        long before = client.roundTrips();
        client.begin(isInBlock);
        client.run(statement);
        client.run("COMMIT");
        long waited = client.roundTrips() - before;
        assertThat(owner.run("SELECT sum(n) FROM item")).isEqualTo("" + (sum + rows));
        return waited;
    }

    @ParameterizedTest
    @ValueSource(strings = {"DO", "CALL", "SELECT"})
    void aLaterRunCostsOneHopAndItsCommit(String kind) {
        String statement = define(kind, "BEGIN " + BUMP_30 + " END");
        for (int run = 0; run < 3; run++) {
            client.run(statement);
        }
        long before = client.roundTrips();
        client.run(statement);

        assertThat(client.roundTrips() - before).isEqualTo(2);
        assertBumped(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongRunKeepsItsLocksAndSendsItsNoticesMeanwhile(boolean isInBlock) {
        String pid = client.run("SELECT pg_backend_pid()");
        Promise<String> result = startBlocked(isInBlock, TELLING);
        world.runFor(Duration.ofSeconds(6));
        owner.run("ANALYZE item");
        owner.run("ALTER TABLE log ALTER note SET DEFAULT 'none'");

        assertThat(client.sql.takeNotices()).isEqualTo(numbers(1, 20));
        assertThat(tryLock(1)).isEqualTo("55P03");
        assertThat(owner.run("SELECT unnest(pg_blocking_pids(" + pid + "))"))
                .isEqualTo(other.run("SELECT pg_backend_pid()"));
        other.run("COMMIT");

        assertThat(await(result)).isEmpty();
        assertThat(client.sql.takeNotices()).isEqualTo(numbers(21, 30));
        assertThat(returned()).isZero();
        assertBumped(1);
    }

    @ParameterizedTest
    @CsvSource({
        "false, statement_timeout, 57014",
        "true, statement_timeout, 57014",
        "false, lock_timeout, 55P03",
        "true, lock_timeout, 55P03"
    })
    void aTimeoutEndsTheRunAndFreesItsRows(boolean isInBlock, String setting, String state) {
        client.run("SET " + setting + " = 1100");
        Promise<String> result = startBlocked(isInBlock, TELLING);
        world.runFor(Duration.ofSeconds(1));
        assertThat(result.isDone()).isFalse();
        world.runFor(Duration.ofMillis(150));

        assertThat(result.peek()).isEqualTo(state);
        assertThat(client.sql.takeNotices()).isEqualTo(numbers(1, 20));
        assertThat(tryLock(19)).isEqualTo("19");
        assertBumped(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancelEndsTheRunAndFreesItsRows(boolean isInBlock) {
        String pid = client.run("SELECT pg_backend_pid()");
        Promise<String> result = startBlocked(isInBlock, BUMP_30);
        owner.run("SELECT pg_cancel_backend(" + pid + ")");
        world.runFor(Duration.ofMillis(50));

        assertThat(result.peek()).isEqualTo("57014");
        assertThat(tryLock(19)).isEqualTo("19");
        assertBumped(0);
    }

    @ParameterizedTest
    @CsvSource({
        "false, UPDATE item SET n = n WHERE id = 19",
        "true, UPDATE item SET n = n WHERE id = 19",
        "false, LOCK item",
        "true, LOCK item"
    })
    void aDeadlockThroughTheRunIsFound(boolean isInBlock, String closing) {
        Promise<String> result = startBlocked(isInBlock, BUMP_30);
        Promise<String> rival = other.start(closing);

        assertThat(List.of(await(result), await(rival))).containsExactlyInAnyOrder("", "40P01");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunWhoseReplyIsLostCountsOnce(boolean isInBlock) {
        Promise<String> result = startBlocked(isInBlock, TELLING);
        world.runFor(Duration.ofMillis(300));
        world.network().cut(leader, gateway);
        other.run("COMMIT");
        world.runFor(Duration.ofMillis(50));
        world.network().heal();

        assertThat(await(result)).isEmpty();
        assertThat(client.sql.takeNotices()).isEqualTo(numbers(1, 30));
        assertBumped(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE item SET n = -1 WHERE id = 1;",
                "RAISE 'no' USING ERRCODE = 'AB123', HINT = 'why';"
            })
    void anErrorIsThatOfALocalRun(String failing) {
        String statement = block(TELLING + failing);
        QuorateException local = owner.errorOf(statement);
        for (boolean isInBlock : new boolean[] {false, true}) {
            client.begin(isInBlock);

            assertThat(fieldsOf(client.errorOf(statement))).isEqualTo(fieldsOf(local));
            assertThat(client.sql.takeNotices()).isEqualTo(numbers(1, 30));
            assertThat(tryLock(19)).isEqualTo("19");
        }
        assertThat(returned()).isZero();
        assertBumped(0);
    }

    @Test
    void aTableLockBeforeTheRootTakesItsOwnDiscardsTheLeaf() {
        Promise<String> result = startBlocked(true, BUMP_30 + "DELETE FROM log WHERE id = 0;");
        owner.run(block("LOCK log;"));
        world.runFor(Duration.ofSeconds(1));
        other.run("COMMIT");

        assertThat(await(result)).isEmpty();
        assertThat(returned()).isOne();
        assertBumped(1);
    }

    @Test
    void aWaitingRunDoesNotHoldATableThatOnlyEarlierRunsHaveReached() {
        String call = define("SELECT", "BEGIN " + BUMP_30 + "DELETE FROM log WHERE id = 0; END");
        for (int run = 0; run < 3; run++) {
            client.run(call);
        }
        other.run("BEGIN");
        other.run("SELECT FROM item WHERE id = 20 FOR UPDATE");
        client.run("BEGIN");
        Promise<String> result = client.start(call);
        world.runFor(Duration.ofMillis(20));

        assertThat(await(other.start("LOCK log"))).isEmpty();
        other.run("COMMIT");
        assertThat(await(result)).isEmpty();
        assertBumped(4);
    }

    @Test
    void aRunGoesOnWhileAnotherSessionWaitsForATableThatItHasUsed() {
        Promise<String> result = startBlocked(true, BUMP_30);
        Promise<String> migration = owner.start(block("LOCK item;"));
        world.runFor(Duration.ofSeconds(2));
        other.run("COMMIT");

        assertThat(await(result)).isEmpty();
        assertThat(returned()).isZero();
        client.run("COMMIT");
        assertThat(await(migration)).isEmpty();
        assertBumped(1);
    }

    @Test
    void aCallThatMovesAfterItsLeafCameBackDoesNotWaitForItself() {
        String call =
                define(
                        "SELECT",
                        "BEGIN PERFORM FROM log WHERE id = 1; IF current_setting('app.bumps', true) = 'on' THEN "
                                + BUMP_30
                                + " END IF; END");
        for (int run = 0; run < 3; run++) {
            client.run(call);
        }
        client.run("SET app.bumps = 'on'");
        other.run("BEGIN");
        other.run("SELECT FROM item WHERE id = 20 FOR UPDATE");
        Promise<String> result = client.start(call);
        world.runFor(Duration.ofMillis(20));
        world.network().cut(leader, gateway);
        other.run("COMMIT");
        world.runFor(Duration.ofMillis(50));
        world.network().heal();

        assertThat(await(result)).isEmpty();
        assertThat(returned()).isOne();
        assertBumped(1);
    }

    @Test
    void aRunThatComesBackRepeatsNoNotice() {
        Promise<String> result = startBlocked(false, TELLING + "CALL mark();");
        world.runFor(Duration.ofSeconds(1));
        other.run("COMMIT");

        assertThat(await(result)).isEmpty();
        assertThat(client.sql.takeNotices()).isEqualTo(numbers(1, 30));
        assertThat(client.run("SHOW app.mark")).isEqualTo("set");
        assertThat(returned()).isOne();
        assertBumped(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {BUMP_30 + "LOCK log;", "PERFORM pg_advisory_xact_lock(1);" + BUMP_30})
    void whatIsKnownToNeedTheSessionIsNotSent(String code) {
        client.run(define("CALL", "BEGIN " + code + " END"));

        assertThat(returned()).isZero();
        assertBumped(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    DO     | PERFORM setval('log_id_seq', 100000);
                    CALL   | PERFORM pg_catalog.PG_SLEEP (0);
                    SELECT | ASSERT pg_try_advisory_xact_lock(1);
                    DO     | EXECUTE 'ANALYZE log';
                    CALL   | EXECUTE format('analyze %I', 'log');
                    SELECT | EXECUTE 'SELECT set_config($1, $1, true)' USING 'app.mark';
                    """)
    void aRoutineWhoseTextNeedsTheSessionDoesItsWorkOnce(String kind, String last) {
        String statement =
                define(
                        kind,
                        "BEGIN RAISE NOTICE '%', clock_timestamp(); " + BUMP_30 + last + " END");
        for (int run = 0; run < 3; run++) {
            client.run(statement);
            assertThat(client.sql.takeNotices()).hasSize(1);
        }

        assertThat(returned()).isZero();
        assertBumped(3);
    }

    @Test
    void aCommentOrAMessageDoesNotKeepARoutineOnItsGateway() {
        String rest = "/* PERFORM pg_sleep(1); */ RAISE DEBUG 'create, then setval';";

        assertThat(roundTripsOf("DO", false, BUMP_30 + rest, 30)).isLessThan(35);
    }

    @Test
    void aCommitInALaterCallIsLeftToTheGateway() {
        client.run(
                block(
                        BUMP_30
                                + define("CALL", "BEGIN COMMIT; " + BUMP_30 + " ROLLBACK; END")
                                + ";"));

        assertBumped(1);
    }

    @Test
    void aHandlerReleasesOnlyTheLocksOfItsBlock() {
        client.run("BEGIN");
        client.run("SELECT FROM item WHERE id BETWEEN 40 AND 1000 FOR UPDATE");
        client.run(
                block(
                        BUMP_30
                                + "BEGIN DELETE FROM item WHERE id IN (39, 41); RAISE 'undo'; EXCEPTION WHEN raise_exception THEN END;"));

        assertThat(returned()).isZero();
        assertThat(tryLock(39)).isEqualTo("39");
        assertThat(tryLock(41)).isEqualTo("55P03");
        assertBumped(1);
    }

    /// The last routine commits, so only its first part moves.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DO     | true  | $undone $wait
                    CALL   | true  | $undone $wait
                    SELECT | true  | $undone $wait
                    CALL   | false | DELETE FROM item WHERE id = 0; PERFORM FROM item WHERE id = 40 FOR UPDATE; $undone $wait COMMIT;
                    """)
    void aHandlerReleasesTheLocksThatItsBlockTookBeforeAMove(
            String kind, boolean isInBlock, String code) {
        String undone =
                "BEGIN FOR i IN 1..12 LOOP "
                        + BUMP
                        + " END LOOP; RAISE 'undo'; EXCEPTION WHEN raise_exception THEN END;";
        String statement =
                define(
                        kind,
                        "BEGIN "
                                + code.replace("$undone", undone)
                                        .replace(
                                                "$wait",
                                                "PERFORM FROM item WHERE id = 20 FOR UPDATE;")
                                + " END");
        other.run("BEGIN");
        other.run("SELECT FROM item WHERE id = 20 FOR UPDATE");
        if (isInBlock) {
            client.run("BEGIN");
            client.run("UPDATE item SET n = n WHERE id = 40");
        }
        Promise<String> result = client.start(statement);
        world.runFor(Duration.ofSeconds(1));

        assertThat(result.isDone()).isFalse();
        assertThat(tryLock(1)).isEqualTo("1");
        assertThat(tryLock(40)).isEqualTo("55P03");
        other.run("COMMIT");
        assertThat(await(result)).isEmpty();
        assertThat(tryLock(1)).isEqualTo("1");
        assertThat(returned()).isZero();
        assertBumped(0);
    }

    @Test
    void aHandlerReleasesTheTablesThatItsBlockLockedBeforeAMove() {
        client.run("BEGIN");
        client.run("DELETE FROM log WHERE id = 0");
        client.run(
                block(
                        "BEGIN "
                                + BUMP_30
                                + "RAISE 'undo'; EXCEPTION WHEN raise_exception THEN END;"));

        assertThat(await(owner.start(block("LOCK item NOWAIT;")))).isEmpty();
        assertThat(await(owner.start(block("LOCK log NOWAIT;")))).isEqualTo("55P03");
        assertBumped(0);
    }

    @Test
    void aMoveKeepsEarlierWritesAndLocksLaterTables() {
        client.run("BEGIN");
        client.run("UPDATE item SET n = n + 1 WHERE id <= 1000");
        returnedBefore = counter(RETURNED);
        client.run(block(BUMP_30 + "DELETE FROM log WHERE id = 0;"));

        assertThat(returned()).isZero();
        assertThat(await(owner.start(block("LOCK log IN SHARE MODE NOWAIT;")))).isEqualTo("55P03");
        assertBumped(2);
    }

    @Test
    void aMovedCallHasItsArgumentsAndSequenceValues() {
        owner.run(
                """
                CREATE PROCEDURE fill(rows int, OUT before bigint, OUT last int) LANGUAGE plpgsql AS $$BEGIN before := lastval();
                FOR i IN 1..rows LOOP INSERT INTO log DEFAULT VALUES RETURNING id INTO last; END LOOP; END$$
                """);
        long first = Long.parseLong(client.run("SELECT nextval('log_id_seq')"));

        assertThat(
                        world.call(
                                        client.env,
                                        () ->
                                                client.sql.execute(
                                                        "CALL fill($1, NULL, NULL)", 0, "30"))
                                .getFirst())
                .containsExactly(first, first + 30);
        assertThat(client.run("SELECT lastval()")).isEqualTo("" + (first + 30));
        assertThat(returned()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, " + BUMP, "true, " + BUMP, "false, PERFORM FROM item WHERE id = i;"})
    void notificationsArriveOnceAndInOrder(boolean isInBlock, String step) {
        other.run("LISTEN told");
        client.begin(isInBlock);
        client.run(
                block(
                        "FOR i IN 1..30 LOOP "
                                + step
                                + " PERFORM pg_notify('told', i::text); END LOOP;"));
        client.run("COMMIT");
        world.runFor(Duration.ofSeconds(1));

        assertThat(world.call(other.env, other.sql::takeNotifications)).isEqualTo(numbers(1, 30));
        assertThat(returned()).isZero();
    }

    @Test
    void aLongRunThatComesBackLeavesNoGapInItsSequences() {
        owner.run("CREATE SEQUENCE one");
        owner.run("CREATE SEQUENCE two");
        client.run(
                block(
                        BUMP_30
                                + "FOR i IN 1..2100 LOOP PERFORM nextval('one'), nextval('two'); END LOOP; CALL mark();"));

        assertThat(returned()).isOne();
        assertThat(client.run("SELECT currval('one'), currval('two')")).isEqualTo("2100 2100");
    }

    /// The leaf ends just before its first heartbeat, and its locks have three seconds to live.
    @Test
    void adoptingALeafDoesNotPostponeTheFirstHeartbeat() {
        Promise<String> result = startBlocked(true, BUMP_30);
        world.runFor(Duration.ofMillis(850));
        other.run("COMMIT");
        assertThat(await(result)).isEmpty();
        world.runFor(Duration.ofMillis(750));
        world.network().cut(gateway, leader);
        world.runFor(Duration.ofMillis(1_700));
        String rival = tryLock(1);
        world.network().heal();
        world.runFor(Duration.ofSeconds(3));

        assertThat(rival).isEqualTo("55P03");
        assertThat(returned()).isZero();
    }

    /// Starts code that waits for row 20, which `other` holds.
    private Promise<String> startBlocked(boolean isInBlock, String code) {
        other.run("BEGIN");
        other.run("SELECT FROM item WHERE id = 20 FOR UPDATE");
        client.begin(isInBlock);
        Promise<String> result = client.start(block(code));
        world.runFor(Duration.ofMillis(20));
        return result;
    }

    /// Returns the statement that runs a body.
    private String define(String kind, String body) {
        if (kind.equals("DO")) {
            return "DO $$" + body + "$$";
        }
        String name = "routine" + ++routines + "()";
        owner.run(
                "CREATE %s LANGUAGE plpgsql AS $$%s$$"
                        .formatted(
                                kind.equals("CALL")
                                        ? "PROCEDURE " + name
                                        : "FUNCTION " + name + " RETURNS void",
                                body));
        return kind + " " + name;
    }

    private String block(String code) {
        return define("DO", "BEGIN " + code + " END");
    }

    private void assertBumped(int times) {
        client.run("COMMIT");
        assertThat(owner.run("SELECT DISTINCT n FROM item WHERE id <= 30")).isEqualTo("" + times);
    }

    private String tryLock(int id) {
        return await(owner.start("SELECT id FROM item WHERE id = " + id + " FOR UPDATE NOWAIT"));
    }

    private String await(Promise<String> result) {
        assertThat(world.runUntil(result::isDone, Duration.ofSeconds(30))).isTrue();
        return result.peek();
    }

    private long returned() {
        return counter(RETURNED) - returnedBefore;
    }

    private long counter(String name) {
        return client.env.metrics().counter(name).sum();
    }

    private static List<Object> fieldsOf(QuorateException error) {
        return Arrays.asList(
                error.sqlState(),
                error.message(),
                error.detail(),
                error.hint(),
                error.context(),
                error.object());
    }

    private static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    private NodeClient connectTo(NodeId node) {
        return new NodeClient(world, engines, cluster.node(node));
    }
}
