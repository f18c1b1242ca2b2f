package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Forwarded statements whose messages are lost or late, or whose node dies. One node leads the tables and the oracle, and
/// only the links take time, so a fault can be placed between two messages.
class ForwardingFaultsTest {
    private static final Duration ONE_WAY = Duration.ofNanos(100_000);

    /// How long a gateway waits for a reply.
    private static final Duration CALL = Duration.ofSeconds(2);

    private static final Duration LATE = Duration.ofSeconds(15);
    private static final String INSERT =
            "INSERT INTO events (note) VALUES ('new') RETURNING id, note";
    private static final String RANGE_UPDATE = "UPDATE accounts SET balance = 1 WHERE id < 2";
    private static final String CALLED = "SELECT * FROM transfer(1, 2, 'new')";
    private static final String INSERTED = "SELECT id, note FROM events WHERE note = 'new'";
    private static final ByteSlice FIRST = ByteSlice.utf8("x1");
    private static final ByteSlice SECOND = ByteSlice.utf8("x2");
    private static final TransactionOptions LOCKING =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines(new GarbageConfig(600_000, 60_000_000_000L));
    private final Cluster cluster =
            Cluster.withoutCollector(world, SplitConfig.STANDARD, engines::start);
    private NodeId leader;
    private NodeId gateway;
    private NodeId third;
    private Connection client;
    private Connection other;

    @BeforeEach
    void startCluster() {
        world.network().quality(latency(ONE_WAY));
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(0, 0, 0)));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        world.run(any.env(), () -> any.tso().oracle().next());
        leader = any.tso().leader();
        gateway = new NodeId(leader.value() % 3 + 1);
        third = new NodeId(gateway.value() % 3 + 1);
        client = new Connection(gateway);
        other = new Connection(third);
        other.run("CREATE TABLE accounts (id int PRIMARY KEY, balance int)");
        other.run("CREATE TABLE events (id serial PRIMARY KEY, note text)");
        other.run("INSERT INTO accounts SELECT i, 0 FROM generate_series(1, 3) i");
        other.run(
                """
                CREATE FUNCTION transfer(payer int, payee int, why text) RETURNS events LANGUAGE plpgsql AS $$
                DECLARE event events; BEGIN
                UPDATE accounts SET balance = balance - (why = 'new')::int WHERE id = payer;
                UPDATE accounts SET balance = balance + (why = 'new')::int WHERE id = payee;
                INSERT INTO events (note) VALUES (why) RETURNING * INTO event;
                RETURN event;
                EXCEPTION WHEN lock_not_available THEN RETURN NULL; END$$
                """);
        other.run("ALTER TABLE accounts TRANSFER LEADER TO " + leader.value());
        world.runFor(Duration.ofSeconds(2));
        // The gateway's own requests correct its routes.
        client.run("SELECT * FROM accounts, events");
        client.runForwarded(INSERT.replace("new", "old"));
        // The third call has the cached plan, and shows which tables the function uses.
        for (int run = 0; run < 3; run++) {
            client.run(CALLED.replace("new", "old" + run));
        }
        client.runForwarded(CALLED.replace("new", "old"));
    }

    @AfterEach
    void stopCluster() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    // Statements that are their whole transaction.

    @ParameterizedTest
    @ValueSource(strings = {INSERT, CALLED})
    void aCommitWhoseReplyIsLostCountsOnce(String statement) {
        world.network().cut(leader, gateway);
        Promise<String> result = client.start(statement);
        world.runFor(Duration.ofMillis(100));
        world.network().heal();
        String row = other.run(INSERTED);
        assertThat(row).endsWith("|new");
        assertThat(result.isDone()).isFalse();

        assertThat(await(result)).isEqualTo(row);
        assertDoneOnce(statement, row);
    }

    @ParameterizedTest
    @ValueSource(strings = {INSERT, CALLED})
    void aRequestThatArrivesAfterItsResolutionNeverCommits(String statement) {
        long before = forwarded();
        String row = await(startLate(statement));
        assertThat(forwarded()).isEqualTo(before);

        long aborted = cluster.everCounted("quorate_txn_aborted_total");
        world.runFor(LATE);
        // A call locks its receipt first, and so does not get as far as a commit.
        assertThat(cluster.everCounted("quorate_txn_aborted_total"))
                .isEqualTo(aborted + (statement.equals(INSERT) ? 1 : 0));
        assertDoneOnce(statement, row);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void aCommitWhoseNodeIsKilledCountsOnce(boolean isReplicated, boolean isCall) {
        String statement = isCall ? CALLED : INSERT;
        long beganNanos = world.nowNanos();
        client.runForwarded(statement.replace("new", "old"));
        Duration whole = Duration.ofNanos(world.nowNanos() - beganNanos);
        long before = forwarded();
        Promise<String> result = client.start(statement);
        // The entry is on its way to the followers.
        world.runFor(whole.minus(ONE_WAY.multipliedBy(5).dividedBy(2)));
        if (!isReplicated) {
            world.network().partition(List.of(leader), List.of(gateway, third));
        }
        world.machine(leader).kill();

        String row = await(result);
        assertThat(forwarded() - before)
                .as("read from the receipt")
                .isEqualTo(isReplicated ? 1 : 0);
        assertDoneOnce(statement, row);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void locksLostBetweenTheCommitAndTheSyncDoNotFailTheStatement(boolean isForwarded) {
        if (!isForwarded) {
            client.run("ALTER TABLE events TRANSFER LEADER TO " + gateway.value());
            world.runFor(CALL);
            client.run(INSERT.replace("new", "old"));
        }
        long before = forwarded();
        Runnable loseLocks =
                () -> {
                    world.network().partition(List.of(gateway), List.of(leader, third));
                    Promise<String> locked = other.start("BEGIN", "LOCK TABLE events", "COMMIT");
                    assertThat(locked.await(client.env, 4 * LATE.toNanos())).isEmpty();
                    world.network().heal();
                };

        world.run(
                client.env, () -> client.sql.pipeline(List.of(INSERT), (_, _) -> loseLocks.run()));

        assertThat(forwarded() - before).isEqualTo(isForwarded ? 1 : 0);
        assertInsertedOnce(other.run(INSERTED));
    }

    @Test
    void theOutcomeIsLearnedAfterAHeartbeatHasProlongedTheLocks() {
        LeafTransactions.Receipt receipt = on(gateway, () -> leaves(gateway).openReceipt(FIRST));
        on(third, () -> leaves(third).beginWhole(LOCKING, receipt));
        world.runFor(CALL);
        world.machine(third).kill();

        assertThat(on(gateway, () -> Optional.ofNullable(leaves(gateway).resolve(receipt))))
                .isEmpty();
    }

    @Test
    void aReceiptAmongTheRowsIsInvisibleAndOutlastsASplitAndAMove() {
        other.run("ALTER TABLE accounts SPLIT AT (2)");
        String update =
                "UPDATE accounts SET balance = balance + 1 WHERE id = 3 RETURNING balance, repeat('x', 20000)";
        client.runForwarded(update);
        long atOnce = cluster.everCounted("quorate_txn_committed_at_once_total");
        world.network().cut(leader, gateway);
        Promise<String> result = client.start(update);
        world.runFor(Duration.ofMillis(100));
        world.network().heal();
        assertThat(cluster.everCounted("quorate_txn_committed_at_once_total"))
                .as("the receipt lies in the region of the row")
                .isEqualTo(atOnce + 1);
        other.run("ALTER TABLE accounts SPLIT AT (3)");
        other.run("ALTER TABLE accounts TRANSFER LEADER OF (2) TO " + third.value());
        assertThat(result.isDone()).isFalse();

        assertThat(await(result)).isEqualTo("2|" + "x".repeat(20_000));
        assertThat(other.run("SELECT * FROM accounts ORDER BY id DESC")).isEqualTo("3|2 2|0 1|0");
        assertThat(other.run("SELECT count(*) FROM accounts")).isEqualTo("3");
        assertThat(other.run("ADMIN CHECK TABLE accounts")).isEmpty();
    }

    // Stale routes.

    @Test
    void scatterStraightAfterASplitMovesTheNewRegions() {
        other.run("ALTER TABLE accounts SPLIT AT (2), (3)");
        other.run("ALTER TABLE accounts SCATTER");
        world.runFor(Duration.ofMillis(100));

        List<Object[]> regions =
                world.call(other.env, () -> other.sql.execute("SHOW REGIONS FROM TABLE accounts"));
        assertThat(regions.stream().map(row -> row[3])).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM accounts WHERE id >= 3 AND id < 9",
                "UPDATE accounts SET balance = 1 WHERE id = 3"
            })
    void aGatewayThatOnlyForwardsFollowsASplitAndAMove(String statement) {
        other.run("ALTER TABLE accounts SPLIT AT (3)");
        other.run("ALTER TABLE accounts TRANSFER LEADER OF (3) TO " + third.value());
        long returned = counter("quorate_sql_forward_returned_total");

        assertThat(client.runForwarded("EXPLAIN ANALYZE " + statement))
                .contains("Node: " + leader.value());
        assertThat(client.runForwarded("EXPLAIN ANALYZE " + statement))
                .contains("Node: " + third.value());
        assertThat(counter("quorate_sql_forward_returned_total")).isEqualTo(returned);
    }

    @Test
    void anInsertWithoutAFreshSnapshotSeesWhatOthersHaveCommitted() {
        other.run(
                "CREATE FUNCTION known() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM accounts'");
        other.run(
                "CREATE TABLE cards (id int PRIMARY KEY, account int REFERENCES accounts, seen bigint DEFAULT known())");
        Connection writer = new Connection(leader);
        client.run("SET statement_forwarding = off");
        client.run("BEGIN");
        client.run("INSERT INTO cards VALUES (1, 1, 0)");

        writer.run("INSERT INTO accounts VALUES (4, 0)");
        client.run("INSERT INTO cards VALUES (2, 4, 0)");
        writer.run("INSERT INTO accounts VALUES (5, 0)");
        assertThat(client.run("INSERT INTO cards VALUES (3, 1) RETURNING seen")).isEqualTo("5");
        writer.run("DELETE FROM accounts WHERE id = 5");
        client.run("INSERT INTO accounts VALUES (5, 1)");
        writer.run("DELETE FROM accounts WHERE id = 3");
        assertThat(await(client.start("INSERT INTO cards VALUES (4, 3, 0)"))).isEqualTo("23503");
    }

    @Test
    void anInsertThatItsSnapshotMadeRunAgainSkipsNoSequenceValue() {
        other.run("CREATE TABLE cards (id serial PRIMARY KEY, account int REFERENCES accounts)");
        Connection writer = new Connection(leader);
        client.run("SET statement_forwarding = off");
        client.run("BEGIN");
        client.run("INSERT INTO cards (account) VALUES (1)");
        writer.run("INSERT INTO accounts VALUES (4, 0)");

        assertThat(client.run("INSERT INTO cards (account) VALUES (4), (4) RETURNING id"))
                .isEqualTo("2 3");
    }

    /// The gateway evaluates the keys before the statement runs.
    @Test
    void aKeyThatCannotBePredictedIsNoError() {
        other.run("CREATE TYPE mood AS ENUM ('low', 'high')");
        other.run(
                "CREATE TABLE moods (mood mood, day date, tags int[], note text, PRIMARY KEY (mood, day))");
        other.run("CREATE UNIQUE INDEX ON moods (lower(note))");
        other.run("CREATE UNIQUE INDEX ON moods (note) INCLUDE (day)");
        other.run("CREATE INDEX ON moods USING gin (tags)");
        other.run("CREATE INDEX ON moods (day, note) WITH (hash_buckets = 4)");
        other.run(
                "CREATE FUNCTION days(label text, number bigint, wanted mood, since date) RETURNS bigint LANGUAGE plpgsql AS "
                        + "'BEGIN RETURN (SELECT count(*) FROM moods WHERE mood = wanted AND day >= since::timestamp); END'");
        client.run("INSERT INTO moods VALUES ('low', '2000-01-01', '{1}', 'A')");
        client.run("SET enable_seqscan = off");
        for (String first :
                List.of(
                        "'low', 0",
                        "'low', 0",
                        "'low', 0",
                        "'low', 0",
                        "'other', 9223372036854775806")) {
            assertThat(client.run("SELECT days(" + first + ", 'low', '2000-01-01')"))
                    .isEqualTo("1");
        }
        for (String condition :
                List.of(
                        "tags @> '{1}'",
                        "lower(note) = 'a'",
                        "day = '2000-01-01'",
                        "day = ANY ('{2000-01-01,NULL}') AND note LIKE 'A%'",
                        "(day, note) > ('2000-01-01', '')",
                        "mood = 'low' OR (note IS NULL AND day = current_setting('app.day', true)::date)")) {
            assertThat(client.run("SELECT note FROM moods WHERE " + condition))
                    .as(condition)
                    .isEqualTo("A");
        }
        assertThat(
                        client.run(
                                "SELECT (SELECT note FROM moods WHERE day = current_setting('app.day')::date) FROM moods WHERE note = 'B'"))
                .isEmpty();
    }

    @Test
    void aQueryBehindALockInAPipelineSeesWhatTheHolderCommitted() {
        other.run("ALTER TABLE accounts TRANSFER LEADER TO " + third.value());
        client.run("SELECT * FROM accounts, events");
        Connection holder = new Connection(leader);
        holder.run("BEGIN");
        holder.run("SELECT FROM accounts WHERE id = 1 FOR UPDATE");
        holder.run("UPDATE accounts SET balance = 7 WHERE id = 2");
        long before = forwarded();
        String sum = "SELECT sum(balance) FROM accounts";
        Promise<String> result =
                client.start(sum, "SELECT FROM accounts WHERE id = 1 FOR UPDATE", sum);
        world.runFor(Duration.ofMillis(10));
        holder.run("COMMIT");

        assertThat(await(result)).isEqualTo("7");
        assertThat(forwarded()).isEqualTo(before + 3);
    }

    // Leaves.

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "SERIALIZABLE"})
    void aTransactionSurvivesTheNodeThatRanItsStatements(String level) {
        client.run("BEGIN ISOLATION LEVEL " + level);
        client.runForwarded("UPDATE accounts SET balance = balance + 1 WHERE id = 1");
        // A plain INSERT of one row would stay on the gateway.
        String row =
                client.runForwarded(
                        INSERT.replace("RETURNING", "ON CONFLICT DO NOTHING RETURNING"));
        Promise<String> result =
                client.start("UPDATE accounts SET balance = balance + 10 WHERE id <= 2");
        world.runFor(ONE_WAY.multipliedBy(3).dividedBy(2));
        world.machine(leader).kill();

        assertThat(await(result)).isEmpty();
        client.run("COMMIT");
        assertThat(other.run("SELECT balance FROM accounts ORDER BY id")).isEqualTo("11 10 0");
        assertInsertedOnce(row);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallOutwaitsALockAndThenSeesTheNewRow(boolean isInBlock) {
        other.run("BEGIN");
        other.run("UPDATE accounts SET balance = 10 WHERE id = 2");
        client.run(isInBlock ? "BEGIN" : "ROLLBACK");
        Promise<String> result = client.start(CALLED);
        world.runFor(Duration.ofMillis(200));
        assertThat(counter("quorate_sql_forward_returned_total")).isZero();
        other.run("COMMIT");

        String row = await(result);
        client.run("COMMIT");

        assertThat(other.run("SELECT balance FROM accounts ORDER BY id")).isEqualTo("-1 11 0");
        assertInsertedOnce(row);
    }

    @Test
    void aForwardedCallSeesWhatIsCommittedWhileItRuns() {
        other.run("BEGIN");
        other.run("UPDATE accounts SET balance = 10 WHERE id <= 2");
        long before = forwarded();
        Promise<String> result = client.start(CALLED);
        world.runFor(Duration.ofMillis(10));
        other.run("COMMIT");

        assertInsertedOnce(await(result));
        assertThat(forwarded()).isEqualTo(before + 1);
        assertThat(other.run("SELECT balance FROM accounts ORDER BY id")).isEqualTo("9 11 0");
    }

    @Test
    void aCallInATransactionSurvivesItsNode() {
        client.run("BEGIN");
        client.runForwarded(CALLED.replace("new", "old"));
        Promise<String> result = client.start(CALLED);
        world.runFor(ONE_WAY.multipliedBy(3).dividedBy(2));

        world.machine(leader).kill();

        String row = await(result);
        client.run("COMMIT");
        assertDoneOnce(CALLED, row);
    }

    @Test
    void aLeafThatMissesAWriteIsDiscarded() {
        client.run("BEGIN");
        client.run("UPDATE accounts SET balance = 5 WHERE id = 1");
        client.run("INSERT INTO accounts SELECT i, 1 FROM generate_series(101, 700) i");
        client.runForwarded("UPDATE accounts SET balance = balance + 1 WHERE id >= 700");

        long returned = counter("quorate_sql_forward_returned_total");
        assertThat(
                        client.run(
                                "UPDATE accounts SET balance = balance + 2 WHERE id <= 1 RETURNING balance"))
                .isEqualTo("7");
        assertThat(client.run("SELECT sum(balance) FROM accounts")).isEqualTo("608");
        assertThat(counter("quorate_sql_forward_returned_total")).isEqualTo(returned + 2);
        assertThat(other.tryLock(1)).isEqualTo("55P03");
        client.run("COMMIT");
        assertThat(other.run("SELECT sum(balance) FROM accounts")).isEqualTo("608");
    }

    @Test
    void aLateRequestLeavesTheLocksOfItsTransaction() {
        client.run("BEGIN");
        client.runForwarded("UPDATE accounts SET balance = 1 WHERE id = 1");
        await(startLate("UPDATE accounts SET balance = balance + 1 WHERE id = 2"));
        world.runFor(LATE);

        assertThat(other.tryLock(2)).isEqualTo("55P03");
        client.run("COMMIT");
        assertThat(other.run("SELECT balance FROM accounts ORDER BY id")).isEqualTo("1 1 0");
    }

    @Test
    void anAbandonedLeafLeavesTheLocksThatItsRootHasTakenSince() {
        Transaction root = beginWithLock();
        LeafTransactions.Leaf leaf = leafOf(root);
        assertThat(lock(leader, leaf.transaction(), SECOND)).isEmpty();
        assertThat(lock(gateway, root, SECOND)).isEmpty();

        world.run(cluster.node(leader).env(), leaf::abandon);
        assertThat(lock(third, cluster.node(third).transactions().begin(LOCKING), SECOND))
                .isEqualTo("55P03");
    }

    @Test
    void anAbandonedLeafReleasesTheLocksOfAStartThatItDrew() {
        LeafTransactions.Leaf leaf = leafOf(cluster.node(gateway).transactions().begin(LOCKING));
        assertThat(lock(leader, leaf.transaction(), SECOND)).isEmpty();

        world.run(cluster.node(leader).env(), leaf::abandon);
        assertThat(lock(third, cluster.node(third).transactions().begin(LOCKING), SECOND))
                .isEmpty();
    }

    @Test
    void aLeafOfACommittedTransactionFailsWithoutAnInternalError() {
        Transaction root = beginWithLock();
        LeafTransactions.Leaf leaf = leafOf(root);
        world.run(
                cluster.node(gateway).env(),
                () -> {
                    root.statement().put(SECOND, FIRST);
                    root.commit(Timestamp.MAX);
                });

        assertThat(lock(leader, leaf.transaction(), SECOND)).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCancelledStatementLeavesNoLock(boolean isFirst) {
        String pid = client.run("SELECT pg_backend_pid()");
        Connection canceller = new Connection(gateway);
        Connection holder = new Connection(leader);
        holder.run("BEGIN");
        holder.run("UPDATE accounts SET balance = 1 WHERE id = 3");
        client.run("BEGIN");
        if (!isFirst) {
            client.runForwarded(INSERT);
            client.run("SAVEPOINT s");
        }
        Promise<String> result =
                client.start(
                        "UPDATE accounts SET balance = 1 WHERE id = 1",
                        "UPDATE accounts SET balance = 1 WHERE id = 3");
        world.runFor(Duration.ofMillis(10));
        assertThat(other.tryLock(1)).isEqualTo("55P03");
        canceller.run("SELECT pg_cancel_backend(" + pid + ")");

        world.runFor(Duration.ofMillis(100));
        assertThat(result.peek()).isEqualTo("57014");
        assertThat(other.tryLock(1)).isEqualTo("1");
    }

    @Test
    void aLeafWhoseReplyComesAfterItsTimeoutIsDiscarded() {
        beginWithTimeout();
        world.network().quality(leader, gateway, latency(Duration.ofMillis(300)));
        Promise<String> result = client.start(RANGE_UPDATE);
        world.runFor(Duration.ofMillis(10));
        world.network().heal();

        assertThat(await(result)).isEqualTo("57014");
        assertThat(other.tryLock(1)).isEqualTo("1");
    }

    @Test
    void aNodeThatAnswersNoCancelIsNotSentTheNextStatement() {
        beginWithTimeout();
        world.network().quality(gateway, leader, latency(LATE));
        Promise<String> result = client.start(RANGE_UPDATE);
        assertThat(await(result)).isEqualTo("57014");
        world.network().heal();
        long before = forwarded();
        client.run("ROLLBACK TO s");
        client.run(RANGE_UPDATE);

        assertThat(forwarded()).isEqualTo(before);
    }

    /// Begins a transaction that has a start, a savepoint `s` and a `statement_timeout` of 200 ms.
    private void beginWithTimeout() {
        client.run("BEGIN");
        client.runForwarded(INSERT);
        client.runForwarded(RANGE_UPDATE.replace("< 2", "< 1"));
        client.run("SET statement_timeout = 200");
        client.run("SAVEPOINT s");
    }

    // Siblings.

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void siblingsCountOnceWhenTheirRowsGetAnotherLeader(boolean isKilled) {
        other.run("INSERT INTO accounts SELECT i, 0 FROM generate_series(4, 12) i");
        other.run("ALTER TABLE accounts SPLIT AT (5), (9)");
        other.run("ALTER TABLE accounts TRANSFER LEADER OF (9) TO " + gateway.value());
        other.run("ALTER TABLE accounts TRANSFER LEADER OF (5) TO " + third.value());
        // The gateway learns of the splits only from its own requests.
        client.run("SET statement_forwarding = off");
        client.run("SELECT * FROM accounts");
        client.run("RESET statement_forwarding");
        // Each has a row on every node, so they run as siblings. The last two repeat rows.
        String[] updates = new String[6];
        for (int i = 0; i < updates.length; i++) {
            updates[i] =
                    "UPDATE accounts SET balance = balance + 1 WHERE id IN (%d, %d, %d) RETURNING balance"
                            .formatted(1 + i % 4, 5 + i % 4, 9 + i % 4);
        }
        client.run("BEGIN");
        // The first change of a transaction runs alone.
        await(client.start(Arrays.copyOf(updates, 2)));
        long before = forwarded();

        Promise<String> result = client.start(updates);
        // The third node takes two locks, and its replies are lost.
        LongAdder commands =
                cluster.node(third).env().metrics().counter("quorate_region_commands_total");
        long awaited = commands.sum() + 2;
        assertThat(world.runUntil(() -> commands.sum() >= awaited, CALL)).isTrue();
        world.network().cut(third, gateway);
        world.runFor(Duration.ofMillis(10));
        assertThat(other.tryLock(8)).as("the fourth runs beside the third").isEqualTo("55P03");
        if (isKilled) {
            world.machine(third).kill();
        } else {
            other.run("ALTER TABLE accounts TRANSFER LEADER OF (5) TO " + leader.value());
        }
        assertThat(result.isDone()).isFalse();
        world.network().heal();

        assertThat(await(result)).isEqualTo("3 3 3");
        assertThat(forwarded()).isGreaterThan(before);
        client.run("COMMIT");
        assertThat(new Connection(leader).run("SELECT balance FROM accounts ORDER BY id"))
                .isEqualTo("3 3 1 1 3 3 1 1 3 3 1 1");
    }

    private void assertDoneOnce(String statement, String row) {
        assertInsertedOnce(row);
        assertThat(other.run("SELECT balance FROM accounts ORDER BY id"))
                .isEqualTo(statement.equals(CALLED) ? "-1 1 0" : "0 0 0");
    }

    private void assertInsertedOnce(String row) {
        assertThat(row).endsWith("|new");
        assertThat(other.run(INSERTED)).isEqualTo(row);
        assertThat(client.run("SELECT currval('events_id_seq'), 'new'")).isEqualTo(row);
    }

    /// Starts a statement whose request takes [#LATE] to arrive.
    private Promise<String> startLate(String statement) {
        world.network().quality(gateway, leader, latency(LATE));
        Promise<String> result = client.start(statement);
        world.runFor(ONE_WAY);
        world.network().heal();
        world.runFor(CALL.minus(ONE_WAY.multipliedBy(2)));
        assertThat(result.isDone()).isFalse();
        return result;
    }

    private static LinkQuality latency(Duration oneWay) {
        return new LinkQuality(oneWay.toNanos(), oneWay.toNanos(), 0, 0, 0, 0);
    }

    private String await(Promise<String> result) {
        assertThat(world.runUntil(result::isDone, LATE.minus(CALL).minusSeconds(1))).isTrue();
        return result.peek();
    }

    private long forwarded() {
        return counter("quorate_sql_forwarded_total");
    }

    private long counter(String name) {
        return cluster.node(gateway).env().metrics().counter(name).sum();
    }

    private <T> T on(NodeId node, Supplier<T> work) {
        return world.call(cluster.node(node).env(), work);
    }

    private LeafTransactions leaves(NodeId node) {
        return cluster.node(node).transactions().leaves();
    }

    private Transaction beginWithLock() {
        Transaction root = cluster.node(gateway).transactions().begin(LOCKING);
        assertThat(lock(gateway, root, FIRST)).isEmpty();
        return root;
    }

    private LeafTransactions.Leaf leafOf(Transaction root) {
        ByteSlice seed =
                on(gateway, () -> leaves(gateway).fork(root, List.of(KeyRange.ALL), false).seed());
        return on(leader, () -> leaves(leader).beginLeaf(seed, 0));
    }

    /// The SQLSTATE; empty on success.
    private String lock(NodeId node, Transaction transaction, ByteSlice key) {
        return on(
                node,
                () -> {
                    try {
                        transaction
                                .statement()
                                .lock(List.of(key), RowLock.UPDATE, WaitPolicy.NOWAIT);
                        return "";
                    } catch (QuorateException error) {
                        return error.code().sqlState();
                    }
                });
    }

    private final class Connection {
        private final Env env;
        private final SqlConversation sql;

        Connection(NodeId node) {
            env = cluster.node(node).env();
            sql = on(node, () -> engines.converse(cluster.node(node)));
        }

        /// Columns joined by `|`, rows by a space.
        String run(String statement) {
            return world.call(env, () -> text(sql.execute(statement)));
        }

        String runForwarded(String statement) {
            long before = forwarded();
            String rows = run(statement);
            assertThat(forwarded()).as("%s is forwarded", statement).isEqualTo(before + 1);
            return rows;
        }

        /// The rows of the last statement of a pipeline, or the SQLSTATE of its error.
        Promise<String> start(String... statements) {
            Promise<String> result = new Promise<>();
            env.tasks().start("client", () -> result.complete(outcomeOf(statements)));
            return result;
        }

        String tryLock(int id) {
            return await(start("SELECT id FROM accounts WHERE id = " + id + " FOR UPDATE NOWAIT"));
        }

        private String outcomeOf(String... statements) {
            try {
                return text(sql.pipeline(List.of(statements)).getLast());
            } catch (QuorateException error) {
                return error.code().sqlState();
            }
        }

        private static String text(List<Object[]> rows) {
            return rows.stream()
                    .map(row ->
                            Arrays.stream(row)
                                    .map(String::valueOf)
                                    .collect(Collectors.joining("|")))
                    .collect(Collectors.joining(" "));
        }
    }
}
