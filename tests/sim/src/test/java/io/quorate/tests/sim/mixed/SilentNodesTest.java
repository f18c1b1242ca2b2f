package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.Cluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SilentNodesTest {
    private static final long TIMEOUT_NANOS = 1_000_000_000L;

    @ParameterizedTest
    @ValueSource(strings = {"pg_stat_activity", "pg_locks"})
    void silentNodesCostAViewOneTimeout(String view) {
        try (Clients clients = new Clients(1)) {
            clients.alone(sql -> {
                sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_xact_lock(1)");
                clients.world
                        .network()
                        .partition(Cluster.NODES.subList(0, 1), Cluster.NODES.subList(1, 3));
                long beganNanos = sql.env.clock().nanos();
                assertThat(sql.number("SELECT count(*) FROM " + view)).isPositive();
                clients.world.network().heal();
                assertThat(sql.env.clock().nanos() - beganNanos)
                        .isBetween(TIMEOUT_NANOS, TIMEOUT_NANOS * 11 / 10);
            });
        }
    }
}
