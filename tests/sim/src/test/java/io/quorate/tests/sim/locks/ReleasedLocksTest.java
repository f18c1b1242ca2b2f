package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A session releases a lock and goes on. The deadlock detector still has the wait for that lock,
/// because the waiter's messages are slow.
final class ReleasedLocksTest {
    private static final Duration LONG = Duration.ofSeconds(5);

    private final SimulatedDatabase database = new SimulatedDatabase(1);
    private final NodeId leader = database.host();
    private final NodeId far = database.others(leader).getFirst();
    private final Session near = database.connect(leader);
    private final Session distant = database.connect(far);

    @BeforeEach
    void createRows() {
        near.run("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0)");
        near.run("INSERT INTO t VALUES (5), (7)");
        distant.run("SET statement_forwarding = off; BEGIN; SELECT txid_current()");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void aRollbackToASavepointCausesNoDeadlock() {
        distant.run(lock(5));
        near.run("BEGIN; SAVEPOINT s; " + lock(7));
        await(distant, lock(7));

        delayDistantNode();
        await(near, "ROLLBACK TO s; " + lock(5));

        assertThat(distant.answer()).isEqualTo("7");
        distant.run("COMMIT");
        assertThat(near.answer()).isEqualTo("5");
    }

    /// After a deadlock, a node reports every wait at once.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunThatReleasesItsLeftoversCausesNoDeadlock(boolean followsDeadlock) {
        if (followsDeadlock) {
            deadlockAfterRelease();
            near.run("ROLLBACK");
            distant.run("ROLLBACK; SET statement_forwarding = off; BEGIN; SELECT txid_current()");
        }
        String lockAll = "SELECT count(*) FROM (SELECT FROM t ORDER BY id FOR UPDATE) s";
        Session first = database.connect(leader);
        Session last = database.connect(leader);
        first.run("BEGIN; UPDATE t SET n = 1 WHERE id = 5; INSERT INTO t VALUES (2)");
        last.run("BEGIN; " + lock(7));
        await(near, "BEGIN; " + lockAll);
        first.run("COMMIT");
        // The near session now has row 5, and has yet to learn of row 2.
        await(distant, lockAll);

        delayDistantNode();
        last.run("COMMIT");

        assertThat(distant.answer()).isEqualTo("3");
        distant.run("COMMIT");
        assertThat(near.answer()).isEqualTo("3");
    }

    /// A node grants KEY SHARE on a reference table by itself, and releases it without a request.
    @Test
    void aReleasedRowOfAReferenceTableCausesNoDeadlock() {
        near.run("CREATE TABLE kind (id int PRIMARY KEY) WITH (reference)");
        near.run("CREATE TABLE line (kind int REFERENCES kind); INSERT INTO kind VALUES (1)");
        for (int turn = 0; turn < 3; turn++) {
            near.run("TABLE kind");
            database.world.runFor(Duration.ofMillis(700));
        }
        distant.run(lock(5));
        near.run("BEGIN; " + lock(7) + "; SAVEPOINT s; INSERT INTO line VALUES (1)");
        await(distant, "DELETE FROM kind RETURNING id");

        delayDistantNode();
        await(near, "ROLLBACK TO s; " + lock(5));

        assertThat(distant.answer()).isEqualTo("1");
        distant.run("COMMIT");
        assertThat(near.answer()).isEqualTo("5");
    }

    /// Each reader's next transaction queues behind the change, which may then still report the
    /// reader as a holder. A false cycle would let the change pass the last reader.
    @Test
    void aReaderThatReturnsDoesNotMakeASchemaChangePassAnother() {
        List<Session> readers = Stream.generate(() -> database.connect(leader)).limit(8).toList();
        readers.forEach(reader -> reader.run("BEGIN; TABLE t"));
        near.run("BEGIN; TABLE t");
        await(distant, "TRUNCATE t; COMMIT");

        delayDistantNode(Duration.ofMillis(80));
        for (Session reader : readers) {
            reader.send("COMMIT; BEGIN; SELECT count(*) FROM t");
            database.world.runFor(Duration.ofMillis(100));
        }

        assertThat(distant.endsWithin(LONG)).isFalse();
        assertThat(near.ask("INSERT INTO t VALUES (1); COMMIT")).isEmpty();
        assertThat(distant.answer()).isEmpty();
        assertThat(readers).extracting(Session::answer).containsOnly("0");
    }

    @Test
    void aDeadlockAfterAReleaseIsFound() {
        deadlockAfterRelease();
    }

    private void deadlockAfterRelease() {
        distant.run(lock(5));
        near.run("BEGIN; SAVEPOINT s; %s; ROLLBACK TO s; %s".formatted(lock(7), lock(7)));
        distant.send(lock(7));
        near.send(lock(5));

        assertThat(near.endsWithin(LONG)).isTrue();
        assertThat(List.of(near.answer(), distant.answer())).containsExactly("ERROR 40P01", "7");
    }

    private void delayDistantNode() {
        delayDistantNode(Duration.ofMillis(150));
    }

    private void delayDistantNode(Duration eachWay) {
        database.others(far).forEach(node -> database.world.network().delay(far, node, eachWay));
    }

    private static void await(Session session, String statements) {
        session.send(statements);
        assertThat(session.endsWithin(LONG)).as(statements).isFalse();
    }

    private static String lock(int id) {
        return "SELECT id FROM t WHERE id = %d FOR UPDATE".formatted(id);
    }
}
