package io.quorate.tests.sim.jobs;

import static io.quorate.tests.sim.jobs.JobCluster.sleeping;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.LinkQuality;
import io.quorate.sql.internal.job.TaskType;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tasks under failures. Each node runs four of a job at once.
final class TaskQueueTest {
    private final JobCluster cluster = new JobCluster(VersionRange.SUPPORTED);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aLostNodeCostsOnlyItsRunningTasks() {
        Promise<String> job = cluster.start(1, JobCluster.SPEC, sleeping(36, 1));
        cluster.pass(1.5);
        cluster.scenario.machine(3).kill();
        assertThat(cluster.finish(job)).isEqualTo("36");
        assertThat(cluster.started).hasSize(36 + 4);
    }

    @Test
    void aTaskWhoseReplyIsTooLargeRunsOnce() {
        TaskType<Boolean, ByteSlice> large =
                new TaskType<>("large", Codecs.NOTHING, Codecs.of(ByteSlice.class));
        for (int node : List.of(1, 2, 3)) {
            cluster.jobs(node)
                    .serve(
                            large,
                            (_, _) -> {
                                cluster.started.add(node);
                                return ByteSlice.wrap(new byte[Network.PAYLOAD_BYTES_MAX]);
                            });
        }
        String result =
                cluster.run(
                        1,
                        job -> {
                            job.tasks()
                                    .submit(large, () -> new NodeId(2), () -> true, (_, _) -> {});
                            job.tasks().awaitAll();
                            return "done";
                        });
        assertThat(result).isEqualTo("ERROR 54000");
        assertThat(cluster.started).containsExactly(2);
    }

    @Test
    void aTaskIsGivenUpWhenASecondNodeDiesUnderIt() {
        cluster.scenario.world.network().resetConnectionsOfDeadProcesses();
        Promise<String> result =
                cluster.start(
                        1,
                        JobCluster.SPEC,
                        job -> {
                            job.tasks()
                                    .submit(
                                            JobCluster.SLEEP,
                                            () -> new NodeId(2 + cluster.started.size() % 2),
                                            () -> 10,
                                            (_, _) -> {});
                            job.tasks().awaitAll();
                            return "done";
                        });
        for (int node : List.of(2, 3)) {
            cluster.await(() -> cluster.started.contains(node));
            cluster.scenario.machine(node).kill();
            cluster.scenario.machine(node).restart();
        }
        assertThat(cluster.finish(result)).isEqualTo("ERROR 53000");
        assertThat(cluster.started).containsExactly(2, 3);
    }

    @Test
    void aLostCoordinatorsTasksAndResourcesAreFreed() {
        cluster.start(1, JobCluster.SPEC, sleeping(3, 1_000));
        cluster.await(() -> cluster.running.size() == 3);
        cluster.scenario.machine(1).kill();
        cluster.await(() -> !cluster.resources.contains(2) && !cluster.resources.contains(3));
        assertThat(cluster.running).doesNotContain(2, 3);
    }

    @Test
    void lostMessagesRepeatAndMoveNoTask() {
        cluster.scenario
                .world
                .network()
                .quality(new LinkQuality(50_000, 5_000_000, 0.05, 0.05, 0, 0));
        assertThat(cluster.run(1, sleeping(90, 1))).isEqualTo("90");
        assertThat(cluster.started).hasSize(90).filteredOn(node -> node == 1).hasSize(30);
        cluster.await(cluster.resources::isEmpty);
    }

    @Test
    void slowTasksHoldUpNoOtherJob() {
        Promise<String> slow = cluster.start(1, JobCluster.SPEC, sleeping(12, 40));
        cluster.await(() -> cluster.running.size() == 12);
        assertThat(cluster.scenario.promptly(cluster.start(1, JobCluster.SPEC, sleeping(12, 1))))
                .isEqualTo("12");
        assertThat(cluster.finish(slow)).isEqualTo("12");
        assertThat(cluster.started).hasSize(24);
    }

    @Test
    void aTasksErrorEndsTheJobAndItsOtherTasks() {
        cluster.jobs(2)
                .serve(
                        JobCluster.SLEEP,
                        (_, _) -> {
                            throw new QuorateException(ErrorCode.UNIQUE_VIOLATION, "twice");
                        });
        assertThat(cluster.run(1, sleeping(3, 1_000))).isEqualTo("ERROR 23505");
        cluster.await(cluster.resources::isEmpty);
        assertThat(
                        cluster.scenario
                                .connect(3)
                                .query("SELECT status, error FROM quorate_internal.jobs"))
                .isEqualTo("failed|twice");
        assertThat(cluster.scenario.metric(1, "quorate_sql_job_failures_total")).isOne();
    }
}
