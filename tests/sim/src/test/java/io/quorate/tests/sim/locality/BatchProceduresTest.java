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

/// Procedures that commit, called through a gateway that does not lead. One node leads the table and the oracle.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchProceduresTest {
    private static final long ONE_WAY_NANOS = 100_000;
    private static final String SENT = "quorate_sql_forwarded_total";
    private static final String RETURNED = "quorate_sql_forward_returned_total";
    private static final String BUMP = "UPDATE item SET n = n + 1 WHERE id = i;";

    // Each changes 60 rows in three transactions.
    private static final String FLAT =
            "FOR i IN 1..60 LOOP RAISE NOTICE '%', i; $bump total := total + i; IF i % 20 = 0 THEN COMMIT; END IF; END LOOP;";
    private static final String NESTED =
            "FOR b IN 0..2 LOOP FOR i IN b * 20 + 1..b * 20 + 20 LOOP RAISE NOTICE '%', i; $bump total := total + i; END LOOP; COMMIT; END LOOP;";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);
    private NodeId leader;
    private NodeId gateway;
    private NodeClient owner;
    private NodeClient client;
    private NodeClient other;
    private long returnedBefore;

    BatchProceduresTest() {
        world.network().quality(new LinkQuality(ONE_WAY_NANOS, ONE_WAY_NANOS, 0, 0, 0, 0));
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(0, 0, 0)));
        NodeClient first = connectTo(Cluster.NODES.getFirst());
        first.run("CREATE TABLE item (id int PRIMARY KEY, n int CHECK (n >= 0))");
        first.run("INSERT INTO item SELECT i, 0 FROM generate_series(1, 3000) i");
        first.run("CREATE TYPE mood AS ENUM ('low', 'high')");
        first.run("CREATE DOMAIN small AS int CHECK (VALUE < 50)");
        first.run("CREATE SEQUENCE numbers");
        first.run(
                "CREATE FUNCTION bump(low int, high int) RETURNS void LANGUAGE plpgsql AS 'BEGIN FOR i IN low..high LOOP "
                        + BUMP
                        + " END LOOP; END'");
        first.run("CREATE PROCEDURE save() LANGUAGE plpgsql AS 'BEGIN COMMIT; END'");
    }

    @BeforeEach
    void connect() {
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        world.run(any.env(), () -> any.tso().oracle().next());
        leader = any.tso().leader();
        gateway = new NodeId(leader.value() % 3 + 1);
        owner = connectTo(leader);
        client = connectTo(gateway);
        other = connectTo(new NodeId(gateway.value() % 3 + 1));
        owner.run("ALTER TABLE item TRANSFER LEADER TO " + leader.value());
        world.runFor(Duration.ofSeconds(4));
        reset();
        client.run("SELECT FROM item WHERE id = 1");
    }

    @AfterEach
    void noNodeHasHalted() {
        assertThat(world.halts()).isEmpty();
    }

    @AfterAll
    void close() {
        world.close();
    }

    /// Each has three batches of `$n` rows. The gateway reads the query of a loop that commits, in pages.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DO   | 0 | FOR i IN 1..3 * $n LOOP $bump IF i % $n = 0 THEN COMMIT; END IF; END LOOP;
                    CALL | 0 | FOR b IN 0..2 LOOP FOR i IN b * $n + 1..b * $n + $n LOOP $bump END LOOP; COMMIT; END LOOP;
                    CALL | 0 | PERFORM bump(1, $n); ROLLBACK; PERFORM bump(1, 3 * $n); COMMIT;
                    CALL | 1 | FOR i IN SELECT id FROM item WHERE id <= 3 * $n LOOP $bump IF i % $n = 0 THEN COMMIT; PERFORM pg_sleep(0); END IF; END LOOP;
                    """)
    void manyRowsCostNoMoreRoundTripsThanFew(String kind, int furtherPages, String code) {
        long returned = counter(RETURNED);
        long few = roundTripsOf(kind, code, 10);
        long many = roundTripsOf(kind, code, 1_000);

        assertThat(many).isLessThanOrEqualTo(few + furtherPages);
        assertThat(few).isLessThan(40);
        assertThat(counter(RETURNED)).isEqualTo(returned);
    }

    private long roundTripsOf(String kind, String code, int batchRows) {
        String sized = code.replace("$n", "" + batchRows);
        String statement = kind.equals("DO") ? "DO " + body(sized) : define(sized);
        long sum = Long.parseLong(owner.run("SELECT sum(n) FROM item"));
        world.runFor(Duration.ofSeconds(1));
        long before = client.roundTrips();
        client.run(statement);
        long waited = client.roundTrips() - before;
        assertThat(owner.run("SELECT sum(n) FROM item")).isEqualTo("" + (sum + 3L * batchRows));
        return waited;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Control flow.
                "WHILE nextval('numbers') < 40 LOOP i := lastval(); $bump CASE i % 10 WHEN 0 THEN COMMIT; WHEN 5 THEN ROLLBACK; ELSE total := total + 1; END CASE; END LOOP; total := total * lastval();",
                "<<a>> FOR b IN 1..3 LOOP FOR i IN REVERSE 40..1 BY 2 LOOP $bump CONTINUE a WHEN i = 8 * b; EXIT a WHEN b = 3 AND i = 26; IF i = 32 THEN COMMIT; END IF; END LOOP; END LOOP; RAISE NOTICE '%', FOUND;",
                "i := 0; LOOP i := i + 1; $bump <<b>> DECLARE k int := i * 2; BEGIN IF i % 7 = 0 THEN COMMIT; EXIT b WHEN i = 14; CONTINUE WHEN i = 21; END IF; total := total + k; END; total := total + 1; IF i = 33 THEN RETURN; END IF; END LOOP;",
                "FOR i IN 1..30 LOOP $bump IF i % 9 = 0 THEN WHILE total < i LOOP total := total + 4; COMMIT; END LOOP; END IF; END LOOP; GET DIAGNOSTICS i = ROW_COUNT; RAISE NOTICE '%', i;",
                "FOREACH i IN ARRAY ARRAY(SELECT generate_series(1, 30)) LOOP $bump IF i = 9 THEN ROLLBACK; END IF; END LOOP; total := i;",
                "DECLARE c CURSOR FOR SELECT id FROM item WHERE id < 30; BEGIN FOR r IN c LOOP i := r.id; $bump IF i % 9 = 0 THEN COMMIT; END IF; END LOOP; END;",
                // Variables.
                "DECLARE r record; w item; m mood[]; t text COLLATE \"und-x-icu\" := 'a'; BEGIN FOR r IN SELECT id, item AS whole, (id, 1.50) AS pair, to_jsonb(item), int4range(0, id) FROM item WHERE id < 20 LOOP i := r.id; $bump w := r.whole; m := m || 'high'::mood; IF i % 9 = 0 THEN COMMIT; END IF; RAISE NOTICE '% % % %', r, w.id, m, t < 'B'; END LOOP; END;",
                "DECLARE s small; BEGIN FOR i IN 1..60 LOOP $bump s := i; IF i % 9 = 0 THEN COMMIT; END IF; END LOOP; END;",
                // Errors.
                "FOR i IN SELECT id + 0 / (200 - id) FROM generate_series(1, 300) id LOOP $bump EXIT WHEN i = 30; IF i = 40 THEN COMMIT; END IF; END LOOP;",
                "FOR i IN SELECT id + 0 / (200 - id) FROM generate_series(1, 300) id LOOP $bump IF i = 40 THEN COMMIT; END IF; END LOOP;",
                "FOR i IN 1..30 LOOP BEGIN $bump total := total + 10 / (i - 15); EXCEPTION WHEN division_by_zero THEN ROLLBACK; RAISE NOTICE '%', SQLERRM; END; IF i % 9 = 0 THEN COMMIT; END IF; END LOOP;",
                "FOR i IN 1..30 LOOP $bump IF i = 9 THEN COMMIT; ELSIF i = 20 THEN UPDATE item SET n = -1 WHERE id = 1; END IF; END LOOP;",
                // The session.
                "FOR i IN 1..40 LOOP $bump RAISE NOTICE '%', nextval('numbers'); IF i % 9 = 0 THEN COMMIT; ELSIF i = 14 THEN PERFORM set_config('app.mark', '7', false); ELSIF i = 32 THEN CALL save(); END IF; END LOOP; ROLLBACK; total := current_setting('app.mark');",
                "COMMIT; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; PERFORM bump(1, 30); COMMIT AND CHAIN; PERFORM bump(1, 20); RAISE NOTICE '%', current_setting('transaction_isolation'); COMMIT; SET TRANSACTION READ ONLY; PERFORM bump(1, 20);",
                "DO $i$DECLARE t text; BEGIN FOR i IN 1..20 LOOP $bump IF i = 9 THEN COMMIT; ELSIF i = 15 THEN GET DIAGNOSTICS t = PG_CONTEXT; RAISE NOTICE '%', t; END IF; END LOOP; END$i$; ROLLBACK;",
                "DECLARE t timestamptz := now(); BEGIN FOR i IN 1..30 LOOP $bump ASSERT clock_timestamp() >= t; IF i % 9 = 0 THEN COMMIT; PERFORM pg_sleep(0.1); t := clock_timestamp(); END IF; END LOOP; END;"
            })
    void theOutcomeIsThatOfALocalRun(String code) {
        String call = define(code);
        List<Object> local = outcomeOf(call, owner);
        reset();
        long sent = counter(SENT);

        assertThat(outcomeOf(call, client)).isEqualTo(local);
        assertThat(counter(SENT)).isGreaterThan(sent);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    nextval('numbers') > 0        | lastval()
                    pg_try_advisory_xact_lock(id) | count(*) FROM pg_locks WHERE locktype = 'advisory'
                    """)
    void aQueryWithSideEffectsIsNotReadAhead(String condition, String effects) {
        String call =
                define(
                        """
                        FOR i IN SELECT id FROM generate_series(1, 300) id WHERE %s LOOP
                          $bump EXIT WHEN i = 5; IF i = 9 THEN COMMIT; END IF;
                        END LOOP;
                        total := (SELECT %s);
                        """
                                .formatted(condition, effects));
        String local = owner.run(call);
        reset();

        assertThat(client.run(call)).isEqualTo(local);
    }

    private List<Object> outcomeOf(String call, NodeClient caller) {
        Object result =
                world.call(
                        caller.env,
                        () -> {
                            try {
                                return caller.sql.execute(call).getFirst()[0];
                            } catch (QuorateException error) {
                                return error.sqlState() + error.message() + error.context();
                            }
                        });
        return List.of(
                result,
                caller.sql.takeNotices(),
                owner.run("SELECT n FROM item WHERE id <= 60 ORDER BY id"));
    }

    @ParameterizedTest
    @ValueSource(strings = {FLAT, NESTED})
    void aPartWhoseReplyIsLostCountsOnce(String code) {
        Promise<String> result = startBlocked(code);
        world.network().cut(leader, gateway);
        other.run("ROLLBACK");
        world.runFor(Duration.ofMillis(50));
        world.network().heal();

        assertCompletesOnce(result, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {FLAT, NESTED})
    void theCallOutlivesTheLeader(String code) {
        Promise<String> result = startBlocked(code);
        cluster.losePowerAndRestart(leader);
        other.start("ROLLBACK");

        assertCompletesOnce(result, 1);
    }

    @Test
    void aReplacedProcedureKeepsItsBody() {
        Promise<String> result = startBlocked(FLAT);
        define("total := -1;");
        other.run("ROLLBACK");

        assertCompletesOnce(result, 0);
    }

    @Test
    void aDeadGatewayLeavesWholeBatches() {
        startBlocked(FLAT);
        cluster.losePowerAndRestart(gateway);
        other.run("ROLLBACK");
        world.runFor(Duration.ofSeconds(5));

        assertOnlyFirstBatch();
    }

    @Test
    void aCancelKeepsTheCommittedBatches() {
        String pid = client.run("SELECT pg_backend_pid()");
        Promise<String> result = startBlocked(NESTED);
        owner.run("SELECT pg_cancel_backend(" + pid + ")");

        assertThat(await(result)).isEqualTo("57014");
        other.run("ROLLBACK");
        assertOnlyFirstBatch();
    }

    /// Starts a call whose second batch waits for a row that `other` holds.
    private Promise<String> startBlocked(String code) {
        String call = define(code);
        other.run("BEGIN");
        other.run("SELECT FROM item WHERE id = 35 FOR UPDATE");
        returnedBefore = counter(RETURNED);
        Promise<String> result = client.start(call);
        world.runFor(Duration.ofMillis(400));
        assertThat(owner.run("SELECT sum(n) FROM item WHERE id <= 60")).isEqualTo("20");
        return result;
    }

    private void assertCompletesOnce(Promise<String> result, int lostParts) {
        assertThat(await(result)).isEqualTo("1830");
        assertThat(client.sql.takeNotices())
                .isEqualTo(IntStream.rangeClosed(1, 60).mapToObj(Integer::toString).toList());
        assertThat(counter(RETURNED) - returnedBefore).isEqualTo(lostParts);
        assertThat(connectTo(leader).run("SELECT DISTINCT n FROM item WHERE id <= 60"))
                .isEqualTo("1");
    }

    private void assertOnlyFirstBatch() {
        assertThat(
                        connectTo(gateway)
                                .run(
                                        "SELECT sum(n), max(id * n) FROM (SELECT * FROM item WHERE id <= 60 FOR UPDATE) locked"))
                .isEqualTo("20 20");
    }

    private String define(String code) {
        owner.run(
                "CREATE OR REPLACE PROCEDURE batch(INOUT total int) LANGUAGE plpgsql AS "
                        + body(code));
        return "CALL batch(0)";
    }

    private static String body(String code) {
        return "$$DECLARE i int; BEGIN " + code.replace("$bump", BUMP) + " END$$";
    }

    private void reset() {
        owner.run("UPDATE item SET n = 0 WHERE id <= 60");
        owner.run("SELECT setval('numbers', 1, false)");
    }

    private NodeClient connectTo(NodeId node) {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        return new NodeClient(world, engines, cluster.node(node));
    }

    private String await(Promise<String> result) {
        assertThat(world.runUntil(result::isDone, Duration.ofMinutes(1))).isTrue();
        return result.peek();
    }

    private long counter(String name) {
        return client.env.metrics().counter(name).sum();
    }
}
