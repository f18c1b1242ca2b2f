package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Table locks and advisory locks when the holder's node or the host fails.
class LockFaultsTest {
    private static final String REQUESTS = "quorate_sql_lock_requests_total";

    private final SimulatedDatabase database = new SimulatedDatabase(1);
    private final NodeId host = database.host();
    private final NodeId first = database.others(host).getFirst();
    private final NodeId second = database.others(host).getLast();
    private final Session holder = database.connect(first);
    private final Session other = database.connect(second);

    LockFaultsTest() {
        holder.run("CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE u (id int PRIMARY KEY)");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void ordinaryStatementsAskTheHostOnlyForAConflictingLock() {
        holder.run("BEGIN; LOCK u; LOCK t IN SHARE MODE");
        database.world.runFor(Duration.ofSeconds(1));
        long before = database.metric(second, REQUESTS);
        other.run("BEGIN; LOCK t IN ACCESS SHARE MODE; SELECT * FROM t FOR SHARE; COMMIT");
        holder.run("ROLLBACK; BEGIN; LOCK u");
        database.world.runFor(Duration.ofSeconds(1));
        other.run("INSERT INTO t VALUES (1); BEGIN; UPDATE t SET id = 2; SELECT * FROM t; COMMIT");
        assertThat(database.metric(second, REQUESTS)).isEqualTo(before);
        assertThat(other.ask("SET lock_timeout = 10; SELECT * FROM u")).isEqualTo("ERROR 55P03");
        assertThat(database.metric(second, REQUESTS)).isEqualTo(before + 1);
    }

    @Test
    void aContendedLockIsHandedOnWithoutWaitingForARenewal() {
        List<Session> sessions = IntStream.range(0, 9).mapToObj(database::connect).toList();
        String turns = "SELECT pg_advisory_lock(1); SELECT pg_advisory_unlock(1); ".repeat(20);
        long start = database.world.nowNanos();
        sessions.forEach(session -> session.send(turns + "SELECT 1"));
        assertThat(sessions).map(Session::answer).containsOnly("1");
        Duration taken = Duration.ofNanos(database.world.nowNanos() - start);
        assertThat(taken)
                .as("180 turns, against one renewal period")
                .isLessThan(Duration.ofMillis(500));
    }

    @Test
    void advisoryLocksBelongToTheirDatabase() {
        holder.run("CREATE DATABASE elsewhere; SELECT pg_advisory_lock(1)");
        assertThat(database.connect(second, "elsewhere").ask("SELECT pg_try_advisory_lock(1)"))
                .isEqualTo("t");
        assertThat(other.ask("SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
    }

    @Test
    void locksAndWaitersOutliveTheHost() {
        Session reader = database.connect(second);
        holder.run("SELECT pg_advisory_lock(1); BEGIN; LOCK t; INSERT INTO t VALUES (1)");
        other.send("SELECT pg_advisory_lock(1)");
        reader.send("SELECT count(*) FROM t");
        assertThat(other.endsWithin(Duration.ofSeconds(1))).isFalse();
        database.machine(host).kill();
        assertThat(other.endsWithin(Duration.ofSeconds(15))).isFalse();
        assertThat(reader.isDone()).isFalse();
        assertThat(holder.ask("COMMIT; SELECT pg_advisory_unlock(1)")).isEqualTo("t");
        assertThat(reader.answer()).isEqualTo("1");
        assertThat(other.answer()).isEmpty();
        assertThat(holder.client.isDisconnected).isFalse();
    }

    @Test
    void aNewHostLearnsOfLocksThatNodesGrantedThemselves() {
        holder.run("BEGIN; LOCK t IN ROW EXCLUSIVE MODE");
        database.machine(host).kill();
        assertThat(other.ask("BEGIN; LOCK t IN SHARE MODE NOWAIT")).isEqualTo("ERROR 55P03");
    }

    @Test
    void theLocksOfADeadNodeAreReleasedWithItsLeases() {
        Session advisory = database.connect(second);
        holder.run("SELECT pg_advisory_lock(1); BEGIN; LOCK t");
        database.machine(first).kill();
        other.send("BEGIN; LOCK t");
        advisory.send("SELECT pg_advisory_lock(1)");
        assertThat(other.endsWithin(Duration.ofSeconds(4))).isTrue();
        assertThat(advisory.endsWithin(Duration.ofSeconds(6))).isTrue();
        assertThat(other.answer() + advisory.answer()).isEmpty();
    }

    @Test
    void theLeaseOfADeadHostRunsOutWhileNobodyUsesAdvisoryLocks() {
        database.connect(host).run("SELECT pg_advisory_lock(1)");
        database.machine(host).kill();
        database.world.runFor(Duration.ofSeconds(30));
        other.send("SELECT pg_advisory_lock(2)");
        assertThat(other.endsWithin(Duration.ofSeconds(2))).isTrue();
        assertThat(other.answer()).isEmpty();
    }

    @Test
    void aRestartedNodeDoesNotInheritItsLocks() {
        holder.run("SELECT pg_advisory_lock(1); BEGIN; LOCK t");
        database.machine(first).kill();
        database.machine(first).restart();
        database.awaitOpen();
        database.connect(first).run("SELECT * FROM t; SELECT pg_advisory_lock(1)");
        assertThat(other.ask("SELECT pg_try_advisory_lock(1)")).isEqualTo("f");
    }

    @Test
    void anIsolatedHolderLosesItsSessionBeforeAnotherGetsItsLock() {
        holder.run("SELECT pg_advisory_lock(1)");
        database.isolate(first);
        other.send("SELECT pg_advisory_lock(1)");
        assertThat(
                        database.world.runUntil(
                                () -> holder.client.isDisconnected, Duration.ofSeconds(8)))
                .isTrue();
        assertThat(other.isDone()).isFalse();
        assertThat(other.answer()).isEmpty();
        database.world.network().heal();
        assertThat(holder.ask("INSERT INTO t VALUES (1)")).isEqualTo("ERROR 57P01");
    }

    @Test
    void aFrozenWriterCannotCommitAfterAnotherLockedItsTable() {
        holder.run("SET transaction_mode = optimistic; BEGIN; INSERT INTO t VALUES (1)");
        database.machine(first).pause();
        assertThat(other.ask("BEGIN; LOCK t IN SHARE MODE; SELECT count(*) FROM t")).isEqualTo("0");
        database.machine(first).resume();
        assertThat(holder.ask("COMMIT")).isEqualTo("ERROR 40001");
        assertThat(other.ask("SELECT count(*) FROM t")).isEqualTo("0");
        holder.send("INSERT INTO t VALUES (2)");
        assertThat(holder.endsWithin(Duration.ofSeconds(2))).as("it knows of the lock").isFalse();
        other.run("COMMIT");
        assertThat(holder.answer()).isEmpty();
    }

    @Test
    void aRevocationOutlivesTheHostThatMadeIt() {
        holder.run("BEGIN; LOCK t");
        database.machine(first).pause();
        other.run("BEGIN; LOCK t; COMMIT");
        database.machine(host).kill();
        database.machine(first).resume();
        assertThat(holder.ask("COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aPauseLosesNoTableLockThatNobodyWanted() {
        holder.run("BEGIN; LOCK t");
        Cluster.NODES.forEach(node -> database.machine(node).pause());
        database.world.runFor(Duration.ofSeconds(5));
        database.machine(host).resume();
        database.machine(second).resume();
        database.world.runFor(Duration.ofSeconds(5));
        database.machine(first).resume();
        holder.run("INSERT INTO t VALUES (1); COMMIT");
    }
}
