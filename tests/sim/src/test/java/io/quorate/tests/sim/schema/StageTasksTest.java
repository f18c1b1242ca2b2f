package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// How many tasks a query in stages has.
final class StageTasksTest {
    @Test
    void twoTasksReadALargeTableOfOneRegion() {
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection connection = scenario.connect(1);
            connection.run("CREATE TABLE large (id int PRIMARY KEY, up int)");
            connection.run("CREATE TABLE small (id int PRIMARY KEY, n int)");
            connection.run("INSERT INTO large SELECT i, i % 5 FROM generate_series(1, 200) i");
            connection.run("INSERT INTO small SELECT i, i FROM generate_series(0, 4) i");
            connection.run("ANALYZE");
            connection.run("SET distributed_queries = on");
            assertThat(connection.query("SELECT sum(large.id + n) FROM large JOIN small ON up = n"))
                    .contains("20500");
            // The others read the small table and add the sums.
            assertThat(scenario.metric(1, "quorate_sql_stage_tasks_total")).isEqualTo(4);

            // Tasks write their output to files. Where they may not, the gateway does the work.
            for (String limit : List.of("1MB", "0")) {
                connection.run("SET temp_file_limit = '" + limit + "'");
                assertThat(
                                connection.query(
                                        "SELECT sum(large.id + n) FROM large JOIN small ON up = n"))
                        .contains("20500");
                assertThat(scenario.metric(1, "quorate_sql_stage_failures_total"))
                        .isEqualTo(limit.equals("0") ? 1 : 0);
            }
        }
    }
}
