package io.quorate.tests.sqllogic.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.server.net.PeerTls;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.Statements;
import io.quorate.txn.api.WriteMemory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// Nodes that talk over loopback TCP, as those of `quorate node` do. Node 1 leads all tables.
public final class LoopbackCluster implements InProcessCluster {
    private static final long CLUSTER_ID = 1;
    private static final InetSocketAddress ANY_PORT = loopback(0);

    private final Map<NodeId, TcpNetwork> networks = new TreeMap<>();
    private final Map<NodeId, Metrics> metrics = new TreeMap<>();
    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final List<QuorateNode> nodes;
    private final QuorateNode gateway;

    /// @param gatewayNumber the node that clients connect to, from 1
    public LoopbackCluster(Path directory, int count, int gatewayNumber, HeapBudget budget) {
        Turns turns = Turns.withScheduler();
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (int number = 1; number <= count; number++) {
            NodeId id = new NodeId(number);
            TcpNetwork network =
                    new TcpNetwork(
                            id, CLUSTER_ID, ANY_PORT, Map.of(), PeerTls.NONE, turns.scheduler());
            networks.put(id, network);
            addresses.put(id, loopback(network.port()));
        }
        SharedHeap heap =
                new SharedHeap(
                        count, new WriteMemory(Runtime.getRuntime().maxMemory() / 8 * 3, budget));
        // New nodes wait for each other, so all are opened at once.
        List<CompletableFuture<QuorateNode>> opening = new ArrayList<>();
        networks.forEach((id, network) -> {
            MachineEnv env =
                    MachineEnv.of(id, directory.resolve(id.toString()), network, turns, this::halt);
            metrics.put(id, env.metrics());
            network.attach(env);
            Map<NodeId, InetSocketAddress> others = new TreeMap<>(addresses);
            others.remove(id);
            network.setPeers(others);
            opening.add(
                    CompletableFuture.supplyAsync(
                            () -> open(env, heap), Thread::startVirtualThread));
        });
        // Throws the first failure: the other nodes would wait for that one for ever.
        CompletableFuture.anyOf(opening.toArray(CompletableFuture<?>[]::new)).join();
        nodes = opening.stream().map(CompletableFuture::join).toList();
        gateway = nodes.get(gatewayNumber - 1);
        gateway.listen(ANY_PORT);
        pinLeader();
    }

    private QuorateNode open(MachineEnv env, SharedHeap heap) {
        return new QuorateNode(
                env,
                CLUSTER_ID,
                List.copyOf(networks.keySet()),
                NodeFaults.NONE,
                heap,
                heap.budget().connectionsMax(),
                StorageConfig.SHARED_PROCESS);
    }

    /// New tables begin in the last region. Its placement outlasts the table that names it.
    private void pinLeader() {
        try (Session session =
                gateway.monitor().sql().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(session, "CREATE TABLE last_region ()");
            Statements.run(session, "ALTER TABLE last_region TRANSFER LEADER TO 1");
            Statements.run(session, "DROP TABLE last_region");
        }
    }

    private void halt(NodeId node, String reason, Throwable cause) {
        halts.add(node + ": " + reason + ": " + cause);
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public QuorateNode gateway() {
        return gateway;
    }

    @Override
    public List<QuorateNode> nodes() {
        return nodes;
    }

    @Override
    public Map<NodeId, Metrics> metrics() {
        return metrics;
    }

    @Override
    public void close() {
        List<String> whileRunning = List.copyOf(halts);
        gateway.close();
        nodes.reversed().stream().filter(node -> node != gateway).forEach(QuorateNode::close);
        networks.values().forEach(TcpNetwork::close);
        assertThat(whileRunning).as("halted nodes").isEmpty();
    }
}
