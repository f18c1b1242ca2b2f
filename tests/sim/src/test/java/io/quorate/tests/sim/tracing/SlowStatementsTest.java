package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sim.DiskSpeed;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Problems are planted, and have to be told apart afterwards from the views alone. Node 1 leads the rows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SlowStatementsTest {
    private static final String WAITS =
            " FROM slow_statements JOIN lock_waits ON id = statement_id";

    private final Scenario scenario = new Scenario();
    private Connection operator;

    @BeforeAll
    void start() {
        operator = connect(1);
        operator.run(
                "CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t SELECT i, i FROM generate_series(1, 500) i; CREATE ROLE ann");
        scenario.moveLeaderTo(1);
    }

    @AfterAll
    void close() {
        scenario.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, on", "2, 3, on", "3, 2, off"})
    void aLockWaitNamesItsHolderTableAndKey(int holderNode, int waiterNode, String forwarding) {
        Connection holder = connect(holderNode);
        Connection waiter = connect(waiterNode);
        holder.run("BEGIN; SELECT count(*) FROM t; UPDATE t SET n = 12345 WHERE k = 7");
        waitFor(
                holder,
                waiter,
                "SET statement_forwarding = "
                        + forwarding
                        + "; UPDATE t SET n = n + 1 WHERE k = 7");

        assertThat(
                        about(
                                waiter,
                                "SELECT DISTINCT kind, relation, key, holder_pid, holder_query, holder_ms >= 1500, lock_ms > 0.9 * duration_ms, lock_ms BETWEEN 1400 AND 1550"
                                        + WAITS,
                                "wait_ms > 1000"))
                .isEqualTo(
                        "row|t|t/7|"
                                + pidOf(holder)
                                + "|UPDATE t SET n = $1 WHERE k = $2|true|true|true");
    }

    @Test
    void theQueueOfAWaitIsTheOneThatItJoined() {
        Connection holder = connect(1);
        Connection first = connect(2);
        Connection second = connect(3);
        String update = "UPDATE t SET n = n + 1 WHERE k = 11";
        holder.run("BEGIN; " + update);
        Promise<String> firstUpdate = first.startBlocked(update);
        waitFor(holder, second, update);
        assertThat(scenario.promptly(firstUpdate)).isEmpty();

        String queue = "SELECT queue_length, holder_pid" + WAITS;
        assertThat(about(first, queue, "wait_ms > 1000")).isEqualTo("0|" + pidOf(holder));
        assertThat(about(second, queue, "wait_ms > 1000")).isEqualTo("1|" + pidOf(holder));
    }

    @Test
    void aRecordedPlanTellsATablesNameFromItsAlias() {
        Connection client = connect(2);
        client.run("CREATE TABLE \"old orders\" (n int); SELECT FROM \"old orders\" o WHERE n = 1");

        assertThat(operator.query("SELECT plan FROM pg_stat_statements WHERE query ~ 'orders. o'"))
                .contains("Seq Scan on \"old orders\" o");
    }

    @Test
    void aTimeoutNamesAHolderThatIsStillOpen() {
        Connection holder = connect(3);
        Connection waiter = connect(2);
        holder.run("BEGIN; DELETE FROM t WHERE k = 8");
        waiter.query("SET lock_timeout = 50; SELECT * FROM t WHERE k = 8 FOR UPDATE");
        waiter.query(
                "RESET lock_timeout; SET statement_timeout = 300; UPDATE t SET n = 0 WHERE k = 8");
        String found =
                about(
                        waiter,
                        "SELECT sqlstate, key, holder_query" + WAITS,
                        "kind = 'row' ORDER BY id");
        holder.run("ROLLBACK");

        assertThat(found)
                .isEqualTo(
                        "55P03|t/8|DELETE FROM t WHERE k = $1 57014|t/8|DELETE FROM t WHERE k = $1");
    }

    @ParameterizedTest
    @CsvSource({
        "LOCK t, DELETE FROM t WHERE k = 0, table|LOCK t",
        "SELECT pg_advisory_xact_lock(5), SELECT pg_advisory_xact_lock(5), advisory|SELECT pg_advisory_xact_lock($1)"
    })
    void otherLocksNameTheirHolders(String held, String waiting, String expected) {
        Connection holder = connect(3);
        Connection waiter = connect(2);
        holder.run("BEGIN; " + held);
        waitFor(holder, waiter, waiting);

        assertThat(about(waiter, "SELECT kind, holder_query" + WAITS, "wait_ms > 1000"))
                .isEqualTo(expected);
    }

    @Test
    void aMissingIndexShowsInKeysAndPlan() {
        Connection client = connect(2);
        operator.run("ALTER SYSTEM SET slow_statement_threshold = 0");
        // The later runs come from the column cache.
        client.run("SELECT k FROM t WHERE n = 400; ".repeat(3) + "SELECT k FROM t WHERE k = 400");
        operator.run("ALTER SYSTEM RESET slow_statement_threshold");

        assertThat(
                        about(
                                client,
                                "SELECT rows, keys_read, plan ~ 'Filter', plan ~ '= 400' FROM slow_statements",
                                "query LIKE 'SELECT k%' ORDER BY id"))
                .isEqualTo("1|500|true|false ".repeat(3) + "1|1|false|false");
        assertThat(
                        operator.query(
                                "SELECT keys_read FROM pg_stat_statements WHERE query = 'SELECT k FROM t WHERE n = $1'"))
                .isEqualTo("1500");
    }

    @Test
    void aHotRowHasAQueueAndShortHolders() {
        List<Connection> clients =
                IntStream.range(0, 10).mapToObj(i -> connect(1 + i % 3)).toList();
        clients.stream()
                .map(each ->
                        each.start(
                                "BEGIN; UPDATE t SET n = n - 1 WHERE k = 9; SELECT pg_sleep(0.03); COMMIT"))
                .toList()
                .forEach(scenario::promptly);

        assertThat(
                        operator.query(
                                "SELECT count(DISTINCT id) >= 5, max(queue_length) >= 5, count(DISTINCT holder_pid) > 1, bool_and(lock_ms > duration_ms / 2)"
                                        + WAITS
                                        + " WHERE key = 't/9'"))
                .isEqualTo("true|true|true|true");
    }

    @Test
    void aSlowDiskIsToldFromSlowFollowers() {
        String parts =
                "SELECT disk_node, disk_ms > 140, replication_ms > 140, lock_ms < 10 FROM slow_statements";
        assertThat(about(writeWithSlowDisks(1), parts, "true")).isEqualTo("1|true|false|true");
        assertThat(about(writeWithSlowDisks(2, 3), parts, "true")).isEqualTo("1|false|true|true");
    }

    @Test
    void errorsOfEveryStageAreCountedWithoutSecrets() {
        Connection client = connect(2);
        client.run("CREATE TABLE late (k int REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        for (String sql :
                List.of(
                        "SELECT 'secret'::text::int",
                        "SELECT 'secret'::text::int",
                        "SELECT * FROM missing",
                        "DO 'BEGIN INSERT INTO late VALUES (0);END'",
                        "ALTER ROLE ann PASSWORD secret",
                        "ALTER ROLE ann PASSWORD 'a'secret'",
                        "ALTER ROLE ann PASWORD secret",
                        "SELECT 1;SET app.key = secret;SELECT FROM FROM",
                        "secret")) {
            client.query(sql);
        }

        assertThat(
                        about(
                                client,
                                "SELECT sqlstate FROM slow_statements",
                                "sqlstate IS NOT NULL ORDER BY id"))
                .isEqualTo("22P02 22P02 42P01 23503" + " 42601".repeat(5));
        assertThat(
                        about(
                                client,
                                "SELECT stage, query FROM slow_statements",
                                "sqlstate IN ('42P01', '23503') ORDER BY id"))
                .isEqualTo("prepare|SELECT * FROM missing commit|DO $1");
        assertThat(
                        operator.query(
                                "SELECT error, count FROM statement_errors WHERE sqlstate = '22P02'"))
                .isEqualTo("invalid_text_representation|2");
        assertThat(
                        operator.query(
                                "SELECT s::text FROM slow_statements s UNION ALL SELECT e::text FROM statement_errors e"))
                .contains("ALTER ROLE ann")
                .doesNotContain("secret");
        client.run("DROP TABLE late");
    }

    @Test
    void aRoleSeesNeitherOthersStatementsNorKeysThatItMayNotRead() {
        operator.run(
                "CREATE TABLE hidden (k int PRIMARY KEY, n int); INSERT INTO hidden VALUES (4711, 0); GRANT UPDATE ON hidden TO ann");
        operator.query("SELECT 1 / 0");
        Connection holder = connect(3);
        Connection ann = connect(2);
        holder.run("BEGIN; UPDATE hidden SET n = 1");
        waitFor(holder, ann, "SET ROLE ann; UPDATE hidden SET n = 2");
        String wait =
                "SELECT key, holder_query FROM lock_waits WHERE relation = 'hidden' AND wait_ms > 1000";

        assertThat(
                        ann.query(
                                "SELECT query FROM slow_statements WHERE query !~ 'slow_st' UNION ALL SELECT query FROM statement_errors"))
                .isEqualTo("UPDATE hidden SET n = $1");
        assertThat(ann.query(wait)).isEqualTo("null|<insufficient privilege>");
        operator.run("GRANT SELECT ON hidden TO ann");
        assertThat(ann.query(wait)).isEqualTo("hidden/4711|<insufficient privilege>");
        operator.run("GRANT pg_read_all_stats TO ann");
        assertThat(ann.query(wait)).isEqualTo("hidden/4711|UPDATE hidden SET n = $1");
    }

    @Test
    void aFloodOfErrorsIsBoundedAndEvictsNoSlowStatement() {
        Connection client = connect(3);
        client.run("SELECT pg_sleep(0.2)");
        IntStream.range(0, 520).forEach(i -> client.query("SHOW missing" + i));

        assertThat(about(client, "SELECT count(sqlstate), count(*) FROM slow_statements", "true"))
                .isEqualTo("500|501");
        assertThat(operator.query("SELECT count(*) FROM statement_errors WHERE query LIKE 'SHOW%'"))
                .isEqualTo("500");
    }

    @Test
    void concurrentReadersShareTheListsOfOtherNodes() {
        String count = "SELECT count(*) FROM slow_statements WHERE query = 'TABLE shared'";
        connect(3).query("TABLE shared");
        List<Connection> readers = IntStream.range(0, 30).mapToObj(_ -> connect(1)).toList();
        long before = scenario.metric(1, "quorate_network_calls_total");

        readers.stream()
                .map(each -> each.start(count))
                .toList()
                .forEach(each -> assertThat(scenario.promptly(each)).isEqualTo("1"));

        assertThat(scenario.metric(1, "quorate_network_calls_total") - before).isBetween(2L, 29L);
    }

    private Connection writeWithSlowDisks(int... nodes) {
        Connection client = connect(2);
        DiskSpeed usual = scenario.machine(1).diskSpeed();
        IntStream.of(nodes)
                .forEach(node ->
                        scenario.machine(node)
                                .diskSpeed(DiskSpeed.syncing(Duration.ofMillis(150))));
        client.run("UPDATE t SET n = -n WHERE k = 10");
        IntStream.of(nodes).forEach(node -> scenario.machine(node).diskSpeed(usual));
        scenario.world.runFor(Duration.ofSeconds(1));
        return client;
    }

    /// The waiter waits for a second and a half.
    private void waitFor(Connection holder, Connection waiter, String script) {
        Promise<String> waiting = waiter.startBlocked(script);
        scenario.world.runFor(Duration.ofSeconds(1));
        holder.run("COMMIT");
        assertThat(scenario.promptly(waiting)).doesNotContain("ERROR");
    }

    private String about(Connection session, String select, String condition) {
        return operator.query(select + " WHERE pid = " + pidOf(session) + " AND " + condition);
    }

    private static String pidOf(Connection session) {
        return session.query("SELECT pg_backend_pid()");
    }

    private Connection connect(int node) {
        Connection connection = scenario.connect(node);
        connection.run("SET search_path = public, quorate_internal");
        return connection;
    }
}
