package io.quorate.server.cli.admin;

import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.server.status.ClusterStatus;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `quorate status`: SHOW NODES and SHOW HEALTH, and on request the cluster's health as the exit status.
@Command(
        name = "status",
        description =
                "Lists the nodes of a running cluster, and says whether it is healthy and which losses it survives.",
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
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The SQLSTATEs that no wait mends: a refused login, an unknown database or a missing privilege.
    private static final Pattern PERMANENT = Pattern.compile("08004|28...|3D000|42...");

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

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description =
                    "with --check: wait at most this long for a healthy cluster, and print what is missing; like 90s, 5m or 1h",
            converter = WaitTime.class)
    private @Nullable Duration timeout;

    /// The last progress that was printed, without its measured figures.
    private String shown = "";

    /// The last percentage that was printed of each node's copies.
    private final Map<Integer, Integer> shownPercents = new HashMap<>();

    /// A number without a unit is in seconds.
    static final class WaitTime implements ITypeConverter<Duration> {
        private static final Pattern TIME = Pattern.compile("(\\d{1,6})([smh]?)");

        @Override
        public Duration convert(String text) {
            Matcher parts = TIME.matcher(text);
            if (!parts.matches()) {
                throw new TypeConversionException("'" + text + "' is no time like 90s, 5m or 1h");
            }
            long count = Long.parseLong(parts.group(1));
            return switch (parts.group(2)) {
                case "h" -> Duration.ofHours(count);
                case "m" -> Duration.ofMinutes(count);
                default -> Duration.ofSeconds(count);
            };
        }
    }

    @Override
    public Integer call() throws SQLException, IOException {
        if (timeout != null && !checks) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--wait needs --check");
        }
        return report(timeout == null ? read() : awaitHealth(timeout));
    }

    /// Prints a status, and returns the exit status.
    int report(ClusterStatus status) throws IOException {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        if (json) {
            out.println(status.json());
        } else if (isOnTerminal()) {
            (isWide ? status.lines() : status.narrowLines()).forEach(out::println);
        } else {
            status.linesForScripts().forEach(out::println);
        }
        out.flush();
        if (status.level() != Level.HEALTHY) {
            printError("quorate: " + status.verdict());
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

    private ClusterStatus read() throws SQLException {
        try (Connection connection = cluster.connect()) {
            return ClusterStatus.read(connection);
        }
    }

    /// Returns the first healthy status, or else the last. Each attempt connects anew, since nodes
    /// may be starting or stopping.
    private ClusterStatus awaitHealth(Duration limit) throws SQLException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                ClusterStatus status = read();
                if (status.level() == Level.HEALTHY || System.nanoTime() - deadlineNanos >= 0) {
                    return status;
                }
                List<String> reasons = status.health().reasons();
                showProgress(
                        reasons.isEmpty() ? status.health().summary() : String.join("; ", reasons));
                status.health().progress().forEach(this::showCopy);
            } catch (SQLException failure) {
                String state = Objects.requireNonNullElse(failure.getSQLState(), "");
                if (PERMANENT.matcher(state).matches() || System.nanoTime() - deadlineNanos >= 0) {
                    throw failure;
                }
                showProgress(String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
            }
            LockSupport.parkNanos(Math.min(POLL_NANOS, deadlineNanos - System.nanoTime()));
        }
    }

    private void showProgress(String obstacle) {
        String withoutFigures = obstacle.replaceAll("\\d+ ms", "");
        if (!withoutFigures.equals(shown)) {
            shown = withoutFigures;
            printError("waiting: " + obstacle);
        }
    }

    private void showCopy(HealthReport.Progress copy) {
        if (!Objects.equals(shownPercents.put(copy.node(), copy.percent()), copy.percent())) {
            printError("waiting: " + copy.description());
        }
    }

    private void printError(String line) {
        PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
        err.println(line);
        err.flush();
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console when a stream is redirected.
    private static boolean isOnTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
