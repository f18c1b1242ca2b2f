package io.quorate.server.cli;

import io.quorate.common.env.NodeId;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.node.FaultInjectionMarker;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.PlantedFault;
import io.quorate.tools.bank.BankConfig;
import io.quorate.tools.bank.BankConfig.Isolation;
import io.quorate.tools.bank.BankConfig.Outage;
import io.quorate.tools.bank.BankConfig.TransactionMode;
import io.quorate.tools.bank.BankDemo;
import io.quorate.tools.bank.DemoNodes;
import io.quorate.tools.bank.LiveBank;
import io.quorate.tools.bank.cluster.BankCluster;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate demo bank`: transfers, audits, kills and a verdict.
@Command(
        name = "bank",
        description = "Moves money between accounts, disrupts nodes, and checks that none is lost.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {" 0:the books balance", " 1:they do not, or the demo could not run"})
final class BankCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "a cluster that runs (default: start one)")
    private @Nullable String url;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "where a cluster of its own keeps its data (default: a temporary one)")
    private @Nullable Path data;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "nodes of a cluster of its own (default: ${DEFAULT-VALUE})",
            defaultValue = "3")
    private int nodes = 3;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "how long to transfer (default: 30, or 600 with --console)")
    private @Nullable Integer seconds;

    @Option(
            names = "--console",
            description =
                    "run each node as a process of its own, and serve a page with the live total and buttons to kill, pause, slow and partition nodes")
    private boolean console;

    @Option(
            names = "--http-port",
            paramLabel = "N",
            description = "the port of that page (default: the first free one from 8433)")
    private @Nullable Integer httpPort;

    @Option(
            names = "--pg-port",
            paramLabel = "N",
            description =
                    "port of its own first node for PostgreSQL clients; the others take the next ones (default: any free ones)")
    private int pgPort;

    @Option(
            names = "--kill-every",
            paramLabel = "S",
            description =
                    "run each node as a process of its own and kill one S seconds after the last"
                            + " victim is back",
            defaultValue = "0")
    private int killEverySeconds;

    @Option(
            names = "--pause-every",
            paramLabel = "S",
            description = "as --kill-every, but freeze the process for five seconds",
            defaultValue = "0")
    private int pauseEverySeconds;

    @Option(
            names = "--partition-every",
            paramLabel = "S",
            description = "as --kill-every, but cut the node off from the others for five seconds",
            defaultValue = "0")
    private int partitionEverySeconds;

    @Option(
            names = "--slow-disk-every",
            paramLabel = "S",
            description = "as --kill-every, but add 700 ms to each sync of its log for 20 seconds",
            defaultValue = "0")
    private int slowDiskEverySeconds;

    @Option(
            names = "--stall-disk-every",
            paramLabel = "S",
            description = "as --kill-every, but block its syncs until the node ends itself",
            defaultValue = "0")
    private int stallDiskEverySeconds;

    @Option(
            names = "--slow-node-every",
            paramLabel = "S",
            description = "as --kill-every, but starve the node of CPU for 20 seconds",
            defaultValue = "0")
    private int slowNodeEverySeconds;

    @Option(
            names = "--slow-link-every",
            paramLabel = "S",
            description = "as --kill-every, but delay its links by 200 ms each way for 20 seconds",
            defaultValue = "0")
    private int slowLinkEverySeconds;

    @Option(
            names = "--one-way-partition-every",
            paramLabel = "S",
            description =
                    "as --kill-every, but drop all that it sends to other nodes for 20 seconds",
            defaultValue = "0")
    private int oneWayPartitionEverySeconds;

    @Option(
            names = "--partial-partition-every",
            paramLabel = "S",
            description = "as --kill-every, but cut its link to one other node for 20 seconds",
            defaultValue = "0")
    private int partialPartitionEverySeconds;

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description =
                    "of the transfers: read-committed, repeatable-read or serializable (default: ${DEFAULT-VALUE})",
            defaultValue = "read-committed")
    private String isolation = "read-committed";

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description =
                    "optimistic, pessimistic or both (default: both, or pessimistic with --hot-account)")
    private @Nullable String mode;

    @Option(
            names = "--break",
            paramLabel = "FAULT",
            description =
                    "break a rule of the database, to see that the checks notice: read-latest,"
                            + " no-lock-check or lost-secondary; without --console, the first wrong total ends the run")
    private @Nullable String fault;

    @Option(
            names = "--accounts",
            paramLabel = "N",
            description = "how many accounts; fewer conflict more (default: ${DEFAULT-VALUE})",
            defaultValue = "16")
    private int accounts = 16;

    @Option(
            names = "--hot-account",
            description = "let every transfer pay into one account, as a merchant's customers do")
    private boolean hotAccount;

    @Option(
            names = "--workers",
            paramLabel = "N",
            description = "how many clients transfer (default: ${DEFAULT-VALUE})",
            defaultValue = "8")
    private int workers = 8;

    @Override
    public Integer call() {
        if (spec == null) {
            throw new IllegalStateException("picocli gives every command its spec");
        }
        BankConfig config =
                new BankConfig(
                        url == null
                                ? List.of()
                                : ConnectionUrl.parse(url).jdbcOfEachHost("&" + JdbcUrls.TIMEOUTS),
                        data,
                        nodes,
                        Objects.requireNonNullElse(seconds, console ? 600 : 30),
                        outages(),
                        isolation(),
                        modes(),
                        fault == null ? null : PlantedFault.named(fault).optionName(),
                        accounts,
                        hotAccount,
                        workers,
                        console,
                        pgPort);
        checkPorts();
        BankDemo demo =
                new BankDemo(config, new Nodes(pgPort, httpPort), spec.commandLine().getOut());
        return demo.run() ? 0 : 1;
    }

    private void checkPorts() {
        for (int port = pgPort; pgPort != 0 && port - pgPort < nodes; port++) {
            Addresses.bindable("--pg-port", JdbcUrls.LOOPBACK, Addresses.port("--pg-port", port));
            if (Objects.equals(httpPort, port)) {
                throw new IllegalStateException("--http-port needs a port of its own, not " + port);
            }
        }
        if (httpPort != null) {
            if (!console) {
                throw new IllegalStateException("--http-port needs --console");
            }
            Addresses.bindable(
                    "--http-port", JdbcUrls.LOOPBACK, Addresses.port("--http-port", httpPort));
        }
    }

    private Map<Outage, Integer> outages() {
        Map<Outage, Integer> outages = new EnumMap<>(Outage.class);
        outages.put(Outage.KILL, killEverySeconds);
        outages.put(Outage.PAUSE, pauseEverySeconds);
        outages.put(Outage.PARTITION, partitionEverySeconds);
        outages.put(Outage.SLOW_DISK, slowDiskEverySeconds);
        outages.put(Outage.STALLED_DISK, stallDiskEverySeconds);
        outages.put(Outage.SLOW_NODE, slowNodeEverySeconds);
        outages.put(Outage.SLOW_LINK, slowLinkEverySeconds);
        outages.put(Outage.ONE_WAY_PARTITION, oneWayPartitionEverySeconds);
        outages.put(Outage.PARTIAL_PARTITION, partialPartitionEverySeconds);
        outages.values().removeIf(seconds -> seconds == 0);
        return outages;
    }

    private Isolation isolation() {
        return switch (isolation) {
            case "read-committed" -> Isolation.READ_COMMITTED;
            case "repeatable-read" -> Isolation.REPEATABLE_READ;
            case "serializable" -> Isolation.SERIALIZABLE;
            default ->
                    throw new IllegalStateException(
                            "--isolation is read-committed, repeatable-read or serializable, not \""
                                    + isolation
                                    + "\"");
        };
    }

    private List<TransactionMode> modes() {
        return switch (Objects.requireNonNullElse(mode, hotAccount ? "pessimistic" : "both")) {
            case "optimistic" -> List.of(TransactionMode.OPTIMISTIC);
            case "pessimistic" -> List.of(TransactionMode.PESSIMISTIC);
            case "both" -> List.of(TransactionMode.OPTIMISTIC, TransactionMode.PESSIMISTIC);
            default ->
                    throw new IllegalStateException(
                            "--mode is optimistic, pessimistic or both, not \"" + mode + "\"");
        };
    }

    private record Nodes(int pgPort, @Nullable Integer httpPort) implements DemoNodes {
        @Override
        public String mainClass() {
            return QuorateCommand.class.getName();
        }

        @Override
        public BankCluster embed(int count, Path data, @Nullable String fault) {
            return new EmbeddedNodes(
                    count,
                    data,
                    fault == null ? NodeFaults.NONE : PlantedFault.named(fault).faults(),
                    pgPort);
        }

        @Override
        public Path embeddedDirectory(Path data, int index) {
            return data.resolve(new NodeId(index + 1).toString());
        }

        @Override
        public void allowFaults(Path directory) {
            FaultInjectionMarker.require(directory);
        }

        @Override
        public Console serve(LiveBank bank) {
            return new BankConsole(
                    bank, httpPort == null ? HttpPort.defaults(List.of()) : new int[] {httpPort});
        }
    }
}
