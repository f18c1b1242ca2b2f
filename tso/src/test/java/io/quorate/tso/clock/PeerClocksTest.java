package io.quorate.tso.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.sim.SimWorld;
import io.quorate.tso.oracle.ClockReading;
import io.quorate.tso.oracle.ClockReading.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();

    @AutoClose private final SimWorld world = new SimWorld(1);
    private final Map<NodeId, PeerClocks> clocks = new TreeMap<>();

    @Test
    void twoWrongClocksOfFiveDoNotMoveTheTimeWhenTheyAreHeardFirst() {
        NODES.subList(1, 3).forEach(node -> world.machine(node).clock().jumpMillis(3_600_000));
        start(NODES.subList(0, 3));
        assertAllRead(Source.DISPUTED);
        start(NODES.subList(3, 5));
        assertAllRead(Source.MAJORITY);
    }

    @Test
    void threeClocksOfFiveThatAgreeAreAMajority() {
        start(NODES.subList(0, 3));
        assertAllRead(Source.MAJORITY);
    }

    private void start(List<NodeId> nodes) {
        for (NodeId node : nodes) {
            world.machine(node)
                    .start(env -> {
                        PeerClocks own = new PeerClocks(env, NodeDirectory.inMemory(node, NODES));
                        clocks.put(node, own);
                        own.start(() -> null);
                        new RaftStore(env, RaftStoreConfig.standard(1)).healthModel().onClocks(own);
                    });
        }
        world.runFor(Duration.ofSeconds(3));
    }

    private void assertAllRead(Source source) {
        long trueMillis = world.machine(NODES.getFirst()).clock().wallMillis();
        assertThat(clocks.values())
                .isNotEmpty()
                .allSatisfy(each -> {
                    ClockReading now = each.now();
                    assertThat(now.wallMillis()).isCloseTo(trueMillis, within(100L));
                    assertThat(now.source()).isEqualTo(source);
                });
    }
}
