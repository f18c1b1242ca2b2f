package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import io.quorate.tests.sim.Cluster;
import org.junit.jupiter.api.Test;

class SilentNodesTest {
    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final String LOCK =
            "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_xact_lock(1)";
    private static final String LOCKS = "SELECT count(*) FROM pg_locks";

    @Test
    void silentNodesCostTheListOfSessionsOneTimeout() {
        try (Clients clients = new Clients(1)) {
            clients.alone(sql -> {
                sql.run(LOCK);
                cutOff(clients, 0);
                long beganNanos = sql.env.clock().nanos();
                assertThat(sql.number("SELECT count(*) FROM pg_stat_activity")).isPositive();
                clients.world.network().heal();
                assertThat(sql.env.clock().nanos() - beganNanos)
                        .isBetween(TIMEOUT_NANOS, TIMEOUT_NANOS * 11 / 10);
            });
        }
    }

    @Test
    void locksAreNotListedWithoutNodesThatMayHoldSome() {
        try (Clients clients = new Clients(1)) {
            clients.alone(sql -> {
                sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
                cutOff(clients, 0);
                assertThatThrownBy(() -> sql.number(LOCKS))
                        .isInstanceOf(QuorateException.class)
                        .hasMessage("cannot list the locks, because node 2 does not answer");
                clients.world.network().heal();
            });
        }
    }

    @Test
    void locksAreListedOnceASilentNodeHasLostItsOwn() {
        try (Clients clients = new Clients(1)) {
            clients.alone(sql -> {
                sql.run(LOCK);
                cutOff(clients, 2);
                assertThat(sql.number(LOCKS + " WHERE locktype = 'advisory'")).isOne();
                long beganNanos = sql.env.clock().nanos();
                assertThat(sql.number(LOCKS + " WHERE locktype = 'advisory'")).isOne();
                clients.world.network().heal();
                assertThat(sql.env.clock().nanos() - beganNanos)
                        .isLessThan(TIMEOUT_NANOS * 11 / 10);
            });
        }
    }

    private static void cutOff(Clients clients, int index) {
        var alone = Cluster.NODES.subList(index, index + 1);
        var others = Cluster.NODES.stream().filter(node -> !alone.contains(node)).toList();
        clients.world.network().partition(alone, others);
    }
}
