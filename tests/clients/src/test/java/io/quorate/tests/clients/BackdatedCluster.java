package io.quorate.tests.clients;

import io.quorate.common.env.Clock;
import io.quorate.common.env.MachineClock;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.server.net.LocalHub;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs the three nodes of a data directory with wall clocks that start at a given time.
final class BackdatedCluster implements AutoCloseable {
    private static final List<NodeId> IDS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    private final LocalHub hub = new LocalHub();
    private final List<QuorateNode> nodes = new ArrayList<>();

    private record ShiftedClock(Clock machine, long shiftMillis) implements Clock {
        @Override
        public long nanos() {
            return machine.nanos();
        }

        @Override
        public long bootNanos() {
            return machine.bootNanos();
        }

        @Override
        public long wallMillis() {
            return machine.wallMillis() + shiftMillis;
        }
    }

    BackdatedCluster(Path data, long clusterId, Instant start) throws Exception {
        Clock machine = new MachineClock();
        Clock clock = new ShiftedClock(machine, start.toEpochMilli() - machine.wallMillis());
        SharedHeap heap = SharedHeap.of(IDS.size());
        Turns turns = Turns.withScheduler();
        List<Callable<QuorateNode>> opening = new ArrayList<>();
        for (NodeId id : IDS) {
            MachineEnv real =
                    MachineEnv.of(
                            id,
                            data.resolve(id.toString()),
                            hub.join(id),
                            turns,
                            (node, reason, cause) -> {
                                throw new AssertionError(node + " halts: " + reason, cause);
                            });
            MachineEnv env =
                    new MachineEnv(
                            id,
                            clock,
                            real.random(),
                            real.disk(),
                            real.network(),
                            real.tasks(),
                            real.metrics(),
                            real.onHalt());
            opening.add(() -> new QuorateNode(env, clusterId, IDS, NodeFaults.NONE, heap));
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<QuorateNode> node : threads.invokeAll(opening)) {
                nodes.add(node.get());
            }
        }
        nodes.getFirst().listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null);
    }

    int port() {
        return nodes.getFirst().port();
    }

    @Override
    public void close() {
        for (QuorateNode node : nodes) {
            node.close();
            hub.leave(node.id());
        }
    }
}
