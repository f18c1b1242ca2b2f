package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A wait for a row consists of slices, between which the waiter is back on its gateway.
final class RowQueueTest {
    private final SimulatedDatabase database = new SimulatedDatabase(1);

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void theFirstWaiterKeepsItsTurnBetweenTwoSlices() {
        Session holder = database.connect(0);
        Session first = database.connect(1);
        Session second = database.connect(2);
        run(holder, "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0)");
        String append = "UPDATE t SET v = v * 10 + %d WHERE id = 1; COMMIT";
        List<Integer> overtakenAtMicros = new ArrayList<>();
        for (int micros = 0; micros < 30_000; micros += 500) {
            run(holder, "BEGIN; UPDATE t SET v = 1 WHERE id = 1");
            // Waiters queue by start timestamp, which these statements draw.
            run(first, "BEGIN; SELECT txid_current()");
            run(second, "BEGIN; SELECT txid_current()");
            first.send(append.formatted(2));
            database.world().runFor(Duration.ofMillis(10));
            second.send(append.formatted(3));
            database.world().runFor(Duration.ofMillis(5).plusNanos(micros * 1_000L));
            run(holder, "COMMIT");
            assertThat(first.answer() + second.answer()).isEmpty();
            if (!run(holder, "SELECT v FROM t").equals("123")) {
                overtakenAtMicros.add(micros);
            }
        }
        assertThat(overtakenAtMicros).isEmpty();
    }

    @Test
    void aLockOfAHotRowIsNotForwardedInVainEachTime() {
        NodeId gateway = database.others(database.host()).getFirst();
        Session holder = database.connect(database.host());
        Session waiter = database.connect(gateway);
        run(holder, "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0)");
        String lock = "SELECT v FROM t WHERE id = 1 FOR UPDATE";
        for (int turn = 0; turn < 10; turn++) {
            run(holder, "BEGIN; " + lock);
            run(waiter, "BEGIN");
            waiter.send(lock);
            assertThat(waiter.endsWithin(Duration.ofSeconds(1))).isFalse();
            run(holder, "COMMIT");
            assertThat(waiter.answer()).isEqualTo("0");
            run(waiter, "COMMIT");
            // The gateway's spare timestamps expire.
            database.world().runFor(Duration.ofMillis(200));
        }
        assertThat(database.metric(gateway, "quorate_sql_forward_returned_total")).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 13, '', 0",
        "0, 13, 'BEGIN; ', 0",
        "5000, 13, '', 0",
        "400, 13, '', 1",
        "0, 120, '', 1",
        "0, 120, 'BEGIN; ', 1"
    })
    void aForwardedStatementWaitsWhileItsQueueAdvances(
            int lockTimeoutMillis, int holdMillis, String begin, int returned) {
        NodeId gateway = database.others(database.host()).getFirst();
        Session waiter = database.connect(gateway);
        run(waiter, "CREATE TABLE t (id int PRIMARY KEY, v int)");
        run(database.connect(database.host()), "INSERT INTO t VALUES (1, 0)");
        run(waiter, "SELECT count(*) FROM t; SET lock_timeout = " + lockTimeoutMillis);
        database.decline(Shortcut.OPTIMISTIC_FIRST);
        String change = "UPDATE t SET v = v + 1 WHERE id = 1";
        int holders = 300 / holdMillis;
        for (int i = 0; i < holders; i++) {
            database.connect(database.host())
                    .send(
                            "BEGIN; %s; SELECT pg_sleep(%s); COMMIT"
                                    .formatted(change, holdMillis / 1e3));
        }
        database.world().runFor(Duration.ofMillis(10));
        String name = "quorate_sql_forward_returned_total";
        long before = database.metric(gateway, name);
        assertThat(run(waiter, begin + change + " AND v >= 0 RETURNING v"))
                .isEqualTo(String.valueOf(holders + 1));
        assertThat(database.metric(gateway, name) - before).isEqualTo(returned);
    }

    private static String run(Session session, String statements) {
        session.send(statements);
        return session.answer();
    }
}
