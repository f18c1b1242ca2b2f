package io.quorate.server.training;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.MachineEnv.Halt;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.server.net.PeerTls;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Nodes in this process that talk over loopback TCP, so that they run the code of `quorate node`.
final class TcpCluster implements AutoCloseable {
    private final Map<NodeId, TcpNetwork> networks = new TreeMap<>();
    private final List<QuorateNode> nodes = new ArrayList<>();

    TcpCluster(int count, Path directory, long clusterId, Halt onHalt) {
        Turns turns = Turns.withScheduler();
        Map<NodeId, InetSocketAddress> addresses = new HashMap<>();
        for (int number = 1; number <= count; number++) {
            NodeId id = new NodeId(number);
            TcpNetwork network =
                    new TcpNetwork(
                            id, clusterId, loopback(0), Map.of(), PeerTls.NONE, turns.scheduler());
            networks.put(id, network);
            addresses.put(id, loopback(network.port()));
        }
        List<NodeId> ids = List.copyOf(networks.keySet());
        SharedHeap heap = SharedHeap.of(count);
        // New nodes wait for each other, so all are opened at once.
        List<CompletableFuture<QuorateNode>> opening = new ArrayList<>();
        networks.forEach((id, network) -> {
            MachineEnv env =
                    MachineEnv.of(id, directory.resolve(id.toString()), network, turns, onHalt);
            network.attach(env);
            Map<NodeId, InetSocketAddress> others = new HashMap<>(addresses);
            others.remove(id);
            network.setPeers(others);
            opening.add(
                    CompletableFuture.supplyAsync(
                            () -> new QuorateNode(env, clusterId, ids, NodeFaults.NONE, heap),
                            Thread::startVirtualThread));
        });
        // Throws the first failure: the other nodes would wait for that one for ever.
        CompletableFuture.anyOf(opening.toArray(CompletableFuture<?>[]::new)).join();
        opening.forEach(node -> nodes.add(node.join()));
    }

    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
    }

    List<QuorateNode> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public void close() {
        nodes.reversed().forEach(QuorateNode::close);
        networks.values().forEach(TcpNetwork::close);
    }
}
