package io.quorate.server.cli;

import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.server.cli.backup.ScheduleOptions;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.StorageConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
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
    private static final String HOST = "127.0.0.1";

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
            names = "--data",
            paramLabel = "DIR",
            description = "where data is kept (default: ${DEFAULT-VALUE})",
            defaultValue = "quorate-data")
    private Path data = Path.of("quorate-data");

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
    public Integer call() throws IOException {
        monitoring.openLog(Objects.requireNonNull(spec).commandLine());
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalStateException("--nodes is 1 to 7, not " + nodes);
        }
        checkPorts();
        checkDirectory();
        monitoring.check(nodes, exactPorts());
        security.load(monitoring.listeners());
        backups.load();
        upgrade.check();
        for (int node = 1; node <= nodes; node++) {
            upgrade.store(data.toAbsolutePath().resolve("n" + node));
        }
        LocalCluster cluster =
                LocalCluster.start(
                        nodes,
                        data.toAbsolutePath(),
                        Addresses.clusterId("local"),
                        NodeFaults.NONE,
                        new Running(),
                        connections.connectionsMax(),
                        storage.config(StorageConfig.SHARED_PROCESS));
        Integer wanted = pgPort;
        List<Integer> ports;
        List<HttpPort> consoles = new ArrayList<>();
        Runnable close =
                () -> {
                    consoles.forEach(HttpPort::close);
                    cluster.close();
                    monitoring.close();
                };
        try {
            cluster.nodes().forEach(security::configure);
            cluster.nodes().forEach(monitoring::configure);
            cluster.nodes().forEach(storage::configure);
            ports =
                    cluster.listen(
                            HOST,
                            wanted == null ? DEFAULT_PORT : wanted,
                            wanted != null,
                            security.clientTls());
            cluster.nodes().forEach(Running::awaitReady);
            security.resetHostRulesIfAsked(cluster.nodes().getFirst());
            security.checkAccess(cluster.nodes().getFirst(), spec.commandLine().getErr());
            cluster.nodes().forEach(backups::start);
            openConsoles(cluster.nodes(), consoles);
        } catch (IOException | RuntimeException failed) {
            close.run();
            throw failed;
        }
        return Running.untilStopped(() -> report(ports, consoles), close::run);
    }

    private void openConsoles(List<QuorateNode> running, List<HttpPort> opened) throws IOException {
        for (QuorateNode node : running) {
            HttpPort http =
                    monitoring.open(
                            opened.size(),
                            running.size(),
                            List.of(),
                            List.of(),
                            security,
                            node::monitor);
            if (http != null) {
                opened.add(http);
            }
        }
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
            Addresses.bindable("--pg-port", HOST, Addresses.port("--pg-port", port));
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

    private void report(List<Integer> ports, List<HttpPort> consoles) {
        if (spec == null) {
            throw new IllegalStateException("picocli gives every command its spec");
        }
        String hosts =
                ports.stream().map(port -> HOST + ":" + port).collect(Collectors.joining(","));
        var out = spec.commandLine().getOut();
        out.printf("Quorate runs: %d nodes, data in %s%n", ports.size(), data);
        out.printf("  psql -h %s -p %d -U quorate%n", HOST, ports.getFirst());
        out.printf("  jdbc:postgresql://%s/quorate?user=quorate%n", hosts);
        if (!consoles.isEmpty()) {
            out.println(
                    "  console: "
                            + consoles.stream()
                                    .map(HttpPort::url)
                                    .collect(Collectors.joining(" ")));
        }
        out.println("Ctrl-C stops it.");
        out.flush();
    }
}
