package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobResources;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.job.TaskType;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/// A simulated cluster with a kind of task that only takes time, and counts of what ran.
final class JobCluster implements AutoCloseable {
    static final JobSpec SPEC = new JobSpec(JobSpec.Kind.BACKUP, "test", 0, 0);

    /// Takes so many seconds.
    static final TaskType<Integer, Boolean> SLEEP =
            new TaskType<>("sleep", Codecs.of(Integer.class), Codecs.NOTHING);

    final Scenario scenario = new Scenario();

    /// The node of each task that started, that is running, and of each open resource.
    final List<Integer> started = new ArrayList<>();

    final List<Integer> running = new ArrayList<>();
    final List<Integer> resources = new ArrayList<>();

    JobCluster(VersionRange release) {
        scenario.startAs(release);
        for (Integer node : List.of(1, 2, 3)) {
            scenario.connect(node);
            jobs(node)
                    .serve(
                            SLEEP,
                            (seconds, shared) -> {
                                shared.get(
                                        JobResources.Resource.class,
                                        () -> {
                                            resources.add(node);
                                            return () -> resources.remove(/* element */ node);
                                        });
                                started.add(node);
                                running.add(node);
                                Cancellation.sleep(
                                        env(node), Duration.ofSeconds(seconds).toNanos());
                                running.remove(/* element */ node);
                                Cancellation.check();
                                return true;
                            });
        }
        await(() ->
                Stream.of(1, 2, 3)
                        .allMatch(node -> env(node).clusterVersion() == release.newest()));
    }

    Jobs jobs(int node) {
        return scenario.engine(node).jobs();
    }

    Cluster.Node node(int node) {
        return scenario.cluster().node(new NodeId(node));
    }

    Env env(int node) {
        return node(node).env();
    }

    /// Completes with the body's result as text, or with its SQLSTATE.
    Promise<String> start(int node, JobSpec spec, Function<Job, Object> body) {
        Promise<String> result = new Promise<>();
        env(node)
                .tasks()
                .start(
                        "job",
                        () -> {
                            try {
                                result.complete(String.valueOf(jobs(node).run(spec, body)));
                            } catch (QuorateException error) {
                                result.complete("ERROR " + error.sqlState());
                            }
                        });
        return result;
    }

    String run(int node, Function<Job, Object> body) {
        return finish(start(node, SPEC, body));
    }

    String finish(Promise<String> result) {
        return scenario.within(Duration.ofMinutes(3), result);
    }

    /// A job whose tasks go to the nodes in turn, and which returns how many were done.
    static Function<Job, Object> sleeping(int tasks, int seconds) {
        return job -> {
            job.report("sleeping", 0, tasks);
            for (int i = 0; i < tasks; i++) {
                NodeId place = Cluster.NODES.get(i % 3);
                job.tasks()
                        .submit(
                                SLEEP,
                                () -> place,
                                () -> seconds,
                                (_, _) -> job.report("sleeping", job.progress().done() + 1, tasks));
            }
            job.tasks().awaitAll();
            return job.progress().done();
        };
    }

    void pass(double seconds) {
        scenario.world.runFor(Duration.ofMillis((long) (1_000 * seconds)));
    }

    void await(BooleanSupplier condition) {
        assertThat(scenario.world.runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }

    @Override
    public void close() {
        scenario.close();
    }
}
