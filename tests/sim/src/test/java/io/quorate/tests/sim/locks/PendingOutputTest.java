package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.FaultSwitches;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.region.api.RegionFaults;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.TxnFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What clients are told while the commit before theirs is in the leader's log, and in no other.
///
/// Each case has a row of its own, in which that pending commit changes `n` from 0 to 1. The commit
/// then succeeds, or is lost with its leader. After a loss `n` becomes 0 or 10, so outputs that
/// need not fail use `n % 10`.
final class PendingOutputTest {
    private static final String ADD = "UPDATE t SET n = n + 1 WHERE id = :k";

    /// Begins a block that has locked the pending version. Its answers are not recorded.
    private static final String LOCKED = "BEGIN / " + ADD + " / ";

    /// Marks a query of which only one row is fetched, from a named portal.
    private static final String FIRST_ROW = "/* first row */ ";

    private static final String LOST = "40001";

    private static final Duration LEADERS_GATHER = Duration.ofSeconds(4);
    private static final Duration RECORDS_ARE_LOGGED = Duration.ofSeconds(1);

    private static final List<String> SCHEMA =
            List.of(
                    "CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL)",
                    "CREATE TABLE note (id int PRIMARY KEY, n int)",
                    "CREATE SEQUENCE s",
                    """
                    CREATE FUNCTION add(k int) RETURNS int LANGUAGE sql
                    AS 'UPDATE t SET n = n + 1 WHERE id = k RETURNING n % 10'\
                    """,
                    """
                    CREATE PROCEDURE undo(k int) LANGUAGE plpgsql AS $$DECLARE seen int := add(k);
                    BEGIN ROLLBACK;INSERT INTO note VALUES (k, seen);COMMIT;END$$\
                    """,
                    """
                    CREATE PROCEDURE twice(k int) LANGUAGE plpgsql AS $$
                    BEGIN INSERT INTO note VALUES (k, add(k));COMMIT;PERFORM add(k);END$$\
                    """);

    /// @param requests separated by slashes, each with one statement or a pipeline. The answers to
    ///     the last one are recorded
    /// @param atOnce what the client is told while the commit is pending
    /// @param afterCommit what it is told besides if that succeeds
    /// @param afterLoss what it is told besides if that is lost
    private record Case(String requests, String atOnce, String afterCommit, String afterLoss) {
        static Case goes(String requests, String answer) {
            return new Case(requests, answer, "", "");
        }

        static Case settles(String requests, String answer) {
            return new Case(requests, "", answer, LOST);
        }

        /// Waits, and gets no error from a loss.
        static Case survives(String requests, String afterCommit, String afterLoss) {
            return new Case(requests, "", afterCommit, afterLoss);
        }
    }

    private static final Case ROWS =
            Case.settles(LOCKED + "SELECT n FROM t WHERE id = :k", "2 SELECT 1");
    private static final Case NO_ROW = Case.settles(LOCKED + ADD + " AND n = 7", "UPDATE 0");
    private static final Case READ_ONLY_COMMIT =
            Case.settles("BEGIN / SAVEPOINT a / " + ADD + " / ROLLBACK TO a / COMMIT", "COMMIT");

    private static final List<Case> CASES =
            List.of(
                    // Rows, errors, notices and effects.
                    ROWS,
                    READ_ONLY_COMMIT,
                    Case.settles(LOCKED + "SELECT FROM t WHERE id = :k AND n = 7", "SELECT 0"),
                    Case.settles(LOCKED + "SELECT 1 / (n - 2) FROM t WHERE id = :k", "22012"),
                    // A gateway without a spare timestamp would forward this statement, drop the
                    // delegate's error, and run it again on the durable row.
                    Case.settles(
                            "SET statement_forwarding = off / BEGIN / UPDATE t SET n = 1 / (n - 1) WHERE id = :k",
                            "22012"),
                    Case.settles(
                            LOCKED
                                    + "DO $$BEGIN RAISE NOTICE '%', (SELECT n FROM t WHERE id = :k);END$$",
                            "NOTICE 2, DO"),
                    Case.settles(LOCKED + "COPY (SELECT n FROM t WHERE id = :k) TO STDOUT", "COPY"),
                    Case.settles(
                            LOCKED + "SELECT setval('s', 100 + n) FROM t WHERE id = :k",
                            "102 SELECT 1"),
                    Case.settles(
                            LOCKED + "SELECT pg_try_advisory_lock(id, n) FROM t WHERE id = :k",
                            "true SELECT 1"),
                    Case.settles(
                            LOCKED
                                    + "SELECT set_config('application_name', 'n' || n, false) FROM t WHERE id = :k",
                            "n2 SELECT 1"),
                    Case.survives("CALL undo(:k)", "CALL", "CALL"),
                    // Tags.
                    NO_ROW,
                    Case.goes("BEGIN / " + ADD, "UPDATE 1"),
                    Case.goes("BEGIN / DELETE FROM t WHERE id = :k", "DELETE 1"),
                    Case.goes(LOCKED + "INSERT INTO note VALUES (:k, 0)", "INSERT 0 1"),
                    Case.goes(
                            "BEGIN / INSERT INTO t VALUES (:k, 0) ON CONFLICT (id) DO UPDATE SET n = t.n + 1",
                            "INSERT 0 1"),
                    Case.goes("BEGIN / " + ADD + " AND n < 5", "UPDATE 1"),
                    Case.goes("BEGIN / " + ADD + " AND n = 1", "UPDATE 0"),
                    Case.settles(
                            "BEGIN / UPDATE t SET n = 5 WHERE id IN (:k, :k + 1) AND (id = :k OR n = 3)",
                            "UPDATE 2"),
                    Case.settles(LOCKED + ADD + " AND n = 2", "UPDATE 1"),
                    Case.settles(LOCKED + "UPDATE t SET id = -id - n WHERE id = :k", "UPDATE 1"),
                    Case.settles(
                            LOCKED + "INSERT INTO note SELECT * FROM t WHERE id = :k AND n = 2",
                            "INSERT 0 1"),
                    Case.survives(LOCKED + "ROLLBACK", "ROLLBACK", "ROLLBACK"),
                    // A statement that would settle at its end accepts no pending version.
                    Case.survives(
                            "BEGIN / " + ADD + " RETURNING n % 10", "2 UPDATE 1", "1 UPDATE 1"),
                    Case.survives(
                            "BEGIN / SELECT n % 10 FROM t WHERE id = :k FOR UPDATE",
                            "1 SELECT 1", "0 SELECT 1"),
                    Case.survives("BEGIN / SELECT add(:k)", "2 SELECT 1", "1 SELECT 1"),
                    // The error replaces held output, and nothing before it.
                    new Case(
                            "BEGIN; "
                                    + ADD
                                    + " RETURNING n; INSERT INTO note VALUES (:k, 0); COMMIT",
                            "BEGIN",
                            "2 UPDATE 1, INSERT 0 1, COMMIT",
                            LOST),
                    new Case("BEGIN; SELECT add(:k); COMMIT", "BEGIN", "2 SELECT 1, COMMIT", LOST),
                    // A statement that is its own transaction runs again.
                    Case.survives(ADD + " RETURNING n % 10", "2 UPDATE 1", "1 UPDATE 1"),
                    Case.survives("SELECT add(:k)", "2 SELECT 1", "1 SELECT 1"),
                    Case.survives(
                            FIRST_ROW + "SELECT add(:k) FROM generate_series(1, 2)", "2", "1"),
                    Case.survives(
                            "SELECT n % 10 FROM t WHERE id = :k FOR UPDATE",
                            "1 SELECT 1", "0 SELECT 1"),
                    Case.survives(
                            "UPDATE t SET n = 1 / (n - 1) WHERE id = :k", "22012", "UPDATE 1"),
                    Case.survives("CALL twice(:k)", "CALL", "CALL"));

    private Set<TxnFaults.Rule> disabled = Set.of();

    private SimulatedDatabase database;
    private NodeId leader;
    private NodeId gateway;

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void noClientOnTheLeaderIsToldOfALostCommit() {
        clientsAreToldNothingThatIsPending(false, true);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void clientsAreToldNothingThatIsPending(boolean isRemote, boolean isLost) {
        List<Client> clients = start(CASES, isRemote);
        SoftAssertions all = new SoftAssertions();
        clients.forEach(each ->
                all.assertThat(each.takeTold())
                        .as("at once: %s", each)
                        .isEqualTo(each.test.atOnce()));
        end(clients, isLost);
        for (Client each : clients) {
            all.assertThat(each.takeTold())
                    .as("later: %s", each)
                    .isEqualTo(isLost ? each.test.afterLoss() : each.test.afterCommit());
        }
        if (isLost) {
            SimulatedDatabase.Session other = database.connect(leader);
            all.assertThat(other.ask("SELECT last_value FROM s")).isEqualTo("1");
            all.assertThat(other.ask("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"))
                    .isEqualTo("0");
            all.assertThat(other.ask("SELECT count(*) FROM note WHERE n = 2")).isEqualTo("0");
        }
        all.assertAll();
    }

    @Test
    void aTransactionThatCommitsBeforeItAnswersDoesNotWaitForItsRows() {
        List<Client> clients =
                start(
                        List.of(
                                Case.settles("SELECT add(:k)", "2 SELECT 1"),
                                Case.settles(ADD + " RETURNING n", "2 UPDATE 1"),
                                Case.settles(
                                        ADD + " RETURNING n; SELECT 1", "2 UPDATE 1, 1 SELECT 1"),
                                Case.settles(
                                        "BEGIN / SELECT add(:k); COMMIT", "2 SELECT 1, COMMIT")),
                        false);
        assertThat(database.metric(leader, "quorate_region_pending_grants_total"))
                .isGreaterThanOrEqualTo(clients.size());
        end(clients, false);
        clients.forEach(each -> assertThat(each.takeTold()).isEqualTo(each.test.afterCommit()));
        assertThat(database.metric(leader, "quorate_sql_settle_waits_total")).isZero();
    }

    @Test
    void aTagWaitsIfAKeyMayComeFromAPendingValue() {
        open(false);
        SimulatedDatabase.Session setup = database.connect(leader);
        setup.run(
                """
                CREATE TABLE parent (id int PRIMARY KEY); \
                CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE); \
                INSERT INTO parent SELECT generate_series(10, 200, 10); \
                SELECT lo_from_bytea(7, 'x')\
                """);
        String prepared = "PREPARE put(int) AS UPDATE t SET n = 5 WHERE id = $1 / " + LOCKED;
        String insert = LOCKED + "INSERT INTO note ";
        List<Case> cases =
                List.of(
                        Case.goes(prepared + "EXECUTE put(:k)", "UPDATE 1"),
                        Case.settles(prepared + "EXECUTE put(:k + add(:k))", "UPDATE 1"),
                        Case.settles(
                                LOCKED
                                        + "UPDATE t SET n = set_config('my.n', n::text, true)::int WHERE id = :k",
                                "UPDATE 1"),
                        // An effect that is skipped tells as much as one that happens.
                        Case.settles(
                                LOCKED
                                        + "UPDATE t SET n = CASE n WHEN 1 THEN set_config('my.n', '1', true)::int ELSE 0 END WHERE id = :k",
                                "UPDATE 1"),
                        Case.settles(
                                LOCKED
                                        + "UPDATE t SET n = CASE n WHEN 1 THEN pg_try_advisory_lock(:k)::int ELSE 0 END WHERE id = :k",
                                "UPDATE 1"),
                        Case.goes(
                                LOCKED
                                        + "UPDATE t SET n = length(clock_timestamp() || gen_random_uuid()::text) WHERE id = :k",
                                "UPDATE 1"),
                        Case.settles(
                                "SELECT setseed(0) / "
                                        + LOCKED
                                        + "UPDATE t SET n = CASE n WHEN 1 THEN random() ELSE 0 END WHERE id = :k",
                                "UPDATE 1"),
                        Case.settles(insert + "VALUES (:k + length(lo_get(7)))", "INSERT 0 1"),
                        Case.settles(
                                insert
                                        + "SELECT :k + word::int FROM ts_stat('SELECT n::text::tsvector FROM t WHERE id = :k')",
                                "INSERT 0 1"),
                        Case.settles(insert + "SELECT :k FROM pg_locks LIMIT 1", "INSERT 0 1"),
                        Case.settles(
                                LOCKED
                                        + "WITH u AS (INSERT INTO t VALUES (:k, 0) ON CONFLICT (id) DO UPDATE SET n = t.n RETURNING n)"
                                        + " INSERT INTO note SELECT :k FROM u WHERE n = 2",
                                "INSERT 0 1"),
                        // The children that go with it may have been chosen by a pending value.
                        Case.settles(LOCKED + "DELETE FROM parent WHERE id = :k", "DELETE 1"));
        expectAfterLoss(queue(cases, ADD));
    }

    /// The partitions have keys of their own, so a later count would tell where the row has gone.
    @Test
    void aTagWaitsIfAPendingValueMayChooseAPartition() {
        open(false);
        database.connect(leader)
                .run(
                        """
                        CREATE TABLE p (id int, n int, other int) PARTITION BY LIST (n); \
                        CREATE TABLE low PARTITION OF p (PRIMARY KEY (id)) FOR VALUES IN (0, 1); \
                        CREATE TABLE high PARTITION OF p (PRIMARY KEY (id)) DEFAULT; \
                        INSERT INTO p VALUES (10, 0), (20, 0)\
                        """);
        String add = "UPDATE p SET n = n + 1 WHERE id = :k";
        List<Case> cases =
                List.of(
                        Case.survives("BEGIN / " + add, "UPDATE 1", "UPDATE 1"),
                        Case.goes("BEGIN / UPDATE p SET other = n WHERE id = :k", "UPDATE 1"));
        expectAfterLoss(queue(cases, ADD + "; " + add));
    }

    @Test
    void aKeyIsRecognizedInAPartitionWithAnotherOrderOfColumns() {
        open(false);
        database.connect(leader)
                .run(
                        """
                        CREATE TABLE p (id int, n int, other int, kind int) PARTITION BY LIST (kind); \
                        CREATE TABLE part (other int, n int, kind int, id int PRIMARY KEY); \
                        ALTER TABLE p ATTACH PARTITION part DEFAULT; \
                        INSERT INTO p VALUES (10, 0), (20, 0)\
                        """);
        List<Case> cases =
                List.of(
                        Case.survives(
                                "BEGIN / UPDATE p SET id = id + n WHERE id = :k",
                                "UPDATE 1",
                                "UPDATE 1"),
                        Case.goes("BEGIN / UPDATE p SET other = n WHERE id = :k", "UPDATE 1"));
        expectAfterLoss(queue(cases, ADD + "; UPDATE p SET n = n + 1 WHERE id = :k"));
    }

    /// Durable changes make two runs stale. The third locks a row on a pending version that no
    /// longer matches.
    @Test
    void aRecheckCountsNoPendingValue() {
        open(false);
        SimulatedDatabase.Session other = database.connect(leader);
        SimulatedDatabase.Session first = database.connect(leader);
        SimulatedDatabase.Session second = database.connect(leader);
        Client client =
                new Client(
                        leader,
                        Case.survives(
                                "BEGIN / UPDATE t SET n = 6 WHERE id < 9 AND n = 5",
                                "UPDATE 4",
                                "UPDATE 5"),
                        0);
        other.run("UPDATE t SET n = 5 WHERE id IN (1, 2)");
        first.run("BEGIN; SELECT FROM t WHERE id = 1 FOR UPDATE");
        client.start();
        database.world().runFor(Duration.ofMillis(15));
        other.run("UPDATE t SET n = 5 WHERE id IN (2, 3, 4)");
        second.run("BEGIN; SELECT FROM t WHERE id = 3 FOR UPDATE");
        first.run("ROLLBACK");
        database.world().runFor(Duration.ofMillis(15));
        other.run("UPDATE t SET n = 5 WHERE id IN (4, 5)");
        first.run("BEGIN; UPDATE t SET n = 0 WHERE id = 5");
        second.run("ROLLBACK");
        database.world().runFor(Duration.ofMillis(15));

        append(List.of(first));

        expectAfterLoss(List.of(client));
    }

    /// The role may change the row, and may not read its column `n`.
    @Test
    void aRoleWithoutPrivilegesLearnsNothingOfAPendingValue() {
        open(false);
        database.connect(leader)
                .run(
                        """
                        CREATE ROLE clerk; \
                        ALTER TABLE t ADD other int, ADD CHECK (other <> n); \
                        GRANT SELECT (id), UPDATE (other) ON t TO clerk\
                        """);
        String clerk = "SET ROLE clerk / BEGIN / ";
        String change = "UPDATE t SET other = 5 WHERE id = :k";
        List<Case> cases =
                List.of(
                        Case.goes(clerk + change, "UPDATE 1"),
                        Case.settles(clerk + "UPDATE t SET other = 1 WHERE id = :k", "23514"),
                        Case.goes(clerk + ADD, "42501"),
                        Case.settles(clerk + change + " / SELECT n FROM t", "42501"),
                        Case.settles(clerk + change + " / COMMIT", "COMMIT"));
        expectAfterLoss(queue(cases, ADD));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT add(:k) => 2 SELECT 1",
                LOCKED + "COMMIT => COMMIT",
                "DO $$BEGIN PERFORM add(:k);COMMIT;END$$ => DO"
            })
    void aLockThatIsLostAfterTheCommitDoesNotFailTheStatement(String exchange) {
        String[] sides = exchange.split(" => ", -1);
        Case test = Case.settles("SELECT pg_advisory_lock(1) / " + sides[0], sides[1]);
        List<Client> clients = start(List.of(test), false);
        Client client = clients.getFirst();
        client.watcher.onCommit =
                () -> {
                    database.isolate(leader);
                    client.env.tasks().sleepNanos(Duration.ofSeconds(20).toNanos());
                };
        end(clients, false);
        assertThat(client.watcher.isDisconnected).isTrue();
        assertThat(client.takeTold()).isEqualTo(test.afterCommit());
    }

    @Test
    void plantedFaultsLetPendingValuesOut() {
        disabled =
                Set.of(
                        TxnFaults.Rule.ROWS_SETTLE,
                        TxnFaults.Rule.EMPTY_COUNT_SETTLES,
                        TxnFaults.Rule.READ_ONLY_COMMIT_SETTLES);
        List<Client> clients = start(List.of(ROWS, NO_ROW, READ_ONLY_COMMIT), false);
        end(clients, true);
        for (Client each : clients) {
            assertThat(each.takeTold()).isEqualTo(each.test.afterCommit());
        }
    }

    /// Loses the pending commits, and compares what the clients are told before and after that.
    private void expectAfterLoss(List<Client> clients) {
        SoftAssertions all = new SoftAssertions();
        for (Client each : clients) {
            all.assertThat(each.takeTold()).as("at once: %s", each).isEqualTo(each.test.atOnce());
        }
        end(clients, true);
        for (Client each : clients) {
            all.assertThat(each.takeTold()).as("later: %s", each).isEqualTo(each.test.afterLoss());
        }
        all.assertAll();
    }

    private List<Client> start(List<Case> cases, boolean isRemote) {
        open(isRemote);
        return queue(cases, ADD);
    }

    /// Starts the cluster, and fills its table.
    private void open(boolean isRemote) {
        Cluster.Switches switches =
                new Cluster.Switches(
                        FaultSwitches.NONE,
                        RegionFaults.NONE,
                        new TxnFaults(false, false, disabled));
        database = new SimulatedDatabase(1, (world, nodes) -> new Cluster(world, switches, nodes));
        database.decline(Shortcut.OPTIMISTIC_FIRST);
        leader = database.host();
        gateway = isRemote ? database.others(leader).getFirst() : leader;
        Client setup = new Client(leader, ROWS, 0);
        for (String statement : SCHEMA) {
            database.world().run(setup.env, () -> setup.sql.execute(statement));
        }
        database.connect(gateway).run("INSERT INTO t SELECT generate_series(1, 1000), 0");
        database.world().runFor(LEADERS_GATHER);
    }

    /// Queues each case behind a writer, and has the writers commit while Raft delivers nothing.
    private List<Client> queue(List<Case> cases, String write) {
        SimulatedDatabase.Session other = database.connect(leader);
        database.world().runFor(RECORDS_ARE_LOGGED);
        List<SimulatedDatabase.Session> writers = new ArrayList<>();
        List<Client> clients = new ArrayList<>();
        for (Case test : cases) {
            int key = 10 * (clients.size() + 1);
            writers.add(database.connect(leader));
            writers.getLast().run("BEGIN; " + write.replace(":k", "" + key));
            clients.add(new Client(gateway, test, key));
        }
        clients.forEach(Client::start);
        database.world().runFor(Duration.ofMillis(15));
        // A second run finds these rows changed too.
        other.run("UPDATE t SET n = 3 WHERE id % 10 = 1");
        append(writers);
        return clients;
    }

    /// Has open transactions commit while Raft delivers nothing.
    private void append(List<SimulatedDatabase.Session> writers) {
        database.world().network().loseMessages(RaftBatch.class::isInstance);
        writers.forEach(writer -> writer.send("COMMIT"));
        database.world().runFor(Duration.ofMillis(30));
    }

    /// Lets the writers' commits succeed or be lost, and waits for the clients.
    private void end(List<Client> clients, boolean isLost) {
        if (isLost) {
            database.isolate(leader);
            database.world().runFor(Duration.ofMillis(10));
        }
        database.world().network().loseMessages(_ -> false);
        if (isLost) {
            // The writers will find these rows changed, and so cannot send their commits again.
            database.connect(database.others(leader).getLast())
                    .run(
                            "UPDATE t SET n = n + 10 WHERE id IN (SELECT id FROM t FOR UPDATE SKIP LOCKED)");
            database.world().network().heal();
        }
        assertThat(
                        database.world()
                                .runUntil(
                                        () -> clients.stream().allMatch(each -> each.done.isDone()),
                                        Duration.ofMinutes(1)))
                .isTrue();
    }

    /// Sends the requests of a case, and records the answers to the last.
    private final class Client {
        final Case test;
        final Env env;
        final SqlConversation sql;
        final SimulatedDatabase.Watcher watcher = new SimulatedDatabase.Watcher();
        final Promise<Boolean> done = new Promise<>();
        private final List<String> requests;
        private final List<String> told = new ArrayList<>();

        Client(NodeId gateway, Case test, int key) {
            this.test = test;
            Cluster.Node node = database.cluster().node(gateway);
            env = node.env();
            sql =
                    database.world()
                            .call(
                                    env,
                                    () ->
                                            database.engines.converse(
                                                    node, QuorateSql.DATABASE, watcher));
            sql.sendNoticesTo(notice -> told.add("NOTICE " + notice));
            requests = List.of(test.requests().replace(":k", "" + key).split(" / (?=[A-Z])", -1));
        }

        void start() {
            env.tasks()
                    .start(
                            "client",
                            () -> {
                                requests.subList(0, requests.size() - 1).forEach(sql::execute);
                                try {
                                    send(requests.getLast());
                                } catch (QuorateException error) {
                                    told.add(error.sqlState());
                                }
                                done.complete(true);
                            });
        }

        private void send(String request) {
            if (request.startsWith("COPY")) {
                sql.execute(request);
                told.add("COPY");
                return;
            }
            if (request.startsWith(FIRST_ROW)) {
                sql.fetchFirst(request).forEach(row -> told.add(String.valueOf(row[0])));
                return;
            }
            sql.pipeline(
                    List.of(request.split("; ", -1)),
                    (rows, tag) -> {
                        StringBuilder text = new StringBuilder();
                        rows.forEach(row ->
                                Arrays.stream(row).forEach(each -> text.append(each).append(' ')));
                        told.add(text + tag);
                    });
        }

        /// Returns what the client was told since the last call.
        String takeTold() {
            String text = String.join(", ", told);
            told.clear();
            return text;
        }

        @Override
        public String toString() {
            return test.requests();
        }
    }
}
