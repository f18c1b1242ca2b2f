package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Jobs that no client holds.
final class JobSchedulerTest {
    private final JobCluster cluster = new JobCluster(VersionRange.SUPPORTED);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void anotherNodeContinuesTheWork() {
        List<Integer> steps = schedule(10);
        cluster.await(() -> steps.size() == 4);
        assertThat(steps).containsOnly(steps.getFirst());
        int lost = steps.getFirst();
        cluster.scenario.machine(lost).kill();
        cluster.pass(30);
        assertThat(steps).hasSize(10);
        assertThat(steps.subList(4, 10)).containsOnly(steps.getLast()).doesNotContain(lost);
    }

    @Test
    void aPausedNodeGivesUpAfterATakeover() {
        List<Integer> steps = schedule(10);
        cluster.await(() -> steps.size() == 2);
        cluster.scenario.machine(steps.getFirst()).pause();
        cluster.await(() -> steps.size() == 4);
        cluster.scenario.machine(steps.getFirst()).resume();
        cluster.pass(20);
        assertThat(steps).hasSize(10);
        assertThat(
                        cluster.scenario
                                .connect(1)
                                .query("SELECT status FROM quorate_internal.jobs ORDER BY 1"))
                .isEqualTo("failed succeeded");
    }

    @Test
    void aCancelledJobPausesOnAllNodes() {
        List<Integer> steps = schedule(100);
        Connection client = cluster.scenario.connect(2);
        cluster.await(() -> steps.size() == 2);
        client.run("CANCEL JOB " + client.query("SELECT id FROM quorate_internal.jobs"));
        cluster.pass(18);
        assertThat(steps).hasSize(2);
        cluster.await(() -> steps.size() > 2);
    }

    /// Schedules one job of so many steps on all nodes. The result gets the node of each step.
    private List<Integer> schedule(int count) {
        List<Integer> steps = new ArrayList<>();
        for (int node : List.of(1, 2, 3)) {
            Function<Job, Boolean> body =
                    job -> {
                        while (steps.size() < count) {
                            Cancellation.sleep(cluster.env(node), 1_000_000_000L);
                            Cancellation.check();
                            steps.add(node);
                        }
                        return true;
                    };
            Runnable work =
                    () -> {
                        if (steps.size() < count) {
                            cluster.jobs(node).run(JobCluster.SPEC, body);
                        }
                    };
            cluster.jobs(node)
                    .schedule(
                            new JobSource() {
                                @Override
                                public List<Due> due() {
                                    return List.of(new Due("steps", work));
                                }

                                @Override
                                public Duration pauseAfterCancel() {
                                    return Duration.ofSeconds(20);
                                }
                            });
        }
        return steps;
    }
}
