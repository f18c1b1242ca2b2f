package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.locks.SimulatedDatabase.Session;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The release of the row locks that only an earlier run of a statement took.
class LeftoverLocksTest {
    private static final int REGIONS = 24;

    @Test
    void aReleaseThatTakesSecondsReachesEveryRegion() {
        try (SimulatedDatabase database = new SimulatedDatabase(1)) {
            NodeId leader = database.host();
            NodeId far = database.others(leader).getFirst();
            Session near = database.connect(leader);
            Session distant = database.connect(far);
            near.run("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0)");
            near.run("INSERT INTO t SELECT generate_series(0, %d)".formatted(REGIONS));
            near.run(
                    IntStream.rangeClosed(2, REGIONS)
                            .mapToObj(id -> "(" + id + ")")
                            .collect(Collectors.joining(", ", "ALTER TABLE t SPLIT AT ", "")));
            database.others(far)
                    .forEach(node ->
                            database.world.network().delay(far, node, Duration.ofMillis(60)));
            distant.run("SET statement_forwarding = off; BEGIN; UPDATE t SET n = 2 WHERE id = 0");
            near.run("BEGIN; UPDATE t SET n = 1 WHERE id = 1");
            distant.send(
                    "UPDATE t SET n = 2 WHERE id > 0 AND (SELECT n FROM t WHERE id = 1) = 0 RETURNING id");
            assertThat(distant.endsWithin(Duration.ofSeconds(2))).isFalse();
            near.run("COMMIT");

            assertThat(distant.answer()).isEmpty();
            assertThat(near.ask("SELECT count(*) FROM (SELECT FROM t FOR UPDATE SKIP LOCKED) s"))
                    .isEqualTo(String.valueOf(REGIONS));
        }
    }
}
