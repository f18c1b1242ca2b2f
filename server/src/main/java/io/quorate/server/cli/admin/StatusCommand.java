package io.quorate.server.cli.admin;

import io.quorate.server.monitor.Health.Level;
import io.quorate.server.status.ClusterStatus;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate status`: SHOW NODES, and on request the cluster's health as the exit status.
@Command(
        name = "status",
        description = "Lists the nodes of a running cluster, and says whether it is healthy.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:a node answered; with --check, the cluster is healthy",
            "1:no node could be asked",
            "2:wrong usage",
            "3:with --check: a node is not live, regions are under-replicated, or a disk, link, process or certificate has a problem",
            "4:with --check: regions are unavailable, or half of the nodes do not answer"
        },
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--json", description = "print a JSON object instead of a table")
    private boolean json;

    @Option(
            names = "--wide",
            description = "print all columns on a terminal too, as into a pipe or file")
    private boolean isWide;

    @Option(names = "--check", description = "exit with 3 or 4 unless the cluster is healthy")
    private boolean checks;

    @Override
    public Integer call() throws SQLException, IOException {
        ClusterStatus status;
        try (Connection connection = cluster.connect()) {
            status = ClusterStatus.read(connection);
        }
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        if (json) {
            out.println(status.json());
        } else if (!isWide && isOnTerminal()) {
            status.narrowLines().forEach(out::println);
        } else {
            status.lines().forEach(out::println);
        }
        out.flush();
        if (status.level() != Level.HEALTHY) {
            PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
            err.println("quorate: " + status.verdict());
            err.flush();
        }
        if (!checks) {
            // Scripts for release 0.2.0 poll this command while nodes are down.
            return 0;
        }
        return switch (status.level()) {
            case HEALTHY -> 0;
            case DEGRADED -> 3;
            case UNAVAILABLE -> 4;
        };
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console when a stream is redirected.
    private static boolean isOnTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
