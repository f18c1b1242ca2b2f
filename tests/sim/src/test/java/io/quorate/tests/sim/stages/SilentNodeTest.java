package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Queries in stages follow the heartbeats in their choice of nodes.
final class SilentNodeTest {
    private static final String JOIN =
            "SELECT count(*) FROM (SELECT a.up FROM t a JOIN t b ON a.up = b.up GROUP BY 1) g";
    private static final String OUTPUTS = "quorate_sql_stage_outputs_total";

    @Test
    void aPausedNodeGetsNoTasksUntilItAnswersAgain() {
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection connection = scenario.connect(1);
            connection.run("CREATE TABLE t AS SELECT i AS up FROM generate_series(1, 200) i");
            connection.run("ANALYZE");
            connection.run("SET distributed_queries = on");

            scenario.machine(3).pause();
            scenario.world.runFor(Duration.ofSeconds(15));
            assertThat(connection.query(JOIN)).isEqualTo("200");
            assertThat(scenario.metric(1, "quorate_sql_stage_attempts_total"))
                    .isPositive()
                    .isEqualTo(scenario.metric(1, "quorate_sql_stage_tasks_total"));

            scenario.machine(3).resume();
            scenario.world.runFor(Duration.ofSeconds(5));
            assertThat(scenario.metric(3, OUTPUTS)).isZero();
            assertThat(connection.query(JOIN)).isEqualTo("200");
            assertThat(scenario.metric(3, OUTPUTS)).isPositive();
        }
    }
}
