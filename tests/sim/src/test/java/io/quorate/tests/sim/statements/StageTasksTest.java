package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.schema.Scenario;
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

    @Test
    void aFunctionStaysOnTheGatewayUntilItsClusterVersionIsActive() {
        String filter = "EXPLAIN ANALYZE SELECT count(*) FROM t WHERE %s(id::text) <> 0";
        String join =
                "SELECT count(*) FROM t a JOIN t b ON a.up = b.up AND %s((a.id + b.id)::text) <> 0";
        try (Scenario scenario = new Scenario()) {
            scenario.startAs(new VersionRange(2, 2));
            Scenario.Connection connection = scenario.connect(1);
            connection.run(
                    "CREATE TABLE t AS SELECT i AS id, i AS up FROM generate_series(1, 200) i");
            connection.run("ANALYZE");
            assertThat(connection.query(filter.formatted("length"))).contains("Requests");
            assertThat(connection.query(filter.formatted("hashtext"))).doesNotContain("Requests");
            connection.run("SET distributed_queries = on");
            assertThat(connection.query(join.formatted("hashtext"))).contains("200");
            assertThat(scenario.metric(1, "quorate_sql_stage_attempts_total")).isZero();
            assertThat(connection.query(join.formatted("length"))).contains("200");
            assertThat(scenario.metric(1, "quorate_sql_stage_attempts_total")).isPositive();

            scenario.upgrade();
            connection = scenario.connect(2);
            assertThat(connection.query(filter.formatted("hashtext"))).contains("Requests");
            connection.run("SET distributed_queries = on");
            assertThat(connection.query(join.formatted("hashtext"))).contains("200");
            assertThat(scenario.metric(2, "quorate_sql_stage_attempts_total")).isPositive();
        }
    }
}
