package io.quorate.server.cli.admin;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.server.status.ClusterStatus;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.internal.ProcessIds;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `quorate drain`: begins a drain and watches it. The node does the work, so the command may be interrupted and run again.
@Command(
        name = "drain",
        description = "Moves clients and leaders off a node, so that it can be stopped.",
        mixinStandardHelpOptions = true)
public final class DrainCommand implements Callable<Integer> {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// A new leader counts its group as under-replicated until each follower has answered it.
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Spec private @Nullable CommandSpec spec;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            paramLabel = "N",
            description =
                    "the node's number, as `quorate status` shows it, or `self` for the node that --url reaches",
            converter = NodeNumber.class)
    private OptionalInt named = OptionalInt.empty();

    @Option(
            names = "--delay",
            paramLabel = "SECONDS",
            description =
                    "time for load balancers to see the failing readiness check (default: ${DEFAULT-VALUE})")
    private int delaySeconds;

    @Option(
            names = "--connection-timeout",
            paramLabel = "SECONDS",
            description = "time for pools to move their connections (default: ${DEFAULT-VALUE})")
    private int connectionSeconds = DrainWire.TIMEOUT_SECONDS;

    @Option(
            names = "--transaction-timeout",
            paramLabel = "SECONDS",
            description = "further time for transactions to finish (default: ${DEFAULT-VALUE})")
    private int transactionSeconds = DrainWire.TIMEOUT_SECONDS;

    @Option(
            names = "--force",
            description = "also while other nodes, links or replicas are missing")
    private boolean force;

    @Option(
            names = "--wait",
            description =
                    "keep trying until the node can be stopped safely; it serves clients meanwhile")
    private boolean waits;

    @Option(names = "--cancel", description = "let a draining or drained node serve again")
    private boolean cancel;

    @Option(
            names = "--certs",
            paramLabel = "DIR",
            description =
                    "the node's certificates; on its machine, their key replaces the password (default: QUORATE_CERTS)")
    private String certificates = System.getenv().getOrDefault("QUORATE_CERTS", "");

    private int node;
    private String shown = "";

    /// Empty for `self`.
    static final class NodeNumber implements ITypeConverter<OptionalInt> {
        @Override
        public OptionalInt convert(String text) {
            if (!text.matches("self|[-+]?\\d{1,9}")) {
                throw new TypeConversionException("'" + text + "' is neither a number nor self");
            }
            return text.equals("self")
                    ? OptionalInt.empty()
                    : OptionalInt.of(Integer.parseInt(text));
        }
    }

    @Override
    public Integer call() throws SQLException {
        if (named.isPresent() && named.getAsInt() < 1) {
            throw new IllegalStateException(
                    "a node's number is 1 or more, not " + named.getAsInt());
        }
        if (delaySeconds < 0 || connectionSeconds < 0 || transactionSeconds < 0) {
            throw new IllegalStateException("--delay and the timeouts are 0 or more seconds");
        }
        if (waits && (force || cancel)) {
            throw new IllegalStateException("--wait goes with neither --force nor --cancel");
        }
        if (waits) {
            repeatUntilDrained();
        } else {
            attempt();
        }
        return 0;
    }

    /// A service manager stops the node when this command ends, with whatever status. So every failure is retried, even a refused
    /// login, unless there is no node to drain.
    private void repeatUntilDrained() throws SQLException {
        while (true) {
            try {
                attempt();
                return;
            } catch (IllegalStateException unsafe) {
                show("waiting: " + unsafe.getMessage());
            } catch (SQLException failure) {
                if (isNodeAbsent(failure)) {
                    throw failure;
                }
                show("waiting: " + failure.getMessage());
            }
            // Random, so that two drains that have blocked each other do not meet again.
            long spreadNanos = RETRY_NANOS + TimeUnit.SECONDS.toNanos(delaySeconds);
            LockSupport.parkNanos(RETRY_NANOS + ThreadLocalRandom.current().nextLong(spreadNanos));
        }
    }

    private static boolean isNodeAbsent(SQLException failure) {
        return failure.getCause() instanceof ConnectException
                || ErrorCode.UNDEFINED_OBJECT.sqlState().equals(failure.getSQLState());
    }

    /// Logs in with the node's key. If that fails, as for a user who cannot read it, the password
    /// may still do.
    private Connection connect() throws SQLException {
        if (certificates.isEmpty()) {
            return cluster.connect();
        }
        try {
            return cluster.connectAsNode(Path.of(certificates));
        } catch (SQLException withKey) {
            try {
                return cluster.connect();
            } catch (SQLException withoutKey) {
                if (Objects.equals(withKey.getMessage(), withoutKey.getMessage())) {
                    throw withoutKey;
                }
                throw new SQLException(
                        withoutKey.getMessage() + "; with the node's key: " + withKey.getMessage(),
                        withoutKey.getSQLState(),
                        withoutKey.getCause());
            }
        }
    }

    private void attempt() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            node = named.isPresent() ? named.getAsInt() : gatewayOf(connection);
            if (cancel) {
                statement.execute("ALTER NODE " + node + " RESUME");
                show("node " + node + " serves clients");
                return;
            }
            String risk = force ? null : ClusterStatus.read(connection).riskOfStopping(node);
            if (risk != null) {
                if (waits) {
                    // Undoes an earlier attempt: two drained nodes would wait for each other for
                    // ever.
                    statement.execute("ALTER NODE " + node + " RESUME");
                }
                throw new IllegalStateException(
                        "stopping node %d is not safe now: %s. Check `quorate status`, or give --force"
                                .formatted(node, risk));
            }
            statement.execute(
                    "ALTER NODE "
                            + node
                            + " DRAIN DELAY "
                            + delaySeconds
                            + " CONNECTION TIMEOUT "
                            + connectionSeconds
                            + " TRANSACTION TIMEOUT "
                            + transactionSeconds);
            while (!isDrained(ClusterStatus.read(connection))) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            if (!force) {
                confirmSafety(connection);
            }
        }
        show("node " + node + " is drained and can be stopped");
    }

    /// Checks the other nodes again, since one of them or a link may have failed during the drain.
    private void confirmSafety(Connection connection) throws SQLException {
        long deadlineNanos = System.nanoTime() + SETTLE_NANOS;
        while (true) {
            ClusterStatus status = ClusterStatus.read(connection);
            String risk = status.riskOfStopping(node);
            if (isDrained(status) && risk == null) {
                return;
            }
            if (risk != null && System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(
                        "node %d has no clients left, but stopping it is not safe now: %s. Repeat the command later, or undo the drain with --cancel"
                                .formatted(node, risk));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static int gatewayOf(Connection connection) throws SQLException {
        int processId;
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            processId = row.getInt(1);
        }
        List<Integer> matching =
                ClusterOptions.nodes(connection).stream()
                        .filter(each -> !"removed".equals(each.get("state")))
                        .map(each -> Integer.valueOf(Objects.requireNonNull(each.get("node"))))
                        .filter(number -> ProcessIds.isOn(new NodeId(number), processId))
                        .toList();
        if (matching.size() != 1) {
            throw new IllegalStateException(
                    "cannot tell which node --url reaches; give its number");
        }
        return matching.getFirst();
    }

    /// Shows the progress.
    private boolean isDrained(ClusterStatus status) {
        Object liveness = status.get(node, "liveness");
        if (Objects.equals(liveness, "drained")) {
            return true;
        }
        if (!Objects.equals(liveness, "draining")) {
            throw new IllegalStateException(
                    "the drain of node %d did not finish: the node is %s"
                            .formatted(node, Objects.requireNonNullElse(liveness, "removed")));
        }
        Object connections = status.get(node, "connections");
        show(
                Objects.equals(connections, 0)
                        ? "node " + node + ": no connections left"
                        : "node " + node + ": waiting for connections (" + connections + ")");
        return false;
    }

    private void show(String progress) {
        if (!progress.equals(shown)) {
            shown = progress;
            PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
            out.println(progress);
            out.flush();
        }
    }
}
