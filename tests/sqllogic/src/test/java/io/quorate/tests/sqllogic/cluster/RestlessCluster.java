package io.quorate.tests.sqllogic.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.common.metrics.Metrics;
import io.quorate.region.RegionRouter;
import io.quorate.server.net.LocalHub;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.sql.row.Keys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/// Four real nodes in this process, whose regions split and change leaders all the time and answer in tiny
/// pages. Clients connect to the node that has no replica, so its requests cross a [DisturbingNetwork].
/// Those of a statement that it forwards to their leader do not.
public final class RestlessCluster implements InProcessCluster {
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 4).mapToObj(NodeId::new).toList();

    private final LocalHub hub = new LocalHub();
    private final List<String> halts = new CopyOnWriteArrayList<>();
    private final Map<NodeId, Metrics> metrics = new HashMap<>();
    private final Reshaper reshaper;
    private final List<QuorateNode> nodes;
    private final QuorateNode gateway;

    public RestlessCluster(Path directory, long seed) {
        this(directory, seed, true);
    }

    /// Starts a cluster that forwards no statement, so that those on small tables are disturbed too.
    public static RestlessCluster withoutForwarding(Path directory, long seed) {
        return new RestlessCluster(directory, seed, false);
    }

    private RestlessCluster(Path directory, long seed, boolean forwards) {
        MachineEnv.Halt halt =
                (node, reason, cause) -> {
                    halts.add(node + ": " + reason + ": " + cause);
                    hub.leave(node);
                };
        Set<String> served = ConcurrentHashMap.newKeySet();
        NodeId outsider = new NodeId(NODES.size() + 1);
        RegionRouter router =
                new RegionRouter(
                        MachineEnv.of(
                                outsider,
                                directory,
                                new OutsiderNetwork(hub.join(outsider), served),
                                halt),
                        null,
                        () -> NODES);
        reshaper = new Reshaper(router, seed);
        SharedHeap heap = SharedHeap.of(NODES.size());
        Turns turns = Turns.ofThisProcess();
        List<CompletableFuture<QuorateNode>> opening = new ArrayList<>();
        for (NodeId id : NODES) {
            Env env =
                    MachineEnv.of(
                            id,
                            directory.resolve(id.toString()),
                            new DisturbingNetwork(hub.join(id), reshaper, served, !forwards),
                            turns,
                            halt);
            metrics.put(id, env.metrics());
            opening.add(
                    CompletableFuture.supplyAsync(
                            () ->
                                    new QuorateNode(
                                            new DistributingEnv(env),
                                            1,
                                            NODES,
                                            NodeFaults.NONE,
                                            heap),
                            Thread::startVirtualThread));
        }
        nodes = opening.stream().map(CompletableFuture::join).toList();
        List<NodeId> replicas = router.regionOf(Keys.ROWS).replicas();
        gateway =
                nodes.stream()
                        .filter(node -> !replicas.contains(node.id()))
                        .findFirst()
                        .orElseThrow();
        gateway.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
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

    /// Fails if the run met no split or no leader transfer, and so proved nothing.
    public void assertDisturbed() {
        System.out.printf("%d splits, %d leader transfers%n", reshaper.splits(), reshaper.moves());
        assertThat(reshaper.splits()).as("splits").isPositive();
        assertThat(reshaper.moves()).as("leader transfers").isPositive();
    }

    @Override
    public void close() {
        List<String> whileRunning = List.copyOf(halts);
        gateway.close();
        for (QuorateNode node : nodes) {
            hub.leave(node.id());
            if (node != gateway) {
                node.close();
            }
        }
        assertThat(whileRunning).as("halted nodes").isEmpty();
    }
}
