package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Index builds, loads and dumps that take hours, beside a writer and garbage collection.
@Scaled
class LongWorkSimTest {
    private static final String SWEPT = "quorate_region_swept_versions_total";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines(new GarbageConfig(10_000, 10_000_000_000L));
    private final Cluster cluster = new Cluster(world, engines::start);

    @BeforeEach
    void open() {
        world.decline(Shortcut.LOCAL_BUILD);
        cluster.collectNoGarbage();
        cluster.tickEvery(1_000);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        for (String table : List.of("busy", "indexed", "locked")) {
            query(
                    "CREATE TABLE %1$s (id int PRIMARY KEY, n int); INSERT INTO %1$s SELECT g, g FROM generate_series(1, 100) g"
                            .formatted(table));
        }
        query("CREATE TABLE appended (id int PRIMARY KEY)");
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void buildsLoadsAndADumpFinishAfterHours() {
        Duration time = Tier.isLong() ? Duration.ofHours(10) : Duration.ofMinutes(62);
        List<Promise<String>> work = new ArrayList<>(startJobs(time));
        work.add(start(3, client -> dump(client, time)));
        work.add(
                start(
                        2,
                        client -> {
                            client.run("LISTEN done; BEGIN; UPDATE locked SET n = 0; NOTIFY done");
                            client.sleep(time);
                            client.run("COMMIT");
                            client.sleep(Duration.ofSeconds(2));
                            return "notified " + client.sql().takeNotifications().size();
                        }));
        Promise<String> writer = startWriter(time, Duration.ofSeconds(20));

        world.runFor(Duration.ofMinutes(2));
        long swept = cluster.everCounted(SWEPT);
        world.runFor(time.minusMinutes(2).minusSeconds(10));
        assertThat(work).noneMatch(Promise::isDone);
        long sweptDuringHold = cluster.everCounted(SWEPT) - swept;
        long holdSeconds = oldestHoldSeconds(3);
        String rival = query("SELECT n FROM locked WHERE id = 7 FOR UPDATE NOWAIT");

        assertThat(work.stream().map(this::await))
                .containsExactly("", "", "", "", "5050 100 5050", "notified 1");
        assertThat(rival).startsWith("55P03");
        assertThat(sweptDuringHold).isZero();
        assertThat(holdSeconds).isBetween(time.toSeconds() - 15, time.toSeconds());
        assertThat(query("SELECT sum(n) FROM locked")).isEqualTo("0");
        checkResults(writer);
        assertThat(
                        world.runUntil(
                                () -> cluster.everCounted(SWEPT) > swept + 1_000,
                                Duration.ofMinutes(2)))
                .isTrue();
    }

    @Test
    void jobsOutliveTheLimit() {
        query("ALTER SYSTEM SET max_transaction_age = '1min'");
        Duration time = Duration.ofMinutes(2);
        List<Promise<String>> jobs = startJobs(time);
        Promise<String> writer = startWriter(time, Duration.ofSeconds(5));
        world.runFor(time);

        assertThat(jobs.stream().map(this::await)).containsOnly("");
        checkResults(writer);
    }

    @Test
    void aLoweredLimitEndsTheHoldsAndLocksOfOlderTransactions() {
        assertThat(query("SHOW max_transaction_age")).isEqualTo("1d");
        Duration time = Duration.ofMinutes(2);
        Promise<String> dump = start(2, client -> dump(client, time));
        Promise<String> update =
                start(
                        3,
                        client -> {
                            client.run("BEGIN; UPDATE locked SET n = 0");
                            client.sleep(time);
                            return client.run("COMMIT");
                        });
        startWriter(time, Duration.ofSeconds(5));
        world.runFor(Duration.ofSeconds(70));
        assertThat(
                        query(
                                "SELECT query FROM pg_stat_activity WHERE xact_start < now() - interval '1 min'"))
                .contains("UPDATE locked", "FROM busy");

        query("ALTER SYSTEM SET max_transaction_age = '1min'");
        world.runFor(Duration.ofSeconds(30));
        assertThat(oldestHoldSeconds(3)).isZero();
        assertThat(query("SELECT n FROM locked WHERE id = 7 FOR UPDATE NOWAIT")).isEqualTo("7");
        query("ALTER SYSTEM RESET max_transaction_age");

        assertThat(await(dump)).startsWith("72000").contains("max_transaction_age");
        assertThat(await(update)).startsWith("40001").contains("max_transaction_age");
        assertThat(query("SELECT sum(n) FROM locked")).isEqualTo("5050");
    }

    @Test
    void anExpiredTransactionCommitsNoTableWithoutItsRows() {
        query("ALTER SYSTEM SET max_transaction_age = '1min'");
        List<Promise<String>> results = new ArrayList<>();
        for (String kind : List.of("", "TEMP")) {
            results.add(
                    start(
                            2,
                            client -> {
                                client.run(
                                        "BEGIN; CREATE "
                                                + kind
                                                + " TABLE made AS SELECT generate_series(1, 5000)");
                                client.sleep(Duration.ofSeconds(110));
                                return client.run("COMMIT; SELECT count(*) FROM made");
                            }));
        }
        assertThat(await(results.get(0))).startsWith("40001");
        assertThat(await(results.get(1))).isEqualTo("5000");
    }

    @Test
    void aStatementThatOutlastsTheLimitRunsOnce() {
        query("ALTER SYSTEM SET max_transaction_age = '1min'");
        assertThat(query("UPDATE locked SET n = length(pg_sleep(65)::text) WHERE id = 1"))
                .startsWith("40001")
                .contains("max_transaction_age");
    }

    /// Two index builds that stall at one row, a COPY through a transaction and a bulk load.
    private List<Promise<String>> startJobs(Duration time) {
        String end = query("SELECT (now() + interval '%d s')::text".formatted(time.toSeconds()));
        assertThat(
                        query(
                                """
                                CREATE FUNCTION slow(id int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                                IF id = 50 THEN PERFORM pg_sleep_until('%s');
                                END IF;
                                RETURN id;
                                END $$\
                                """
                                        .formatted(end)))
                .isEmpty();
        Promise<String> concurrent =
                start(1, client -> client.run("CREATE INDEX CONCURRENTLY ON busy (slow(id), n)"));
        world.runFor(Duration.ofSeconds(2));
        return List.of(
                concurrent,
                start(2, client -> client.run("CREATE INDEX ON indexed (slow(id))")),
                start(3, client -> client.copy("appended", time)),
                start(
                        1,
                        client -> {
                            client.run("BEGIN; CREATE TABLE loaded (id int PRIMARY KEY)");
                            // The first COPY leaves pages in storage that no committed schema
                            // names.
                            client.sql().copyIn("COPY loaded FROM STDIN", lines(-5_000, 0));
                            client.copy("loaded", time);
                            return client.run("COMMIT");
                        }));
    }

    /// Reads as a parallel pg_dump does: by a cursor, and in a second session that imports the snapshot.
    private String dump(Client client, Duration time) {
        String begin = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ";
        String snapshot =
                client.run(begin + "LOCK busy IN ACCESS SHARE MODE; SELECT pg_export_snapshot()");
        client.run("DECLARE c CURSOR FOR SELECT n FROM busy ORDER BY id; FETCH 1 FROM c");
        client.sleep(time);
        String own =
                client.run("SELECT sum(n) FROM busy")
                        + " "
                        + client.run("MOVE 98 IN c; FETCH 1 FROM c");
        Client worker = connect(client.env().node());
        String imported =
                worker.run(
                        begin
                                + "SET TRANSACTION SNAPSHOT '%s'; SELECT sum(n) FROM busy"
                                        .formatted(snapshot));
        worker.run("COMMIT");
        client.run("COMMIT");
        return own + " " + imported;
    }

    /// Completes with the sum that `busy` must have.
    private Promise<String> startWriter(Duration time, Duration pause) {
        return start(
                1,
                client -> {
                    long rounds = time.dividedBy(pause);
                    for (long i = 0; i < rounds; i++) {
                        client.sleep(pause);
                        client.run("UPDATE busy SET n = n + 1 WHERE id > 90");
                    }
                    return String.valueOf(5_050 + 10 * rounds);
                });
    }

    private void checkResults(Promise<String> writer) {
        assertThat(await(writer)).isEqualTo(query("SELECT sum(n) FROM busy"));
        assertThat(query("SELECT count(*), sum(id) FROM appended")).isEqualTo("1000|499500");
        assertThat(query("SELECT count(*), sum(id) FROM loaded")).isEqualTo("6000|-12003000");
        assertThat(query("SELECT count(*) FROM pg_index WHERE indisvalid AND indexprs IS NOT NULL"))
                .isEqualTo("2");
        assertThat(query("ADMIN CHECK TABLE busy, indexed")).isEmpty();
    }

    private long oldestHoldSeconds(int node) {
        return cluster.node(new NodeId(node))
                .env()
                .metrics()
                .snapshot()
                .getOrDefault("quorate_txn_oldest_hold_seconds", -1L);
    }

    private String query(String script) {
        return await(start(1, client -> client.run(script)));
    }

    private String await(Promise<String> result) {
        assertThat(world.runUntil(result::isDone, Duration.ofMinutes(2))).isTrue();
        return result.peek();
    }

    /// Completes with the result of a new session's work, or with its error.
    private Promise<String> start(int node, Function<Client, String> work) {
        Promise<String> result = new Promise<>();
        cluster.node(new NodeId(node))
                .env()
                .tasks()
                .start(
                        "client",
                        () -> {
                            Client client = connect(new NodeId(node));
                            try {
                                result.complete(work.apply(client));
                            } catch (QuorateException error) {
                                result.complete(
                                        error.code().sqlState()
                                                + " "
                                                + error.message()
                                                + " "
                                                + error.hint());
                            } finally {
                                client.sql().close();
                            }
                        });
        return result;
    }

    private Client connect(NodeId node) {
        return new Client(cluster.node(node).env(), engines.converse(cluster.node(node)));
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(id -> id + "\n").collect(Collectors.joining());
    }

    private record Client(Env env, SqlConversation sql) {
        /// Returns the rows of the last statement.
        String run(String script) {
            String rows = "";
            for (String statement : script.split("; ", -1)) {
                rows = Scenario.text(sql.execute(statement));
            }
            return rows;
        }

        /// Sends 1,000 rows, spread over the time.
        String copy(String table, Duration time) {
            sql.copyIn(
                    "COPY " + table + " FROM STDIN",
                    IntStream.range(0, 10)
                            .mapToObj(part -> {
                                sleep(part == 0 ? Duration.ZERO : time.dividedBy(9));
                                return lines(100 * part, 100 * part + 100);
                            }));
            return "";
        }

        void sleep(Duration time) {
            env.tasks().sleepNanos(time.toNanos());
        }
    }
}
