package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.internal.job.Checkpoint;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Jobs that no client holds, and their checkpoints.
final class JobSchedulerTest {
    private final JobCluster cluster = new JobCluster(VersionRange.SUPPORTED);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void anotherNodeContinuesFromTheCheckpoint() {
        List<Integer> steps = schedule(10);
        cluster.await(() -> steps.size() == 4);
        assertThat(steps).containsOnly(steps.getFirst());
        int lost = steps.getFirst();
        cluster.scenario.machine(lost).kill();
        cluster.pass(30);
        assertThat(steps).hasSize(10);
        assertThat(steps.subList(4, 10)).containsOnly(steps.getLast()).doesNotContain(lost);
        assertThat(cluster.run(steps.getLast(), job -> open(job).value())).isEqualTo("null");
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
        assertThat(cluster.run(1, job -> open(job).value())).isEqualTo("null");
        cluster.await(() -> steps.size() > 2);
    }

    @Test
    void anOldCoordinatorNeitherSavesNorDeletes() {
        Promise<Boolean> takenOver = new Promise<>();
        Promise<String> old =
                cluster.start(
                        1,
                        JobCluster.SPEC,
                        job -> {
                            Checkpoint<Integer> checkpoint = open(job);
                            takenOver.await();
                            checkpoint.save(1);
                            return "saved";
                        });
        cluster.pass(1);
        cluster.run(2, job -> interrupt(open(job), 2));
        takenOver.complete(true);
        assertThat(cluster.finish(old)).isEqualTo("ERROR 57P03");
        assertThat(cluster.run(3, job -> open(job).value())).isEqualTo("2");
    }

    @Test
    void rangesMergeAndThoseBeyondTheSizeLimitRemain() {
        cluster.run(
                1,
                job -> {
                    Checkpoint<Integer> checkpoint = open(job);
                    for (int i = 0; i < 20_000; i += 2) {
                        checkpoint.finish(range(i, i + 1));
                    }
                    checkpoint.finish(range(1, 6));
                    checkpoint.finish(range(2, 3));
                    return interrupt(checkpoint, 1);
                });
        List<KeyRange> remaining = new ArrayList<>();
        cluster.run(2, job -> remaining.addAll(open(job).remaining(range(0, 19_999))));
        assertThat(remaining).startsWith(range(7, 8), range(9, 10)).hasSizeBetween(1_000, 6_000);
        assertThat(remaining.getLast().end()).isEqualTo(range(0, 19_999).end());
    }

    /// Schedules one job of so many steps on all nodes. The result gets the node of each saved step.
    private List<Integer> schedule(int count) {
        List<Integer> steps = new ArrayList<>();
        for (int node : List.of(1, 2, 3)) {
            Function<Job, Boolean> body =
                    job -> {
                        Checkpoint<Integer> checkpoint = open(job);
                        for (int step = Objects.requireNonNullElse(checkpoint.value(), 0);
                                step < count;
                                step++) {
                            Cancellation.sleep(cluster.env(node), 1_000_000_000L);
                            Cancellation.check();
                            checkpoint.save(step + 1);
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

    private static Checkpoint<Integer> open(Job job) {
        return job.checkpoint("steps", Codecs.of(Integer.class));
    }

    private static Object interrupt(Checkpoint<Integer> checkpoint, int value) {
        checkpoint.save(value);
        throw new QuorateException(ErrorCode.CONNECTION_FAILURE, "interrupted");
    }

    private static KeyRange range(int from, int to) {
        return new KeyRange(
                ByteSlice.utf8("%05d".formatted(from)), ByteSlice.utf8("%05d".formatted(to)));
    }
}
