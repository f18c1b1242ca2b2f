package io.quorate.server.cli.admin;

import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.server.status.ClusterStatus;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate decommission`: begins to empty a node and watches until it is removed. The cluster does the work, so the
/// command may be interrupted and run again.
@Command(
        name = "decommission",
        description = "Moves all data off a node and removes it from the cluster.",
        mixinStandardHelpOptions = true)
public final class DecommissionCommand implements Callable<Integer> {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int POLLS_PER_ESTIMATE = 8;

    /// After this many polls without progress, the command shows what is wrong with the cluster.
    private static final int STALLED_POLLS = 40;

    private static final int RECONNECTS_MAX = 40;

    @Spec private @Nullable CommandSpec spec;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "N", description = "the node's number, as `quorate status` shows it")
    private int node;

    @Option(names = "--cancel", description = "keep a node whose decommission has not finished")
    private boolean cancel;

    private String shown = "";
    private int shownPercent = -1;
    private int polls;
    private int lastProgressPoll;
    private List<String> shownReasons = List.of();

    @Override
    public Integer call() throws SQLException {
        if (node < 1) {
            throw new IllegalStateException("a node's number is 1 or more, not " + node);
        }
        try (Connection connection = cluster.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER NODE " + node + (cancel ? " RECOMMISSION" : " DECOMMISSION"));
        }
        if (cancel) {
            show("node " + node + " stays in the cluster");
            return 0;
        }
        for (int failures = 0; ; failures++) {
            try (Connection connection = cluster.connect()) {
                while (!isRemoved(ClusterOptions.nodes(connection))) {
                    failures = 0;
                    if (polls++ % POLLS_PER_ESTIMATE == 0) {
                        ClusterStatus status = ClusterStatus.read(connection);
                        showEstimate(status);
                        showObstacles(status.health().reasons());
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
                show("node " + node + " is removed; its data directory can be deleted");
                return 0;
            } catch (SQLException lost) {
                if (failures >= RECONNECTS_MAX) {
                    throw new IllegalStateException(
                            "lost the connection (%s); the decommission goes on, run the command again on another node to watch it"
                                    .formatted(lost.getMessage()),
                            lost);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    /// Shows the progress. A node that was not the one asked may still list the node as active for a moment.
    private boolean isRemoved(List<Map<String, String>> nodes) {
        for (Map<String, String> row : nodes) {
            if (!Integer.toString(node).equals(row.get("node"))) {
                continue;
            }
            String state = row.getOrDefault("state", "");
            if (state.equals("active") && !shown.isEmpty()) {
                throw new IllegalStateException(
                        "the decommission of node " + node + " was cancelled");
            }
            if (state.equals("decommissioning")) {
                show(
                        !row.getOrDefault("replicas", "").isEmpty()
                                ? "node %d: replicas left: %s, leaders left: %s"
                                        .formatted(node, row.get("replicas"), row.get("leaders"))
                                : "node %d is down: its replicas are being rebuilt from the others"
                                        .formatted(node));
            }
            return state.equals("removed");
        }
        return false;
    }

    private void showEstimate(ClusterStatus status) {
        for (HealthReport.Progress progress : status.health().progress()) {
            if (progress.node() == node && progress.percent() != shownPercent) {
                shownPercent = progress.percent();
                lastProgressPoll = polls;
                print(progress.description());
            }
        }
    }

    private void showObstacles(List<String> reasons) {
        if (polls - lastProgressPoll >= STALLED_POLLS) {
            reasons.stream()
                    .filter(reason -> !shownReasons.contains(reason))
                    .forEach(reason -> print("waiting: " + reason));
            shownReasons = reasons;
        }
    }

    private void show(String progress) {
        if (!progress.equals(shown)) {
            lastProgressPoll = polls;
            shown = progress;
            print(progress);
        }
    }

    private void print(String line) {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
