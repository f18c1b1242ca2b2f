package io.quorate.tso;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.TimestampOracle;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The oracle on a slow disk. Times are simulated.
class SlowLogTest {
    private static final List<NodeId> NODES = List.of(new NodeId(1));
    private static final Duration SYNC = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int SEGMENT_BYTES = 16 << 10;

    @AutoClose private final SimWorld world = new SimWorld(1);

    /// A write can wait for six syncs then, two of them for a new spare file. The window covers four.
    @Test
    void theWindowCoversMostOfAChangeOfSegment() {
        SimMachine machine = world.machine(NODES.getFirst());
        machine.start();
        Env env = machine.env();
        TimestampOracle oracle = world.call(env, () -> start(env));
        world.call(env, oracle::next);
        machine.diskSpeed(DiskSpeed.syncing(SYNC));
        world.call(env, () -> longestWait(env, oracle, 10)); // The window grows.

        assertThat(world.call(env, () -> longestWait(env, oracle, 200)))
                .isLessThan(SYNC.multipliedBy(3));
    }

    private static TimestampOracle start(Env env) {
        RaftStoreConfig config =
                RaftStoreConfig.standard(1).withSegments(SEGMENT_BYTES, SEGMENT_BYTES);
        return new TsoNode(
                        env,
                        new RaftStore(env, config),
                        NODES,
                        NodeDirectory.inMemory(env.node(), NODES))
                .oracle();
    }

    /// Draws timestamps for as long as that many syncs take.
    private Duration longestWait(Env env, TimestampOracle oracle, int syncs) {
        long endNanos = world.nowNanos() + syncs * SYNC.toNanos();
        long longestNanos = 0;
        while (world.nowNanos() < endNanos) {
            long beganNanos = world.nowNanos();
            oracle.next();
            longestNanos = Math.max(longestNanos, world.nowNanos() - beganNanos);
            env.tasks().sleepNanos(PAUSE.toNanos());
        }
        return Duration.ofNanos(longestNanos);
    }
}
