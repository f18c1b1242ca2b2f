package io.quorate.tso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Five nodes stop for hours. Two return, which are a majority of the oracle's voters, but not of the clocks.
class OutageTest {
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();
    private static final Duration OUTAGE = Duration.ofHours(8);

    @AutoClose private final SimWorld world = new SimWorld(1);
    private final Map<NodeId, TsoNode> running = new TreeMap<>();

    @BeforeEach
    void stopAndRestartTwo() {
        NODES.forEach(node -> world.machine(node).start(this::start));
        world.runFor(Duration.ofSeconds(3));
        assertThat(lagMillis()).isCloseTo(0, within(2_000L));
        NODES.forEach(node -> world.machine(node).kill());
        world.runFor(OUTAGE);
        NODES.subList(0, 2).forEach(node -> world.machine(node).restart());
        world.runFor(Duration.ofSeconds(3));
    }

    @Test
    void theFirstTimestampWaitsForAThirdClock() {
        world.env()
                .tasks()
                .start(
                        "operator",
                        () -> {
                            world.env().tasks().sleepNanos(Duration.ofSeconds(2).toNanos());
                            world.machine(NODES.getLast()).restart();
                        });
        assertThat(lagMillis()).isCloseTo(0, within(2_000L));
    }

    @Test
    void theOracleServesIfNoThirdClockComes() {
        assertThat(lagMillis()).isCloseTo(OUTAGE.toMillis(), within(20_000L));
    }

    private void start(Env env) {
        RaftStore store = new RaftStore(env, RaftStoreConfig.standard(1).withTicks(20, 10, 2));
        running.put(
                env.node(),
                new TsoNode(
                        env,
                        store,
                        NODES.subList(0, 3),
                        NodeDirectory.inMemory(env.node(), NODES)));
    }

    private long lagMillis() {
        Env env = world.machine(NODES.getFirst()).env();
        long drawn = world.call(env, () -> running.get(env.node()).oracle().next()).millis();
        return env.clock().wallMillis() - drawn;
    }
}
