package io.quorate.server.cli;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.FaultInjectionMarker;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.PlantedFault;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate node`: one node of a cluster of processes.
@Command(
        name = "node",
        description = "Runs one node; as many as --peers names make a cluster.",
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private ConnectionOptions connections = new ConnectionOptions();
    @Mixin private StorageOptions storage = new StorageOptions();

    @Option(names = "--id", paramLabel = "N", required = true, description = "its number")
    private int id;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "where its data is kept")
    private Path data = Path.of("");

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            required = true,
            description = "where it listens for the other nodes")
    private String listen = "";

    @Option(
            names = "--peers",
            paramLabel = "1=HOST:PORT,…",
            required = true,
            description = "all nodes of the cluster, this one too; the same on each")
    private String peers = "";

    @Option(
            names = "--pg-host",
            paramLabel = "HOST",
            description = "where it listens for PostgreSQL clients (default: ${DEFAULT-VALUE})",
            defaultValue = "127.0.0.1")
    private String pgHost = "127.0.0.1";

    @Option(
            names = "--pg-port",
            paramLabel = "N",
            description = "its port for PostgreSQL clients (default: ${DEFAULT-VALUE})",
            defaultValue = "5433")
    private int pgPort = 5433;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "the cluster's name; nodes of another are refused (default: ${DEFAULT-VALUE})",
            defaultValue = "quorate")
    private String cluster = "quorate";

    @Option(
            names = "--break",
            paramLabel = "FAULT",
            hidden = true,
            description = "break a rule of the database; for the demo's own nodes")
    private @Nullable String fault;

    @Override
    public Integer call() {
        if (id < 1) {
            throw new IllegalStateException("--id is 1 or more, not " + id);
        }
        NodeId self = new NodeId(id);
        Map<NodeId, InetSocketAddress> all = Addresses.parsePeers(peers);
        if (!all.containsKey(self)) {
            throw new IllegalStateException("--peers does not name node " + id);
        }
        Map<NodeId, InetSocketAddress> others = new TreeMap<>(all);
        others.remove(self);
        long clusterId = Addresses.clusterId(cluster);
        NodeFaults faults = faults();
        int connectionsMax = connections.connectionsMax();
        StorageConfig storageConfig = storage.config(StorageConfig.STANDARD);
        InetSocketAddress given = Addresses.parse(listen);
        InetSocketAddress peerAddress =
                Addresses.bindable("--listen", given.getHostString(), given.getPort());
        InetSocketAddress pgAddress =
                Addresses.bindable(
                        "--pg-host and --pg-port", pgHost, Addresses.port("--pg-port", pgPort));
        if (pgPort != 0 && pgAddress.equals(peerAddress)) {
            throw new IllegalStateException("--listen and --pg-port need different ports");
        }
        if (fault != null) {
            FaultInjectionMarker.require(data);
        }
        // A node with an injected fault must not join intact ones, even with an empty directory.
        long networkId = fault == null ? clusterId : ~clusterId;
        TcpNetwork network = new TcpNetwork(self, networkId, peerAddress, others);
        MachineEnv env = MachineEnv.of(self, data.toAbsolutePath(), network, new Running());
        network.attach(env);
        CountDownLatch waiting = Running.announceWait(peers);
        QuorateNode node =
                new QuorateNode(
                        env,
                        clusterId,
                        List.copyOf(all.keySet()),
                        faults,
                        SharedHeap.of(1),
                        connectionsMax,
                        storageConfig);
        node.listen(pgAddress);
        InetAddress host = pgAddress.getAddress();
        Running.awaitAnswer(
                host.isAnyLocalAddress() ? "127.0.0.1" : host.getHostAddress(), node.port());
        waiting.countDown();
        report(node);
        return Running.untilStopped(() -> {
            node.close();
            network.close();
        });
    }

    private NodeFaults faults() {
        return fault == null ? NodeFaults.NONE : PlantedFault.named(fault).faults();
    }

    private void report(QuorateNode node) {
        if (spec == null) {
            throw new IllegalStateException("picocli gives every command its spec");
        }
        var out = spec.commandLine().getOut();
        out.printf("Quorate node %d serves PostgreSQL clients at %s:%d%n", id, pgHost, node.port());
        out.flush();
    }
}
