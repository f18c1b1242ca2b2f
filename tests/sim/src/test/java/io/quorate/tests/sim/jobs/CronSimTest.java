package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.schema.Gateways;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A job is due every second while nodes are killed, paused and cut off, and their clocks jump. Its
/// command leaves a row that no key makes unique. No second may have two runs, and no run two rows.
@Scaled
class CronSimTest {
    private static final List<FaultKind> FAULTS =
            List.of(FaultKind.KILL, FaultKind.POWER_LOSS, FaultKind.PAUSE, FaultKind.PARTITION);

    /// The row names the run of its session. The sleep lets faults hit runs.
    private static final String COMMAND =
            """
            INSERT INTO tick SELECT max(runid) FROM cron.job_run_details
            WHERE job_pid = pg_backend_pid() AND status = 'running';
            COMMIT; SELECT pg_sleep(0.4)
            """;

    private static final String SUCCESSES =
            "SELECT count(*) FROM cron.job_run_details WHERE status = 'succeeded'";

    @Test
    void aJobNeverRunsTwiceForOneSecond() {
        new SeedRunner(1, 100)
                .run(seed -> {
                    try (SimWorld world = new SimWorld(seed)) {
                        new Run(world).run();
                    }
                });
    }

    private static final class Run {
        private final SimWorld world;
        private final SimRandom random;
        private final Gateways gateways;

        Run(SimWorld world) {
            this.world = world;
            random = world.random("run");
            gateways = new Gateways(world);
        }

        void run() {
            query("CREATE EXTENSION IF NOT EXISTS pg_cron");
            query("CREATE TABLE IF NOT EXISTS tick (runid int8)");
            query("SELECT cron.schedule('tick', '1 second', $$" + COMMAND + "$$)");
            FaultPlan plan =
                    new FaultPlan(
                            FAULTS,
                            Duration.ofSeconds(Tier.size(20, 60)),
                            Duration.ofSeconds(4),
                            Duration.ofSeconds(4));
            Faults faults = new Faults(world, Cluster.NODES, plan);
            faults.start();
            while (!world.runUntil(faults::over, Duration.ofSeconds(3))) {
                // Small steps make seconds come again, and do not stop the job for long.
                world.machine(Cluster.NODES.get(random.nextInt(Cluster.NODES.size())))
                        .clock()
                        .jumpMillis(random.between(-3_000, 3_000));
            }
            awaitMoreRuns();
            query("SELECT cron.alter_job(jobid, active => false) FROM cron.job");
            await(
                    "SELECT count(*) = 0 FROM cron.job_run_details WHERE status IN ('starting', 'running')");
            HaltJudge.judge(world, plan);

            assertThat(
                            query(
                                    "SELECT array_agg(runid)::text FROM cron.job_run_details GROUP BY date_trunc('second', start_time) HAVING count(*) > 1"))
                    .as("runs for one second")
                    .isEmpty();
            assertThat(
                            query(
                                    "SELECT runid FROM tick WHERE runid IS NOT NULL GROUP BY 1 HAVING count(*) > 1"))
                    .as("runs that took effect twice")
                    .isEmpty();
            assertThat(
                            query(
                                    """
                                    SELECT (SELECT count(*) FROM tick) BETWEEN count(*) FILTER (WHERE status = 'succeeded') AND count(*)
                                    FROM cron.job_run_details
                                    """))
                    .as("each success has left a row, and each row comes from a recorded run")
                    .isEqualTo("true");
        }

        private void awaitMoreRuns() {
            await("SELECT (" + SUCCESSES + ") >= 3 + " + query(SUCCESSES));
        }

        private void await(String condition) {
            for (int seconds = 0; !query(condition).equals("true"); seconds += 2) {
                assertThat(seconds).as(condition).isLessThan(120);
                world.runFor(Duration.ofSeconds(2));
            }
        }

        private String query(String statement) {
            return world.call(
                    world.env(),
                    () ->
                            gateways.retry(
                                    random, (_, sql) -> Scenario.text(sql.execute(statement))));
        }
    }
}
