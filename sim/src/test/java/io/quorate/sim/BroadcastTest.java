package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BroadcastTest {
    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final Network.Service<Integer, Integer> ADD_ID =
            new Network.Service<>("add-id", Codecs.of(Integer.class), Codecs.of(Integer.class));
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();

    @Test
    void silentNodesShareOneDeadline() {
        assertThat(
                        nanosOf(broadcast ->
                                assertThat(broadcast.ask(NODES, 10).values())
                                        .containsExactly(11, 15)))
                .isBetween(TIMEOUT_NANOS, TIMEOUT_NANOS * 11 / 10);
    }

    @Test
    void aSufficientReplyEndsTheWait() {
        assertThat(
                        nanosOf(broadcast ->
                                assertThat(broadcast.askUntil(NODES, 10, reply -> reply == 15))
                                        .containsValue(15)))
                .isLessThan(TIMEOUT_NANOS / 10);
    }

    /// Runs work on the first node, which reaches only the last one, and returns the simulated time that it took.
    private static long nanosOf(Consumer<Broadcast<Integer, Integer>> work) {
        try (SimWorld world = new SimWorld(1)) {
            for (NodeId node : NODES) {
                world.machine(node)
                        .start(env -> env.network().serve(ADD_ID, (_, n) -> n + node.value()));
            }
            world.runFor(Duration.ofSeconds(1));
            world.network().partition(NODES.subList(0, 1), NODES.subList(1, 4));
            Env env = world.machine(NODES.getFirst()).env();
            long beganNanos = env.clock().nanos();
            world.run(env, () -> work.accept(new Broadcast<>(env, ADD_ID, TIMEOUT_NANOS)));
            return env.clock().nanos() - beganNanos;
        }
    }
}
