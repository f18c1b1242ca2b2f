package io.quorate.server.cli;

import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.server.cli.backup.ScheduleOptions;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.StorageConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate start`: a whole cluster in this process.
@Command(
        name = "start",
        description = "Runs three nodes in this process.",
        mixinStandardHelpOptions = true)
final class StartCommand implements Callable<Integer> {
    private static final int DEFAULT_PORT = 5433;
    private static final int NODES_MAX = 7;

    @Spec private @Nullable CommandSpec spec;

    @Mixin private ConnectionOptions connections = new ConnectionOptions();
    @Mixin private StorageOptions storage = new StorageOptions();
    @Mixin private SecurityOptions security = new SecurityOptions();
    @Mixin private MonitoringOptions monitoring = new MonitoringOptions();
    @Mixin private ScheduleOptions backups = new ScheduleOptions();
    @Mixin private UpgradeOptions upgrade = new UpgradeOptions();
    @Mixin private Preparation preparation = new Preparation();

    @SuppressWarnings("UnusedVariable") // Configuration reads it before the others are parsed.
    @Mixin
    private Configuration.FileOption configuration = new Configuration.FileOption();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "where data is kept (default: ${DEFAULT-VALUE})",
            defaultValue = "quorate-data")
    private Path data = Path.of("quorate-data");

    @Option(
            names = "--temporary",
            description = "keep the data in a temporary directory, and delete it at the stop")
    private boolean isTemporary;

    @Option(
            names = "--pg-host",
            paramLabel = "HOST",
            description = "where it listens for PostgreSQL clients (default: ${DEFAULT-VALUE})",
            defaultValue = "127.0.0.1")
    private String pgHost = "127.0.0.1";

    @Option(
            names = "--pg-port",
            paramLabel = "N",
            description =
                    "port of the first node for PostgreSQL clients; the others take the next ones"
                            + " (default: the first free ones from 5433)")
    private @Nullable Integer pgPort;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "how many nodes (default: ${DEFAULT-VALUE})",
            defaultValue = "3")
    private int nodes = 3;

    @Override
    public Integer call() throws IOException, SQLException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        monitoring.openLog(line);
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalStateException("--nodes is 1 to 7, not " + nodes);
        }
        if (isTemporary && line.getParseResult().hasMatchedOption("--data")) {
            throw new IllegalStateException("give --temporary or --data, not both");
        }
        checkPorts();
        monitoring.check(nodes, exactPorts());
        Map<Exposure.Listener, InetAddress> listeners = new HashMap<>(monitoring.listeners());
        listeners.put(
                Exposure.Listener.SQL, Addresses.bindable("--pg-host", pgHost, 0).getAddress());
        security.load(listeners);
        backups.load();
        upgrade.check();
        preparation.check();
        try (Lifetime lifetime = new Lifetime()) {
            if (isTemporary) {
                data = lifetime.temporaryDirectory();
            }
            lifetime.add(monitoring, MonitoringOptions::close);
            preparation.run(data.toAbsolutePath(), this::open, lifetime, line.getErr());
            checkDirectory();
            return serve(lifetime, line);
        }
    }

    private LocalCluster open(Path directory) {
        for (int node = 1; node <= nodes; node++) {
            upgrade.store(directory.resolve("n" + node));
        }
        return LocalCluster.start(
                nodes,
                directory,
                Addresses.clusterId("local"),
                NodeFaults.NONE,
                new Running(),
                connections.connectionsMax(),
                storage.config(StorageConfig.SHARED_PROCESS));
    }

    private int serve(Lifetime lifetime, CommandLine line) throws IOException {
        LocalCluster cluster =
                isTemporary
                        ? lifetime.startNew(() -> open(data))
                        : lifetime.add(open(data.toAbsolutePath()), LocalCluster::close);
        cluster.nodes().forEach(security::configure);
        cluster.nodes().forEach(monitoring::configure);
        cluster.nodes().forEach(storage::configure);
        List<Integer> ports =
                cluster.listen(
                        pgHost,
                        Objects.requireNonNullElse(pgPort, DEFAULT_PORT),
                        pgPort != null,
                        security.clientTls());
        cluster.nodes().forEach(Running::awaitReady);
        preparation.checkVersion(cluster.nodes().getFirst());
        security.resetHostRulesIfAsked(cluster.nodes().getFirst());
        security.checkAccess(cluster.nodes().getFirst(), line.getErr());
        cluster.nodes().forEach(backups::start);
        List<HttpPort> consoles = new ArrayList<>();
        for (QuorateNode node : cluster.nodes()) {
            HttpPort http =
                    monitoring.open(
                            consoles.size(),
                            ports.size(),
                            List.of(),
                            List.of(),
                            security,
                            node::monitor);
            if (http != null) {
                consoles.add(lifetime.add(http, HttpPort::close));
            }
        }
        return Running.untilStopped(() -> report(line.getOut(), ports, consoles), lifetime);
    }

    /// The ports for PostgreSQL clients, if `--pg-port` fixes them.
    private List<Integer> exactPorts() {
        Integer first = pgPort;
        return first == null || first == 0
                ? List.of()
                : IntStream.range(first, first + nodes).boxed().toList();
    }

    private void checkPorts() {
        for (int port : exactPorts()) {
            Addresses.bindable("--pg-port", pgHost, Addresses.port("--pg-port", port));
        }
    }

    /// Too few nodes would wait for a majority for ever. A missing node directory is fine: it is rebuilt.
    private void checkDirectory() {
        int stored =
                IntStream.rangeClosed(1, NODES_MAX)
                        .filter(node -> Files.isDirectory(data.resolve("n" + node + "/raft")))
                        .max()
                        .orElse(0);
        if (stored == 0 && Files.isDirectory(data.resolve("raft"))) {
            throw new IllegalStateException(
                    data + " holds the data of one node; run it with `quorate node`");
        }
        if (nodes < stored) {
            String problem =
                    "%s holds a cluster of %d nodes; start it with --nodes %d"
                            .formatted(data, stored, stored);
            if (2 * nodes <= Math.min(stored, PlacementConfig.STANDARD.replicas())
                    || membersLeftOut() > 1) {
                throw new IllegalStateException(problem);
            }
            LoggerFactory.getLogger(StartCommand.class).warn("{}", problem);
        }
    }

    /// Any two nodes may hold the majority of a region.
    private long membersLeftOut() {
        return LocalCluster.storedMap(data.toAbsolutePath(), nodes).members().stream()
                .filter(node -> node.value() > nodes)
                .count();
    }

    private void report(PrintWriter out, List<Integer> ports, List<HttpPort> consoles) {
        String host = pgHost.matches("0\\.0\\.0\\.0|::") ? "127.0.0.1" : pgHost;
        String inUrl = host.contains(":") ? "[" + host + "]" : host;
        String hosts =
                ports.stream().map(port -> inUrl + ":" + port).collect(Collectors.joining(","));
        String database = preparation.encodedDatabase();
        out.printf("Quorate runs: %d nodes, data in %s%n", ports.size(), data);
        out.printf("  psql -h %s -p %d -U quorate%n", host, ports.getFirst());
        out.printf("  jdbc:postgresql://%s/%s?user=quorate%n", hosts, database);
        out.printf("  quorate sql --url postgresql://%s/%s%n", hosts, database);
        if (!consoles.isEmpty()) {
            out.println(
                    "  console: "
                            + consoles.stream()
                                    .map(HttpPort::url)
                                    .collect(Collectors.joining(" ")));
        }
        out.println(isTemporary ? "Ctrl-C stops it, and deletes its data." : "Ctrl-C stops it.");
        out.flush();
    }
}
