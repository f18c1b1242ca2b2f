package io.quorate.sql.exec.distributed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sim.SimWorld;
import io.quorate.sql.exec.distributed.StagedQuery.Plan;
import io.quorate.sql.exec.distributed.StagedQuery.Share;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StagedQueryTest {
    private static final NodeId GATEWAY = new NodeId(1);
    private static final NodeId LOST = new NodeId(2);
    private static final List<NodeId> NODES = List.of(GATEWAY, LOST, new NodeId(3));
    private static final long PATIENCE_NANOS = 1_000_000_000L;

    /// The second stage reads the first, the last one reads the second and a table. While the second runs, the
    /// node is lost that has both tables' outputs.
    @Test
    void lostOutputsAreMadeAgainSideBySide() {
        try (SimWorld world = new SimWorld(1)) {
            Tables tables = new Tables(world);
            NODES.forEach(node -> {
                world.machine(node).start();
                Env env = world.machine(node).env();
                env.network().serve(StageWire.SERVICE, (_, request) -> tables.answer(env, request));
            });
            List<Plan> plans =
                    List.of(
                            plan(List.of(), LOST),
                            plan(List.of(0), null),
                            plan(List.of(), LOST),
                            plan(List.of(1, 2), null));
            Env env = world.machine(GATEWAY).env();
            assertThat(outputs(world, new StageNodes(env, () -> NODES, List::of), plans))
                    .hasSize(1);
            assertThat(tables.asked)
                    .containsExactly("0#1", "0#2", "1#1", "1#2", "2#1", "2#2", "3#1");
        }
    }

    /// It takes the questions, but does not answer them.
    @Test
    void silentNodeIsGivenNoTasksUntilItAnswers() {
        try (SimWorld world = new SimWorld(1)) {
            boolean[] isSilent = {true};
            List<TaskId> given = new ArrayList<>();
            NODES.forEach(node -> {
                world.machine(node).start();
                Env env = world.machine(node).env();
                env.network()
                        .serve(
                                StageWire.SERVICE,
                                (_, request) -> {
                                    boolean isRun = request instanceof StageRequest.Run;
                                    if (isRun && node.equals(LOST)) {
                                        given.add(((StageRequest.Run) request).task());
                                    }
                                    if (isSilent[0] && node.equals(LOST)) {
                                        env.tasks().sleepNanos(Long.MAX_VALUE);
                                    }
                                    return isRun
                                            ? new StageReply.Done(1, 1)
                                            : new StageReply.Noted();
                                });
            });
            StageNodes nodes = new StageNodes(world.machine(GATEWAY).env(), () -> NODES, List::of);
            List<Plan> plans = List.of(plan(List.of(), LOST));
            assertThat(outputs(world, nodes, plans)).hasSize(1);
            assertThat(given).isNotEmpty();
            given.clear();
            assertThat(outputs(world, nodes, plans)).hasSize(1);
            assertThat(given).isEmpty();
            isSilent[0] = false;
            assertThat(world.runUntil(() -> nodes.silent().isEmpty(), Duration.ofSeconds(5)))
                    .isTrue();
            assertThat(outputs(world, nodes, plans)).hasSize(1);
            assertThat(given).hasSize(1);
        }
    }

    private static List<Output> outputs(SimWorld world, StageNodes nodes, List<Plan> plans) {
        Env env = world.machine(GATEWAY).env();
        return world.call(
                env,
                () -> {
                    try (StagedQuery query =
                            new StagedQuery(env, nodes, plans, Timestamp.ZERO, 1, -1)) {
                        return query.start().await();
                    }
                });
    }

    private static Plan plan(List<Integer> inputs, @Nullable NodeId home) {
        return new Plan(
                ByteSlice.EMPTY,
                inputs.stream().map(List::of).toList(),
                List.of(new Share(List.of(), home, false)),
                1);
    }

    /// What the nodes do.
    private static final class Tables {
        private final SimWorld world;
        private final Set<String> asked = new ConcurrentSkipListSet<>();
        private final Promise<Boolean> bothAgain = new Promise<>();

        Tables(SimWorld world) {
            this.world = world;
        }

        StageReply answer(Env env, StageRequest request) {
            if (!(request instanceof StageRequest.Run(TaskId task, StageRequest.Assignment work))) {
                return new StageReply.Noted();
            }
            asked.add(task.stage() + "#" + task.attempt());
            if (asked.containsAll(List.of("0#2", "2#2"))) {
                bothAgain.complete(true);
            }
            boolean isTable = work.inputs().isEmpty();
            if (isTable && task.attempt() == 2 && bothAgain.await(env, PATIENCE_NANOS) == null) {
                return new StageReply.Running();
            }
            if (task.stage() == 1 && task.attempt() == 1) {
                world.after(Duration.ZERO, () -> world.machine(LOST).kill());
                env.tasks().sleepNanos(PATIENCE_NANOS);
                return new StageReply.Missing(work.inputs().getFirst().getFirst().task());
            }
            return new StageReply.Done(1, 1);
        }
    }
}
