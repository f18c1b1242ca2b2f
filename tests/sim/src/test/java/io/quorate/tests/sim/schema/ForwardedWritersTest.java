package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A gateway pins a table for a forwarded statement as its plan has it, and leaves it to the delegate to notice a newer
/// version.
final class ForwardedWritersTest {
    @Test
    void aWriterThatAnIndexBuildDidNotWaitForStillCommits() {
        try (Scenario scenario = new Scenario()) {
            Connection admin = scenario.connect(1);
            Connection writer = scenario.connect(2);
            Connection holder = scenario.connect(3);
            admin.run("CREATE TABLE t (id serial PRIMARY KEY, v int)");
            scenario.moveLeaderTo(1);
            List<String> inserts =
                    List.of("INSERT INTO t (v) VALUES (1)", "INSERT INTO t (v) VALUES (2)");
            for (int run = 0; scenario.metric(2, "quorate_sql_forwarded_total") == 0; run++) {
                assertThat(run).as("pipelines on the gateway").isLessThan(20);
                writer.pipeline(inserts);
            }
            holder.run("BEGIN; INSERT INTO t (v) VALUES (3)");

            // The build begins after the writer has planned, and before it has its lock.
            List<Promise<String>> build = new ArrayList<>();
            writer.run("BEGIN");
            writer.delayLookAhead(
                    () -> build.add(admin.start("CREATE INDEX CONCURRENTLY ON t (v)")),
                    Duration.ofMillis(200));
            writer.pipeline(inserts);
            assertThat(build).hasSize(1);
            holder.run("COMMIT");
            scenario.world.runFor(Duration.ofSeconds(1));

            writer.run("COMMIT");
            assertThat(scenario.promptly(build.getFirst())).isEmpty();
            assertThat(admin.query("ADMIN CHECK TABLE t")).isEmpty();
        }
    }

    @Test
    void duringAnUpgradeStatementsAreForwardedOnlyWithinARelease() {
        try (Scenario scenario = new Scenario()) {
            scenario.startAs(new VersionRange(6, 7));
            scenario.connect(1).run("CREATE TABLE t (id serial PRIMARY KEY, v int)");
            assertThat(forwardedAfterUpgradeOf(2, scenario)).isZero();
            assertThat(forwardedAfterUpgradeOf(1, scenario)).isPositive();
            assertThat(scenario.connect(3).query("SELECT count(*) FROM t")).isEqualTo("80");
        }
    }

    /// Writes through node 2 to a table that node 1 leads.
    private static long forwardedAfterUpgradeOf(int node, Scenario scenario) {
        scenario.cluster().restartAs(new NodeId(node), VersionRange.SUPPORTED);
        Connection writer = scenario.connect(2);
        scenario.moveLeaderTo(1);
        for (int run = 0; run < 20; run++) {
            writer.pipeline(
                    List.of("INSERT INTO t (v) VALUES (1)", "INSERT INTO t (v) VALUES (2)"));
        }
        return scenario.metric(2, "quorate_sql_forwarded_total");
    }
}
