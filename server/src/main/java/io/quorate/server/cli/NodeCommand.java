package io.quorate.server.cli;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.server.cli.backup.ScheduleOptions;
import io.quorate.server.cli.discovery.AddressBook;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.cli.discovery.Guest;
import io.quorate.server.cli.discovery.NodeIdentity;
import io.quorate.server.cli.discovery.OrderedVersion;
import io.quorate.server.internal.fault.FaultCommands;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.FaultInjectionMarker;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.PlantedFault;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate node`: one node of a cluster of processes.
@Command(
        name = "node",
        description =
                "Runs one node. With --join it finds its cluster; with --peers it may also bootstrap one.",
        mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private ConnectionOptions connections = new ConnectionOptions();
    @Mixin private StorageOptions storage = new StorageOptions();
    @Mixin private SecurityOptions security = new SecurityOptions();
    @Mixin private MonitoringOptions monitoring = new MonitoringOptions();
    @Mixin private ScheduleOptions backups = new ScheduleOptions();
    @Mixin private UpgradeOptions upgrade = new UpgradeOptions();

    @SuppressWarnings("UnusedVariable") // Configuration reads it before the others are parsed.
    @Mixin
    private Configuration.FileOption configuration = new Configuration.FileOption();

    @Option(
            names = "--id",
            paramLabel = "N",
            description =
                    "its number: with --peers, or with --join to rebuild a node at a new address")
    private @Nullable Integer id;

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
            description = "the first nodes of the cluster, this one too; the same on each")
    private @Nullable String peers;

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "the addresses of any nodes; for `quorate init`, of all first nodes, this one too")
    private List<String> join = new ArrayList<>();

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            description =
                    "where the other nodes reach it (default: its entry in --peers, or --listen)")
    private @Nullable String advertise;

    @Option(
            names = "--zone",
            paramLabel = "NAME",
            description =
                    "its failure domain, such as eu/a; replicas are spread over zones (default: the one it had)")
    private @Nullable String zone;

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

    @Option(
            names = "--faults-from-stdin",
            hidden = true,
            description = "slow its disk, threads and links on command; for the demo's own nodes")
    private boolean takesFaults;

    @Override
    public Integer call() throws IOException {
        monitoring.openLog(Objects.requireNonNull(spec).commandLine());
        Map<NodeId, InetSocketAddress> named = namedPeers();
        long clusterId = Addresses.clusterId(cluster);
        NodeFaults faults = faults();
        int connectionsMax = connections.connectionsMax();
        StorageConfig storageConfig = storage.config(StorageOptions.nodeDefaults());
        InetSocketAddress given = Addresses.parse(listen);
        InetSocketAddress peerAddress =
                Addresses.bindable("--listen", given.getHostString(), given.getPort());
        InetSocketAddress pgAddress =
                Addresses.bindable(
                        "--pg-host and --pg-port", pgHost, Addresses.port("--pg-port", pgPort));
        if (pgPort != 0 && pgAddress.equals(peerAddress)) {
            throw new IllegalStateException("--listen and --pg-port need different ports");
        }
        List<Integer> ownPorts = List.of(pgPort, peerAddress.getPort());
        monitoring.check(1, ownPorts);
        upgrade.check();
        Map<Exposure.Listener, InetAddress> listeners = new HashMap<>(monitoring.listeners());
        listeners.put(Exposure.Listener.PEERS, peerAddress.getAddress());
        listeners.put(Exposure.Listener.SQL, pgAddress.getAddress());
        security.load(listeners);
        NodeIdentity.Flags flags = flags(named, peerAddress);
        backups.load();
        if (fault != null) {
            FaultInjectionMarker.require(data);
        }
        // Opened first, so that health checks are answered while the node waits for its cluster.
        AtomicReference<@Nullable NodeMonitor> running = new AtomicReference<>();
        String ownName = Addresses.parse(flags.address()).getHostString();
        HttpPort http = monitoring.open(0, 1, ownPorts, List.of(ownName), security, running::get);
        // A node with an injected fault must not join intact ones, even with an empty directory.
        long networkId = fault == null ? clusterId : ~clusterId;
        Guest guest = new Guest(networkId, security.peerTls());
        NodeIdentity.Found found =
                new NodeIdentity(data.toAbsolutePath(), flags, guest, new Running()).find();
        upgrade.store(data.toAbsolutePath());
        NodeId self = found.self().id();
        Turns turns = Turns.withScheduler();
        TcpNetwork network =
                new TcpNetwork(
                        self,
                        networkId,
                        peerAddress,
                        Map.of(),
                        security.peerTls(),
                        turns.scheduler());
        MachineEnv env = MachineEnv.of(self, data.toAbsolutePath(), network, turns, new Running());
        network.attach(env);
        AddressBook addresses = new AddressBook(env, network, found.directory(), flags, guest);
        CountDownLatch waiting = Running.announceWait(self, found.directory().members());
        QuorateNode node =
                new QuorateNode(
                        takesFaults ? FaultCommands.follow(System.in, env) : env,
                        clusterId,
                        found.self(),
                        found.directory(),
                        faults,
                        SharedHeap.of(1),
                        connectionsMax,
                        storageConfig);
        node.whenExpelled(why -> {
            boolean isDone = waiting.getCount() == 0 && found.directory().map().isRemoved(self);
            Running.exit(why, isDone ? 0 : 1);
        });

        security.configure(node);
        monitoring.configure(node);
        storage.configure(node);
        new OrderedVersion(env.disk()).apply(node, () -> Running.awaitReady(node));
        node.listen(pgAddress, security.clientTls());
        Running.awaitReady(node);
        security.resetHostRulesIfAsked(node);
        Runnable close =
                () -> {
                    node.resign();
                    if (http != null) {
                        http.close();
                    }
                    node.close();
                    addresses.close();
                    network.close();
                    monitoring.close();
                };
        try {
            security.checkAccess(node, spec.commandLine().getErr());
        } catch (IllegalStateException refused) {
            waiting.countDown();
            close.run();
            throw refused;
        }
        backups.start(node);
        running.set(node.monitor());
        waiting.countDown();
        return Running.untilStopped(() -> report(node, http), close::run);
    }

    private Map<NodeId, InetSocketAddress> namedPeers() {
        Integer number = id;
        if (number != null && number < 1) {
            throw new IllegalStateException("--id is 1 or more, not " + number);
        }
        if (peers == null) {
            return Map.of();
        }
        if (!join.isEmpty()) {
            throw new IllegalStateException(
                    "give --peers for a new cluster or --join for a running one, not both");
        }
        if (number == null) {
            throw new IllegalStateException(
                    "--peers needs --id, to say which of them this node is");
        }
        Map<NodeId, InetSocketAddress> named = Addresses.parsePeers(peers);
        if (!named.containsKey(new NodeId(number))) {
            throw new IllegalStateException("--peers does not name node " + number);
        }
        return named;
    }

    private NodeIdentity.Flags flags(
            Map<NodeId, InetSocketAddress> named, InetSocketAddress bound) {
        NodeId self = id == null ? null : new NodeId(id);
        InetSocketAddress own = self == null ? null : named.get(self);
        if (advertise != null) {
            own = Addresses.parse(advertise);
        } else if (own == null) {
            if (bound.getAddress().isAnyLocalAddress() || bound.getPort() == 0) {
                throw new IllegalStateException(
                        "other nodes cannot connect to " + listen + "; give --advertise HOST:PORT");
            }
            own = Addresses.parse(listen);
        }
        List<InetSocketAddress> seeds = join.stream().map(Addresses::parse).toList();
        if (!seeds.isEmpty() && seeds.stream().allMatch(own::equals)) {
            throw new IllegalStateException(
                    "--join names this node itself; give the address of a running node");
        }
        return new NodeIdentity.Flags(
                self, bound, Addresses.text(own), zone, named, seeds, security.bootstrapRefusal());
    }

    private NodeFaults faults() {
        return fault == null ? NodeFaults.NONE : PlantedFault.named(fault).faults();
    }

    private void report(QuorateNode node, @Nullable HttpPort http) {
        if (spec == null) {
            throw new IllegalStateException("picocli gives every command its spec");
        }
        var out = spec.commandLine().getOut();
        out.printf(
                "Quorate node %d serves PostgreSQL clients at %s:%d%n",
                node.id().value(), pgHost, node.port());
        if (http != null) {
            out.println("Its console, metrics and health checks are at " + http.url());
        }
        out.flush();
    }
}
