package io.quorate.tests.sim.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Takes the disks of nodes away, whatever else is going on: one at a time, and the next one as soon as
/// the cluster is whole again. At times a node starts on a disk that it has lost, and later on its
/// replacement again.
final class DiskLoser {
    private static final long PAUSE_NANOS_MAX = 500_000_000L;

    private final SimWorld world;
    private final Cluster cluster;
    private final SimRandom random;
    private int lost;

    /// Starts a node on the disk that it lost last.
    private final Map<NodeId, Runnable> replaced = new TreeMap<>();

    DiskLoser(SimWorld world, Cluster cluster) {
        this.world = world;
        this.cluster = cluster;
        this.random = world.random("disk loser");
        cluster.onRefusal(refusal -> assertThat(refusal).hasMessageContaining("is out of date"));
    }

    /// Goes on for that long.
    void start(Duration length) {
        long endNanos = world.nowNanos() + length.toNanos();
        world.env().tasks().start("disk-loser", () -> run(endNanos));
    }

    int lost() {
        return lost;
    }

    private void run(long endNanos) {
        while (world.nowNanos() < endNanos) {
            world.env().tasks().sleepNanos(random.between(1, PAUSE_NANOS_MAX));
            NodeId node = Cluster.NODES.get(random.nextInt(Cluster.NODES.size()));
            SimMachine machine = world.machine(node);
            if (machine.up() && !machine.paused() && cluster.isWhole()) {
                Runnable startOnCurrent = cluster.copyDisk(node);
                Runnable startOnReplaced = replaced.remove(node);
                if (startOnReplaced == null) {
                    replaced.put(node, startOnCurrent);
                    cluster.loseDisk(machine);
                    lost++;
                } else {
                    startOnReplaced.run();
                    do {
                        world.env().tasks().sleepNanos(random.between(1, 4 * PAUSE_NANOS_MAX));
                    } while (!machine.up() || machine.paused());
                    startOnCurrent.run();
                }
            }
        }
    }
}
